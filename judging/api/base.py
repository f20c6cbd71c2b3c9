"""The base classes of all viewsets: one for the calls of runners, and one for those of people."""

from typing import Any
from uuid import UUID

from django.contrib.auth.models import User
from django.db.models import TextChoices
from rest_framework.permissions import IsAuthenticated
from rest_framework.request import Request
from rest_framework.response import Response
from rest_framework.routers import SimpleRouter
from rest_framework.viewsets import GenericViewSet

from judging.api.authentication import RunnerBearer, SessionLogin, standing
from judging.api.parsers import IgnoreAccept, IgnoreContentType, PeoplesParser, Renderer, RunnersParser
from judging.api.permissions import IsApprovedRunner
from judging.errors import NotFound, ServerMaintenance, Unauthenticated
from judging.models import Installation, Maintenance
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

    def validated(self, data: Any) -> dict[str, Any]:
        """Return what the action's `serializer_class` makes of a body, or refuse the request."""
        serializer = self.get_serializer(data=data)
        serializer.is_valid(raise_exception=True)
        return serializer.validated_data

    def finalize_response(self, request: Request, response: Any, *args: Any, **kwargs: Any) -> Any:
        if isinstance(response, Response):
            response["Cache-Control"] = "no-store"
        return super().finalize_response(request, response, *args, **kwargs)


class ProtocolViewSet(ApiViewSet):
    authentication_classes = [RunnerBearer]
    permission_classes = [IsApprovedRunner]
    parser_classes = [RunnersParser]
    content_negotiation_class = IgnoreContentType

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
    authentication_classes = [SessionLogin]
    permission_classes = [IsAuthenticated]
    shut_at = frozenset({Maintenance.DRAINING, Maintenance.CLOSED})
    required_permission = ""
    """For `IsOperator`. An action can name its own."""

    @property
    def default_response_headers(self) -> dict[str, str]:
        """Even a refusal is about one person, so no cache may keep it."""
        return super().default_response_headers | {"Cache-Control": "no-store"}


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
    """Return the account as the ledger names it."""
    return f"user:{account(request).pk}"
