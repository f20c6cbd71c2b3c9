"""Work out how a rejudging changes a contest's ranking and points."""

from collections.abc import Iterator, Mapping
from uuid import UUID

from contests.models import Activity, ContestSubmission
from contests.scoreboard.board import POINTS, standings_if
from contests.standings.compute import Standings
from judging import rejudging
from judging.models import Rejudging, RejudgingState
from judging.rejudging.compare import Standing

Attempts = Mapping[UUID, UUID | None]
"""A job for each submission."""


def counts_already(batch: Rejudging) -> bool:
    """Return True if the ranking has the verdicts that this rejudging brought."""
    return batch.state == RejudgingState.APPLIED or not batch.aside


def attempts_around(batch: Rejudging) -> tuple[Attempts, Attempts]:
    """Return the attempts that count without this rejudging and with it, where it has a verdict to offer."""
    chosen = rejudging.last_with_result(batch.id)
    late = rejudging.overtaken(batch) if batch.state == RejudgingState.OPEN else set()
    jobs = dict(batch.items.values_list("id", "job"))
    kept = {submission: jobs[item] for submission, item in chosen.items() if submission not in late}
    first = dict(batch.items.filter(job__isnull=False).order_by("-run").values_list("submission", "before"))
    return {each: first.get(each) for each in kept}, kept


def rankings_around(contest: Activity, batch: Rejudging, attempts: tuple[Attempts, Attempts]) -> tuple[Standings, Standings]:
    """Return the jury's ranking without this rejudging and with it."""
    old, new = attempts
    cases = (old, {}) if counts_already(batch) else ({}, new)
    before, after = standings_if(contest, *cases)
    return before, after


def changed_cells(before: Standings, after: Standings) -> Iterator[Standing]:
    """Yield each team and problem with other points."""
    rows = {row.team.id: row for row in before.rows}
    for row in after.rows:
        # A team or a problem may have been added between the two readings.
        old_cells = rows[row.team.id].cells if row.team.id in rows else {}
        for lane, old in old_cells.items():
            if lane in row.cells and old.score != row.cells[lane].score:
                yield Standing(UUID(row.team.id), UUID(lane), old.score, row.cells[lane].score)


def changed_scores(batch: Rejudging, found: rejudging.Comparison) -> list[Standing]:
    """Return whose score changes. Where points decide those are the ranking's, which knows subtasks and verdicts by hand."""
    rejudged = ContestSubmission.objects.filter(id__in=batch.items.values("submission"))
    contests = Activity.objects.filter(id__in=rejudged.values("contest"), scoring__in=POINTS).order_by("id")
    changed = list(found.standings)
    for contest in contests:
        lanes = set(contest.rounds.values_list("assignments__lane", flat=True))
        changed = [standing for standing in changed if standing.lane not in lanes]
        changed += changed_cells(*rankings_around(contest, batch, attempts_around(batch)))
    return changed
