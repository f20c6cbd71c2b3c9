"""Add to the OpenAPI schema what all calls share: their errors and their logins."""

from http import HTTPStatus
from typing import Any
from uuid import UUID

from django.conf import settings
from drf_spectacular.extensions import OpenApiAuthenticationExtension
from drf_spectacular.openapi import AutoSchema
from drf_spectacular.utils import OpenApiParameter
from rest_framework import serializers

from judging.api.errors import MEDIA_TYPE
from judging.api.idempotency import KEY


class ProblemSerializer(serializers.Serializer):
    """An error (RFC 9457). Clients switch on `code`."""

    status = serializers.IntegerField()
    title = serializers.CharField()
    detail = serializers.CharField()
    code = serializers.CharField()
    errors = serializers.DictField(child=serializers.ListField(child=serializers.CharField()), required=False)  # type: ignore[assignment]
    consequences = serializers.ListField(child=serializers.CharField(), required=False)
    confirm = serializers.CharField(required=False, help_text="Repeat the call with this, to accept the `consequences`.")


class Schema(AutoSchema):
    """Describes every error as a problem. An action names only its unusual ones, as in `responses={422: None}`."""

    def get_operation(self, *args: Any, **kwargs: Any) -> Any:
        operation = super().get_operation(*args, **kwargs)
        if operation is None:
            return None
        responses = operation["responses"]
        named = {int(status) for status in responses if int(status) >= HTTPStatus.BAD_REQUEST}
        content = {MEDIA_TYPE: {"schema": self.resolve_serializer(ProblemSerializer, "response").ref}}
        for status in sorted(named | self._usual_errors()):
            responses[str(status)] = {"content": content, "description": HTTPStatus(status).phrase}
        return operation

    def _usual_errors(self) -> set[int]:
        statuses = {400, 405, 500, 503}
        if self.method != "GET":
            statuses |= {409, 413} if "{" in self.path else {413}
        if self._takes_key():
            statuses |= {409, 422}
        if "{" in self.path:
            statuses |= {404}
        if self.view.authentication_classes:
            statuses |= {401, 403}
        if self.view.throttle_classes:
            statuses |= {429}
        return statuses

    def get_override_parameters(self) -> list[Any]:
        # Runners' routes take any text for an id, so that the token is checked first.
        ids = [name for name in ("job", "file") if f"{{{name}}}" in self.path]
        parameters = [OpenApiParameter(name, UUID, OpenApiParameter.PATH) for name in ids]
        return [*parameters, KEY] if self._takes_key() else parameters

    def _takes_key(self) -> bool:
        return getattr(self.view, "action", None) in getattr(self.view, "creating_actions", ())


class RunnerBearerScheme(OpenApiAuthenticationExtension):
    target_class = "judging.api.authentication.RunnerBearer"
    name = "runnerBearer"

    def get_security_definition(self, auto_schema: Any) -> dict[str, str]:
        return {"type": "http", "scheme": "bearer", "description": "From POST /api/v1/runner/auth/token."}


class TokenLoginScheme(OpenApiAuthenticationExtension):
    target_class = "judging.api.authentication.TokenLogin"
    name = "token"

    def get_security_definition(self, auto_schema: Any) -> dict[str, str]:
        return {"type": "http", "scheme": "bearer", "description": "From /account/tokens, or `assize token add`."}


class SessionLoginScheme(OpenApiAuthenticationExtension):
    target_class = "judging.api.authentication.SessionLogin"
    name = "session"

    def get_security_definition(self, auto_schema: Any) -> dict[str, str]:
        return {"type": "apiKey", "in": "cookie", "name": settings.SESSION_COOKIE_NAME}
