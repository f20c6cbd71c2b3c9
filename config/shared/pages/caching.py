"""Tell browsers and proxies which pages they may keep. Only what a reader gets without a login is ever public."""

from collections.abc import Callable
from http import HTTPStatus

from django.conf import settings
from django.http import HttpRequest, HttpResponseBase
from django.utils.cache import get_max_age, patch_vary_headers

FOR_PROXIES = "s-maxage=1, stale-while-revalidate=1"
"""A proxy asks again after a second, and meanwhile serves the old page for one more.

nginx rounds both up to whole seconds. With the rendering, a page that the jury hides is gone within five seconds.
A server with a crowd can add two (contests/serving/shared_pages.py).
"""

DECORATION = ("image/", "text/css")
"""A browser may keep these after a login, if their view says for how long."""


def note_token(request: HttpRequest) -> None:
    """Note that the page will get a form's token after the application has answered."""
    request.META["assize.has_token"] = True


class CachePolicy:
    """Middleware that decides what may be kept. It stands before all that sets cookies, so it sees them."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponseBase]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponseBase:
        response = self._get_response(request)
        if _is_after_login(request) and not _is_decoration(response):
            # Back shows a stored answer without asking the server, also to the next person at this computer.
            response["Cache-Control"] = "private, no-store"
        if request.path != "/" and not request.path.startswith("/contests/"):
            return response
        # The login, the theme and a chosen language are cookies.
        patch_vary_headers(response, ["Cookie", "Accept-Language"])
        if _is_public(request, response):
            response["Cache-Control"] = f"public, max-age={get_max_age(response) or 0}, {FOR_PROXIES}"
        else:
            # Some proxies keep an answer that says nothing.
            response.headers.setdefault("Cache-Control", "private, no-cache")
        return response


def _is_after_login(request: HttpRequest) -> bool:
    if settings.SESSION_COOKIE_NAME in request.COOKIES:
        return True
    # A page that newcomers share is rendered without a cookie. A runner that has shown its token is no user of Django's.
    return hasattr(request, "user") and getattr(request.user, "is_authenticated", True)


def _is_decoration(response: HttpResponseBase) -> bool:
    return bool(get_max_age(response)) and response.get("Content-Type", "").startswith(DECORATION)


def _is_public(request: HttpRequest, response: HttpResponseBase) -> bool:
    """Return True if everybody with this language and theme gets the same answer, and may have it."""
    if request.method not in ("GET", "HEAD") or response.status_code not in (HTTPStatus.OK, HTTPStatus.NOT_MODIFIED):
        return False
    if _is_after_login(request):
        return False
    if response.cookies or request.META.get("assize.has_token"):
        return False
    return "no-store" not in response.get("Cache-Control", "")
