"""Two queues without HTTP, authentication, leases or ledger: how many jobs a second their clients take and finish."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from contextlib import AsyncExitStack
from functools import partial

import psycopg
from procrastinate import App, PsycopgConnector
from procrastinate.jobs import Status

from tests.benchmarks import floor
from tests.benchmarks.scratch import Connection

CLIENTS = 7
"""As many as a server has threads for the runners' calls."""
QUEUE = "bench"
MOST_A_SECOND = 4_000
"""So many jobs are loaded for each second. A round ends early if they are used up."""

Pair = Callable[[], Awaitable[bool]]
"""Take a job and finish it, in two commits. Return False if there was none."""


def create(straight: Connection) -> None:
    straight.execute(floor.TABLE)


def skip_locked_rate(address: str, seconds: float) -> float:
    async def pair(line: psycopg.AsyncConnection) -> bool:
        taken = await (await line.execute(floor.FLOOR)).fetchone()
        if taken:
            await line.execute(floor.FINISH, taken)
        return taken is not None

    async def measure() -> float:
        async with AsyncExitStack() as stack:
            connect = partial(psycopg.AsyncConnection.connect, address, autocommit=True)
            lines = [await stack.enter_async_context(await connect()) for _ in range(CLIENTS)]
            await lines[0].execute("TRUNCATE bench_floor")
            await lines[0].execute(floor.FILL, [int(MOST_A_SECOND * seconds)])
            await lines[0].execute("ANALYZE bench_floor")
            return await _rate([partial(pair, line) for line in lines], seconds)

    return asyncio.run(measure())


def procrastinate_rate(address: str, seconds: float) -> float:
    app = App(connector=PsycopgConnector(conninfo=address, min_size=CLIENTS, max_size=CLIENTS))

    async def pair(worker: int) -> bool:
        job = await app.job_manager.fetch_job([QUEUE], worker)
        if job:
            await app.job_manager.finish_job(job, Status.SUCCEEDED, delete_job=False)
        return job is not None

    async def measure() -> float:
        async with app.open_async(), await psycopg.AsyncConnection.connect(address, autocommit=True) as line:
            await line.execute("DELETE FROM procrastinate_jobs WHERE queue_name = %s", [QUEUE])
            arguments = [{}] * int(MOST_A_SECOND * seconds)
            await app.configure_task("nothing", queue=QUEUE).batch_defer_async(*arguments)
            await line.execute("VACUUM ANALYZE procrastinate_jobs")
            workers = [await app.job_manager.register_worker() for _ in range(CLIENTS)]
            return await _rate([partial(pair, worker) for worker in workers], seconds)

    return asyncio.run(measure())


async def _rate(clients: list[Pair], seconds: float) -> float:
    began = time.perf_counter()

    async def count(pair: Pair) -> int:
        done = 0
        while time.perf_counter() < began + seconds and await pair():
            done += 1
        return done

    counts = await asyncio.gather(*map(count, clients))
    return sum(counts) / (time.perf_counter() - began)
