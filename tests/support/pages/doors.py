"""Every door of the contest `cup`: the addresses of its pages and APIs, and the streams of its open pages."""

import io
import json
import zipfile

from django.http import QueryDict
from django.test import Client

from contests.features.contest_api.queries import TYPES
from contests.site.live.subscription import READER, PageKind, Subscription
from contests.site.live.watch import ContestWatch
from judging.api.base import PeopleViewSet
from tests.support.pages.routes import filled, routes_below

NAMES = {"slug": "cup", "letter": "A", "problem": "A", "number": 1, "comment": 1, "name": "a.png"}


def site_addresses(sent, **ids) -> list[str]:
    """Return the addresses of the site and of both APIs. An id that is not given is the submission's."""
    routes = [f"/contests/cup{route}" for route in routes_below("contests/<slug:slug>")]
    routes += [f"/api/v1/{route}" for route, found in routes_below("api/v1/").items() if _is_of_contests(found)]
    kinds = (*TYPES, "scoreboard", "event-feed?stream=false", "problems/A/A.pdf")
    return ["/", *_filled(routes, sent, ids), *(f"/api/ccs/contests/cup/{kind}" for kind in kinds)]


def peoples_addresses(sent, method: str, **ids) -> list[str]:
    """Return the addresses of the API for people that take this method."""
    routes = []
    for route, found in routes_below("api/v1/").items():
        if issubclass(getattr(found.callback, "cls", object), PeopleViewSet) and method in found.callback.actions:
            routes.append(f"/api/v1/{route}")
    return _filled(routes, sent, ids)


def jury_addresses(sent, **ids) -> list[str]:
    """Return the addresses of the operators' pages about the contest."""
    routes = [f"/admin/contest/{route}" for route in routes_below("admin/contest/")]
    return ["/admin/", "/admin/search/?s=zebra&extended=1", *_filled(routes, sent, ids)]


def _is_of_contests(route) -> bool:
    return route.callback.__module__.startswith("contests.")


def _filled(routes: list[str], sent, ids: dict) -> list[str]:
    return [filled(route, NAMES | ids, otherwise=sent.id) for route in routes]


def unpacked(content: bytes) -> str:
    """Return an answer as text, with the files of its archives in place of the archives."""
    if not content.startswith(b"PK\x03\x04"):
        return content.decode(errors="replace")
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        return "\n".join(unpacked(archive.read(name)) for name in archive.namelist())


def first_events(client: Client) -> dict[str, str]:
    """Return what the stream of each kind of page tells this browser at first. The server sends an event only when that changes."""
    scope: dict = {}
    if client.get("/contests/cup/events", **{"asgi.scope": scope}).status_code != 204:
        return {}
    pages = [Subscription.of(scope[READER], QueryDict(f"kind={kind}&letter=A")) for kind in (*PageKind, "clarifications")]
    poll = ContestWatch("cup").poll(pages, urgent=pages, is_regular=True)
    assert poll.boards is not None
    assert poll.rows is not None

    events = {}
    for page in pages:
        states = [poll.pages.get(page)]
        if page in poll.boards:
            states.append(poll.rows[poll.boards[page]])
        told = [state.whole() | {"clock": ""} for state in states if state]
        events[f"stream of {page.route or page.kind}"] = json.dumps(told).replace('\\"', '"')
    return events
