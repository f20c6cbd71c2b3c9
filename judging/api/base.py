"""The base classes of all viewsets: one for the calls of runners, and one for those of people."""

from collections.abc import Sequence
from contextlib import ExitStack
from functools import partial
from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.conf import settings
from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.auth.models import User
from django.db import connection
from django.db.models import Model, TextChoices
from rest_framework.permissions import SAFE_METHODS, BasePermission, IsAuthenticated
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.routers import SimpleRouter
from rest_framework.serializers import BaseSerializer
from rest_framework.viewsets import GenericViewSet

from config.db_backend import call
from config.shared.contests import contests
from config.shared.signing import signed
from judging.api.authentication import RunnerBearer, SessionLogin, TokenLogin, standing
from judging.api.idempotency import HEADER, STILL_RUNNING, answer_once
from judging.api.parsers import IgnoreAccept, IgnoreContentType, PeoplesParser, Renderer, RunnersParser
from judging.api.permissions import IsApprovedRunner
from judging.api.throttling import TokenThrottle
from judging.errors import NotFound, Refusal, ServerMaintenance, StorageBusy, Unauthenticated
from judging.models import ApiToken, Installation, Maintenance
from judging.text import identifier
from runners.authentication import Bearer


class Router(SimpleRouter):
    """Makes addresses with Django's path converters, and without a slash at the end."""

    def __init__(self) -> None:
        super().__init__(trailing_slash=False, use_regex_path=False)


class ApiViewSet(GenericViewSet):
    # Not in the settings: DRF would import these with its views, possibly before Django has loaded the models.
    parser_classes: Any = [PeoplesParser]
    renderer_classes = [Renderer]
    metadata_class = None
    content_negotiation_class = IgnoreAccept
    shut_at: frozenset[TextChoices] = frozenset({Maintenance.CLOSED})
    """The levels of maintenance at which a call is answered 503."""

    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        """Check maintenance before who calls: a closed site tells everybody the same."""
        if self.shut_at:
            level, reason = self.maintenance(request)
            if level in self.shut_at:
                raise ServerMaintenance(reason)
        super().initial(request, *args, **kwargs)

    def maintenance(self, request: Request) -> tuple[str, str]:
        """Return the level of maintenance, and why."""
        installation = Installation.read()
        return installation.level, installation.reason

    def validated(self, data: Any, kind: type[BaseSerializer] | None = None) -> dict[str, Any]:
        """Return what this serializer, or the action's `serializer_class`, makes of a body, or refuse the request."""
        serializer = kind(data=data) if kind else self.get_serializer(data=data)
        serializer.is_valid(raise_exception=True)
        return serializer.validated_data

    def finalize_response(self, request: Request, response: Any, *args: Any, **kwargs: Any) -> Any:
        if response.status_code == HTTPStatus.SERVICE_UNAVAILABLE:
            response = getattr(request, "committed", response)
        if isinstance(response, Response):
            response["Cache-Control"] = "no-store"
        return super().finalize_response(request, response, *args, **kwargs)


class ProtocolViewSet(ApiViewSet):
    authentication_classes = [RunnerBearer]
    permission_classes = [IsApprovedRunner]
    parser_classes = [RunnersParser]
    content_negotiation_class = IgnoreContentType
    credentials_hint = (
        "It takes `Authorization: Bearer` with a runner's token from POST /api/v1/runner/auth/token, and no account's API token."
    )

    def maintenance(self, request: Request) -> tuple[str, str]:
        """Return the same, and find who calls in the same round trip."""
        found = standing(request)
        return found.level, found.reason

    @property
    def caller(self) -> Bearer:
        """The runner that calls, and its token's facts."""
        assert isinstance(self.request.auth, Bearer)
        return self.request.auth


class PeopleViewSet(ApiViewSet):
    authentication_classes = [TokenLogin, SessionLogin]
    permission_classes: Sequence[type[BasePermission]] = [IsAuthenticated]
    credentials_hint = "It takes `Authorization: Bearer` with an API token from /account/tokens, or a login's cookie."
    throttle_classes = [TokenThrottle]
    shut_at = frozenset({Maintenance.DRAINING, Maintenance.CLOSED})
    required_permission = ""
    """For `IsOperator`. An action can name its own."""
    creating_actions: Sequence[str] = ("create",)
    """These honour `Idempotency-Key`. The whole action is one transaction."""

    def dispatch(self, request: Any, *args: Any, **kwargs: Any) -> Any:
        with ExitStack() as self.until_answered:
            return super().dispatch(request, *args, **kwargs)

    def initial(self, request: Request, *args: Any, **kwargs: Any) -> None:
        """Keep a token to its terms, and name who acts for the ledger's triggers."""
        super().initial(request, *args, **kwargs)
        token = request.auth
        if isinstance(token, ApiToken):
            _require_terms(token, request, slug=kwargs.get("slug"))
        if request.user and "slug" in kwargs:
            contests().enter(request._request, request.user, kwargs["slug"])
        if token or self.required_permission:
            self.until_answered.enter_context(signed(actor(request)))
        if self.action in self.creating_actions:
            create = partial(getattr(self, self.action), request, *args, **kwargs)
            # DRF looks for the method's handler next.
            self.post = lambda *_, **__: answer_once(
                request,
                create,
                caller=actor(request),
                check_rights=self.check_rights,
                contests_in=self.contests_in,
            )

    def handle_exception(self, exc: Exception) -> Response:
        if type(exc) is StorageBusy and HEADER in self.request.headers:
            # Its usual "nothing was changed" would invite a second call with a new key.
            exc = StorageBusy(STILL_RUNNING)
        return super().handle_exception(exc)

    def get_row(self, row_id: UUID) -> Any:
        """Return a row of the view's queryset. Unlike `get_object`, this ignores the list's filters."""
        found = self.get_queryset().filter(id=row_id).first()
        if found is None:
            raise NotFound
        return found

    def check_rights(self) -> None:
        """Refuse a caller who has lost a right that the action itself checks. A repeat skips the action."""

    def contests_in(self, answer: Any) -> list[UUID] | None:
        """Return the contests whose erasing must blank this kept answer. None means any."""
        contest = contests().contest_ids().get(self.kwargs.get("slug", ""))
        return [contest] if contest else None

    def note(self, row: Model, words: str, flag: int = CHANGE) -> None:
        """Keep an act in the history of its row, as the pages do. Call it once the act is done."""
        note_commit(self.request)
        token = self.request.auth
        through = f"With the token {token}." if token else "Through the API."
        LogEntry.objects.log_actions(account(self.request).pk, [row], flag, f"{words.strip()} {through}")

    @property
    def default_response_headers(self) -> dict[str, str]:
        """Even a refusal is about one person, so no cache may keep it."""
        return super().default_response_headers | {"Cache-Control": "no-store"}


class TokenReadOnly(Refusal, code="token.readOnly", status=HTTPStatus.FORBIDDEN):
    """This token is read-only."""


def _require_terms(token: ApiToken, request: Request, *, slug: str | None) -> None:
    """Raises TokenReadOnly, NotFound. Addresses without a contest keep to `limit_of`."""
    if token.is_read_only and request.method not in SAFE_METHODS:
        raise TokenReadOnly
    if token.contest and slug is not None and not contests().is_slug_of(token.contest, slug):
        raise NotFound


def note_commit(request: Request, *, location: str = "") -> None:
    """Say that the call's change is saved, unless a transaction is still open.

    The call gets new time to read its answer. If the database fails it all the same, it answers 204: a 503 would invite a repeat.
    """
    if connection.in_atomic_block:
        return
    if call.current().seconds is not None:
        call.current().seconds = settings.DATABASE_CALL_SECONDS
    headers = {"Location": location} if location else {}
    request.committed = Response(status=HTTPStatus.NO_CONTENT, headers=headers)  # type: ignore[attr-defined]


def path_id(text: str) -> UUID:
    """Return the id in a path. Raises NotFound for other text, as for an unknown id."""
    found = identifier(text)
    if found is None:
        raise NotFound
    return found


def account(request: Request) -> User:
    """Return the account that is logged in. Raises Unauthenticated."""
    if not isinstance(request.user, User):
        raise Unauthenticated
    return request.user


def actor(request: Request) -> str:
    """Return the account, or its token, as the ledger names it."""
    if isinstance(request.auth, ApiToken):
        return request.auth.actor
    return f"user:{account(request).pk}"
