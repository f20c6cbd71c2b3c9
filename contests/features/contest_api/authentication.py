"""HTTP basic authentication: a tool's key under any name, or a team's own name and password.

An operator's password is refused, because no client can send a one-time code.
"""

import base64

from django.contrib.auth import authenticate
from django.contrib.auth.models import User
from django.core.cache import cache
from django.core.exceptions import ValidationError
from django.http import HttpRequest
from django.utils.crypto import salted_hmac

from config.shared.accounts.demo_passwords import is_local
from contests.accounts.logins import account_named
from contests.features.contest_api.keys import find_key
from contests.models import ApiKey
from judging.errors import RateLimited, Unauthenticated
from judging.models import ApiToken

Login = ApiKey | ApiToken | User | None

REMEMBERED_SECONDS = 60
"""A client that polls would otherwise keep a processor busy with hashing its password."""
WRONG = "Wrong name or password. A tool needs a key from the contest's settings as its password."


def login_of(request: HttpRequest) -> ApiKey | User | None:
    """Return None for a request without credentials. Raises Unauthenticated, RateLimited."""
    header = request.headers.get("Authorization")
    if not header:
        return None
    name, password = _credentials(header)
    return (find_key(password.strip()) or _account(request, name, password)) if name or password else None


def _credentials(header: str) -> tuple[str, str]:
    scheme, _, encoded = header.partition(" ")
    try:
        raw = base64.b64decode(encoded.strip(), validate=True)
    except ValueError:
        raw = b""
    if scheme.lower() != "basic" or b":" not in raw or b"\0" in raw:
        raise Unauthenticated("This API takes basic authentication, or an API token as `Bearer`.")
    try:
        text = raw.decode()
    except UnicodeDecodeError:
        text = raw.decode("latin-1")
    return text.partition(":")[::2]


def _account(request: HttpRequest, name: str, password: str) -> User:
    key = salted_hmac(__name__, repr((name, password, is_local(request), request.META.get("REMOTE_ADDR"))), algorithm="sha256").hexdigest()
    checked = cache.get(key)
    known = account_named(name) if checked else None
    if known and known.password == checked and known.is_active and not known.is_staff:
        return known
    try:
        user = authenticate(request, username=name, password=password)
    except ValidationError as refusal:
        raise (Unauthenticated if refusal.code else RateLimited)(refusal.messages[0]) from None
    if not isinstance(user, User) or user.is_staff:
        raise Unauthenticated(WRONG)
    cache.set(key, user.password, REMEMBERED_SECONDS)
    return user
