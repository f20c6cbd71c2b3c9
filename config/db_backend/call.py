"""Limit how long a call may wait for the database. All its statements share one limit.

Only the waiting counts. A slow upload or a busy processor uses none of it up.
"""

import math
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass

import psycopg
from django.conf import settings

from config.db_backend.sqlstate import READ_ONLY


class NotInTime(psycopg.OperationalError):
    """The database took too long. The transaction was not committed, so nothing was changed."""

    sqlstate = "AZ005"

    def __init__(self) -> None:
        super().__init__("the database took too long")


class Unanswered(psycopg.OperationalError):
    """The server was told to commit and did not answer in time: whether it has done so is not known."""

    sqlstate = "AZ006"

    def __init__(self) -> None:
        super().__init__("the database did not answer in time")


class ReadOnly(psycopg.OperationalError):
    """The database refused a write because it takes none now. Nothing was changed."""

    sqlstate = READ_ONLY


@dataclass(slots=True)
class Call:
    """One call under way. `seconds` is how long it may still wait; None: as long for each answer as a statement may take.

    `reads` says that it changes nothing.
    """

    seconds: float | None = None
    reads: bool = False

    @property
    def left(self) -> float:
        """Return how long the next wait may last, in seconds."""
        return settings.DATABASE_ANSWER_SECONDS if self.seconds is None else self.seconds

    def spend(self, seconds: float) -> None:
        """Count time that was waited."""
        if self.seconds is not None:
            self.seconds -= seconds


_current: ContextVar[Call | None] = ContextVar("call", default=None)


def current() -> Call:
    """Return the call under way; in a command, one without a limit of its own."""
    return _current.get() or Call()


def begin(call: Call) -> None:
    """Begin a call in this context, which lasts no longer than the call."""
    _current.set(call)


@contextmanager
def limited(seconds: float) -> Iterator[None]:
    """Give the block so many seconds of waiting altogether."""
    token = _current.set(Call(seconds))
    try:
        yield
    finally:
        _current.reset(token)


@contextmanager
def afresh() -> Iterator[None]:
    """Give the block as much time as a whole call, however much this call has used."""
    with limited(settings.DATABASE_CALL_SECONDS):
        yield


@contextmanager
def unlimited() -> Iterator[None]:
    """Let the block wait as long as its questions take, as an audit must."""
    with limited(math.inf):
        yield
