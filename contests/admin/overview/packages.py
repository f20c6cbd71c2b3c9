"""Find the problems of a contest whose verdicts are in doubt because of their package."""

from collections.abc import Iterator, Mapping

from contests.models import Assignment
from contests.problems import trials
from contests.problems.same_judging import versions_alike
from judging import verification
from judging.models import ProblemVersion, Verification
from judging.verification import Tally

Versions = Mapping[Assignment, ProblemVersion]
"""The version that judges each problem now."""


def failed_trials(versions: Versions) -> Iterator[tuple[Assignment, Verification, Tally]]:
    """Yield each latest run of the jury's solutions in which one got an unexpected verdict, or none."""
    alike = versions_alike(versions.values())
    batches = list(Verification.objects.filter(version__in=set().union(*alike.values())).select_related("lane"))
    tallies = verification.tallies(batches)
    for task, version in versions.items():
        trial, _ = trials.latest(task, (batch for batch in batches if batch.version_id in alike[version.id]))
        if trial and (tallies[trial.id].broken or tallies[trial.id].unjudged):
            yield task, trial, tallies[trial.id]
