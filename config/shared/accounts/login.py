"""Log in by name and password, with one policy for every page and API."""

from collections.abc import Callable
from functools import partial
from typing import Any

from django.conf import settings
from django.contrib.auth.backends import ModelBackend
from django.contrib.auth.hashers import check_password, make_password
from django.contrib.auth.models import AnonymousUser, User
from django.core.exceptions import ValidationError
from django.db import transaction
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.functional import SimpleLazyObject
from django.utils.translation import gettext
from django_otp import devices_for_user
from django_otp.models import Device
from django_otp.oath import TOTP
from django_otp.plugins.otp_totp.models import TOTPDevice

from config.shared.accounts import demo_passwords, own_https
from config.shared.accounts.guessing import Guesser, remember_browser
from config.shared.accounts.passwords import is_generated
from config.shared.contests import contests
from config.shared.prepared import Parameter, prepared
from config.shared.registry import HASH_RENEWED

TOTP_DIGITS = 6
OPENED_IN_CLEAR = "opened_in_clear"
"""Marks a session whose cookie travels over plain HTTP. It ends if its account becomes an operator."""
USE_HTTPS = "Operators log in at {url}/admin/. Others on this network could have read this password, so change it."


class NameAndPassword(ModelBackend):
    """Django's authentication by name and password, with a limit on guesses."""

    def authenticate(
        self, request: HttpRequest | None, username: str | None = None, password: str | None = None, otp_token: str = "", **_: Any
    ) -> User | None:
        """Return the account that this password opens, if any. Raises ValidationError, which forms show, after too many wrong ones."""
        if username is None or password is None:
            return None
        if password in demo_passwords.PUBLISHED.values() and request is not None and not demo_passwords.is_local(request):
            return None
        request = request or HttpRequest()
        account: Any = contests().account_named(username)
        if not _is_right(request, username, account, password, otp_token):
            return None
        if not self.user_can_authenticate(account):
            if contests().awaits_approval(account):
                raise ValidationError(gettext("Your account waits for approval by the organisers. Log in later."), code="inactive")
            return None
        if account.is_staff and own_https.is_in_clear(request):
            raise ValidationError(USE_HTTPS.format(url=own_https.same_host_url(request)), code="in clear")
        request.opened = account  # type: ignore[attr-defined] # for LoginPolicy
        return account

    def get_user(self, user_id: int) -> User | None:
        """Return a session's account as Django does, but with a prepared query."""
        return next(filter(self.user_can_authenticate, _accounts(user_id)), None)

    def get_group_permissions(self, user_obj: Any, obj: Any = None) -> set[str]:
        """Return the permissions of the account's roles, and those that single contests give it."""
        of_roles = super().get_group_permissions(user_obj, obj)
        return of_roles | contests().permissions_of(user_obj) if user_obj.is_active and obj is None else of_roles


@prepared
def _accounts(account: Parameter) -> QuerySet[User]:
    return User.objects.filter(id=account)


class LoginPolicy:
    """Middleware: an operator stays logged in for a shift, the account knows the browser from now on, and its address is noted."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self._get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        """Pass the request on. Apply the policy if any view logged a person in."""
        is_in_clear = own_https.is_in_clear(request)
        if is_in_clear and f"{request.path}/".startswith(own_https.OPERATORS_PAGES):
            return redirect(own_https.same_host_url(request) + request.get_full_path())
        user = request.user
        request.user = SimpleLazyObject(lambda: account_of_session(user, request))  # type: ignore[assignment]
        response = self._get_response(request)
        if is_in_clear and request.session.modified and not request.session.is_empty():
            request.session[OPENED_IN_CLEAR] = True
        account = getattr(request, "opened", None)
        if account is not None and request.session.modified and request.user == account:
            if account.is_staff:
                request.session.set_expiry(settings.OPERATOR_SESSION)
            remember_browser(response, account)
        return response


def account_of_session(user: User | AnonymousUser, request: HttpRequest) -> User | AnonymousUser:
    """Return the session's account if it may be used. An operator's session ends once it has travelled in clear."""
    if user.is_staff and (own_https.is_in_clear(request) or request.session.get(OPENED_IN_CLEAR)):
        request.session.flush()
        return AnonymousUser()
    return unless_published(user, request)


def unless_published(user: User | AnonymousUser, request: HttpRequest) -> User | AnonymousUser:
    """Return the session's account, or nobody if another machine shows a session that the demo's password opened."""
    if user.is_authenticated and not demo_passwords.is_local(request) and demo_passwords.has_published_password(user):
        return AnonymousUser()
    return user


def device_for(account: User, otp_token: str) -> Device | None:
    """Return, locked, the device whose code this would be: the app's for six digits, else the recovery codes'.

    Trying both would count a failure against each.
    """
    of_the_app = otp_token.isdecimal() and len(otp_token) == TOTP_DIGITS
    return max(devices_for_user(account, for_verify=True), key=lambda device: isinstance(device, TOTPDevice) == of_the_app, default=None)


def _is_right(request: HttpRequest, username: str, account: User | None, password: str, otp_token: str) -> bool:
    """Return True if this is the account's password. Raises ValidationError after too many wrong ones.

    Nobody's guesses stand in the way of a generated password, which cannot be guessed, or of an operator who shows the one-time
    code of this moment.
    """
    if account is not None and is_generated(account.password) and account.check_password(password):
        return True
    guesser = Guesser.of(request, username, account)
    if guesser.has_tried(password):
        return False
    if (refusal := guesser.refusal()) and not _is_shown_now(account, otp_token):
        raise ValidationError(gettext(refusal))
    if account is None or is_generated(account.password):
        make_password(password)  # takes as long as checking one, so that time does not tell which accounts there are
    elif check_password(password, account.password, setter=partial(_renew_hash, account)):
        return True
    guesser.note_wrong(password)
    return False


def _renew_hash(account: User, password: str) -> None:
    """Store a hash with today's costs, unless the password has been changed meanwhile."""
    old_hash, new_hash = account.password, make_password(password)
    with transaction.atomic():
        if User.objects.filter(id=account.pk, password=old_hash).update(password=new_hash):
            account.password = new_hash
            for follow in HASH_RENEWED:
                follow(account, old_hash)


def _is_shown_now(account: User | None, otp_token: str) -> bool:
    """Return True if the account's authenticator app shows this code now. It is neither used up nor counted as wrong."""
    return otp_token.isdecimal() and any(
        TOTP(device.bin_key, device.step, device.t0, device.digits, device.drift).verify(int(otp_token), device.tolerance)
        for device in TOTPDevice.objects.filter(user=account, confirmed=True)
    )
