"""Logging in and out, by the session cookie."""

from django.contrib.auth import authenticate, login, logout
from django.contrib.auth.models import User
from django.core.exceptions import ValidationError
from django.db import transaction
from django.http import HttpRequest
from django_otp.models import Device
from drf_spectacular.utils import OpenApiParameter, extend_schema
from rest_framework import status
from rest_framework.decorators import action
from rest_framework.permissions import AllowAny
from rest_framework.request import Request
from rest_framework.response import Response

from config.shared.accounts.login import device_for
from judging.api.base import PeopleViewSet, account
from judging.api.documents import AccountDocument, CredentialsSerializer
from judging.errors import RateLimited, ServerMaintenance, Unauthenticated
from judging.models import Maintenance

SESSION_COOKIES = OpenApiParameter(
    "useSessionCookies", bool, description="The login ends with the browser's session. An operator's ends after a shift."
)


class IdentityViewSet(PeopleViewSet):
    """Log in, log out, and read one's own account."""

    shut_at = frozenset()

    @extend_schema(responses={200: AccountDocument, 429: None}, parameters=[SESSION_COOKIES])
    @action(detail=False, methods=["post"], serializer_class=CredentialsSerializer, permission_classes=[AllowAny])
    def login(self, request: Request) -> Response:
        """Log in by name and password; the session cookie comes with the answer.

        Operators can log in at every level of maintenance, because they must be able to end it.
        """
        said = self.validated(request.data)
        raw = request._request
        user = _known(raw, said["email"], said["password"], said.get("otp", ""))
        if not user.is_staff:
            level, reason = self.maintenance(request)
            if level != Maintenance.OPEN:
                raise ServerMaintenance(reason)
        if "otp" in said:
            user.otp_device = _device(user, said["otp"])  # type: ignore[attr-defined] # login keeps it in the session
        login(raw, user)
        if request.query_params.get("useSessionCookies", "").lower() == "true":
            raw.session.set_expiry(0)
        return Response(AccountDocument(user).data)

    @extend_schema(request=None, responses={204: None})
    @action(detail=False, methods=["post"], permission_classes=[AllowAny])
    def logout(self, request: Request) -> Response:
        """End the session, if there is one."""
        logout(request._request)
        return Response(status=status.HTTP_204_NO_CONTENT)

    @extend_schema(responses=AccountDocument)
    @action(detail=False)
    def me(self, request: Request) -> Response:
        """Return the account that is logged in."""
        return Response(AccountDocument(account(request)).data)


def _known(request: HttpRequest, name: str, password: str, otp_token: str) -> User:
    """The account these credentials open. Raises Unauthenticated, RateLimited after too many wrong ones."""
    try:
        user = authenticate(request, username=name, password=password, otp_token=otp_token)
    except ValidationError as refusal:
        raise (Unauthenticated if refusal.code else RateLimited)(refusal.messages[0]) from None
    if not isinstance(user, User):
        raise Unauthenticated("Wrong login name or password.")
    return user


def _device(user: User, otp_token: str) -> Device:
    """Return the second factor that accepts this code. Raises Unauthenticated."""
    with transaction.atomic():
        device = device_for(user, otp_token)
        if device is not None and device.verify_token(otp_token):
            return device
    raise Unauthenticated("The one-time password is wrong.")
