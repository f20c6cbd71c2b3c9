"""A claim while a thousand members join a fleet within a minute and leave again, against the same claim alone."""

from __future__ import annotations

import asyncio
import base64
import json
import statistics
import time
from collections.abc import Awaitable, Callable, Iterator
from datetime import UTC, datetime
from typing import Any

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey

from judging import queue
from runners import keys
from runners.agent import PRODUCT, VERSION
from runners.agent.packages.features import FEATURES
from runners.models import Runner
from tests.benchmarks import load
from tests.benchmarks.feeds import PAUSE_SECONDS, judge_one
from tests.benchmarks.measure import Figure, Spread, ratio
from tests.benchmarks.scratch import direct
from tests.benchmarks.server import serving
from tests.benchmarks.size import SMALL, Size
from tests.benchmarks.wire import Wire

MEMBERS, FEW_MEMBERS = 1000, 60
A_SECOND = 17.5
"""Members that start, and later stop, in a second: a thousand in 57 seconds."""
API = "/api/v1/runner"
MACHINE = {"languages": ["c17", "cpp17", "cpp20", "java", "python3"], "features": sorted(FEATURES), "isolated": True}


class Member:
    """Makes the calls of the reference runner. Its pool has no work, so it waits."""

    def __init__(self, port: int, fleet_token: str) -> None:
        self._port = port
        self._fleet_token = fleet_token
        self._key = Ed25519PrivateKey.generate()

    async def join(self) -> None:
        raw = self._key.public_key().public_bytes_raw()
        known_as = {"fingerprint": keys.fingerprint(raw)}
        registration = {
            "name": f"pod-{raw.hex()[:8]}",
            "product": PRODUCT,
            "version": VERSION,
            "publicKey": base64.b64encode(raw).decode(),
            "problemTypes": [load.TYPE],
            "machine": MACHINE,
            "fleetToken": self._fleet_token,
        }
        wire = await Wire.open(self._port)
        await _call(wire, "auth/challenge", known_as, expected=404)
        await _call(wire, "register", registration)
        nonce = (await _call(wire, "auth/challenge", known_as))["nonce"]
        signature = base64.b64encode(self._key.sign(nonce.encode())).decode()
        self._token = (await _call(wire, "auth/token", {**known_as, "nonce": nonce, "signature": signature}))["token"]
        wire.close()
        self._waiting = await Wire.open(self._port, self._token)
        self._claim = asyncio.create_task(self._waiting.post(f"{API}/jobs/claim", b'{"waitSeconds":300}'))

    async def leave(self) -> None:
        wire = await Wire.open(self._port, self._token)
        await _call(wire, "leave", {}, expected=204)
        self._claim.cancel()
        self._waiting.close()
        wire.close()


async def _call(wire: Wire, path: str, document: object, *, expected: int = 200) -> Any:
    answer = await wire.post(f"{API}/{path}", json.dumps(document).encode())
    assert answer.status == expected, answer
    return json.loads(answer.body or b"{}")


def fleets(address: str, size: Size) -> Iterator[Figure]:
    """The mean time of another runner's claim over HTTP, before and after against meanwhile."""
    count = FEW_MEMBERS if size is SMALL else MEMBERS
    # All members come from one address, and each asks for two challenges.
    with direct(address) as straight, serving(address, ASSIZE_HANDSHAKES_A_MINUTE=str(3 * MEMBERS)) as server:
        into, crew = load.library(lanes=1), load.machines(1)
        load.give_tokens(straight, crew)
        most_claims = round(4 * count / A_SECOND / PAUSE_SECONDS) + 3 * size.times
        load.queued(straight, into, most_claims, lane_of=lambda _: into.lanes[0], begin=datetime.now(UTC))
        fleet, token = queue.add_fleet("bench", tags=["elsewhere"], max_members=count)
        members = [Member(server.port, token) for _ in range(count)]
        alone, phases = asyncio.run(_measure(server.port, crew[0].token, members, times=size.times))
        left = Runner.objects.filter(fleet=fleet).count()
    for verb, (beside, seconds) in phases.items():
        yield Figure("fleets", f"a claim while {count} members {verb}", "ms", beside, alone, ratio(beside, alone), most=1.5)
        yield Figure("fleets", f"{count} members {verb}", "s", Spread.of([seconds]), None, seconds)
    yield Figure("fleets", "members that are still listed", "rows", Spread.of([left]), None, left, most=0)


async def _measure(port: int, token: str, members: list[Member], *, times: int) -> tuple[Spread, dict[str, tuple[Spread, float]]]:
    wire = await Wire.open(port, token)

    async def alone() -> float:
        return statistics.mean([await judge_one(wire) for _ in range(times)]) * 1000

    await alone()
    before = await alone()
    phases = {
        "join": await _beside(wire, [member.join for member in members]),
        "leave": await _beside(wire, [member.leave for member in members]),
    }
    after = await alone()
    wire.close()
    return Spread.of([before, after]), phases


async def _beside(wire: Wire, acts: list[Callable[[], Awaitable[None]]]) -> tuple[Spread, float]:
    """Start the acts at an even pace, and claim meanwhile. Return the claims' mean, and the seconds until all acts had ended."""

    async def later(place: int) -> None:
        await asyncio.sleep(place / A_SECOND)
        await acts[place]()

    began = time.perf_counter()
    everybody = asyncio.gather(*map(later, range(len(acts))))
    claims = []
    while not everybody.done():
        claims.append(await judge_one(wire))
    await everybody
    return Spread.of([statistics.mean(claims) * 1000]), time.perf_counter() - began
