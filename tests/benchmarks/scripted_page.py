"""A team's open page, with the pauses of contests/static/site/live.js and config/static/judging/polls.js."""

import asyncio
import random
import re
import time
from collections import Counter
from contextlib import suppress

from tests.benchmarks.streams import Stream
from tests.benchmarks.wire import Answer, Wire

POLL, WAITING_POLL = 15, 2
FIRST_SILENCE, SILENCE = 10, 40
LONGEST_STREAM_PAUSE, LONGEST_POLL_PAUSE = 40, 60
FETCH_SECONDS = 30
RETRY_AFTER = re.compile(rb"retry-after: (\d+)")


def stream_pause(failures: int, spread: float) -> float:
    """Return the seconds until a page asks for its stream again."""
    half: float = min(3**failures, LONGEST_STREAM_PAUSE) / 2
    return half + random.random() * max(half, spread)


class ScriptedPage:
    """`counts` is shared by all pages. A page `is_waiting` from its team's submission to the verdict."""

    def __init__(self, port: int, path: str, cookie: str, counts: Counter[str]) -> None:
        self.is_waiting = False
        self._port = port
        self._path = path
        self._cookie = cookie
        self._counts = counts
        self._stream: Stream | None = None
        self._spread = 1
        self._stream_failures = 0
        self._fetch_failures = 0
        self._fetch_at: float | None = time.monotonic() + POLL
        self._not_before = 0.0
        self._own: str | None = None
        self._is_outdated = False
        self._changed = asyncio.Event()

    @property
    def is_told(self) -> bool:
        return bool(self._stream and self._stream.status == 200 and self._stream.has_begun.is_set() and not self._stream.is_lost)

    @property
    def is_live(self) -> bool:
        """Return True if it has a stream, and has fetched what that stream has announced."""
        return self.is_told and not self._is_outdated

    async def stay_open(self) -> None:
        await asyncio.gather(self._keep_streaming(), self._keep_fetching())

    def stream_pause(self) -> float:
        return stream_pause(self._stream_failures, self._spread)

    def first_silence(self) -> float:
        return SILENCE if self._stream_failures else FIRST_SILENCE

    def failure_pause(self, retry_after: int) -> float:
        longest = min(max(self._poll_pause() * 2**self._fetch_failures, 2 * retry_after), LONGEST_POLL_PAUSE)
        return max(retry_after, longest * random.uniform(0.5, 1))

    def _poll_pause(self) -> float:
        return WAITING_POLL if self.is_waiting else POLL

    async def _keep_streaming(self) -> None:
        while True:
            with suppress(OSError):
                await self._follow()
            pause = self.stream_pause()
            self._stream_failures += 1
            was_told = self._stream_failures == 1 and self._own is not None
            self._fetch_within(pause + 1 + random.random() * self._spread if was_told and not self.is_waiting else self._poll_pause())
            await asyncio.sleep(pause)

    async def _follow(self) -> None:
        """Return when the stream is lost or silent. A timeout is an OSError."""
        self._counts["streams asked for"] += 1
        async with asyncio.timeout(self.first_silence()):
            self._stream = stream = await Stream.open(self._port, f"{self._path}/events?kind=contest&language=en", self._cookie, self._hear)
        if not self.is_told:
            return
        self._stream_failures = self._fetch_failures = 0
        self._not_before = 0
        self._fetch_at = time.monotonic() if self._is_outdated else None
        self._changed.set()
        try:
            while not stream.is_lost and time.monotonic() < stream.heard_at + SILENCE:
                with suppress(TimeoutError):
                    await asyncio.wait_for(stream.has_ended.wait(), stream.heard_at + SILENCE - time.monotonic())
        finally:
            self._spread = stream.spread
            stream.close()

    def _hear(self, fingerprints: dict[str, str]) -> None:
        before, self._own = self._own, fingerprints["own"]
        if before not in (None, self._own):
            self._is_outdated = True
            self._fetch_within(0)

    def _fetch_within(self, seconds: float) -> None:
        due_at = time.monotonic() + seconds
        self._fetch_at = min(self._fetch_at or due_at, due_at)
        self._changed.set()

    async def _keep_fetching(self) -> None:
        while True:
            self._changed.clear()
            left = max(self._fetch_at, self._not_before) - time.monotonic() if self._fetch_at else None
            if left is None or left > 0:
                with suppress(TimeoutError):
                    await asyncio.wait_for(self._changed.wait(), left)
            else:
                await self._refresh()

    async def _refresh(self) -> None:
        self._fetch_at = None
        self._counts["polls"] += 1
        answer = await self._fetch()
        if answer and answer.status < 500:
            self._fetch_failures, self._is_outdated = 0, False
            if not self.is_told:
                self._fetch_within(self._poll_pause())
            return
        self._fetch_failures += 1
        asked = RETRY_AFTER.search(answer.head) if answer else None
        self._not_before = time.monotonic() + self.failure_pause(int(asked[1]) if asked else 0)
        if self._is_outdated or not self.is_told:
            self._fetch_within(0)

    async def _fetch(self) -> Answer | None:
        with suppress(OSError):
            async with asyncio.timeout(FETCH_SECONDS):
                line = await Wire.open(self._port)
                try:
                    return await line.get(self._path, Cookie=self._cookie, X_Requested_With="poll")
                finally:
                    line.close()
        return None
