"""The last hour of a large contest: ten verdicts a second, while thousands of scoreboards and teams' pages are open."""

import asyncio
import json
import random
import time
from bisect import bisect_left
from collections import defaultdict
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future, ProcessPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from functools import partial
from http.client import HTTPConnection
from multiprocessing import get_context
from typing import NamedTuple
from uuid import UUID

import uvloop
from django.conf import settings
from django.db import connections

from contests.serving.open_streams import OTHERS_A_SECOND, TEAMS_A_SECOND
from contests.site.board_pages import PAGE_SIZE
from judging.models import Result
from tests.benchmarks.large_contest import LETTERS, LargeContest, large_contest
from tests.benchmarks.measure import Figure, Spread, percentile, ratio
from tests.benchmarks.scripted_page import SILENCE, OwnList, stream_pause
from tests.benchmarks.server import Server, serving
from tests.benchmarks.size import Size
from tests.benchmarks.streams import Stream, Told
from tests.benchmarks.wire import Wire

PAGE = "/contests/large"
CROWDS = {"small": (200, 100, 20, 3), "medium": (10_000, 5_000, 1_000, 40), "full": (10_000, 5_000, 1_000, 120)}
"""Teams, open scoreboards, open pages of teams, and the seconds that are measured."""
VERDICTS_A_SECOND = 10
VISIT_SECONDS = 300
"""Each open page is also loaded anew so often, as when its reader follows a link. A team then reads any of its pages."""
SETTLING_SECONDS = 2
LOST_AFTER_SECONDS = 60
"""A slow machine shows the last verdicts late, which is not the same as never."""
MOST_TRIES = 30
NAP_SECONDS = 0.003
"""The readers look at their sockets only so often. If they waited on them, each of the server's writes would pay for waking them."""


class Judged(NamedTuple):
    """The milliseconds of each claim, and when each accepted verdict was sent."""

    claims: list[float]
    accepted: list[float]


@dataclass(slots=True)
class Crowd:
    """The readers, who do what contests/static/site/live.js does. `waits` has the seconds of each page that they loaded."""

    port: int
    boards: list[Stream] = field(default_factory=list)
    desks: list[Stream] = field(default_factory=list)
    waits: dict[str, list[float]] = field(default_factory=lambda: defaultdict(list))
    wrong: int = 0
    tries_in_vain: int = 0
    spread: float = 1
    """The seconds over which the server has told its readers to come back."""

    async def load(self, kind: str, path: str, cookie: str = "") -> str:
        began = time.monotonic()
        line = await Wire.open(self.port)
        answer = await line.get(path, Cookie=cookie)
        line.close()
        self.waits[kind].append(time.monotonic() - began)
        self.wrong += answer.status != 200
        return answer.text

    async def open_board(self, query: str) -> None:
        self.boards.append(await self._come_back(f"{PAGE}/events?kind=scoreboard&language=en&{query}"))

    async def open_desk(self, cookie: str) -> None:
        own = OwnList(partial(self.load, "pages of teams", PAGE, cookie))
        self.desks.append(await self._come_back(f"{PAGE}/events?kind=contest&language=en", cookie, own.hear))

    async def _come_back(self, address: str, cookie: str = "", hear: Callable[[Told], None] | None = None) -> Stream:
        """Return a live stream. A page that is refused, or hears nothing, tries again. Raises RuntimeError."""
        # The loss of its stream was the first failure.
        for failures in range(1, MOST_TRIES + 1):
            with suppress(OSError):
                stream = await asyncio.wait_for(Stream.open(self.port, address, cookie, hear), SILENCE)
                if stream.status == 200 and not stream.is_lost:
                    return stream
            self.tries_in_vain += 1
            await asyncio.sleep(stream_pause(failures, self.spread))
        raise RuntimeError(f"A page got no stream in {MOST_TRIES} tries.")

    async def wait_for_verdicts(self, accepted: int) -> None:
        """Wait until every open scoreboard has so many more solved problems than at first."""
        for _ in range(LOST_AFTER_SECONDS // SETTLING_SECONDS):
            await asyncio.sleep(SETTLING_SECONDS)
            wanted = self._solved_at_first() + accepted
            if all(board.solved and board.solved[-1][1] >= wanted for board in self.boards):
                return

    def _solved_at_first(self) -> int:
        return self.boards[0].solved[0][1] if self.boards[0].solved else 0

    def delays(self, accepted: list[float]) -> list[float]:
        """Return the seconds from each accepted verdict until the last of the open scoreboards had it."""
        before = self._solved_at_first()
        delays = [0.0] * len(accepted)
        for board in self.boards:
            counts = [count for _, count in board.solved]
            for number, sent_at in enumerate(accepted):
                place = bisect_left(counts, before + number + 1)
                delay = board.solved[place][0] - sent_at if place < len(counts) else float("inf")
                delays[number] = max(delays[number], delay)
        return delays


def last_hour(address: str, size: Size, *, processes: int = 1) -> Iterator[Figure]:
    """The readers, the runner and the database share the machine with the servers. As shipped, runners have their own."""
    teams, _, _, seconds = CROWDS[size.name]
    name = "last-hour" if processes == 1 else f"last-hour-{processes}"
    contest = large_contest(address, teams=teams, each=10)
    work = unsolved(contest, seconds // 5 + 1 + seconds)
    usual_work, work = work[seconds * VERDICTS_A_SECOND :], work[: seconds * VERDICTS_A_SECOND]
    connections.close_all()
    with (
        serving(address, processes=processes, ASSIZE_SECRET_KEY=settings.SECRET_KEY) as server,
        serving(address, ASSIZE_SECRET_KEY=settings.SECRET_KEY, ASSIZE_FOR_RUNNERS="1") as for_runners,
        ProcessPoolExecutor(1, get_context("fork")) as runner,
    ):
        crowd = Crowd(server.port)
        uvloop.run(crowd.load("first", f"{PAGE}/scoreboard"))
        (first,) = crowd.waits["first"]
        judge = partial(runner.submit, judge_all, for_runners.port, contest)
        usual = judge(usual_work).result()
        connecting, judged, busy = uvloop.run(_play(crowd, server, contest, size, judge=partial(judge, work)))
        megabytes = server.kilobytes / 1000
    yield _single(name, f"{teams:,} teams: the first scoreboard of a new process", "s", first)
    yield _single(name, "all streams come back, as after a restart", "s", connecting)
    yield _single(name, "tries that were refused until then", "", crowd.tries_in_vain)
    yield from _figures(name, crowd, judged, usual)
    yield _single(name, "the server's memory", "MB", megabytes)
    yield _single(name, "the server's share of a core", "", busy)


def _figures(name: str, crowd: Crowd, judged: Judged, usual: Judged) -> Iterator[Figure]:
    delays = crowd.delays(judged.accepted)
    case = f"from a verdict to the last of {len(crowd.boards):,} open scoreboards"
    yield Figure(name, case, "s", Spread.of(delays), None, max(delays))
    for kind, waits in sorted(crowd.waits.items()):
        yield Figure(name, f"99 % of {len(waits):,} {kind}", "s", Spread.of(waits), None, percentile(waits, 99))
    yield _single(name, "the slowest page", "s", max(map(max, crowd.waits.values()), default=0))
    sides = Spread.of(judged.claims), Spread.of(usual.claims)
    # No target: the ratio mostly tells whether a core was free.
    yield Figure(name, "a claim, against one without readers", "ms", *sides, ratio(*sides))
    yield _single(name, "wrong answers and lost streams", "", crowd.wrong, most=0)
    yield _single(name, "verdicts that an open scoreboard lacks", "", delays.count(float("inf")), most=0)


def _single(name: str, case: str, unit: str, value: float, most: float | None = None) -> Figure:
    return Figure(name, case, unit, Spread.of([value]), None, value, most=most)


async def _play(
    crowd: Crowd, server: Server, contest: LargeContest, size: Size, *, judge: Callable[[], Future[Judged]]
) -> tuple[float, Judged, float]:
    """Return the seconds until all streams were live, the runner's times, and the share of a core that the server took."""
    _, boards, desks, seconds = CROWDS[size.name]
    queries = [_board_query(len(contest.teams)) for _ in range(boards)]
    cookies = [f"{settings.SESSION_COOKIE_NAME}={session}; {settings.CSRF_COOKIE_NAME}={'x' * 32}" for session in contest.sessions[:desks]]
    began = time.monotonic()
    opening = [partial(crowd.open_board, query) for query in queries] + [partial(crowd.open_desk, cookie) for cookie in cookies]
    crowd.spread = desks / TEAMS_A_SECOND + boards / OTHERS_A_SECOND
    await _spread(opening, crowd.spread)
    connecting = time.monotonic() - began
    # Each process loads its templates and reads the statements.
    for cookie in cookies[:2]:
        await asyncio.gather(*(crowd.load("first", path, cookie) for path in _pages_of_a_team()))
    await asyncio.sleep(SETTLING_SECONDS)
    crowd.waits.clear()

    share = seconds / VISIT_SECONDS
    visits = [partial(crowd.load, "scoreboards", f"{PAGE}/scoreboard?{query}") for query in random.sample(queries, int(boards * share) + 1)]
    visitors = random.sample(cookies, int(desks * share) + 1)
    visits += [partial(crowd.load, "pages of teams", random.choice(_pages_of_a_team()), cookie) for cookie in visitors]
    judging = asyncio.wrap_future(judge())
    napping = asyncio.create_task(_keep_napping())
    judged, busy, _ = await asyncio.gather(judging, asyncio.to_thread(server.busy, seconds), _spread(visits, seconds))
    napping.cancel()
    await crowd.wait_for_verdicts(len(judged.accepted))
    for stream in (*crowd.boards, *crowd.desks):
        crowd.wrong += stream.is_lost
        stream.close()
    return connecting, judged, busy


async def _keep_napping() -> None:
    while True:
        time.sleep(NAP_SECONDS)
        await asyncio.sleep(0)


def _board_query(teams: int) -> str:
    """Three readers in four look at the first page, and ever fewer at each further one."""
    page = min(int(random.paretovariate(2)), teams // PAGE_SIZE + 1)
    return f"page={page}" if page > 1 else ""


def _pages_of_a_team() -> list[str]:
    return [PAGE, f"{PAGE}/problems/{random.choice(LETTERS)}", f"{PAGE}/scoreboard"]


async def _spread(acts: list[Callable[[], Awaitable[None]]], seconds: float) -> None:
    """Begin each act at a random moment within so many seconds, and wait for all."""

    async def later(act: Callable[[], Awaitable[None]]) -> None:
        await asyncio.sleep(random.uniform(0, seconds))
        await act()

    await asyncio.gather(*map(later, acts))


def unsolved(contest: LargeContest, seconds: int) -> list[tuple[UUID, UUID]]:
    """Return enough teams and problems for so many seconds. An accepted verdict for any of them changes the scoreboard."""
    solved = set(Result.objects.filter(verdict="Accepted").values_list("submission__author", "submission__lane"))
    pairs = [(team, lane) for team in contest.teams for lane in contest.lanes if (team, lane) not in solved]
    return random.sample(pairs, seconds * VERDICTS_A_SECOND)


def judge_all(port: int, contest: LargeContest, work: list[tuple[UUID, UUID]]) -> Judged:
    """In a process of its own: put each submission into the queue, then claim and report it over HTTP. Every other one is accepted."""
    line, judged, began = HTTPConnection("127.0.0.1", port, timeout=60), Judged([], []), time.monotonic()

    def post(path: str, **said: str) -> dict[str, str]:
        headers = {"Authorization": f"Bearer {contest.machine.token}", "Content-Type": "application/json"}
        line.request("POST", f"/api/v1/runner/jobs/{path}", json.dumps(said).encode(), headers)
        answer = line.getresponse()
        assert answer.status == 200, answer.read()
        return json.load(answer)

    for number, (team, lane) in enumerate(work):
        contest.submit(team, lane)
        time.sleep(max(0, began + number / VERDICTS_A_SECOND - time.monotonic()))
        asked = time.monotonic()
        job = post("claim")
        judged.claims.append((time.monotonic() - asked) * 1000)
        if number % 2:
            judged.accepted.append(time.monotonic())
        post(f"{job['jobId']}/report", leaseToken=job["leaseToken"], verdict="Accepted" if number % 2 else "Wrong answer")
    return judged
