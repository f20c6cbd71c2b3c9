"""Transactions for the queue's operations. They turn the database's errors into refusals."""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from typing import Any

import structlog
from django.db import IntegrityError, InterfaceError, OperationalError, connection, transaction
from django.db.models import Model, ProtectedError, QuerySet

from config.db_backend.call import Unanswered, afresh
from config.db_backend.sqlstate import BUSY, DISK_FULL, DUPLICATE, cause_of, sqlstate_of
from config.shared.atomic import IS_JOINT, atomic, joint
from config.shared.errors import NotStored
from config.shared.signing import sign, signer
from judging.errors import StillUsed, StorageBusy, StorageUnavailable

log = structlog.get_logger(__name__)

# Pages and commands show this too, so the first remedy is one for people.
UNANSWERED = (
    "The database did not answer in time, so it is not known whether this was done."
    " Check that before you try again."
    " An API call with the same Idempotency-Key or lease token is never done twice."
)


@contextmanager
def one_transaction() -> Iterator[None]:
    """Provide a transaction that commits when the block ends, so that what the caller answers is stored.

    It can be nested only in a `joint_transaction`. Raises StorageBusy after a timeout, and
    StorageUnavailable if the database is gone.
    """
    with one_read(), atomic(durable=not IS_JOINT.get()):
        yield
        # The triggers that write records run after this, at the end of the transaction.
        if signer() and not connection.needs_rollback:
            sign(signer())


@contextmanager
def joint_transaction() -> Iterator[None]:
    """Make one transaction of all operations in this block.

    Send no answer before the block has ended.
    """
    with one_transaction():
        # A trial has the triggers write their records before the end.
        if signer():
            sign(signer())
        with joint():
            yield


@contextmanager
def slow_transaction() -> Iterator[None]:
    """Provide a joint transaction that may store files or hash passwords between two statements."""
    with joint_transaction():
        with connection.cursor() as cursor:
            cursor.execute("SET LOCAL idle_in_transaction_session_timeout = '10min'")
        yield


@contextmanager
def one_read() -> Iterator[None]:
    """Turn the database's errors into StorageBusy or StorageUnavailable, without opening a transaction.

    A broken connection is closed, so that the next call opens a new one. Django does that only at
    the end of a request, which commands and background loops do not have.
    """
    try:
        yield
    except (OperationalError, InterfaceError) as error:
        if not connection.in_atomic_block:
            connection.close_if_unusable_or_obsolete()
        raise storage_refusal(error) from error


@contextmanager
def side_write() -> Iterator[None]:
    """Write something that the request can do without. Raises StorageBusy, StorageUnavailable.

    It has its own time to wait for the database, so that its failure leaves the request's time for the rest.
    """
    with afresh(), one_read(), transaction.atomic():
        yield


def remove_unused(row: Model, *, parts: Iterable[QuerySet[Any]] = ()) -> None:
    """Delete a row with its parts, all or nothing. Raises StillUsed, which names what depends on it."""
    try:
        with one_transaction():
            for part in parts:
                part.delete()
            row.delete()
    except ProtectedError as error:
        kinds = sorted({str(one._meta.verbose_name_plural) for one in error.protected_objects})
        raise StillUsed(f"{row} stays, because {' and '.join(kinds)} depend on it.") from error


def require_database() -> None:
    """Raise StorageUnavailable if the database is away. Work that has failed asks this before it tries the next item."""
    with one_read(), connection.cursor() as cursor:
        cursor.execute("SELECT 1")


def let_go() -> None:
    """Give the database connection back while bytes come or go: a slow client must not keep it from the others."""
    if not connection.in_atomic_block:
        connection.close()


def storage_refusal(error: Exception) -> StorageBusy | StorageUnavailable:
    """The refusal that says what a database error means to the caller."""
    if _is_unanswered(error):
        return StorageUnavailable(UNANSWERED)
    if sqlstate_of(error) in BUSY:
        return StorageBusy(f"{cause_of(error)}; nothing was changed, try again.")
    if sqlstate_of(error) == DISK_FULL:
        return NotStored(f"{cause_of(error)}, so this was not stored; send it again later.")
    return StorageUnavailable(f"{cause_of(error)}; try again.")


def other_cause(error: IntegrityError) -> str:
    """Return a sentence with the cause. It is empty for a duplicate, which the caller can name better."""
    # Our own checks for duplicates raise this error without a code.
    if sqlstate_of(error) in {DUPLICATE, ""}:
        return ""
    # Its other lines quote the row, which can hold a secret.
    log.error("constraint_violated", error=str(error).splitlines()[0])
    return f"{cause_of(error)}; nothing was changed."


def _is_unanswered(error: BaseException | None) -> bool:
    """Return whether a COMMIT got no answer. Django connects anew before it says so, and the error of that hides the first."""
    while error is not None and not isinstance(error, Unanswered):
        error = error.__context__
    return error is not None
