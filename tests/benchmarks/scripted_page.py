"""What a team's open page does, as in contests/static/site/live.js."""

import asyncio
import random
from collections.abc import Awaitable, Callable

from tests.benchmarks.streams import Told

SILENCE = 40
LONGEST_STREAM_PAUSE = 40
OWN_PARTS_WAIT = 5


def stream_pause(failures: int, spread: float) -> float:
    """Return the seconds until a page asks for its stream again."""
    half: float = min(3**failures, LONGEST_STREAM_PAUSE) / 2
    return half + random.random() * max(half, spread)


class OwnList:
    """A page's list of submissions. The stream brings it after each change. If it does not, the page calls `fetch`."""

    def __init__(self, fetch: Callable[[], Awaitable[str]]) -> None:
        self.html = ""
        self.has_changed = asyncio.Event()
        self._fetch = fetch
        self._told: tuple[str, str] | None = None
        self._fetching: asyncio.Task[None] | None = None

    def hear(self, told: Told) -> None:
        if told.fingerprints:
            before, self._told = self._told, (told.fingerprints["own"], told.fingerprints["first"])
            if before not in (None, self._told) and not self._fetching:
                self._fetching = asyncio.create_task(self._fetch_later())
        if told.sent:
            if self._fetching:
                self._fetching.cancel()
            self._show(told.sent)

    async def _fetch_later(self) -> None:
        await asyncio.sleep(OWN_PARTS_WAIT)
        wanted = self._told
        self._show(await self._fetch())
        # The answer may be older than what the stream has told meanwhile.
        if self._told != wanted:
            self._fetching = asyncio.create_task(self._fetch_later())

    def _show(self, html: str) -> None:
        self.html, self._fetching = html, None
        self.has_changed.set()
