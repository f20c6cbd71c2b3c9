"""The operators' site shows and reads every time in the zone of the person who looks: lists, forms and filters alike."""

from collections.abc import Callable
from datetime import UTC, tzinfo
from zoneinfo import ZoneInfo

from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils import timezone

COOKIE = "time_zone"
"""Set by the site's script, which asks the browser."""


class PersonsTimeZone:
    """Middleware: the zone that this browser told is Django's current one for the request. Without one, times are UTC."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        if not request.path.startswith(reverse("admin:index")):
            return self.get_response(request)
        with timezone.override(_zone(request.COOKIES.get(COOKIE, ""))):
            return self.get_response(request)


def _zone(name: str) -> tzinfo:
    """Return the zone of this name; UTC for one that is not known."""
    try:
        return ZoneInfo(name)
    except ValueError, KeyError, OSError:
        return UTC
