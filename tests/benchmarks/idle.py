"""What runners without work cost a server process, in real time and with its periodic work."""

import asyncio
import hashlib
import json
from collections.abc import Awaitable, Callable, Iterator, Sequence

from runners.agent.worker.agent import HEARTBEAT_S
from runners.agent.worker.loop import Habits
from runners.agent.worker.prefetch import EVERY_S
from tests.benchmarks.load import Machine
from tests.benchmarks.measure import Figure, Spread
from tests.benchmarks.server import Server
from tests.benchmarks.size import Size
from tests.benchmarks.whole_verdicts import MACHINE, PREFIX, contest_at_work
from tests.benchmarks.wire import Wire

WAIT_S = Habits().wait_s


def idle(address: str, size: Size) -> Iterator[Figure]:
    most, seconds = max(size.channels), 30 * size.seconds
    with contest_at_work(address, runners=most) as (server, crew, _):
        shares = {count: asyncio.run(_share_of_a_core(server, crew[:count], seconds)) for count in (0, most // 10, most)}
    alone = shares.pop(0)
    for count, share in shares.items():
        note = f"{(share - alone) * 60_000 / count:.0f} ms a minute for each"
        case = f"{count:,} idle runners, against none"
        yield Figure("idle", case, "cores", Spread.of([share]), Spread.of([alone]), share / alone, note=note)


async def _share_of_a_core(server: Server, crew: Sequence[Machine], seconds: float) -> float:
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
        await asyncio.sleep(min(WAIT_S, seconds))
        share = await asyncio.to_thread(server.busy, seconds)
        for timer in timers:
            timer.cancel()
    return share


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
