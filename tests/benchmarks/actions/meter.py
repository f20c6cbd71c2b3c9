"""Measure an action's processor time and statements, and for how long it holds up a submission.

After each statement that may take a lock, a second connection tries the submissions' locks.
All times are processor times without those tries, so a busy machine hardly changes them.
"""

import os
import re
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any
from unittest import mock
from uuid import UUID

import psycopg
from django.db import DEFAULT_DB_ALIAS, connection, connections

from tests.benchmarks.idle_sites import seconds_of_tree
from tests.benchmarks.scratch import Connection, direct
from tests.benchmarks.typing_class import postmaster

_MAY_LOCK = re.compile(r"INSERT|UPDATE|DELETE|SHARE|LOCK|CONSTRAINTS|advisory|judge_")
_LANES = """
SELECT lane_id FROM contests_assignment a JOIN contests_round r ON r.id = a.round_id
WHERE r.activity_id = %(contest)s
"""
_SENDERS_LOCKS = f"""
SELECT FROM contests_activity WHERE id = %(contest)s FOR KEY SHARE NOWAIT;
SELECT FROM contests_participant WHERE activity_id = %(contest)s FOR KEY SHARE NOWAIT;
SELECT FROM judging_lane WHERE id IN ({_LANES}) FOR KEY SHARE NOWAIT;
SELECT FROM judging_thread WHERE lane_id IN ({_LANES}) AND key ^@ 'contestant:'
    FOR NO KEY UPDATE NOWAIT;
SELECT count(pg_advisory_xact_lock_shared(hashtextextended(subject, 0))) FROM (
    SELECT 'sending ' || %(contest)s
    UNION ALL SELECT 'terms ' || lane_id FROM ({_LANES}) lane
    UNION ALL SELECT unnest(ARRAY['sending ' || id, id::text]) FROM contests_participant
        WHERE activity_id = %(contest)s
) subjects (subject)
"""
"""This fails if any team's submission to any problem would have to wait."""


@dataclass(frozen=True, slots=True)
class Cost:
    """The times are processor seconds of Python and PostgreSQL together."""

    seconds: float
    statements: int
    longest_hold: float


@dataclass(slots=True)
class _Meter:
    contest: UUID
    other: Connection
    statements: int = 0
    trying: float = 0
    """The time that trying the locks has taken."""
    held_since: float | None = None
    longest_hold: float = 0

    def note_statement(self, execute: Callable[..., Any], sql: str, *more: Any) -> Any:
        self.statements += 1
        began = self._clock()
        result = execute(sql, *more)
        may_lock = connection.in_atomic_block and _MAY_LOCK.search(str(sql))
        if may_lock and self.held_since is None and self._are_senders_held():
            self.held_since = began
        return result

    def note_end(self, end: Callable[[], None]) -> None:
        end()
        if self.held_since is not None:
            self.longest_hold = max(self.longest_hold, self._clock() - self.held_since)
            self.held_since = None

    def _are_senders_held(self) -> bool:
        before = self._spent()
        try:
            psycopg.ClientCursor(self.other).execute(_SENDERS_LOCKS, {"contest": str(self.contest)})
        except psycopg.errors.LockNotAvailable:
            return True
        finally:
            self.trying += self._spent() - before
        return False

    def _spent(self) -> float:
        backends = [connection.connection.info.backend_pid, self.other.info.backend_pid]
        return time.process_time() + sum(map(seconds_of_process, backends))

    def _clock(self) -> float:
        return self._spent() - self.trying


def seconds_of_process(process: int) -> float:
    # This is the number that clock_getcpuclockid(3) gives.
    return time.clock_gettime(~process << 3 | 2)


def cost_of(act: Callable[[], object], contest: UUID, address: str) -> Cost:
    """Do an action once. Only the submissions of this contest count as held up."""
    processes = [os.getpid(), postmaster(address)]
    database = connections[DEFAULT_DB_ALIAS]
    with direct(address) as other:
        other.execute("SET lock_timeout = '20ms'")
        meter = _Meter(contest, other)
        ends = {
            "commit": partial(meter.note_end, database.commit),
            "rollback": partial(meter.note_end, database.rollback),
        }
        with connection.execute_wrapper(meter.note_statement), mock.patch.multiple(database, **ends):
            before = sum(map(seconds_of_tree, processes))
            act()
            seconds = sum(map(seconds_of_tree, processes)) - before - meter.trying
    return Cost(seconds, meter.statements, meter.longest_hold)
