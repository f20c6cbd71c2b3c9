"""The order in which requests get the pages' threads, and which of them a busy process refuses.

Python runs one thread at a time, so every page that is rendered slows down submissions. Those have threads of their own,
as runners' calls do, and never wait here. A refusal is made on the event loop, and costs about a hundredth of a page.
"""

import asyncio
import re
import time
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from enum import IntEnum

from config.operations.server.wsgi_request import CallerGone, Scope
from judging.errors import ServerBusy

POLL_HEADER = (b"x-requested-with", b"poll")
"""config/static/judging/polls.js sends it."""
STATIC_PREFIX = "/static/"
DRAFTS = re.compile(r"/contests/(?P<contest>[-a-zA-Z0-9_]+)/draft")


class Rank(IntEnum):
    """The lower goes first."""

    NEEDED = 0
    """What a person has sent, and the scripts and styles of a page that was served. It is never refused."""
    PAGE = 1
    """What a person or a program asks to read."""
    POLL = 2
    """What an open page asks by itself."""
    DRAFT = 3
    """What an open page saves by itself. The browser has it too, and sends it again."""

    @classmethod
    def of(cls, scope: Scope) -> Rank:
        if DRAFTS.fullmatch(scope["path"]):
            return cls.DRAFT
        if scope["method"] not in ("GET", "HEAD") or scope["path"].startswith(STATIC_PREFIX):
            return cls.NEEDED
        return cls.POLL if POLL_HEADER in scope["headers"] else cls.PAGE


LONGEST_WAIT_SECONDS = {Rank.NEEDED: None, Rank.PAGE: 30.0, Rank.POLL: 3.0, Rank.DRAFT: 1.0}
BUSY_SECONDS = 1.5
"""While a request has waited so long, new polls and drafts are refused at once."""
SLOW_SECONDS = 2.0
"""A request that has run so long probably waits for the database. The others must not be held back for it."""
LOOK_AGAIN_SECONDS = 0.005


class Admission:
    """The line before `size` threads. While `is_urgent_served` is true, pages are rendered one at a time."""

    def __init__(self, size: int, is_urgent_served: Callable[[], bool]) -> None:
        self._size = size
        self._is_urgent_served = is_urgent_served
        self._waiting: dict[Rank, dict[asyncio.Future[None], float]] = {rank: {} for rank in Rank}
        """For each rank the waiting requests, with the times of their coming and in that order."""
        self._running: dict[asyncio.Future[None], float] = {}
        self._timer: asyncio.TimerHandle | None = None

    @property
    def is_busy(self) -> bool:
        now = time.monotonic()
        oldest = min(next(iter(waiting.values()), now) for waiting in self._waiting.values())
        return now - oldest > BUSY_SECONDS

    def refuses_at_once(self, scope: Scope) -> bool:
        return Rank.of(scope) >= Rank.POLL and self.is_busy

    @asynccontextmanager
    async def turn(self, rank: Rank, *, line: asyncio.Task[None] | None = None) -> AsyncIterator[None]:
        """Wait for a thread. `line` ends when the caller hangs up. Raises ServerBusy, CallerGone."""
        admitted: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._waiting[rank][admitted] = time.monotonic()
        try:
            self._admit()
            if not admitted.done():
                ends = {admitted, line} if line else {admitted}
                await asyncio.wait(ends, timeout=LONGEST_WAIT_SECONDS[rank], return_when=asyncio.FIRST_COMPLETED)
            if not admitted.done():
                raise CallerGone if line and line.done() else ServerBusy
            yield
        finally:
            self._waiting[rank].pop(admitted, None)
            self._running.pop(admitted, None)
            self._admit()

    def _admit(self) -> None:
        for rank, waiting in self._waiting.items():
            while waiting and len(self._running) < self._size:
                if rank is not Rank.NEEDED and self._must_give_way():
                    self._look_again_soon()
                    return
                admitted = next(iter(waiting))
                del waiting[admitted]
                self._running[admitted] = time.monotonic()
                admitted.set_result(None)

    def _must_give_way(self) -> bool:
        """One page always runs: runners that never rest must not stop the site."""
        recently = time.monotonic() - SLOW_SECONDS
        return self._is_urgent_served() and any(began > recently for began in self._running.values())

    def _look_again_soon(self) -> None:
        """The urgent work ends in another thread, which tells nobody."""
        if self._timer:
            self._timer.cancel()
        self._timer = asyncio.get_running_loop().call_later(LOOK_AGAIN_SECONDS, self._admit)
