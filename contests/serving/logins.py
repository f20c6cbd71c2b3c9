"""Check many sessions at once. Those of open streams are checked again and again, so each signature is verified only once."""

from collections.abc import Iterator, Sequence
from functools import lru_cache
from typing import NamedTuple

from django.conf import settings
from django.contrib.auth import BACKEND_SESSION_KEY, HASH_SESSION_KEY, SESSION_KEY
from django.contrib.auth.models import User
from django.contrib.sessions.models import Session
from django.db.models import F, QuerySet
from django.utils import timezone
from django.utils.crypto import constant_time_compare

from config.shared.accounts.demo_passwords import has_published_password
from config.shared.prepared import InArray, Parameter, prepared

MOST_SESSIONS = 20_000
"""As many as a process has streams."""


class Login(NamedTuple):
    """The account that a session names, and the hash of the password with which it was opened."""

    account: int
    password_hash: str


class Account(NamedTuple):
    """The columns of an account that decide whether a login holds."""

    id: int
    username: str
    password: str
    is_superuser: bool


def logged_in(sessions: Sequence[str]) -> Iterator[tuple[str, int]]:
    """Yield the sessions that are logged in, as Django's `get_user` decides it, with their accounts.

    Operators are left out, and so are accounts with the demo's password: only the application knows where their request came from.
    """
    logins = {}
    for session, data in _sessions(list(sessions), timezone.now()):
        if login := _login_in(data):
            logins[session] = login
    accounts = {row[0]: Account(*row) for row in _accounts([login.account for login in logins.values()])}
    for session, login in logins.items():
        if login.account in accounts and _holds(login, accounts[login.account]):
            yield session, login.account


@prepared
def _sessions(keys: Parameter, now: Parameter) -> QuerySet[Session, tuple[str, str]]:
    return Session.objects.filter(InArray(F("session_key"), keys), expire_date__gt=now).values_list("session_key", "session_data")


@prepared
def _accounts(ids: Parameter) -> QuerySet[User, tuple[int, str, str, bool]]:
    return User.objects.filter(InArray(F("id"), ids), is_active=True, is_staff=False).values_list(*Account._fields)


@lru_cache(maxsize=MOST_SESSIONS)
def _login_in(session_data: str) -> Login | None:
    values = Session(session_data=session_data).get_decoded()
    if SESSION_KEY not in values or values.get(BACKEND_SESSION_KEY) not in settings.AUTHENTICATION_BACKENDS:
        return None
    return Login(int(values[SESSION_KEY]), values.get(HASH_SESSION_KEY, ""))


@lru_cache(maxsize=MOST_SESSIONS)
def _holds(login: Login, account: Account) -> bool:
    user = User(**account._asdict())
    return constant_time_compare(login.password_hash, user.get_session_auth_hash()) and not has_published_password(user)
