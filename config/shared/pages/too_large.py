"""Name the limit when Django refuses a request before any view can read it."""

from collections.abc import Callable
from http import HTTPStatus

from django.conf import settings
from django.core.exceptions import RequestDataTooBig, TooManyFieldsSent, TooManyFilesSent
from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string
from django.utils.translation import gettext as _
from django.views import defaults


def with_size_limits[V: Callable[..., object]](limits: Callable[[], str]) -> Callable[[V], V]:
    """Decorate a view whose sender reads these words if the request is too large to be read."""

    def decorate(view: V) -> V:
        view.size_limits = limits  # type: ignore[attr-defined]
        return view

    return decorate


def bad_request(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Answer in place of Django's view for the status 400."""
    view = request.resolver_match.func if request.resolver_match else None
    if isinstance(exception, RequestDataTooBig) and (limits := getattr(view, "size_limits", None)):
        return _refused(limits(), HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
    if isinstance(exception, TooManyFilesSent):
        words = _("At most %(most)d files can be sent at once. Make a ZIP of them.")
        return _refused(words % {"most": settings.DATA_UPLOAD_MAX_NUMBER_FILES}, HTTPStatus.BAD_REQUEST)
    if isinstance(exception, TooManyFieldsSent):
        # Only operators have forms of that size, and their pages are in English.
        most = settings.DATA_UPLOAD_MAX_NUMBER_FIELDS
        return _refused(f"A form can send at most {most:,} fields. Go back, and tick or change fewer at once.", HTTPStatus.BAD_REQUEST)
    return defaults.bad_request(request, exception)


def _refused(detail: str, status: HTTPStatus) -> HttpResponse:
    return HttpResponse(render_to_string("refused.html", {"detail": detail}), status=status)
