"""Run two requests in both orders, and then with one of them stopped before one of its writes."""

import re
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from functools import partial
from typing import NamedTuple

from django.db import OperationalError, connection, connections

from contests.problems.holds import review_holds
from judging.queue.lanes.idle import rest_lanes
from tests.support.harness.patience import until
from tests.support.jobs.locks import PATIENCE_SECONDS
from tests.support.jobs.soundness import BREACHES
from tests.system.overlaps.calls import CALLS, OTHERS, UNCHANGED

CLAIMS = {"claim", "claim as a fallback"}
WRITE = re.compile(r"\s*(WITH \w+ AS \()?(INSERT|UPDATE|DELETE)\b|.*\bjudge_(write|claim|report|forget_members)\(", re.DOTALL)
LOCK = re.compile(r".*(pg_advisory|FOR (NO KEY )?UPDATE|judge_lock\()", re.DOTALL)
NO_JOB = (204, "")
WAITING = """
SELECT pid, query_start FROM pg_stat_activity WHERE datname = current_database() AND cardinality(pg_blocking_pids(pid)) > 0
"""


class Result(NamedTuple):
    answers: tuple
    rows: list[str]


class Stops:
    """Lists a request's writes and its first lock, and calls `before` with the place of each."""

    def __init__(self, before=lambda place: None):
        self.before = before
        self.statements = []
        self.has_locked = False

    def __call__(self, execute, sql, *arguments):
        is_first_lock = not self.has_locked and bool(LOCK.match(sql))
        self.has_locked |= is_first_lock
        if is_first_lock or WRITE.match(sql):
            self.statements.append(" ".join(sql.split()))
            self.before(len(self.statements) - 1)
        return execute(sql, *arguments)


@contextmanager
def two_threads():
    """Provide two threads that keep their connections. A new one plans every statement anew."""
    with ThreadPoolExecutor(1) as one, ThreadPoolExecutor(1) as other:
        try:
            yield one, other
        finally:
            for thread in (one, other):
                thread.submit(connections.close_all)


def _connected(send):
    """A busy machine can outlast `connect_timeout`, and the request would get 503."""
    for _ in range(2):
        with suppress(OperationalError):
            connection.ensure_connection()
    return send()


class Pair:
    """Two requests, which are the sides 0 and 1."""

    def __init__(self, scene, snapshot, threads, *names):
        self.snapshot, self.threads, self.names = snapshot, threads, names
        self.sends = []
        for name, browser in zip(names, scene.browsers, strict=True):
            snapshot.restore()
            self.sends.append(CALLS[name].prepare(scene, browser))
        self.stops = [Stops(), Stops()]
        self.allowed = [self._in_order(0), self._in_order(1)]
        if CLAIMS.intersection(names):
            # A claim may always find nothing: it skips what is locked, and asks again.
            snapshot.restore()
            answers = [NO_JOB if name in CLAIMS else send() for name, send in zip(names, self.sends, strict=True)]
            self.allowed.append(self._result(0, *answers))

    def _in_order(self, side):
        self.snapshot.restore()
        with connection.execute_wrapper(self.stops[side]):
            answer = self.sends[side]()
        other_answer = self.sends[1 - side]()
        # Only an overlap may leave a lane for the next sweep to wake.
        with connection.cursor() as cursor:
            cursor.execute(BREACHES["work that may be claimed is in an active lane"])
            assert cursor.fetchall() == [], self.names
        return self._result(side, answer, other_answer)

    def _result(self, side, its_answer, other_answer):
        if any(name.startswith("submit") for name in self.names):
            # A submission does not wait for a change that has locked its lane.
            # It leaves that lane's waking, and the end of its hold, to the sweep.
            rest_lanes()
            review_holds()
        answers = (other_answer, its_answer) if side else (its_answer, other_answer)
        return Result(answers, self.snapshot.changes())

    def _waiting(self):
        return self.snapshot.session.execute(WAITING).fetchall()

    def _overlapped(self, side, place):
        """Stop one side at this place, and run the other until it ends or waits for a lock.

        Return what is wrong, and the last place at which the other still waited there. To stop in between gives the same run.
        """
        self.snapshot.restore()
        is_stopped, goes_on = threading.Event(), threading.Event()
        waiting, last = [], place

        def before(reached):
            nonlocal last
            if reached == place:
                is_stopped.set()
                assert goes_on.wait(PATIENCE_SECONDS)
            elif waiting and self._waiting() == waiting:
                last = reached

        def stopped():
            with connection.execute_wrapper(Stops(before)):
                return self.sends[side]()

        one = self.threads[0].submit(_connected, stopped)
        try:
            until(lambda: is_stopped.is_set() or one.done())
            has_saved = bool(self.snapshot.changes())
            other = self.threads[1].submit(_connected, self.sends[1 - side])
            until(lambda: other.done() or self._waiting())
            waiting = self._waiting()
            was_overtaken = other.done() and not has_saved
        finally:
            goes_on.set()
        allowed = list(self.allowed)
        # A claim takes effect when it picks its job, so one that has picked came first.
        if self.names[side] in CLAIMS and "judge_write" in self.stops[side].statements[place]:
            was_overtaken = False
        # A submission keeps the time of its arrival, so it is in time although the contest is ended while it is under way.
        if was_overtaken and self.names[side] in OTHERS and "end now" not in self.names:
            # The operator got an answer and can act on it, such as by rejudging after new tests.
            del allowed[side]
        found = self._result(side, one.result(), other.result())
        return self._faults(found, allowed, side, place), last

    def faults_at(self, words):
        """Stop the first request at the last of its statements that has these words."""
        places = [place for place, sql in enumerate(self.stops[0].statements) if words in sql]
        return self._overlapped(0, places[-1])[0]

    def all_faults(self):
        faults = []
        for side, stops in enumerate(self.stops):
            assert stops.statements
            place = 0
            while place < len(stops.statements):
                found, last = self._overlapped(side, place)
                faults += found
                place = last + 1
        return faults

    def _faults(self, found, allowed, side, place):
        """Return lines that say how a result differs from the nearest allowed one; none if it is allowed."""
        if found in allowed:
            return []
        statement = self.stops[side].statements[place]
        lines = [f"{self.names} answer {found.answers}, if {self.names[side]} is stopped before {statement:.100}"]
        nearest = min(allowed, key=lambda one: len({*one.rows} ^ {*found.rows}))
        lines.append(f"  The orders answer {[one.answers for one in allowed]}")
        lines += [f"  Only the nearest has {row}" for row in nearest.rows if row not in found.rows]
        lines += [f"  It lacks {row}" for row in found.rows if row not in nearest.rows]
        return lines


def untrue_refusals(scene, snapshot, name):
    """Let each write of an action meet a lock that is held for too long. Return those after which "nothing was changed" is false."""
    send = CALLS[name].prepare(scene, scene.browsers[0])
    snapshot.restore()
    with connection.execute_wrapper(stops := Stops()):
        send()

    def time_out(place, reached):
        if reached == place:
            with connection.connection.cursor() as cursor, connection.wrap_database_errors:
                cursor.execute("DO $$ BEGIN RAISE lock_not_available; END $$")

    untrue = []
    for place, statement in enumerate(stops.statements):
        snapshot.restore()
        with connection.execute_wrapper(Stops(partial(time_out, place))):
            answer = send()
        if answer == UNCHANGED and snapshot.changes():
            untrue.append(statement[:100])
    snapshot.restore()
    return untrue
