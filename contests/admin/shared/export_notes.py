"""Say, beside the links to the exports, which cells they leave empty or limit."""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence

from django.urls import reverse

from contests.models import Activity
from contests.notices import WARNING, Button, Notice
from contests.scoreboard.board import Balloon
from contests.situations.scores import score_of
from contests.situations.settled import Cause, Settlement
from judging.text import listed, many

REMEDIES = {
    Cause.NO_VERDICT: "a submission has no verdict yet",
    Cause.REJUDGED: "a rejudging is not over, or waits for you",
    Cause.OUTDATED: "the verdicts are from replaced tests, until you apply or discard their rejudging",
    Cause.DOUBTFUL: "the problem is doubtful, until you answer on the overview",
    Cause.POINTS: "the points do not fit together, until you decide how they count",
    Cause.HIDDEN: "the problem was hidden while work counted, until you give more time, excuse it, or answer on the overview",
}


def unsettled_notes(
    contest: Activity,
    settlement: Settlement,
    balloons: Sequence[Balloon],
    teams: Collection[str] | None = None,
) -> list[Notice]:
    """Return a notice for each problem and cause, with the number of unsettled results."""
    wanted = settlement.unsettled.keys() if teams is None else teams
    counts = Counter(cell for team in wanted for cell in settlement.of(team).items())
    lines = []
    for balloon in balloons:
        for cause, remedy in REMEDIES.items():
            if count := counts[balloon.id, cause]:
                title = f"{many(count, 'result')} of {balloon.letter}: {remedy}."
                lines.append(Notice(WARNING, title, button=_page_about(cause, contest)))
    return lines


def _page_about(cause: Cause, contest: Activity) -> Button:
    """Lead to the overview only if a person is needed. It is silent while runners are at work."""
    if cause is Cause.NO_VERDICT:
        return Button("Show", reverse("jury_submissions", args=[contest.slug], query={"kind": "open"}))
    if cause in (Cause.REJUDGED, Cause.OUTDATED):
        address = reverse("jury_rejudgings", args=[contest.slug])
        return Button("Open rejudgings", address, "judging.view_rejudging")
    return Button("See what needs you", reverse("jury_overview", args=[contest.slug]))


def limited_cells(settlement: Settlement, balloons: Sequence[Balloon], teams: Collection[str]) -> str:
    """Name the cells whose points lie outside the range that Moodle takes."""
    return listed(list(_out_of_range(settlement, balloons, teams)))


def _out_of_range(settlement: Settlement, balloons: Sequence[Balloon], teams: Collection[str]) -> Iterator[str]:
    board = settlement.board
    for row in filter(None, map(board.row_of, teams)):
        for balloon in balloons:
            score = score_of(row.cells[balloon.id], board.problems[balloon.id], board.rules)
            if score.is_out_of_range and balloon.id not in settlement.of(row.team.id):
                yield f"{row.team.name} at {balloon.letter}"
