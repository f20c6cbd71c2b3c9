"""A claim in a contest whose event feed has a hundred readers, against the same claim without any."""

from __future__ import annotations

import asyncio
import base64
import json
import random
import statistics
import time
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from functools import partial

from django.contrib.auth.models import User

from contests.contest_api.keys import create_key
from contests.models import Activity, Assignment, Participant, Round
from judging.models import Problem, Result
from tests.benchmarks import load
from tests.benchmarks.measure import Figure, in_turn, ratio
from tests.benchmarks.pairs import CLAIM
from tests.benchmarks.scratch import Connection, direct, vacuum
from tests.benchmarks.server import serving
from tests.benchmarks.size import Size
from tests.benchmarks.wire import Wire

FEEDS, JURY_FEEDS, TEAMS, PROBLEMS = 100, 10, 150, 12
PAUSE_SECONDS = 0.025
"""The mean pause between a report and the next claim: far more verdicts than a real contest has."""
PATIENCE_SECONDS = 120


class Reader(asyncio.Protocol):
    """An open feed that only counts verdicts, so that it takes little from the server's machine."""

    VERDICT = b'"end_time"'

    def __init__(self) -> None:
        self.verdicts, self.has_awards, self._tail = 0, False, b""

    def data_received(self, data: bytes) -> None:
        text = self._tail + data
        self.verdicts += text.count(self.VERDICT)
        self.has_awards = self.has_awards or b'"awards"' in text
        self._tail = text[1 - len(self.VERDICT) :]


def feeds(address: str, size: Size) -> Iterator[Figure]:
    """The mean time of a claim over HTTP while its verdicts go out to all readers."""
    with direct(address) as straight, serving(address) as server:
        key, crew = _contest(straight, size.times * (2 * size.rounds + 1)), load.machines(1)
        load.give_tokens(straight, crew)
        login = f"Authorization: Basic {base64.b64encode(f'bench:{key}'.encode()).decode()}\r\n"
        logins = [login if place < JURY_FEEDS else "" for place in range(FEEDS)]

        def measure(readers: list[str]) -> float:
            return asyncio.run(_beside(server.port, readers, crew[0].token, judged=Result.objects.count(), times=size.times))

        measure(logins)
        vacuum(straight, "contests_feedobject", "judging_result", "judging_delivery")
        alone, beside = in_turn(partial(measure, []), partial(measure, logins), rounds=size.rounds)
    yield Figure("feeds", f"a claim beside {FEEDS} open feeds", "ms", beside, alone, ratio(beside, alone))


def _contest(straight: Connection, submissions: int) -> str:
    """Make a running contest with so many waiting submissions, and return a key of its jury."""
    now, hour, into = datetime.now(UTC), timedelta(hours=1), load.library(lanes=PROBLEMS)
    contest = Activity.objects.create(slug="feeds", title="Feeds", public=True, opens_at=now - 2 * hour, closes_at=now + 3 * hour)
    part = Round.objects.create(activity=contest, title="Contest")
    for place, lane in enumerate(into.lanes):
        Assignment.objects.create(round=part, problem=Problem.objects.get(), slug=f"P{place}", lane_id=lane)
    users = User.objects.bulk_create(User(username=f"team-{number}") for number in range(TEAMS))
    teams = Participant.objects.bulk_create(Participant(activity=contest, user=user, name=user.username) for user in users)
    load.queued(straight, into, submissions, lane_of=lambda _: random.choice(into.lanes), begin=now - hour)
    straight.execute("SET session_replication_role = replica")
    straight.execute("UPDATE judging_submission SET author = (%s::uuid[])[1 + number %% %s]", [[team.id for team in teams], TEAMS])
    straight.execute("SET session_replication_role = origin")
    return create_key(contest, name="bench", role="analyst")


async def _beside(port: int, logins: list[str], token: str, *, judged: int, times: int) -> float:
    opened = [await asyncio.get_running_loop().create_connection(Reader, "127.0.0.1", port) for _ in logins]
    for (transport, _), login in zip(opened, logins, strict=True):
        transport.write(f"GET /api/ccs/contests/feeds/event-feed HTTP/1.1\r\nHost: bench\r\n{login}\r\n".encode())
    readers = [reader for _, reader in opened]
    await _caught_up(readers, judged)
    wire = await Wire.open(port, token)
    seconds = [await judge_one(wire) for _ in range(times)]
    await _caught_up(readers, judged + times)
    for connection in (wire, *(transport for transport, _ in opened)):
        connection.close()
    await asyncio.sleep(1)  # the server notices that the readers have left
    return statistics.mean(seconds) * 1000


async def _caught_up(readers: list[Reader], verdicts: int) -> None:
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not all(reader.has_awards and reader.verdicts >= verdicts for reader in readers):
        if time.monotonic() > deadline:
            raise RuntimeError("a feed did not get every verdict")
        await asyncio.sleep(0.05)


async def judge_one(wire: Wire) -> float:
    """Return the seconds that the claim took."""
    await asyncio.sleep(random.uniform(0, 2 * PAUSE_SECONDS))
    began = time.perf_counter()
    answer = await wire.post(CLAIM)
    took, job = time.perf_counter() - began, json.loads(answer.body)
    report = {"leaseToken": job["leaseToken"], "verdict": random.choice(("Accepted", "Wrong answer"))}
    answer = await wire.post(f"/api/v1/runner/jobs/{job['jobId']}/report", json.dumps(report).encode())
    assert answer.status == 200, answer
    return took
