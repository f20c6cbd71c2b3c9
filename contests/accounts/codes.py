"""Codes for joining and registering. They are generated, so that the rate limits leave no chance of guessing one."""

import secrets
import unicodedata

from config.shared.accounts.passwords import LETTERS

HALF = 5


def new_code() -> str:
    """Return a code of 49 bits that is easy to copy from a blackboard."""
    return normalized("".join(secrets.choice(LETTERS) for _ in range(2 * HALF)))


def normalized(typed: str) -> str:
    """Return a code as it is stored, whatever its case, blanks and dashes. It is never empty."""
    letters = "".join(filter(str.isalnum, unicodedata.normalize("NFKC", typed))).upper()
    return f"{letters[:HALF]}-{letters[HALF:]}"
