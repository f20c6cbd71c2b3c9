"""What an idle site costs, and what runners without work add, in real time and with the periodic work.

If ASSIZE_BENCH_BESIDE names another checkout that has a .venv, its sites run at the same time.
"""

import asyncio
import hashlib
import json
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Iterator, Sequence
from contextlib import AsyncExitStack, ExitStack, asynccontextmanager

from runners.agent.worker.agent import HEARTBEAT_S
from runners.agent.worker.loop import Habits
from runners.agent.worker.prefetch import EVERY_S
from tests.benchmarks.idle_sites import Site, checkouts, site_with_contest
from tests.benchmarks.load import Machine
from tests.benchmarks.measure import Figure, Spread, ratio
from tests.benchmarks.server import Server
from tests.benchmarks.size import Size
from tests.benchmarks.whole_verdicts import MACHINE, PREFIX, contest_at_work
from tests.benchmarks.wire import Wire

WAIT_S = Habits().wait_s
CASES = {
    "an idle server with PostgreSQL": ("serve", 0),
    "the same with 3 waiting runners": ("serve", 3),
    # A new runner spends minutes on its precompiled files, which is no cost of being idle.
    "`start` without its runner": ("start --no-runner", 0),
}
SETTLING_ROUNDS = 3
"""Meanwhile the worker loads its code, each connection plans its statements, and `start` runs its daily jobs."""


def idle(address: str, size: Size) -> Iterator[Figure]:
    yield from whole_sites(size)
    yield from _many_runners(address, size)


def whole_sites(size: Size) -> Iterator[Figure]:
    """Measure all sites in the same rounds, so that a busy machine is busy for each."""
    this, *beside = checkouts()
    with ExitStack() as running:
        sites = [
            running.enter_context(site_with_contest(checkout, command, runners=runners))
            for command, runners in CASES.values()
            for checkout in (this, *beside)
        ]
        costs = iter(asyncio.run(_costs(sites, size)))
    for case in CASES:
        ours = next(costs)
        if beside:
            other = next(costs)
            yield Figure("idle", f"{case}, against {beside[0].name}", "ms/s", ours, other, ratio(ours, other))
        else:
            yield Figure("idle", case, "ms/s", ours, None, ours.median)


async def _costs(sites: Sequence[Site], size: Size) -> list[Spread]:
    """Return each site's milliseconds of processor time a second. At the usual size, a round has a minute's work."""
    rounds = []
    async with AsyncExitStack() as calling:
        for site in sites:
            await calling.enter_async_context(_waiting(site.server, site.crew))
        for _ in range(SETTLING_ROUNDS + size.rounds):
            began = time.monotonic()
            before = [site.processor_seconds() for site in sites]
            await asyncio.sleep(30 * size.seconds)
            used = [site.processor_seconds() - earlier for site, earlier in zip(sites, before, strict=True)]
            took = time.monotonic() - began
            rounds.append([seconds / took * 1000 for seconds in used])
    return [Spread.of(costs) for costs in zip(*rounds[SETTLING_ROUNDS:], strict=True)]


def _many_runners(address: str, size: Size) -> Iterator[Figure]:
    most, seconds = max(size.channels), 30 * size.seconds
    with contest_at_work(address, runners=most) as (server, crew, _):
        shares = {count: asyncio.run(_share_of_a_core(server, crew[:count], seconds)) for count in (0, most // 10, most)}
    alone = shares.pop(0)
    for count, share in shares.items():
        note = f"{(share - alone) * 60_000 / count:.0f} ms a minute for each"
        case = f"{count:,} idle runners, against none"
        yield Figure("idle", case, "cores", Spread.of([share]), Spread.of([alone]), share / alone, note=note)


async def _share_of_a_core(server: Server, crew: Sequence[Machine], seconds: float) -> float:
    async with _waiting(server, crew):
        await asyncio.sleep(min(WAIT_S, seconds))
        return await asyncio.to_thread(server.busy, seconds)


@asynccontextmanager
async def _waiting(server: Server, crew: Sequence[Machine]) -> AsyncIterator[None]:
    """Make the calls of our runner without work, for as long as the block lasts."""

    async def repeat(machine: Machine, call: Callable[[Wire], Awaitable[None]], every: float, turn: float) -> None:
        await asyncio.sleep(every * turn)
        while True:
            # Our runner keeps no connection over such pauses.
            wire = await Wire.open(server.port, machine.token)
            next_call = asyncio.create_task(asyncio.sleep(every))
            try:
                await call(wire)
            finally:
                wire.close()
            await next_call

    async with asyncio.TaskGroup() as group:
        timers = []
        for place, machine in enumerate(crew):
            for call, every in ((_heartbeat, HEARTBEAT_S), (_claim, WAIT_S), (_packages, EVERY_S)):
                timers.append(group.create_task(repeat(machine, call, every, place / len(crew))))
        yield
        for timer in timers:
            timer.cancel()


async def _heartbeat(wire: Wire) -> None:
    digest = hashlib.sha256(MACHINE.encode()).hexdigest()
    body = {"processId": "1", "name": "bench", "uptimeSeconds": 60, "machineSha256": digest}
    answer = await wire.post(f"{PREFIX}heartbeat", json.dumps(body).encode())
    assert json.loads(answer.body) == {"hasMachine": True}, answer


async def _claim(wire: Wire) -> None:
    answer = await wire.post(f"{PREFIX}jobs/claim", json.dumps({"waitSeconds": WAIT_S}).encode())
    assert answer.status == 204, answer


async def _packages(wire: Wire) -> None:
    answer = await wire.download(f"{PREFIX}packages")
    assert answer.status == 200, answer
