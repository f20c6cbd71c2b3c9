"""Read as much of a runner's report as a team may see."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import takewhile
from typing import Any

from contests.access import FeedbackAccess
from contests.models import ContestSubmission
from contests.secrecy import Secrecy, Sight
from contests.submissions.details import Details, Subtask, Test, details_of
from contests.visibility import counting_job
from judging.json_documents import read_object
from judging.models import Job
from runners.agent.rules.verdicts import SKIPPED


@dataclass(frozen=True, slots=True)
class TeamReport:
    """`job` has the evidence of these `tests`. `allowed` says which further details the team gets of them."""

    job: Job | None = None
    compilation: dict[str, Any] = field(default_factory=dict)
    tests: Sequence[Test] = ()
    subtasks: Sequence[Subtask] = ()
    allowed: FeedbackAccess = field(default_factory=FeedbackAccess)
    failed_test: int | None = None
    """The number of the first failed test, if the team may know it."""


def report_of(sent: ContestSubmission, secrecy: Secrecy, *, has_points: bool) -> TeamReport:
    """Return the report on one of `OwnSubmissions`. It is empty while there is none, or the team may see none."""
    sight = secrecy.sight_of(sent)
    job = _reported_job(sent, sight)
    if job is None or not hasattr(job, "result"):
        return TeamReport()
    props = read_object(job.result.props)
    compilation = props["compilation"] if isinstance(props.get("compilation"), dict) else {}
    details: Details = details_of(job)
    if sight is Sight.SAMPLES:
        return TeamReport(job, compilation, _that_ran(_leading_samples(details.tests), None), allowed=FeedbackAccess(samples=True))
    allowed = secrecy.feedback
    readable = [test for test in details.tests if (allowed.samples if test.is_sample else allowed.tests)]
    tests = _that_ran(readable, None if has_points else props.get("failedTest"))
    subtasks = details.subtasks if allowed.subtasks else ()
    failed = props.get("failedTest")
    names_test = allowed.first_failed and type(failed) is int
    return TeamReport(job, compilation, tests, subtasks, allowed, failed if names_test else None)


def _reported_job(sent: ContestSubmission, sight: Sight) -> Job | None:
    if sight is not Sight.SAMPLES:
        return None if sent.voided else counting_job(sent)
    # The submission itself no longer tells which attempt counts.
    counting = ContestSubmission.objects.filter(id=sent.id, voided=False).values("job")
    return Job.objects.filter(id__in=counting).select_related("result").first()


def _leading_samples(tests: Sequence[Test]) -> list[Test]:
    """Return the samples that come before every secret test. A later one is skipped if a secret test fails, which would tell that."""
    in_order = sorted(tests, key=lambda test: test.no)
    return list(takewhile(lambda test: test.is_sample, in_order))


def _that_ran(tests: list[Test], deciding: Any) -> list[Test]:
    """Leave out what did not run, and what happened to run beside the test that decided: another team would not see it."""
    ran = [test for test in tests if test.status != SKIPPED]
    if not isinstance(deciding, int):
        return ran
    return [test for test in ran if test.no <= deciding]
