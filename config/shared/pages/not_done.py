"""Give a POST that did nothing an error status, so that a program cannot take it for a success."""

from collections.abc import Sequence
from http import HTTPStatus
from typing import Any

from django.contrib import messages
from django.http import HttpRequest, HttpResponse
from django.template.response import TemplateResponse

NOT_DONE = HTTPStatus.UNPROCESSABLE_ENTITY

SHOWS_QUESTIONS = "shows_questions"
"""operators.js adds this field while it sends a form. It is not in the page, so no program sends it."""


def note_question(request: HttpRequest) -> None:
    """Say that this request's form comes back to be confirmed."""
    request.is_asked = True  # type: ignore[attr-defined]


def form_status(request: HttpRequest) -> HTTPStatus:
    """Return the status of a page that shows its form, at first or again."""
    if request.method != "POST":
        return HTTPStatus.OK
    # A question is not an error, but the browser would log a 422 as one.
    if getattr(request, "is_asked", False) and SHOWS_QUESTIONS in request.POST:
        return HTTPStatus.OK
    return NOT_DONE


class FormResponse(TemplateResponse):
    """A page with a form. With `is_done`, the request got what it asked for: a new key, or a preview."""

    def __init__(self, request: HttpRequest, template: Any, context: Any = None, *, is_done: bool = False, **options: Any) -> None:
        options.setdefault("status", HTTPStatus.OK if is_done else form_status(request))
        super().__init__(request, template, context, **options)


def with_form_status(request: HttpRequest, response: HttpResponse) -> HttpResponse:
    """Do the same for one of Django's views, which either redirect or show their form."""
    if response.status_code == HTTPStatus.OK:
        response.status_code = form_status(request)
    return response


def complain(request: HttpRequest, complaints: Sequence[str], *, then: HttpResponse, level: int = messages.ERROR) -> HttpResponse:
    """Answer a button that has no form to show again. Without complaints, the answer is the redirect `then`.

    A browser follows it in any case, because the next page shows the complaints.
    """
    if complaints and request.method == "POST" and "text/html" not in request.headers.get("Accept", ""):
        return HttpResponse("\n".join(complaints), "text/plain; charset=utf-8", status=NOT_DONE)
    for complaint in complaints:
        messages.add_message(request, level, complaint)
    return then
