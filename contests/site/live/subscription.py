"""The reader of a stream, and the page that this reader has open."""

from enum import StrEnum
from functools import lru_cache
from typing import NamedTuple, Self
from urllib.parse import urlencode

from django.conf import settings
from django.http import HttpRequest, HttpResponse, QueryDict
from django.views.decorators.http import require_safe

from contests.site.confinement import is_working
from contests.site.viewer import viewer_of
from contests.visibility.access import Role
from judging.text import storable

READER = "assize.reader"
"""The key of the ASGI scope under which the view tells the server who asks."""
BOARD_PARAMETERS = ("group", "q", "page", "from")


class PageKind(StrEnum):
    """The pages whose streams differ. Any OTHER page of a team gets the news and the clock."""

    CONTEST = "contest"
    PROBLEM = "problem"
    SCOREBOARD = "scoreboard"
    HALL = "hall"
    OTHER = "other"

    @classmethod
    def named(cls, name: str | None) -> PageKind:
        """Return the kind of the page with this route's name."""
        return next((kind for kind in cls if kind == name), cls.OTHER)

    @property
    def is_board(self) -> bool:
        return self in (PageKind.SCOREBOARD, PageKind.HALL)


class Reader(NamedTuple):
    """A role. Only a team also has its id and its account's, so all other readers in one role are equal."""

    role: Role = Role.PUBLIC
    team: str = ""
    account: int = 0
    may_be_outside: bool = False
    """True for a team of a confined contest that was let in while it did not have to be in its room."""


class Subscription(NamedTuple):
    """An open page. `part` is the one whose clock it shows, `problem` an id or a letter. `query` chooses a scoreboard's rows.

    `route` is the name of a page of the kind OTHER, by which a feature knows its own.
    `before` chooses a page of the team's submissions. `shown` is the fingerprint of those that the page had when it asked.
    """

    reader: Reader
    kind: PageKind
    language: str
    part: str = ""
    problem: str = ""
    query: str = ""
    route: str = ""
    before: str = ""
    shown: str = ""

    @classmethod
    def of(cls, reader: Reader, parameters: QueryDict) -> Self:
        """Read the query of a stream's address."""
        kind = PageKind.named(parameters.get("kind"))
        language = parameters.get("language", "")
        if language not in dict(settings.LANGUAGES):
            language = settings.LANGUAGE_CODE
        shown = parameters.get("shown", "") if reader.team else ""
        if kind.is_board:
            return cls(reader, kind, language, query=urlencode(board_parameters(parameters)), shown=shown)
        problem = parameters.get("problem", "")
        route = parameters.get("kind", "") if kind is PageKind.OTHER else ""
        part, before = parameters.get("part", ""), parameters.get("before", "")
        return cls(reader, kind, language, part=part, problem=problem, route=route, before=before, shown=shown)


@lru_cache(maxsize=1000)
def parsed(query: str) -> QueryDict:
    """Return a subscription's query, which every poll needs again."""
    return QueryDict(query)


def board_parameters(parameters: QueryDict) -> dict[str, str]:
    """Return those parameters of an address that choose a scoreboard's rows."""
    return {name: storable(parameters.get(name, "")) for name in BOARD_PARAMETERS if parameters.get(name)}


@require_safe
def events(request: HttpRequest, slug: str) -> HttpResponse:
    """Tell the ASGI server who asks for a stream. Any other server sends this 204, and the page then polls."""
    viewer = viewer_of(request, slug)
    reader = Reader(viewer.role)
    if viewer.team and request.user.pk:
        team = str(viewer.team.id)
        is_free = viewer.contest.is_confined and not is_working(viewer.timetable, team, at=viewer.now)
        reader = Reader(viewer.role, team, request.user.pk, may_be_outside=is_free)
    request.META.get("asgi.scope", {})[READER] = reader
    return HttpResponse(status=204, headers={"Cache-Control": "no-store"})
