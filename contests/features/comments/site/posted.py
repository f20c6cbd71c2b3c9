"""The fields that the team's and the jury's forms for comments share."""

from django.http import HttpRequest

from contests.lines import Place
from judging.errors import Unprocessable

MAX_DIGITS = 18


def posted_number(request: HttpRequest, name: str, *, default: int) -> int:
    """Return a whole number of the form. Raises Unprocessable for any other text."""
    text = request.POST.get(name, "").strip()
    if not text:
        return default
    if not text.isdecimal() or len(text) > MAX_DIGITS:
        raise Unprocessable(f"The field {name} must be a whole number.")
    return int(text)


def posted_place(request: HttpRequest) -> Place:
    """Return the line that the form is about. Raises Unprocessable."""
    return Place(posted_number(request, "file", default=1), posted_number(request, "line", default=0))
