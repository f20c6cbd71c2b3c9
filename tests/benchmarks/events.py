"""The cost of a claim and of a submission among many events, against the same queue in one event.

Each side has its own database. The processor time is that of this process and of its PostgreSQL
backend together, so PostgreSQL must run on this machine.
"""

import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from functools import partial
from itertools import cycle
from pathlib import Path
from uuid import UUID, uuid4

from django.db import connection
from django.db.models import F

from judging import queue
from judging.models import Lane
from tests.benchmarks import load
from tests.benchmarks.filler import fill
from tests.benchmarks.measure import Figure, in_turn, ratio
from tests.benchmarks.scratch import direct, scratch_database, use, vacuum
from tests.benchmarks.size import Size

EVENTS = 200
MOST_WAITING = 100_000
MOST = 1.2
WARM = 20
"""A new connection prepares and plans its statements within this many calls."""


@dataclass(frozen=True)
class Side:
    database: str
    runner: UUID
    version: UUID
    lanes: Iterator[UUID]


def events(address: str, size: Size) -> Iterator[Figure]:
    waiting = min(max(size.depths), MOST_WAITING)
    of_one = _filled(address, waiting, has_many_events=False)
    with scratch_database(durable=False, beside="_events") as other_address:
        of_many = _filled(other_address, waiting, has_many_events=True)
        for name, act in (("a submission", _submit), ("a claim", _claim)):
            sides = [partial(_processor_ms, side, act, size.times) for side in (of_many, of_one)]
            many, one = in_turn(*sides, rounds=2 * size.rounds)
            case = f"{name} among {EVENTS} events with {waiting:,} waiting jobs"
            yield Figure("events", case, "ms", many, one, ratio(many, one), most=MOST)


def _filled(address: str, waiting: int, *, has_many_events: bool) -> Side:
    into = load.library(lanes=EVENTS)
    Lane.objects.update(event=F("id") if has_many_events else uuid4())
    [machine] = load.machines(1)
    with direct(address) as straight:
        fill(straight, into, waiting, lanes=into.lanes, start="2020-01-01")
        vacuum(straight, "judging_lane", "judging_thread", "judging_submission", "judging_job")
    return Side(connection.settings_dict["NAME"], machine.id, into.version, cycle(into.lanes))


def _submit(side: Side) -> None:
    new = queue.NewSubmission(next(side.lanes), side.version, files=(), author=uuid4(), rivals=50)
    queue.submit(new, actor="system")


def _claim(side: Side) -> None:
    assert isinstance(queue.claim(side.runner), queue.ClaimedJob), "the queue ran dry"


def _processor_ms(side: Side, act: Callable[[Side], None], times: int) -> float:
    use(side.database)
    for _ in range(WARM):
        act(side)
    began = _processor_seconds()
    for _ in range(times):
        act(side)
    return (_processor_seconds() - began) / times * 1000


def _processor_seconds() -> float:
    backend = connection.connection.info.backend_pid
    nanoseconds, *_ = Path(f"/proc/{backend}/schedstat").read_text().split()
    return time.process_time() + int(nanoseconds) / 1e9
