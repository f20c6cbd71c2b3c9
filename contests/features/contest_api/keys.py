"""Keys, which tools send as their password."""

import hashlib
import re
import secrets

from contests.models import Activity, ApiKey
from judging.errors import Unauthenticated

PREFIX = "ccs_"


def create_key(contest: Activity, *, name: str, role: str) -> str:
    """Return a new key. It cannot be shown again."""
    secret = PREFIX + secrets.token_hex(20)
    ApiKey.objects.create(activity=contest, name=name, role=role, sha256=_sha256(secret))
    return secret


def find_key(secret: str) -> ApiKey | None:
    """Return None for a password that is not a key. Raises Unauthenticated, so that a revoked tool's retries cost no hashing."""
    if not re.fullmatch(PREFIX + "[0-9a-f]{40}", secret):
        return None
    found = ApiKey.objects.filter(sha256=_sha256(secret)).first()
    if found is None:
        raise Unauthenticated("This key is unknown or revoked.")
    return found


def _sha256(secret: str) -> str:
    return hashlib.sha256(secret.encode()).hexdigest()
