"""The parts of a team's open pages. `own_parts.py` renders its submissions, in another thread."""

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass

from contests.models import Participant
from contests.registry import LivePart
from contests.scoreboard.board import Board
from contests.site.cells import reached
from contests.site.contest import tasks
from contests.site.live.board_parts import timeline_part, unfrozen_row
from contests.site.live.change_markers import TeamMarkers
from contests.site.live.part_renderer import PartRenderer
from contests.site.live.subscription import Subscription
from contests.site.viewer import Viewer


@dataclass(frozen=True, slots=True)
class OwnFacts:
    """The rows that a poll has read of one team."""

    team: Participant
    rows: TeamMarkers
    news: Sequence[Callable[[Subscription, Viewer, Participant], Iterable[LivePart]]] | None
    """Each makes one feature's parts for a page. None if the poll did not read the news."""


def news_parts(page: PartRenderer, own: OwnFacts) -> dict[str, str]:
    """Return the notice of a disqualification, and the features' parts, such as clarifications."""
    disqualification = getattr(own.team, "disqualification", None)
    key = disqualification and (disqualification.reason,)
    parts = {"standing": page.part("site/standing.html", key, {})}
    for parts_of in own.news or ():
        for part in parts_of(page.wanted, page.audience.viewer, own.team):
            parts[part.id] = page.part(part.template, part.key, part.facts)
    return parts


def contest_parts(page: PartRenderer, own: OwnFacts, board: Board) -> dict[str, str]:
    """Return the parts of the contest's page: the time line, the team's place, and the solvers."""
    return {
        **timeline_part(page, None, None),
        "place": _place(page, board, has_sent=bool(own.rows.sent)),
        **page.once_a_poll("solvers", lambda: _solvers(page, board)),
    }


def _place(page: PartRenderer, board: Board, *, has_sent: bool) -> str:
    row = board.row_of(page.wanted.reader.team) if board.has_results else None
    known = row if row and page.viewer.access.ranking else unfrozen_row(page)
    words = reached(known, board) if known else ""
    key = row is None, row and row.rank, board.teams, words, has_sent
    context = {"row": row, "board": board, "reached": words, "sent": has_sent}
    return page.part("site/own_result.html", key, context)


def _solvers(page: PartRenderer, board: Board) -> dict[str, str]:
    """Return, for each problem, how many teams have solved it."""
    parts = {}
    for task in tasks(board, None):
        if task.solvers is not None:
            key = task.balloon.id, task.solvers, board.teams
            context = {"task": task, "board": board}
            parts[f"solvers-{task.balloon.id}"] = page.part("site/solvers.html", key, context)
    return parts


def problem_parts(page: PartRenderer, board: Board) -> dict[str, str]:
    """Return the part of a problem's page that says how many teams have solved it."""
    parts = {}
    for balloon, solvers in board.head:
        if page.wanted.problem in (balloon.id, balloon.letter) and solvers is not None:
            context = {"solvers": solvers, "teams": board.teams}
            parts["solved-by"] = page.part("site/solved_by.html", (solvers, board.teams), context)
    return parts
