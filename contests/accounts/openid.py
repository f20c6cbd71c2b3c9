"""Find or make the account of a person whom an OpenID provider vouches for.

Only issuer and subject identify a person. A name or an address, which many providers let people choose, never leads to an account.
"""

import re
import secrets
from collections.abc import Mapping
from typing import Any

from django.contrib.auth.models import User
from django.db import IntegrityError

from contests.accounts import logins, registration
from contests.models import RegistrationMode
from judging.errors import StorageBusy
from judging.transactions import one_transaction


def account_of(claims: Mapping[str, Any]) -> User:
    """Return the account for a verified ID token. A new one waits for approval if registering needs approval or a code."""
    issuer, subject = str(claims["iss"]), str(claims["sub"])
    if known := User.objects.filter(registration__issuer=issuer, registration__subject=subject).first():
        return known
    name = "".join(filter(str.isprintable, str(claims.get("name") or "")))[:150]
    account = User(username=_free_username(str(claims.get("preferred_username") or name)), first_name=name)
    account.set_unusable_password()
    needs_approval = registration.policy().mode in (RegistrationMode.APPROVAL, RegistrationMode.CODE)
    try:
        with one_transaction():
            registration.register(account, needs_approval=needs_approval, issuer=issuer, subject=subject)
    except IntegrityError as error:
        raise StorageBusy from error
    return account


def _free_username(wanted: str) -> str:
    name = re.sub(r"[^\w.@+-]+", "-", User.normalize_username(wanted))[:100] or "user"
    return f"{name}-{secrets.token_hex(3)}" if logins.is_taken(name) else name
