"""The answer of a busy process. It needs neither a thread nor the database."""

from functools import cache

from django.http import HttpRequest, parse_cookie
from django.template.loader import render_to_string
from django.utils.translation import get_language_from_request, override

from config.operations.server.admission import Rank
from config.operations.server.wsgi_request import Answer, Scope, headers_of
from judging.errors import ServerBusy

HEADERS = [(b"cache-control", b"no-store"), (b"retry-after", b"%d" % ServerBusy.retry_after), (b"x-busy", b"1")]
FOR_POLLS = Answer(ServerBusy.status, [*HEADERS, (b"content-length", b"0")], b"")
"""It keeps the connection, because a new one would cost more than the refusal."""


def busy_answer(scope: Scope) -> Answer:
    """Return a page for a person, a problem document for a program, and only the status for a poll or a draft."""
    if Rank.of(scope) >= Rank.POLL:
        return FOR_POLLS
    request = HttpRequest()
    request.META = headers_of(scope)
    if "text/html" not in request.META.get("HTTP_ACCEPT", ""):
        return Answer.refusing(ServerBusy())
    request.COOKIES = parse_cookie(request.META.get("HTTP_COOKIE", ""))
    body = _page(get_language_from_request(request))
    of_the_page = [
        (b"content-type", b"text/html; charset=utf-8"),
        (b"content-length", b"%d" % len(body)),
        (b"refresh", b"%d" % ServerBusy.seconds_until_reload()),
    ]
    return Answer(ServerBusy.status, [*HEADERS, *of_the_page], body)


@cache
def _page(language: str) -> bytes:
    with override(language):
        return render_to_string("busy.html").encode()
