"""What all views of the Contest API share: the login, the contest, and the standard's form of errors."""

from functools import cached_property
from http import HTTPStatus
from typing import Any

import msgspec
from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from rest_framework.permissions import SAFE_METHODS
from rest_framework.request import Request
from rest_framework.response import Response

from contests.features.contest_api.authentication import Login, login_of
from contests.features.contest_api.formats import Document
from contests.features.contest_api.readers import Reader, reader_of
from contests.features.contest_api.versions import CURRENT, Version
from contests.features.contest_api.view import View, current_view
from contests.site.confinement import enter
from judging.api.authentication import TokenLogin, refuse_other_sites
from judging.api.base import ApiViewSet
from judging.api.errors import refusal_of
from judging.api.parsers import body_of
from judging.api.throttling import TokenThrottle
from judging.errors import MalformedRequest, NotAllowed, ServerMaintenance
from judging.models import ApiToken, Maintenance
from judging.text import storable

PREFIXES = ("/api/ccs/", "/api/contests")
MAX_BODY_BYTES = 64 * 1024


class ContestApiView(ApiViewSet):
    """Sessions open nothing here. The standard has its own schemas, so the views are not in ours."""

    schema = None
    authentication_classes = [TokenLogin]
    permission_classes = []
    throttle_classes = [TokenThrottle]

    def dispatch(self, request: HttpRequest, *args: Any, version: Version = CURRENT, **kwargs: Any) -> Any:
        self.version = version
        return super().dispatch(request, *args, **kwargs)

    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        super().initial(request, *args, **kwargs)
        # A browser repeats basic credentials by itself, as it does cookies.
        refuse_other_sites(request._request)
        token = request.auth if isinstance(request.auth, ApiToken) else None
        self.login: Login = token or login_of(request._request)
        if token and request.method not in SAFE_METHODS:
            raise NotAllowed("An API token only reads here. Write with a key or a password.")
        if self.version.is_read_only and request.method not in SAFE_METHODS:
            raise NotAllowed(f"Version {self.version.name} is for reading only. Write to the address without a version.")

    def maintenance(self, request: Request) -> tuple[str, str]:
        """While the installation drains, tools still read the last verdicts, but write nothing."""
        level, reason = super().maintenance(request)
        if level == Maintenance.DRAINING and request.method in ("POST", "PATCH"):
            raise ServerMaintenance(reason)
        return level, reason

    @property
    def default_response_headers(self) -> dict[str, str]:
        return {**super().default_response_headers, "Cache-Control": "no-store", "Access-Control-Allow-Origin": "*"}

    @cached_property
    def reader(self) -> Reader:
        reader = reader_of(self.login, self.kwargs["slug"])
        if reader.team:
            self._enter()
        return reader

    @cached_property
    def view(self) -> View:
        view = current_view(self.reader.contest, self.reader.audience)
        if self.reader.team and view.contest.is_confined:
            # The team's time may have begun since the first check.
            self._enter()
        return view

    def _enter(self) -> None:
        account = self.login.user if isinstance(self.login, ApiToken) else self.login
        enter(self.request._request, account, self.kwargs["slug"])

    def answer(self, kind: str, data: Document) -> HttpResponse:
        """Return a document in the version that the address asks for."""
        return Response(self.version.translated(kind, data))

    def created(self, kind: str, data: Document) -> HttpResponse:
        response = Response(data, status=HTTPStatus.CREATED)
        response["Location"] = self.request.build_absolute_uri(f"{reverse('ccs_contest', args=[self.kwargs['slug']])}/{kind}/{data['id']}")
        return response

    def handle_exception(self, exc: Exception) -> Any:
        refusal = refusal_of(exc, path=self.request.path)
        status = HTTPStatus.BAD_REQUEST if refusal.status == HTTPStatus.UNPROCESSABLE_ENTITY else refusal.status
        response = Response({"code": int(status), "message": storable(refusal.detail)}, status=status)
        if status == HTTPStatus.UNAUTHORIZED:
            response["WWW-Authenticate"] = 'Basic realm="Contest API", charset="UTF-8"'
        if refusal.retry_after is not None:
            response["Retry-After"] = str(refusal.retry_after)
        return response


def read_json[T](request: Request, kind: type[T], *, most_bytes: int = MAX_BODY_BYTES) -> T:
    """Return the body as this type. Raises MalformedRequest, PayloadTooLarge."""
    try:
        return msgspec.json.decode(body_of(request, most_bytes=most_bytes).decode("utf-8-sig"), type=kind)
    except (msgspec.DecodeError, UnicodeError, RecursionError) as error:
        raise MalformedRequest(f"The body cannot be used: {str(error)[:300]}") from error
