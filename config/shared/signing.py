"""Name who acts, for the ledger records that the database's triggers write."""

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar

from django.db import connection
from django.http import HttpRequest

REASON_LENGTH = 500
"""The most characters of the reason that somebody gives for an act."""

_signed: ContextVar[str] = ContextVar("signed", default="")


def actor(request: HttpRequest) -> str:
    """Return the ledger's name for the operator."""
    return f"user:{request.user.pk}"


@contextmanager
def signed(by: str) -> Iterator[None]:
    """Name the actor of the transactions in this block, for the ledger records that the database's triggers write."""
    token = _signed.set(by)
    try:
        yield
    finally:
        _signed.reset(token)


def sign(by: str) -> None:
    """Name the actor of the transaction under way, as `signed` does."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT set_config('assize.actor', %s, true)", [by])


def signer() -> str:
    """Return the actor that `signed` has named; empty outside its block."""
    return _signed.get()
