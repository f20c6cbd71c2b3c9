"""The rows of a scoreboard as people see and hear them."""

import hashlib
import re
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from datetime import timedelta
from functools import cache, lru_cache
from itertools import starmap
from typing import Any

from django.template.loader import render_to_string
from django.urls import reverse
from django.utils.safestring import SafeString
from django.utils.translation import get_language, ngettext, override
from django.utils.translation import gettext as _

from contests.models import Activity
from contests.scoreboard.affiliations import Affiliation
from contests.scoreboard.board import POINTS, Balloon, Board, days_of
from contests.standings.compute import MINUTE, NO_TIME, Cell, Row, Scoring
from contests.standings.points import add_points, format_points

KEPT = 20_000
"""How many rendered rows a process remembers. When a board changes, only its changed rows are rendered."""

LONG_POINTS = 4
VERY_LONG_POINTS = 6
"""Points with more characters than these need a wider cell."""


@dataclass(frozen=True, slots=True)
class Shown:
    """One cell: `kind` is solved, tried, waiting, points or empty; `spoken` is what a screen reader says."""

    balloon: Balloon
    kind: str = "empty"
    main: str = ""
    more: str = ""
    first: bool = False
    own: bool = False
    spoken: str = ""
    tenths: int = 0
    pending: int = 0
    """The tries that wait beside points which the team has already."""

    @property
    def classes(self) -> str:
        """Return the cell's CSS classes."""
        optional = {"first": self.first, "mine": self.own, "waiting": self.pending, f"t{self.tenths}": self.kind == "points"}
        if self.kind == "points":
            # Such points widen the columns of the whole board.
            optional = {"long": len(self.main) > LONG_POINTS, "very-long": len(self.main) > VERY_LONG_POINTS} | optional
        return " ".join([self.kind, f"p-{self.balloon.letter}", *(name for name, applies in optional.items() if applies)])


@dataclass(frozen=True)
class Line:
    """One team's row without its place, which changes far more often than the rest. Lines that are equal look the same.

    `known` is the row with what the reader knows beyond the scoreboard: in the freeze a team still sees its own results.
    `first` are the ids of the problems that this team was the first to solve. `is_blank`: no team has any result yet.
    `decimals` of a second tell its time from that of its neighbours. `jury_of` is the contest's slug on the jury's pages.
    """

    row: Row
    known: Row
    balloons: tuple[Balloon, ...] = field(hash=False)
    scoring: Scoring
    first: frozenset[str]
    is_blank: bool
    decimals: int
    affiliation: Affiliation | None = None
    is_own: bool = False
    jury_of: str = ""

    @property
    def key(self) -> str:
        return row_key(self.row.team.id)

    @property
    def total(self) -> str:
        """Return what decides first: the problems solved, or the points."""
        return str(self.known.solved) if self.scoring is Scoring.ICPC else format_points(self.known.score)

    @property
    def time(self) -> str:
        """Return the penalty time."""
        return penalty_time(self.known, self.scoring, decimals=self.decimals)

    @property
    def team_page(self) -> str:
        """Return the jury's page about the team; nothing for other readers."""
        return reverse("jury_team", args=[self.jury_of, self.row.team.id]) if self.jury_of else ""

    @property
    def has_points(self) -> bool:
        """Return whether points decide and not problems solved."""
        return self.scoring in POINTS

    @property
    def shows_total(self) -> bool:
        """Return False while the reader knows of no result at all."""
        return not self.is_blank or bool(self.known.solved or self.known.score)

    @property
    def day_totals(self) -> list[tuple[str, str]]:
        """Return the title and the points of each day of an olympiad."""
        totals = []
        for day, problems in days_of(self.balloons).items():
            points = add_points(self.known.cells[problem].score for problem in problems)
            totals.append((day.title, format_points(points)))
        return totals

    @property
    def cells(self) -> list[Shown]:
        """Return a cell for each problem."""
        return [shown_cell(self, balloon) for balloon in self.balloons]


def rank_cells(board: Board, positions: Sequence[int]) -> list[str]:
    """Return the first cell of each of these rows."""
    render = _rank_renderer(get_language(), is_blank=not board.has_results)
    return list(starmap(render, board.rows.ranks_and_gains(positions)))


def result_cells(board: Board, position: int, *, affiliation: Affiliation | None, known: Row | None = None, is_own: bool = False) -> str:
    """Return the other cells of a row. `known` is the reader's own row as the jury sees it."""
    return _results(_line(board, position, known=known, affiliation=affiliation, is_own=is_own), get_language())


def row_key(team: str) -> str:
    """Return the short name by which a page's script knows a team's row. Teams' own names need not differ."""
    return hashlib.sha256(team.encode()).hexdigest()[:10]


def jury_rows(contest: Activity, board: Board, positions: Iterable[int]) -> list[SafeString]:
    """Return the rendered rows at these positions, with links to the jury's pages."""
    rows = []
    render_rank = _rank_renderer("en", is_blank=not board.has_results)
    with override("en"):
        for position in positions:
            rank = render_rank(board.rows.rank(position), 0)
            rows.append(table_row(rank, _results(_line(board, position, jury_of=contest.slug), "en")))
    return rows


def table_row(rank: str, results: str, *, is_own: bool = False) -> SafeString:
    """Return the row with these rendered cells."""
    opening = '<tr role="row" class="own">' if is_own else '<tr role="row">'
    return SafeString(f"{opening}{rank}{results}</tr>")


def reached(row: Row, board: Board) -> str:
    """Return what a team has reached, such as “7 solved, time 163”. A result that an exam hides is not called 0."""
    hidden = (row.cells.get(balloon.id) for balloon in board.balloons if balloon.is_withheld)
    if not any(cell and cell.pending for cell in hidden):
        return _total_in_words(row, board)
    if not row.score and not row.solved:
        return _("Results are hidden")
    return f"{_total_in_words(row, board)} · {_('Further results are hidden')}"


def _total_in_words(row: Row, board: Board) -> str:
    if board.scoring is Scoring.ICPC:
        total = ngettext("%(solved)s solved", "%(solved)s solved", row.solved) % {"solved": row.solved}
    else:
        total = points_in_words(row.score)
    if board.has_points or not row.solved:
        return total
    return f"{total}, {_('time %(minutes)s') % {'minutes': penalty_time(row, board.scoring)}}"


def points_in_words(points: float) -> str:
    """Return points with their unit."""
    number = format_points(points)
    # gettext knows only whole numbers. A fraction takes the form of two.
    count = int(number) if number.isdecimal() else 2
    return ngettext("%(points)s point", "%(points)s points", count) % {"points": number}


def clock(span: timedelta) -> str:
    """Return a time as 26:05:09."""
    minutes, seconds = divmod(int(abs(span).total_seconds()), 60)
    return f"{'-' if span < NO_TIME else ''}{minutes // 60}:{minutes % 60:02}:{seconds:02}"


def penalty_time(row: Row, scoring: Scoring, *, decimals: int = 0) -> str:
    """Return a team's time as exactly as it decides: in minutes under ICPC rules, else as 1:41:07."""
    if scoring is not Scoring.POINTS_AND_TIME:
        return str(row.time // MINUTE)
    seconds = abs(row.time) // timedelta(seconds=1)
    clock = f"{'-' if row.time < NO_TIME else ''}{seconds // 3600}:{seconds // 60 % 60:02}:{seconds % 60:02}"
    return clock + f".{abs(row.time).microseconds:06}"[: decimals + 1] if decimals else clock


def _line(board: Board, position: int, *, known: Row | None = None, **more: Any) -> Line:
    row = board.rows.unplaced(position)
    first = board.first_solves.get(row.team.id, frozenset())
    return Line(row, known or row, board.balloons, board.scoring, first, not board.has_results, decimals_at(board, position), **more)


def decimals_in(board: Board, positions: Sequence[int]) -> list[int]:
    """Return `decimals_at` for each of these rows."""
    if board.scoring is not Scoring.POINTS_AND_TIME:
        return [0] * len(positions)
    return [decimals_at(board, position) for position in positions]


def decimals_at(board: Board, position: int) -> int:
    """Return how many decimals of a second explain why a team stands above or below its neighbours."""
    if board.scoring is not Scoring.POINTS_AND_TIME:
        return 0
    row = board.rows.unplaced(position)
    around = (board.rows.unplaced(other) for other in (position - 1, position + 1) if 0 <= other < len(board.rows))
    times = [other.time for other in around if other.score == row.score and other.time != row.time]
    units = {0: timedelta(seconds=1), 3: timedelta(milliseconds=1)}
    return next((decimals for decimals, unit in units.items() if all(time // unit != row.time // unit for time in times)), 6)


@cache
def _rank_renderer(_language: str | None, *, is_blank: bool) -> Callable[[int | None, int], str]:
    """Return the function that renders a rank with the places won. A poll calls it for thousands of rows, so its key is short."""

    @lru_cache(maxsize=KEPT)
    def render(rank: int | None, won: int) -> str:
        return _compact("site/rank.html", {"rank": rank, "won": won, "is_blank": is_blank})

    return render


@lru_cache(maxsize=KEPT)
def _results(line: Line, _language: str | None) -> str:
    return _compact("site/line.html", {"line": line})


def _compact(template: str, context: dict[str, Any]) -> str:
    """Render without indentation, which would be sent for every team to every reader."""
    return re.sub(r"\n[ \n]*", "\n", render_to_string(template, context)).strip()


def shown_cell(line: Line, balloon: Balloon) -> Shown:
    """Return what a row shows for one problem."""
    cell = line.known.cells[balloon.id]
    own = line.row.cells[balloon.id] != cell
    if line.has_points:
        return _points(balloon, cell, own=own)
    if cell.solved and cell.at is not None:
        return _solved(balloon, cell, cell.at // MINUTE, first=balloon.id in line.first, own=own)
    if cell.pending:
        words = [_waiting(balloon, cell), *_after_wrong(cell.judged)]
        before = f"−{cell.judged}" if cell.judged else ""  # noqa: RUF001
        return Shown(balloon, "waiting", f"?{cell.pending}", before, own=own, spoken=", ".join(words))
    if cell.judged:
        spoken = ngettext("%(letter)s, %(count)d wrong try", "%(letter)s, %(count)d wrong tries", cell.judged)
        return Shown(balloon, "tried", f"−{cell.judged}", spoken=spoken % {"letter": balloon.letter, "count": cell.judged}, own=own)  # noqa: RUF001
    return Shown(balloon)


def _waiting(balloon: Balloon, cell: Cell) -> str:
    spoken = ngettext("%(letter)s, %(count)d try waiting", "%(letter)s, %(count)d tries waiting", cell.pending)
    return spoken % {"letter": balloon.letter, "count": cell.pending}


def _after_wrong(count: int) -> list[str]:
    return [ngettext("after %(count)d wrong try", "after %(count)d wrong tries", count) % {"count": count}] if count else []


def _solved(balloon: Balloon, cell: Cell, minute: int, *, first: bool, own: bool) -> Shown:
    words = [_("%(letter)s, solved at minute %(minute)d") % {"letter": balloon.letter, "minute": minute}]
    words += _after_wrong(cell.judged - 1)
    if first:
        words.append(_("first to solve"))
    more = f"+{cell.judged - 1}" if cell.judged > 1 else ""
    return Shown(balloon, "solved", str(minute), more, first, own, ", ".join(words))


def _points(balloon: Balloon, cell: Cell, *, own: bool) -> Shown:
    if cell.is_excused:
        # Other readers need not know why the cell is empty.
        return Shown(balloon)
    if not cell.judged and not cell.is_graded:
        return Shown(balloon, "waiting", f"?{cell.pending}", own=own, spoken=_waiting(balloon, cell)) if cell.pending else Shown(balloon)
    spoken = f"{balloon.letter}, {points_in_words(cell.score)}"
    if cell.pending:
        spoken = f"{spoken}; {_waiting(balloon, cell)}"
    return Shown(balloon, "points", format_points(cell.score), own=own, spoken=spoken, tenths=_tenths(cell, balloon), pending=cell.pending)


def _tenths(cell: Cell, balloon: Balloon) -> int:
    """Return how far the cell is filled. A part of the points never looks like none or like all of them."""
    if cell.solved:
        return 10
    if not cell.score:
        return 0
    if not balloon.points:
        return 5  # Without a highest score there is no share to show.
    return min(max(int(10 * cell.score / balloon.points), 1), 9)
