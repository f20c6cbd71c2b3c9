"""A verdict's way to its webhook against its way to an open scoreboard, and claims with a webhook against claims without."""

import asyncio
import json
import random
import statistics
import time
from collections.abc import Iterator
from concurrent.futures import ProcessPoolExecutor
from functools import partial
from multiprocessing import get_context
from typing import NamedTuple
from uuid import UUID

from django.conf import settings
from django.db import connections

from contests.features.webhooks import managing
from contests.features.webhooks.sender import SEARCH_SECONDS
from tests.benchmarks.large_contest import LargeContest, large_contest
from tests.benchmarks.last_hour import Crowd, Judged, judge_all, unsolved
from tests.benchmarks.measure import Figure, Spread, ratio
from tests.benchmarks.server import serving
from tests.benchmarks.size import Size

TEAMS = 300
SECONDS = {"small": 1, "medium": 4, "full": 10}
"""Of one round, in which there are ten verdicts a second."""
PATIENCE_SECONDS = 60


class Round(NamedTuple):
    """The mean milliseconds of a claim, and those from each accepted verdict to the scoreboard and to the webhook."""

    claim: float
    to_board: list[float]
    to_webhook: list[float]


def webhooks(address: str, size: Size) -> Iterator[Figure]:
    """Runner, scoreboard and webhook share one server process, which is the worst case for a claim."""
    contest = large_contest(address, teams=TEAMS, each=2)
    connections.close_all()
    environment = {"ASSIZE_SECRET_KEY": settings.SECRET_KEY, "ASSIZE_WEBHOOKS_ALLOW_PRIVATE": "1"}
    rounds: dict[bool, list[Round]] = {False: [], True: []}
    with serving(address, **environment) as server, ProcessPoolExecutor(1, get_context("fork")) as runner:
        # Fork while there is no connection and no thread.
        runner.submit(int).result()
        for number in range(size.rounds + 1):
            for has_webhook in (True, False) if number % 2 else (False, True):
                work = unsolved(contest, SECONDS[size.name])
                played = asyncio.run(_play(server.port, runner, contest, work, has_webhook=has_webhook))
                # The first rounds only warm the server up.
                if number:
                    rounds[has_webhook].append(played)
    to_webhook = Spread.of([delay for one in rounds[True] for delay in one.to_webhook])
    to_board = Spread.of([delay for one in rounds[True] for delay in one.to_board])
    case = "from a verdict to its webhook, against an open scoreboard"
    yield Figure("webhooks", case, "ms", to_webhook, to_board, ratio(to_webhook, to_board), most=2.0)
    beside, alone = (Spread.of([one.claim for one in rounds[has_webhook]]) for has_webhook in (True, False))
    # No target: the ratio mostly tells whether a core was free.
    yield Figure("webhooks", "a claim meanwhile, against one without a webhook", "ms", beside, alone, ratio(beside, alone))


async def _play(
    port: int, runner: ProcessPoolExecutor, contest: LargeContest, work: list[tuple[UUID, UUID]], *, has_webhook: bool
) -> Round:
    arrivals: dict[str, float] = {}
    crowd = Crowd(port)
    await crowd.open_board("")
    async with await asyncio.start_server(partial(_receive, arrivals), "127.0.0.1", 0) as receiver:
        if has_webhook:
            url = f"http://127.0.0.1:{receiver.sockets[0].getsockname()[1]}/"
            webhook, _ = await _in_thread(managing.add_webhook, url, None)
            await asyncio.sleep(SEARCH_SECONDS)
        # The server's looks must not keep step with the verdicts.
        await asyncio.sleep(random.uniform(0.2, 0.7))
        judged: Judged = await asyncio.wrap_future(runner.submit(judge_all, port, contest, work))
        deadline = time.monotonic() + PATIENCE_SECONDS
        while float("inf") in crowd.delays(judged.accepted) or (has_webhook and len(arrivals) < len(judged.accepted)):
            if time.monotonic() > deadline:
                raise RuntimeError("a verdict did not arrive")
            await asyncio.sleep(0.05)
        if has_webhook:
            await _in_thread(managing.delete_webhook, webhook.id)
    crowd.boards[0].close()
    # Submissions' ids sort as they were sent.
    to_webhook = [1000 * (arrivals[id_] - at) for id_, at in zip(sorted(arrivals), judged.accepted, strict=has_webhook)]
    return Round(statistics.mean(judged.claims), [1000 * delay for delay in crowd.delays(judged.accepted)], to_webhook)


async def _in_thread(function, *arguments):
    def call():
        try:
            return function(*arguments)
        finally:
            connections.close_all()

    return await asyncio.to_thread(call)


async def _receive(arrivals: dict[str, float], reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """Note when an accepted verdict first arrives. Only those move the scoreboard."""
    await reader.readuntil(b"\r\n\r\n")
    data = json.loads(await reader.readuntil(b"}}"))["data"]
    if data["verdict"] == "Accepted":
        arrivals.setdefault(data["submissionId"], time.monotonic())
    writer.write(b"HTTP/1.1 204 No Content\r\n\r\n")
    writer.close()
