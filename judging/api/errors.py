"""How a refusal is answered: RFC 9457 problem documents for everything under /api/v1.

`{status, title, detail, code, errors?}`; `code` is the stable member that clients switch on.
"""

from collections.abc import Callable
from http import HTTPStatus
from typing import Any

import structlog
from django.conf import settings
from django.core.exceptions import (
    DisallowedHost,
    PermissionDenied,
    RequestDataTooBig,
    SuspiciousOperation,
    TooManyFilesSent,
)
from django.db import InterfaceError, OperationalError
from django.http import Http404, HttpRequest, HttpResponse, JsonResponse, UnreadablePostError
from django.urls import resolve, reverse
from django.views.decorators.csrf import csrf_exempt
from rest_framework import exceptions
from rest_framework.views import set_rollback

from judging.api.parsers import Renderer
from judging.errors import (
    MalformedJson,
    MalformedRequest,
    NotAllowed,
    NotFound,
    PayloadTooLarge,
    RateLimited,
    Refusal,
    Unauthenticated,
)
from judging.files.presence import refusal_if_away
from judging.text import storable
from judging.transactions import storage_refusal

PREFIX = "/api/v1"
MEDIA_TYPE = "application/problem+json"

log = structlog.get_logger()


class MethodNotAllowed(Refusal, code="method_not_allowed", status=HTTPStatus.METHOD_NOT_ALLOWED):
    """This method is not allowed here."""


class HostUnknown(Refusal, code="host.unknown", status=HTTPStatus.BAD_REQUEST):
    """This site is not reached by that name. Its operators list its names in ASSIZE_HOSTS."""


class UnsupportedMediaType(Refusal, code="unsupported_media_type", status=HTTPStatus.UNSUPPORTED_MEDIA_TYPE):
    """This endpoint does not take that content type."""


class NotAcceptable(Refusal, code="not_acceptable", status=HTTPStatus.NOT_ACCEPTABLE):
    """This endpoint answers in no form that was asked for."""


class InternalError(Refusal, code="internal_error", status=HTTPStatus.INTERNAL_SERVER_ERROR):
    """Something went wrong on this side; it has been noted."""


_TRANSLATED: list[tuple[type[Exception] | tuple[type[Exception], ...], type[Refusal]]] = [
    ((exceptions.NotAuthenticated, exceptions.AuthenticationFailed), Unauthenticated),
    ((exceptions.PermissionDenied, PermissionDenied), NotAllowed),
    ((exceptions.NotFound, Http404), NotFound),
    (exceptions.MethodNotAllowed, MethodNotAllowed),
    (exceptions.NotAcceptable, NotAcceptable),
    (exceptions.UnsupportedMediaType, UnsupportedMediaType),
    (exceptions.Throttled, RateLimited),
    (exceptions.ParseError, MalformedJson),
    (RequestDataTooBig, PayloadTooLarge),
    (DisallowedHost, HostUnknown),
    # A caller that hangs up in the middle hears nothing; the log has the right word.
    ((exceptions.APIException, SuspiciousOperation, UnreadablePostError), MalformedRequest),
]
"""Exceptions of the frameworks with the refusal for each; the first that fits counts."""

_BY_STATUS = {
    kind.status: kind
    for kind in (
        MalformedRequest,
        Unauthenticated,
        NotAllowed,
        NotFound,
        MethodNotAllowed,
        PayloadTooLarge,
        UnsupportedMediaType,
        RateLimited,
        InternalError,
    )
}


def refusal_of(error: Exception, *, path: str = "") -> Refusal:
    """Return the refusal for an exception. An unexpected exception becomes an InternalError and is logged."""
    if isinstance(error, Refusal):
        return error
    if isinstance(error, OperationalError | InterfaceError):
        return storage_refusal(error)
    if isinstance(error, exceptions.ValidationError):
        return MalformedRequest(errors=_member_errors(error.detail))
    if isinstance(error, TooManyFilesSent):
        sentence = f"Send at most {settings.DATA_UPLOAD_MAX_NUMBER_FILES} files at once."
        return MalformedRequest(sentence, errors={"": [sentence]})
    for kinds, refusal in _TRANSLATED:
        if isinstance(error, kinds):
            return refusal()
    log.error("request_failed", path=path, exc_info=error)
    return refusal_if_away(error) or InternalError()


def problem(refusal: Refusal, *, challenge: str | None = None) -> HttpResponse:
    """The response that tells a refusal; `challenge` is what a 401 asks for."""
    content = Renderer().render(refusal.document())
    response = HttpResponse(content, status=refusal.status, content_type=MEDIA_TYPE)
    if refusal.retry_after is not None:
        response["Retry-After"] = str(refusal.retry_after)
    if challenge and refusal.status == HTTPStatus.UNAUTHORIZED:
        response["WWW-Authenticate"] = challenge
    return response


def answer(error: Exception, context: dict[str, Any]) -> HttpResponse:
    """DRF's exception handler: every exception of a view as a problem document."""
    set_rollback()
    view, request = context.get("view"), context.get("request")
    refusal = refusal_of(error, path=request.path if request is not None else "")
    if view is not None:
        refusal.detail = _with_cause(refusal.detail, error, view)
    challenge = view.get_authenticate_header(request) if view is not None else None
    response = problem(refusal, challenge=challenge)
    if refusal.status == HTTPStatus.METHOD_NOT_ALLOWED and view is not None:
        response["Allow"] = ", ".join(view.allowed_methods)
    return response


def _with_cause(detail: str, error: Exception, view: Any) -> str:
    """Return a refusal's sentence with what the view knows of its cause."""
    if isinstance(error, exceptions.NotAuthenticated):
        return f"{detail} {getattr(view, 'credentials_hint', '')}".strip()
    if isinstance(error, exceptions.UnsupportedMediaType):
        return f"{detail} Send {view.parser_classes[0].media_type}."
    # Only the parser of forms raises this.
    return storable(str(error.detail)) if isinstance(error, exceptions.ParseError) else detail


def _member_errors(detail: Any) -> dict[str, list[str]]:
    """DRF's nested validation errors as one list of sentences a member; they quote what came, so it must be text."""
    if not isinstance(detail, dict):
        return {"": [storable(str(sentence)) for sentence in detail]}
    errors: dict[str, list[str]] = {}
    for name, said in detail.items():
        if not isinstance(said, dict):
            sentences = said if isinstance(said, list) else [said]
            errors[str(name)] = [storable(str(sentence)) for sentence in sentences]
            continue
        for inner, sentences in _member_errors(said).items():
            if inner.isdecimal():
                # A plain item of a list is told under the list's name.
                errors.setdefault(str(name), []).extend(f"Item {inner}: {sentence}" for sentence in sentences)
            else:
                errors[f"{name}.{inner}"] = sentences
    return errors


@csrf_exempt
def unknown_route(request: HttpRequest, *_: str) -> HttpResponse:
    """Answer an unknown address under the prefix. The root names the description."""
    path = request.path_info
    docs = request.build_absolute_uri(reverse("docs"))
    if path.removesuffix("/") == PREFIX and request.method in ("GET", "HEAD"):
        return JsonResponse({"docs": docs, "schema": request.build_absolute_uri(reverse("schema"))})
    # No redirect: the runner protocol forbids them.
    meant = path.rstrip("/") if path.endswith("/") else f"{path}/"
    is_known = resolve(meant).func is not unknown_route
    hint = f"Did you mean {storable(meant)}?" if is_known else f"{docs} describes every call."
    return problem(NotFound(f"There is nothing at this address. {hint}"))


class ProblemDetails:
    """Middleware, outermost: what the site itself says of an error under the prefix, programs hear as a problem."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        """Pass everything on but pages of errors, such as a bad Host header's."""
        response = self._get_response(request)
        if response.status_code < HTTPStatus.BAD_REQUEST or not _is_ours(request.path_info):
            return response
        if response.get("Content-Type") == MEDIA_TYPE:
            return response
        try:
            request.get_host()
        except DisallowedHost as error:
            return problem(refusal_of(error))
        return problem(_BY_STATUS.get(HTTPStatus(response.status_code), InternalError)())


def _is_ours(path: str) -> bool:
    return path == PREFIX or path.startswith(f"{PREFIX}/")
