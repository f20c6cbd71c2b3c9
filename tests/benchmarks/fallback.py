"""The cost of an empty claim for the runner of a fallback."""

import time
from collections.abc import Iterator
from functools import partial
from uuid import UUID

from judging import queue
from judging.models import Lane
from judging.rules.states import Priority
from runners.registration import note_pools
from tests.benchmarks import load
from tests.benchmarks.filler import fill
from tests.benchmarks.measure import WARM, Figure, in_turn, ratio
from tests.benchmarks.scratch import direct, vacuum
from tests.benchmarks.size import Size

PROBLEMS = 13
MOST = 1.5


def fallback(address: str, size: Size) -> Iterator[Figure]:
    into = load.library(lanes=PROBLEMS)
    [spare] = load.machines(1, tags=["spare"])
    note_pools(["spare"])
    for rejudges in (0, min(max(size.depths), 100_000)):
        with direct(address) as straight:
            fill(straight, into, rejudges, lanes=into.lanes, start="2020-01-01", priority=Priority.REJUDGE)
            vacuum(straight, "judging_thread", "judging_job")
        Lane.objects.update(active=bool(rejudges))
        sides = [partial(_empty_claim_ms, spare.id, name, size.times) for name in ("spare", None)]
        helping, alone = in_turn(*sides, rounds=3 * size.rounds)
        case = f"an empty claim beside {rejudges:,} waiting rejudges"
        yield Figure("fallback", case, "ms", helping, alone, ratio(helping, alone), most=MOST)


def _empty_claim_ms(runner: UUID, fallback: str | None, times: int) -> float:
    queue.name_fallback("default", fallback)
    for _ in range(WARM):
        assert queue.claim(runner) is queue.Nothing.WANT_OF_WORK
    began = time.perf_counter()
    for _ in range(times):
        queue.claim(runner)
    return (time.perf_counter() - began) / times * 1000
