"""The rows of a scoreboard as people see and hear them."""

import re
from dataclasses import dataclass
from functools import lru_cache
from uuid import UUID

from django.template.defaultfilters import floatformat
from django.template.loader import render_to_string
from django.utils.safestring import SafeString
from django.utils.translation import get_language, ngettext
from django.utils.translation import gettext as _

from contests.scoreboard.board import POINTS, Affiliation, Balloon, Board, Rendered
from contests.standings.compute import MINUTE, Cell, Row, Scoring

KEPT = 20_000
"""How many rendered rows a process remembers. When a board changes, only its changed rows are rendered."""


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

    @property
    def classes(self) -> str:
        """Return the cell's CSS classes."""
        optional = {"first": self.first, "mine": self.own, f"t{self.tenths}": self.kind == "points"}
        return " ".join([self.kind, f"p-{self.balloon.letter}", *(name for name, applies in optional.items() if applies)])


@dataclass(frozen=True)
class Line:
    """One team's row. Lines that are equal look the same.

    `known` is the row with what the reader knows beyond the scoreboard: in the freeze a team still sees its own results.
    `first` are the ids of the problems that this team was the first to solve. `is_blank`: no team has any result yet.
    """

    row: Row
    known: Row
    balloons: tuple[Balloon, ...]
    scoring: Scoring
    first: frozenset[str]
    affiliation: Affiliation
    won: int
    is_own: bool
    is_blank: bool

    @property
    def minutes(self) -> int:
        """Return the penalty time in minutes."""
        return self.known.time // MINUTE

    @property
    def has_points(self) -> bool:
        """Return whether points decide and not problems solved."""
        return self.scoring in POINTS

    @property
    def shows_total(self) -> bool:
        """Return False while the reader knows of no result at all."""
        return not self.is_blank or bool(self.known.solved or self.known.score)

    @property
    def cells(self) -> tuple[Shown, ...]:
        """Return a cell for each problem."""
        return tuple(_shown(self, balloon) for balloon in self.balloons)

    @property
    def html(self) -> SafeString:
        """Return the row of the table in the language of this moment."""
        return _rendered(self, get_language())


@lru_cache(maxsize=KEPT)
def _rendered(line: Line, _language: str | None) -> SafeString:
    # Indentation would be sent for every team to every reader.
    return SafeString(re.sub(r"\n[ \n]*", "\n", render_to_string("site/line.html", {"line": line})))


def lines_of(board: Board) -> list[Line]:
    """Return the rows as everybody sees them."""
    return [_line(board, row) for row in board.table.rows]


def reached(row: Row, board: Board) -> str:
    """Return what a team has reached, such as “7 solved, time 163”."""
    if board.has_points:
        return _("%(points)s points") % {"points": floatformat(row.score, -2)}
    solved = ngettext("%(solved)s solved", "%(solved)s solved", row.solved) % {"solved": row.solved}
    return f"{solved}, {_('time %(minutes)s') % {'minutes': row.time // MINUTE}}" if row.solved else solved


def rows_of(board: Board, *, own: UUID | None = None, known: Row | None = None) -> Rendered:
    """Return the rendered rows. All but the reader's own are the same for everybody; `known` is that one as the jury sees it."""
    language = get_language() or ""
    if language not in board.rendered:
        board.rendered[language] = Rendered.of([line.html for line in lines_of(board)])
    place = next((place for place, row in enumerate(board.table.rows) if row.team.id == str(own)), None)
    if place is None:
        return board.rendered[language]
    return board.rendered[language].with_row(place, _line(board, board.table.rows[place], known=known, is_own=True).html)


def _line(board: Board, row: Row, *, known: Row | None = None, is_own: bool = False) -> Line:
    return Line(
        row=row,
        known=known or row,
        balloons=board.balloons,
        scoring=board.scoring,
        first=frozenset(problem for problem, team in board.table.first.items() if team == row.team.id),
        affiliation=board.affiliations.get(row.team.id, Affiliation()),
        won=board.places_won(row),
        is_own=is_own,
        is_blank=not board.has_results,
    )


def _shown(line: Line, balloon: Balloon) -> Shown:
    cell = line.known.cells[balloon.id]
    own = line.row.cells[balloon.id] != cell
    if line.has_points:
        return _points(balloon, cell, own=own)
    if cell.solved and cell.at is not None:
        return _solved(balloon, cell, cell.at // MINUTE, first=balloon.id in line.first, own=own)
    if cell.pending:
        spoken = ngettext("%(letter)s, %(count)d try waiting", "%(letter)s, %(count)d tries waiting", cell.pending)
        words = [spoken % {"letter": balloon.letter, "count": cell.pending}, *_after_wrong(cell.judged)]
        before = f"−{cell.judged}" if cell.judged else ""  # noqa: RUF001
        return Shown(balloon, "waiting", f"?{cell.pending}", before, own=own, spoken=", ".join(words))
    if cell.judged:
        spoken = ngettext("%(letter)s, %(count)d wrong try", "%(letter)s, %(count)d wrong tries", cell.judged)
        return Shown(balloon, "tried", f"−{cell.judged}", spoken=spoken % {"letter": balloon.letter, "count": cell.judged}, own=own)  # noqa: RUF001
    return Shown(balloon)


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
    if not cell.judged:
        return Shown(balloon, "waiting", f"?{cell.pending}", own=own) if cell.pending else Shown(balloon)
    spoken = _("%(letter)s, %(points)g points") % {"letter": balloon.letter, "points": cell.score}
    return Shown(balloon, "points", f"{cell.score:g}", own=own, spoken=spoken, tenths=_tenths(cell, balloon))


def _tenths(cell: Cell, balloon: Balloon) -> int:
    """Return how far the cell is filled. A part of the points never looks like none or like all of them."""
    if cell.solved:
        return 10
    return min(max(int(10 * cell.score / balloon.points), 1), 9) if cell.score else 0
