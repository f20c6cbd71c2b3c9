"""The one rule of confirming, for pages and the API: a confirmation is a digest of the consequences that were shown."""

import hashlib
from collections.abc import Sequence

from config.shared.errors import Unconfirmed


def digest_of(consequences: object) -> str:
    """Return a text that differs when their `repr` does. So they must hold no set, and no reading of the clock."""
    return hashlib.sha256(repr(consequences).encode(errors="backslashreplace")).hexdigest()[:32]


def is_confirmed(consequences: object, digest: str | None) -> bool:
    """Return True if there are no consequences, or the digest matches them."""
    return not consequences or digest == digest_of(consequences)


def require_confirmed(consequences: Sequence[str], confirmed: str | None) -> None:
    """Raise Unconfirmed, which is the API's 409, unless `confirmed` is their digest."""
    if not is_confirmed(consequences, confirmed):
        raise Unconfirmed(consequences, mark=digest_of(consequences))
