"""A server with a tenth of a core, and a thousand teams whose pages all want a stream. Teams submit meanwhile, and a runner judges."""

import asyncio
import json
import os
import random
import signal
import tempfile
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import Executor, ProcessPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from multiprocessing import get_context

import httpx
import uvloop
from django.conf import settings
from django.db import connections

from contests.serving.page_streams import TEAMS_A_SECOND
from tests.benchmarks.large_contest import LETTERS, LargeContest, large_contest
from tests.benchmarks.measure import Figure, Spread
from tests.benchmarks.scripted_page import ScriptedPage
from tests.benchmarks.server import Server, serving
from tests.benchmarks.size import Size

PAGE = "/contests/large"
CROWDS = {"small": (30, 6), "medium": (1_000, 90), "full": (1_000, 180)}
"""The open pages, each of another team, and the seconds for which the server is held."""
SHARE = 0.1
PERIOD_SECONDS = 0.1
SUBMISSION_PAUSE = 3
SENDING_SECONDS = 60
"""So long the form waits for an answer."""
LONGEST_RECOVERY = 120
TOKEN = "x" * 32


@dataclass(slots=True)
class Outcome:
    """Times are by `time.monotonic`, and submissions are named by their ids."""

    counts: Counter[str] = field(default_factory=Counter)
    sent: int = 0
    pressed_at: dict[str, float] = field(default_factory=dict)
    taken_at: dict[str, float] = field(default_factory=dict)
    judged_at: dict[str, float] = field(default_factory=dict)
    pages: dict[str, ScriptedPage] = field(default_factory=dict)


def overload(address: str, size: Size) -> Iterator[Figure]:
    """Only the server's process is held. The pages, the runner and the database have the rest of the machine."""
    teams, seconds = CROWDS[size.name]
    contest = large_contest(address, teams=teams, each=3)
    connections.close_all()
    with (
        tempfile.TemporaryDirectory() as data,
        serving(address, ASSIZE_SECRET_KEY=settings.SECRET_KEY, ASSIZE_DATA=data) as server,
        ProcessPoolExecutor(1, get_context("fork")) as holder,
    ):
        # Fork now: a later child would keep the pages' sockets open.
        holder.submit(int).result()
        yield from uvloop.run(_play(server, contest, holder, seconds))


async def _play(server: Server, contest: LargeContest, holder: Executor, seconds: int) -> list[Figure]:
    outcome = Outcome()
    cookies = [f"{settings.SESSION_COOKIE_NAME}={session}; {settings.CSRF_COOKIE_NAME}={TOKEN}" for session in contest.sessions]
    pages = [ScriptedPage(server.port, PAGE, cookie, outcome.counts) for cookie in cookies]
    async with httpx.AsyncClient(base_url=f"http://127.0.0.1:{server.port}", trust_env=False, timeout=SENDING_SECONDS) as http:
        tasks = [asyncio.create_task(_judge(http, contest, outcome))]
        await _warm_up(http, cookies[0], pages[0])
        holding = asyncio.wrap_future(holder.submit(_hold, int(server.worker.name), seconds))
        tasks += [asyncio.create_task(_open(page, within=len(pages) / TEAMS_A_SECOND)) for page in pages]
        # The last submission has as long for its verdict as five others.
        for number in range(max(1, seconds // SUBMISSION_PAUSE - 5)):
            tasks.append(asyncio.create_task(_submit(http, cookies[-1 - number], pages[-1 - number], outcome)))
            await asyncio.sleep(SUBMISSION_PAUSE)
        share = await holding
        lifted_at = time.monotonic()
        figures = [_single("the server's share of a core", "", share), *_while_held(outcome, pages)]
        while not all(page.is_live for page in pages) and time.monotonic() < lifted_at + LONGEST_RECOVERY:
            await asyncio.sleep(0.1)
        figures.append(_single(f"after the limit: until all {len(pages):,} pages are live", "s", time.monotonic() - lifted_at))
        for task in tasks:
            task.cancel()
        await asyncio.gather(*tasks, return_exceptions=True)
    return figures


def _while_held(outcome: Outcome, pages: list[ScriptedPage]) -> Iterator[Figure]:
    judged = outcome.taken_at.keys() & outcome.judged_at.keys()
    yield _single(f"of {outcome.sent} submissions: not accepted", "", outcome.sent - len(outcome.taken_at), most=0)
    yield _single(f"of {outcome.sent} submissions: not judged", "", outcome.sent - len(judged), most=0)
    for case, times in (("the answer", outcome.taken_at), ("the verdict", {one: outcome.judged_at[one] for one in judged})):
        if waits := [at - outcome.pressed_at[one] for one, at in times.items()]:
            yield Figure("overload", f"from Submit to {case}, the slowest", "s", Spread.of(waits), None, max(waits))
    for name, count in sorted(outcome.counts.items()):
        yield _single(name, "", count)
    yield _single("pages that are live at the end of the limit", "", sum(page.is_live for page in pages))


def _single(case: str, unit: str, value: float, most: float | None = None) -> Figure:
    return Figure("overload", case, unit, Spread.of([value]), None, value, most=most)


def _hold(pid: int, seconds: float) -> float:
    """In a process of its own: stop the server whenever it has used its share of a period. Return the share that it got."""
    # Linux's number for the clock of another process's processor time.
    clock = (~pid << 3) | 2
    began, used_before = time.monotonic(), time.clock_gettime(clock)
    allowed = used_before
    try:
        while time.monotonic() < began + seconds:
            period_ends = time.monotonic() + PERIOD_SECONDS
            # What it took too much counts against the next period. What it left unused is lost.
            allowed = min(allowed, time.clock_gettime(clock)) + SHARE * PERIOD_SECONDS
            while time.monotonic() < period_ends and time.clock_gettime(clock) < allowed:
                os.kill(pid, signal.SIGCONT)
                time.sleep(0.002)
            os.kill(pid, signal.SIGSTOP)
            time.sleep(max(0, period_ends - time.monotonic()))
    finally:
        os.kill(pid, signal.SIGCONT)
    return (time.clock_gettime(clock) - used_before) / (time.monotonic() - began)


async def _warm_up(http: httpx.AsyncClient, cookie: str, page: ScriptedPage) -> None:
    """A new process loads its code and its templates, and reads the scoreboard."""
    (await http.get(PAGE, headers={"Cookie": cookie})).raise_for_status()
    outcome = Outcome()
    await _submit(http, cookie, page, outcome)
    page.is_waiting = False
    if not outcome.taken_at:
        raise RuntimeError("the server took no submission, even without a limit")


async def _open(page: ScriptedPage, *, within: float) -> None:
    """Come as after a restart of the server."""
    await asyncio.sleep(random.uniform(0, within))
    await page.stay_open()


async def _submit(http: httpx.AsyncClient, cookie: str, page: ScriptedPage, outcome: Outcome) -> None:
    """Send the form once. A refusal counts, although the form's script would try again."""
    fields = {"code": "print(3)\n", "problem": random.choice(LETTERS), "language": "python3", "key": "of-the-page"}
    headers = {"Cookie": cookie, "X-CSRFToken": TOKEN, "X-Requested-With": "fetch"}
    outcome.sent += 1
    pressed_at = time.monotonic()
    with suppress(httpx.TransportError):
        answer = await http.post(f"{PAGE}/submit", data=fields, headers=headers)
        if answer.status_code == 201:
            sent = answer.json()["id"]
            outcome.pressed_at[sent], outcome.taken_at[sent] = pressed_at, time.monotonic()
            outcome.pages[sent] = page
            page.is_waiting = sent not in outcome.judged_at


async def _judge(http: httpx.AsyncClient, contest: LargeContest, outcome: Outcome) -> None:
    """Claim and report for ever. The judging itself takes no time."""

    async def post(path: str, **said: object) -> httpx.Response:
        headers = {"Authorization": f"Bearer {contest.machine.token}", "Content-Type": "application/json"}
        while True:
            with suppress(httpx.TransportError):
                answer = await http.post(f"/api/v1/runner/jobs/{path}", content=json.dumps(said), headers=headers)
                if answer.status_code < 500:
                    return answer
            await asyncio.sleep(1)

    while True:
        claimed = await post("claim", waitSeconds=20)
        if claimed.status_code != 200:
            continue
        job = claimed.json()
        verdict = random.choice(["Accepted", "Wrong answer"])
        reported = await post(f"{job['jobId']}/report", leaseToken=job["leaseToken"], verdict=verdict)
        if reported.is_success:
            outcome.judged_at[job["submissionId"]] = time.monotonic()
        if page := outcome.pages.get(job["submissionId"]):
            page.is_waiting = False
