"""Make a sweep without work cheap. Building and planning a step's queries costs many times as much as running them.

A step whose queries have all found nothing would run the same queries again, until one of them finds
a row. So a server repeats only their SQL, and calls the step as soon as that finds something.
Every sweep still asks the database, so no work is found later, whichever process has caused it.
"""

from collections.abc import Callable
from contextlib import suppress
from datetime import date
from itertools import chain
from typing import Any

from django.db import DatabaseError, connection, transaction

from config.shared.database import prepared_cursor
from config.shared.registry import Periodic

# A lock on one step's table must not delay the others. JIT would compile the long statement anew for each run.
_QUICKLY = "SELECT set_config('lock_timeout', '10ms', true), set_config('jit', 'off', true)"

_empty_queries: dict[Periodic, list[str]] = {}
"""The SQL of each step that found nothing when it last ran."""


class IdleSteps:
    """Leaves out the steps of one sweep that would find nothing again."""

    def __init__(self) -> None:
        self._are_all_idle: bool | None = None
        """Whether one statement has shown that for all of them. None until it is asked."""

    def work(self, step: Periodic) -> object:
        """Return what the step's work returns, or None if it is left out."""
        if step in _empty_queries and self._is_idle(step):
            return None
        _empty_queries.pop(step, None)
        # This step may make work for the later ones, so each of them asks anew.
        self._are_all_idle = False
        recorder = _Recorder()
        with connection.execute_wrapper(recorder):
            result = step.work()
        if recorder.is_idle and recorder.queries:
            _empty_queries[step] = recorder.queries
        return result

    def _is_idle(self, step: Periodic) -> bool:
        if self._are_all_idle is None:
            self._are_all_idle = _find_nothing(sorted(chain(*_empty_queries.values())))
        return self._are_all_idle or _find_nothing(_empty_queries.get(step, []))


def _find_nothing(queries: list[str]) -> bool:
    # After an error the step itself runs. It then fails under its own name, or records new SQL.
    with suppress(DatabaseError), transaction.atomic(), prepared_cursor() as cursor:
        cursor.execute(_QUICKLY)
        cursor.execute(" UNION ALL ".join(f"SELECT 1 FROM ({query}) found" for query in queries))
        return cursor.rowcount == 0
    return False


class _Recorder:
    """Keeps a step's SQL for as long as it only reads, and finds nothing."""

    def __init__(self) -> None:
        self.queries: list[str] = []
        self.is_idle = True

    def __call__(self, execute: Callable[..., Any], sql: str, params: Any, many: bool, context: dict[str, Any]) -> Any:  # noqa: FBT001
        # A statement that raises must count as work, even if the step catches the error.
        was_idle, self.is_idle = self.is_idle, False
        result = execute(sql, params, many, context)
        if was_idle and context["cursor"].statusmessage == "SELECT 0" and not _has_a_time(params):
            self.queries.append(connection.ops.compose_sql(sql, params))  # type: ignore[attr-defined] # only PostgreSQL's has it
            self.is_idle = True
        return result


def _has_a_time(params: Any) -> bool:
    """Return True if Python has put a time into the query. That would be another one at the next sweep."""
    values = params.values() if isinstance(params, dict) else params or ()
    return any(isinstance(value, date) for value in values)
