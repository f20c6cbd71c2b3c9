"""Name the limit when Django refuses a request before any view can read it."""

from http import HTTPStatus

from django.conf import settings
from django.core.exceptions import RequestDataTooBig, TooManyFilesSent
from django.http import HttpRequest, HttpResponse
from django.template.loader import render_to_string
from django.utils.translation import gettext as _
from django.views import defaults

from contests.site.runs.form import input_too_large, program_too_large


def bad_request(request: HttpRequest, exception: Exception) -> HttpResponse:
    """Answer in place of Django's view for the status 400."""
    is_run = request.resolver_match is not None and request.resolver_match.url_name == "start_run"
    if is_run and isinstance(exception, RequestDataTooBig):
        # The form was not read, so either field can be the large one.
        return _refused(f"{input_too_large()} {program_too_large()}", HTTPStatus.REQUEST_ENTITY_TOO_LARGE)
    if isinstance(exception, TooManyFilesSent):
        words = _("At most %(most)d files can be sent at once. Make a ZIP of them.")
        return _refused(words % {"most": settings.DATA_UPLOAD_MAX_NUMBER_FILES}, HTTPStatus.BAD_REQUEST)
    return defaults.bad_request(request, exception)


def _refused(detail: str, status: HTTPStatus) -> HttpResponse:
    return HttpResponse(render_to_string("refused.html", {"detail": detail}), status=status)
