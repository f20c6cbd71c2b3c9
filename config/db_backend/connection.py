"""A connection that waits for its server no longer than the call may.

Nobody can wait without limit for a server that went silent, for a lock, or for a COMMIT that a standby must confirm. What is
certain when the time is up differs, and the error says it: see NotInTime and Unanswered.
"""

from collections import Counter
from collections.abc import Generator, Iterator
from contextlib import suppress
from functools import cached_property
from time import monotonic
from typing import Any, ClassVar, Self

import psycopg
from psycopg.errors import DiskFull, InsufficientPrivilege, InternalError_, ReadOnlySqlTransaction
from psycopg.pq import TransactionStatus

from config.db_backend import availability, call
from config.db_backend.call import NotInTime, ReadOnly, Unanswered

SUSPICIOUS_SECONDS = 1.0
"""An answer that takes longer is reason to ask, beside it, whether the database answers at all."""

CLOSING_SECONDS = 0.5
"""When the call's time is used up, a ROLLBACK or the request to cancel a statement may still take this long."""

READ_ONLY_SECONDS = 5.0
"""The pool lends a read-only connection only while it is this young."""

MOST_PREPARED = 200
"""With psycopg's 100, the statements of the periodic work would push out those of pages and runners."""


class Connection(psycopg.Connection[Any]):
    """As psycopg's, within the limit of the call under way."""

    harmless = False
    """True when a statement of this connection may be cancelled even while it is committed."""

    _made_at = 0.0
    _committing = False
    _setting_autocommit = False
    _answered_last: ClassVar[tuple[str, int] | None] = None

    @cached_property
    def loans(self) -> Counter[str]:
        """Return how often the pool has lent it for each kind of work."""
        return Counter()

    @classmethod
    def connect(cls, conninfo: str = "", **parameters: Any) -> Self:
        """As psycopg's. Of several servers the one that answered last is asked first: after a failover the other is silent."""
        made = super().connect(conninfo, **in_order(parameters, first=cls._answered_last))
        made._made_at = monotonic()
        made.prepared_max = MOST_PREPARED
        Connection._answered_last = (made.info.host, made.info.port)
        return made

    def set_autocommit(self, value: bool) -> None:  # noqa: FBT001 - psycopg's own
        """As psycopg's. It asks the server nothing, so there is nothing to wait for."""
        self._setting_autocommit = True
        try:
            super().set_autocommit(value)
        finally:
            self._setting_autocommit = False

    def commit(self) -> None:
        """As psycopg's. Raises NotInTime when there was no time left to say it, Unanswered when no answer came."""
        if call.current().left <= 0:
            raise NotInTime
        self._committing = True
        try:
            super().commit()
        finally:
            self._committing = False

    def rollback(self) -> None:
        """Roll back as psycopg does. It always gets a moment: a connection that stays in a transaction is of no use."""
        with call.limited(max(call.current().left, CLOSING_SECONDS)):
            super().rollback()

    def wait(self, gen: Any, interval: float = 0.1, timeout: float | None = None) -> Any:
        """As psycopg's, no longer than the call may wait. Raises QueryCanceled, NotInTime, Unanswered."""
        if timeout is not None or self._setting_autocommit:
            return super().wait(gen, interval, timeout)
        now = call.current()
        if now.left <= 0 and self.autocommit and self.pgconn.transaction_status != TransactionStatus.ACTIVE:
            raise NotInTime
        began = monotonic()
        try:
            answer = super().wait(_with_checks(gen, self._deadline_checks(began, now.left)), interval)
        except ReadOnlySqlTransaction as error:
            availability.suspect()
            raise self._refused(error) from error
        except DiskFull:
            availability.suspect_full()
            raise
        except InternalError_ as error:
            # PostgreSQL has no code for a disk quota.
            if not availability.tells_of_no_room(error):
                raise
            availability.suspect_full()
            raise DiskFull(str(error)) from error
        except InsufficientPrivilege as error:
            # Some hosts stop writes by taking the role's rights. The proof's own connection must not wait for the proof.
            if self.harmless or availability.ask(within=SUSPICIOUS_SECONDS) is not availability.READ_ONLY:
                raise
            raise self._refused(error) from error
        finally:
            ended = monotonic()
            now.spend(ended - began)
        availability.note_answer(ended)
        return answer

    def _deadline_checks(self, began: float, seconds: float) -> Iterator[None]:
        """Yield for as long as the wait can go on. Raises NotInTime, Unanswered."""
        while monotonic() - began < min(seconds, SUSPICIOUS_SECONDS):
            yield
        returns = availability.returns()
        if seconds > SUSPICIOUS_SECONDS:
            availability.suspect()
        while monotonic() - began < seconds:
            yield
            if availability.returns() != returns and not availability.survived(self.info.backend_pid):
                # The server that answers now does not know this session, so no answer will come.
                raise self._given_up()
        yield from self._overdue()

    def _overdue(self) -> Iterator[None]:
        """Cancel what takes too long, and yield while its last answer can still come. Raises NotInTime, Unanswered.

        A COMMIT that waits for a standby is never cancelled: PostgreSQL would keep it and show it to everybody, though it could
        still be lost. Its session stays behind, and nobody sees what it did until the standby has it too.
        """
        if availability.trouble() is not availability.SILENT:
            if self.harmless or not self._may_commit:
                with suppress(psycopg.OperationalError):
                    self.cancel_safe(timeout=CLOSING_SECONDS)
            until = monotonic() + CLOSING_SECONDS
            while not self._may_commit and monotonic() < until:
                yield
        raise self._given_up()

    @property
    def _may_commit(self) -> bool:
        """Return whether what is under way may be a COMMIT: a statement outside a transaction ends with one of its own."""
        return self._committing or self.autocommit

    def _given_up(self) -> psycopg.OperationalError:
        """Close the connection without a word from the server, and say what is certain."""
        self.close()
        return Unanswered() if self._may_commit else NotInTime()

    def _refused(self, error: psycopg.Error) -> ReadOnly:
        """Close the connection: a new one may reach another server, or get other settings."""
        self.close()
        return ReadOnly(f"the database takes no writes: {error}")

    @property
    def is_outdated(self) -> bool:
        """Return True if it is read-only and not new. A session keeps the settings that its database and role had at its start."""
        is_read_only = self.pgconn.parameter_status(b"default_transaction_read_only") == b"on"
        return is_read_only and monotonic() - self._made_at > READ_ONLY_SECONDS


def _with_checks(operation: Generator[Any, int, Any], checks: Iterator[None]) -> Generator[Any, int | None, Any]:
    """Pass psycopg's operation through, and run the next check each time it must wait for the socket.

    psycopg wakes an operation at every interval, also while the socket is silent. So one wait is enough for all deadlines.
    A second wait would start by sending None, which an operation that is under way cannot take.
    """
    try:
        wanted = next(operation)
        while True:
            next(checks)
            ready = yield wanted
            # psycopg itself waits a second time after Ctrl-C.
            wanted = operation.send(ready or 0)
    except StopIteration as finished:
        return finished.value


def in_order(parameters: dict[str, Any], *, first: tuple[str, int] | None) -> dict[str, Any]:
    """PURE: connection parameters that name several servers, with the `first` of them, if it is one, before the others."""
    hosts, ports = str(parameters.get("host") or "").split(","), str(parameters.get("port") or "").split(",")
    if first is None or len(hosts) == 1 or parameters.get("hostaddr"):
        return parameters
    servers = list(zip(hosts, ports * len(hosts) if len(ports) == 1 else ports, strict=True))
    servers.sort(key=lambda server: (server[0], int(server[1] or 5432)) != first)
    return parameters | {"host": ",".join(host for host, _ in servers), "port": ",".join(port for _, port in servers)}
