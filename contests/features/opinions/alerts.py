"""Raise a red alert for each runner that is at fault or in a tie, until an operator has acted."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from datetime import datetime, timedelta
from typing import NamedTuple
from uuid import UUID

from django.urls import reverse_lazy

from contests.features.opinions.faults import accusations, advice_on_ties, lone_results
from contests.features.opinions.wrong_runners import MISJUDGED
from contests.models import ContestSubmission, SubmissionKind
from contests.models.opinions import Finding, VerdictCheck
from judging.alerts import Alert, FixPage, Kind, Link, source
from judging.capacity import Survey
from judging.text import listed, many
from runners.models import Runner, RunnerState

# It loads the admin, which `reap` rarely needs.
lazy from judging.admin.actors import actors

TIE_BREAK = timedelta(seconds=30)
"""A sound runner is not named while a third runner or the jury's solutions are about to clear it."""
REMEDY = "Choose Pause and rejudge its work. Then look at that computer, and apply the rejudging."
REMEDY_AFTER_REAPER = "The reaper has paused it, and others judge its work again. Apply that rejudging, and look at the computer."


class Dispute(NamedTuple):
    """A disagreement, and what has become of its submission."""

    check: VerdictCheck
    number: int
    contest: UUID | None
    verdict_counts: bool


ByRunner = dict[UUID, list[Dispute]]


# Its end shows that an operator has acted, or that another runner is wrong. It does not show a repair.
VERDICTS = Kind("verdicts", FixPage.RUNNERS, "verdicts-are-wrong-or-vary")


@source("second opinions", VERDICTS)
def alerts_of_opinions(survey: Survey) -> Iterator[Alert]:
    disputes = _disputes(survey.now)
    if not disputes:
        return
    suspects = {runner for dispute in disputes for runner in dispute.check.suspects}
    runners = Runner.objects.in_bulk(suspects)
    names = names_of(suspects)

    proved = _proved_wrong(disputes, runners)
    for runner, its_disputes in proved.items():
        headline = f"{names[runner]} gives wrong verdicts."
        if all(dispute.check.finding == Finding.UNSTEADY for dispute in its_disputes):
            headline = f"{names[runner]} is wrong now and then, or slow."
        alert = _alert(runner, headline, "Its other work may not be checked yet.", its_disputes)
        if runner in runners and runners[runner].paused_reason.startswith(MISJUDGED):
            alert = replace(alert, remedy=REMEDY_AFTER_REAPER)
        yield alert

    # A runner that is wrong elsewhere explains its ties too.
    unexplained = [one for one in disputes if proved.keys().isdisjoint(one.check.suspects)]
    for runner, ties in _open_ties(unexplained, runners).items():
        if ties[0].check.found_at < survey.now - TIE_BREAK:
            named = {names[one] for tie in ties for one in tie.check.suspects}
            headline = f"{listed(sorted(named))} disagree about {many(len(ties), 'verdict')}."
            yield _alert(runner, headline, advice_on_ties([tie.check.result_id for tie in ties]), ties)


def doubted_runners(survey: Survey) -> set[UUID]:
    """Return those that an alert names, also both sides of a tie."""
    disputes = _disputes(survey.now)
    runners = Runner.objects.in_bulk({runner for one in disputes for runner in one.check.suspects})
    ties = [tie for some in _open_ties(disputes, runners).values() for tie in some]
    return set(_proved_wrong(disputes, runners)).union(*(tie.check.suspects for tie in ties))


def _disputes(now: datetime) -> list[Dispute]:
    checks = list(accusations(now).select_related("result").defer("result__props").order_by("found_at"))
    loners = {check.suspects[0] for check in checks if check.finding == Finding.UNSTEADY}
    lone = {result for runner in loners for result in lone_results(runner, now)}
    checks = [check for check in checks if check.finding != Finding.UNSTEADY or check.result_id in lone]
    if not checks:
        return []
    sent = ContestSubmission.objects.filter(id__in=[check.result.submission_id for check in checks])
    columns = ("id", "number", "contest", "result", "kind", "team__disqualification")
    rows = {row.id: row for row in sent.values_list(*columns, named=True)}
    disputes = []
    for check in checks:
        row = rows[check.result.submission_id]
        counts = row.result == check.result_id and row.kind == SubmissionKind.COUNTING
        counts = counts and row.team__disqualification is None
        disputes.append(Dispute(check, row.number, row.contest, counts))
    return disputes


def _proved_wrong(disputes: Sequence[Dispute], runners: Mapping[UUID, Runner]) -> ByRunner:
    """Keep a runner for as long as it goes on judging, or its wrong verdict counts."""
    proved: ByRunner = defaultdict(list)
    for dispute in disputes:
        check = dispute.check
        for runner in check.suspects if check.finding != Finding.TIED else ():
            is_at_work = runner in runners and not _was_dealt_with(runners[runner], check)
            if is_at_work or (runner == check.result.runner_id and dispute.verdict_counts):
                proved[runner].append(dispute)
    return proved


def _open_ties(disputes: Sequence[Dispute], runners: Mapping[UUID, Runner]) -> ByRunner:
    """Group ties by a runner that disagrees with the verdict. Pausing that runner ends them."""
    ties: ByRunner = defaultdict(list)
    speakers: dict[frozenset[UUID], UUID] = {}
    for dispute in disputes:
        check = dispute.check
        if check.finding != Finding.TIED or not dispute.verdict_counts:
            continue
        others = [runner for runner in check.suspects if runner != check.result.runner_id]
        if not any(_was_dealt_with(runners.get(runner), check) for runner in others):
            # Two runners that doubt each other's verdicts are one alert.
            speaker = speakers.setdefault(frozenset(check.suspects), others[0])
            ties[speaker].append(dispute)
    return ties


def _was_dealt_with(runner: Runner | None, check: VerdictCheck) -> bool:
    """Return True if an operator has stopped this runner, or resumed it since the finding."""
    if runner is None:
        return False
    if runner.state == RunnerState.REVOKED or runner.paused_at is not None:
        return True
    return runner.resumed_at is not None and runner.resumed_at > check.found_at


def _alert(runner: UUID, headline: str, outlook: str, disputes: Sequence[Dispute]) -> Alert:
    numbers = listed(f"s{dispute.number}" for dispute in disputes)
    alert = Alert(
        VERDICTS,
        headline,
        REMEDY,
        subject=runner,
        since=disputes[0].check.found_at,
        row=str(runner),
        cause=f"Repeated runs of {numbers} show that. {outlook}",
        concerns=frozenset(dispute.contest for dispute in disputes if dispute.contest),
    )
    shown = next((dispute for dispute in disputes if dispute.verdict_counts), None)
    if shown is None:
        return alert
    address = reverse_lazy("admin:judging_submission_change", args=[shown.check.result.submission_id])
    return replace(alert, page=Link("the submission"), address=address)


def names_of(runners: Iterable[UUID]) -> dict[UUID, str]:
    """Return the runners' names, also of a fleet's members that have left."""
    words = {runner: f"runner:{runner}" for runner in runners}
    found = actors(words.values())
    return {runner: found[word].name for runner, word in words.items()}
