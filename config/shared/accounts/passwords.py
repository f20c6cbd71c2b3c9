"""How passwords are kept: people's own cost an attacker time, and generated ones need no such help."""

import secrets

from django.contrib.auth.hashers import Argon2PasswordHasher

LETTERS = "abcdefghjkmnpqrstuvwxyz23456789"
"""No letter that is easily read as another on paper."""

GROUPS, GROUP_LENGTH = 3, 5
"""Fifteen letters are 74 bits: a thousand billion tries a second would take three centuries."""


class PasswordHasher(Argon2PasswordHasher):
    """Argon2id as OWASP recommends it: a tenth of what Django's default costs the server, and no less safe."""

    memory_cost = 19 * 1024
    parallelism = 1

    def must_update(self, encoded: str) -> bool:
        """Return True if the hash was made with other costs. A generated password keeps its quick one."""
        return not is_generated(encoded) and bool(super().must_update(encoded))


class QuickHasher(PasswordHasher):
    """The least that Argon2 can do. What it makes can be verified by any Argon2."""

    memory_cost = 8
    time_cost = 1


def generate() -> str:
    """Return a new random password, to be printed and typed."""
    return "-".join("".join(secrets.choice(LETTERS) for _ in range(GROUP_LENGTH)) for _ in range(GROUPS))


def hash_generated(password: str) -> str:
    """Return how an account keeps a password that `generate` made."""
    hasher = QuickHasher()
    return str(hasher.encode(password, hasher.salt()))


def is_generated(encoded: str) -> bool:
    """Return True if an account's hash was made by `hash_generated`."""
    return f"$m={QuickHasher.memory_cost},t={QuickHasher.time_cost}," in encoded
