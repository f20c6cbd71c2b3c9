"""The answer to a request that the server refuses before any view sees it."""

from django.template.loader import render_to_string

from config.operations.server.wsgi_request import Answer, Scope, headers_of
from judging.errors import Refusal


def refused_answer(scope: Scope, refusal: Refusal) -> Answer:
    """Return a page for an operator's browser, and otherwise the problem document."""
    wants_page = "text/html" in headers_of(scope).get("HTTP_ACCEPT", "")
    if not wants_page or not scope["path"].startswith("/admin/"):
        return Answer.refusing(refusal)
    # Rendered without the request, whose user would need the database.
    body = render_to_string("refused.html", {"detail": refusal.detail}).encode()
    headers = [
        (b"content-type", b"text/html; charset=utf-8"),
        (b"content-length", b"%d" % len(body)),
        # The rest of the request's body was not read.
        (b"connection", b"close"),
    ]
    return Answer(refusal.status, headers, body)
