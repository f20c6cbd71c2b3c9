"""The steady disagreements that nobody has dealt with, as one red alert for each runner."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime, timedelta
from typing import NamedTuple
from uuid import UUID

from django.urls import reverse_lazy

from contests.models import ContestSubmission
from contests.models.opinions import Finding, VerdictCheck
from judging.health.alerts import Alert, Mend
from judging.text import listed, many
from runners.models import Runner, RunnerState

TIE_BREAK = timedelta(seconds=30)
"""A sound runner is not named while a third runner or the jury's solutions are about to clear it."""
REMEDY = "Choose Pause and rejudge its work. Then look at that computer, and apply the rejudging."


class Dispute(NamedTuple):
    """A steady disagreement, and the submission that it is about."""

    check: VerdictCheck
    submission: ContestSubmission

    @property
    def verdict_counts(self) -> bool:
        return self.submission.result_id == self.check.result_id


def alerts_of_opinions(now: datetime) -> Iterator[Alert]:
    disputes = _disputes()
    if not disputes:
        return
    suspects = {runner for dispute in disputes for runner in dispute.check.suspects}
    runners = Runner.objects.in_bulk(suspects)
    names = names_of(suspects)

    proved: dict[UUID, list[Dispute]] = defaultdict(list)
    tied: dict[UUID, list[Dispute]] = defaultdict(list)
    for dispute in disputes:
        check = dispute.check
        first = check.result.runner_id
        dealt_with = {one for one in check.suspects if _was_dealt_with(runners.get(one), check)}
        if check.finding == Finding.DECIDED:
            # A pause does not mend the verdict that it gave, and one that has left gives no more.
            for runner in check.suspects:
                is_at_work = runner in runners and runner not in dealt_with
                if is_at_work or (runner == first and dispute.verdict_counts):
                    proved[runner].append(dispute)
        elif first and dispute.verdict_counts and dealt_with <= {first}:
            tied[first].append(dispute)

    for runner, its_disputes in proved.items():
        headline = f"{names[runner]} gives wrong verdicts."
        yield _alert(runner, headline, "It misjudges", its_disputes)
    for runner, ties in tied.items():
        # A runner that is wrong elsewhere explains its ties too.
        unexplained = [tie for tie in ties if proved.keys().isdisjoint(tie.check.suspects)]
        if unexplained and unexplained[0].check.found_at < now - TIE_BREAK and runner not in proved:
            both = listed(sorted(names[one] for one in unexplained[0].check.suspects))
            headline = f"{both} disagree about {many(len(unexplained), 'verdict')}."
            yield _alert(runner, headline, "A third runner would tell which of them misjudges", unexplained)


def _disputes() -> list[Dispute]:
    steady = VerdictCheck.objects.filter(finding__in=[Finding.TIED, Finding.DECIDED])
    checks = list(steady.select_related("result").defer("result__props").order_by("found_at"))
    if not checks:
        return []
    sent = ContestSubmission.objects.among(steady.values("result__submission")).existing()
    submissions = sent.select_related("contest").only("number", "result", "contest__slug").in_bulk()
    found = [check for check in checks if check.result.submission_id in submissions]
    return [Dispute(check, submissions[check.result.submission_id]) for check in found]


def _was_dealt_with(runner: Runner | None, check: VerdictCheck) -> bool:
    """Return True if an operator has stopped this runner, or resumed it since the finding."""
    if runner is None:
        return False
    if runner.state == RunnerState.REVOKED or runner.paused_at is not None:
        return True
    return runner.resumed_at is not None and runner.resumed_at > check.found_at


def _alert(runner: UUID, headline: str, cause: str, disputes: Sequence[Dispute]) -> Alert:
    submissions = [dispute.submission for dispute in disputes]
    first = submissions[0]
    return Alert(
        f"verdicts {runner}",
        headline,
        REMEDY,
        Mend.SUBMISSION,
        since=disputes[0].check.found_at,
        address=reverse_lazy("jury_submission", args=[first.contest.slug, first.id]),
        cause=f"{cause} {listed(map(str, submissions))}, each time that it is repeated.",
        concerns=frozenset(submission.contest_id for submission in submissions),
    )


def names_of(runners: Iterable[UUID]) -> dict[UUID, str]:
    """Return the runners' names, also of a fleet's members that have left."""
    from judging.admin.actors import actors  # noqa: PLC0415 - it loads the admin, which `reap` rarely needs

    words = {runner: f"runner:{runner}" for runner in runners}
    found = actors(words.values())
    return {runner: found[word].name for runner, word in words.items()}
