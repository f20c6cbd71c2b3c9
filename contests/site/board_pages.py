"""The part of a scoreboard that an address asks for: a group, a page, or the teams that a search finds."""

from dataclasses import dataclass
from urllib.parse import urlencode

from django.core.paginator import Page, Paginator
from django.http import Http404, HttpRequest

from contests.models import Activity
from contests.scoreboard.board import Board
from judging.text import storable

PAGE_SIZE = 150
"""A world final fits on one page."""


@dataclass(frozen=True, slots=True)
class BoardPage:
    """The part of a scoreboard that an address asks for. `page` holds positions of rows, and `own` is that of the reader's team."""

    page: "Page[int]"
    search: str
    own: int | None

    @property
    def positions(self) -> list[int]:
        """Return the rows to show. The reader's own is on every page."""
        return sorted({*self.page, *([] if self.own is None else [self.own])})

    @property
    def numbers(self) -> list[int | None]:
        """Return the pages to link to, with None for each gap."""
        numbers = self.page.paginator.get_elided_page_range(self.page.number, on_each_side=2, on_ends=1)
        return [number if isinstance(number, int) else None for number in numbers]

    @property
    def own_number(self) -> int | None:
        """Return the page on which the reader's team stands among its neighbours, unless it is this one."""
        number = None if self.own is None else self.own // PAGE_SIZE + 1
        return number if self.search or number != self.page.number else None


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
    search = storable(request.GET.get("q", "")).strip()
    positions = board.rows.search(search) if search else range(len(board.rows))
    page = Paginator(positions, PAGE_SIZE).get_page(request.GET.get("page"))
    return BoardPage(page, search, board.rows.position_of(own) if own else None)
