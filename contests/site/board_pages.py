"""The part of a scoreboard that an address asks for: a group, a page, or the teams that a search finds."""

from collections.abc import Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import cast
from urllib.parse import urlencode

from django.core.paginator import Page, Paginator
from django.http import Http404, HttpRequest, QueryDict

from contests.models import Activity
from contests.scoreboard.board import Board
from judging.text import storable

PAGE_SIZE = 150
"""A world final fits on one page."""
HALL_COLUMN = 30
HALL_WIDE = 12
"""From this many problems on, two columns would leave no room for names."""


@dataclass(frozen=True, slots=True)
class BoardPage:
    """The part of a scoreboard that an address asks for. `page` holds positions of rows, and `own` is that of the reader's team."""

    page: Page[int]
    search: str
    own: int | None
    query: QueryDict

    @property
    def positions(self) -> Sequence[int]:
        """Return the rows to show. The reader's own is on every page."""
        shown = cast("Sequence[int]", self.page.object_list)
        return shown if self.own is None or self.own in shown else sorted([*shown, self.own])

    @property
    def group_query(self) -> str:
        return query_for(self.query.get("group"))

    @property
    def links(self) -> PageLinks:
        query = self.query.copy()
        for name in ("q", "page"):
            query.pop(name, None)
        if self.search:
            query["q"] = self.search
        query_string = query.urlencode() if self.search or self.page.has_other_pages() else ""
        return PageLinks(self.page.number, PAGE_SIZE, self.page.paginator.count, self.own_number, self.search, query_string)

    @property
    def own_number(self) -> int | None:
        """Return the page on which the reader's team stands among its neighbours, unless it is this one."""
        number = None if self.own is None else self.own // PAGE_SIZE + 1
        return number if self.search or number != self.page.number else None


@dataclass(frozen=True)
class PageLinks:
    """All that the search and the links to other pages depend on. `total` counts the teams that were found."""

    number: int
    page_size: int
    total: int
    own_number: int | None
    search: str
    query_string: str

    @property
    def before_page(self) -> str:
        """Return the query of a link to another page, up to `page=`."""
        return f"{self.query_string}&" if self.query_string else ""

    @cached_property
    def page(self) -> Page[int]:
        return Paginator(range(self.total), self.page_size).page(self.number)

    @property
    def query(self) -> QueryDict:
        return QueryDict(self.query_string)

    @property
    def numbers(self) -> list[int | None]:
        """Return the pages to link to, with None for each gap."""
        numbers = self.page.paginator.get_elided_page_range(self.number, on_each_side=2, on_ends=1)
        return [number if isinstance(number, int) else None for number in numbers]


@dataclass(frozen=True, slots=True)
class HallPage:
    """The rows that a wall shows at once, of `total`. `most` would fit."""

    positions: range
    most: int
    total: int

    @property
    def first(self) -> int:
        """Return the number of the first row, counted from 1."""
        return self.positions.start + 1

    @property
    def last(self) -> int:
        return self.positions.stop

    @property
    def following(self) -> int:
        """Return the position at which the next page begins. The first page follows the last."""
        return self.last if self.last < self.total else 0

    @property
    def previous(self) -> int:
        return max(0, self.positions.start - self.most)

    @property
    def columns(self) -> list[slice]:
        """Return which of the page's rows stand in each column."""
        return [slice(start, start + HALL_COLUMN) for start in range(0, len(self.positions), HALL_COLUMN)]


def group_of(request: HttpRequest, contest: Activity) -> str | None:
    """Return the group that `group` asks for; None for all teams. Raises Http404 if no team is in it."""
    group = storable(request.GET.get("group", ""))
    if group and not contest.participants.filter(groups__contains=[group]).exists():
        raise Http404
    return group or None


def query_for(group: str | None) -> str:
    """Return the end of a link that keeps the choice of a group."""
    return f"?{urlencode({'group': group})}" if group else ""


def page_of(request: HttpRequest, board: Board, *, own: str | None = None) -> BoardPage:
    """Return the page that `q` and `page` ask for. A page that is gone, since teams have left, gives the last one."""
    return page_for(request.GET, board, own=own)


def page_for(query: QueryDict, board: Board, *, own: str | None = None) -> BoardPage:
    """As `page_of`, for an address's query."""
    search = storable(query.get("q", "")).strip()
    positions = board.rows.search(search) if search else range(len(board.rows))
    page = Paginator(positions, PAGE_SIZE).get_page(query.get("page"))
    return BoardPage(page, search, board.rows.position_of(own) if own else None, query)


def hall_page(query: QueryDict, board: Board) -> HallPage:
    """Return the hall's page that begins at the row `from`. Raises Http404 if there is no such row."""
    try:
        first = int(query.get("from", "0"))
    except ValueError:
        raise Http404 from None
    total = len(board.rows)
    if not 0 <= first < max(total, 1):
        raise Http404
    most = HALL_COLUMN if len(board.balloons) >= HALL_WIDE else 2 * HALL_COLUMN
    return HallPage(range(first, min(first + most, total)), most, total)
