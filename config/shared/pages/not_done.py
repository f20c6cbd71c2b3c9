"""A POST that did nothing is answered with an error status, so that a program cannot take it for a success."""

from collections.abc import Callable
from http import HTTPStatus

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.template.response import SimpleTemplateResponse

NOT_DONE = HTTPStatus.UNPROCESSABLE_ENTITY
ASKING = frozenset({"form", "adminform", "deleted_objects"})
"""A page that has one of these in its context asks for something. The last two are Django's forms to change and to delete a row."""

IS_DONE = "is_done"
"""Put this into the context of a page that has a form although the request got what it asked for: a new key, or a preview."""


class NotDone:
    """Middleware. A view says that it did nothing by showing its form again, or by leaving nothing but a complaint for the next page."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        response = self.get_response(request)
        if request.method != "POST":
            return response
        if response.status_code == HTTPStatus.OK and _asks_again(response):
            response.status_code = NOT_DONE
        leads_program_on = response.status_code == HTTPStatus.FOUND and not _is_from_browser(request)
        if leads_program_on and (complaints := _only_complaints(request)):
            return HttpResponse("\n".join(complaints), "text/plain; charset=utf-8", status=NOT_DONE)
        return response


def _asks_again(response: HttpResponse) -> bool:
    if not isinstance(response, SimpleTemplateResponse):
        return False
    context = response.context_data or {}
    return not ASKING.isdisjoint(context) and not context.get(IS_DONE)


def _is_from_browser(request: HttpRequest) -> bool:
    """A browser must follow the redirect, because the next page shows the complaint."""
    return "text/html" in request.headers.get("Accept", "")


def _only_complaints(request: HttpRequest) -> list[str]:
    """Return the messages that this request has left, unless one of them reports a success."""
    # Reading the storage itself would use the messages up, and give those of earlier requests too.
    left = getattr(messages.get_messages(request), "_queued_messages", [])
    if any(message.level < messages.WARNING for message in left):
        return []
    return [str(message) for message in left]
