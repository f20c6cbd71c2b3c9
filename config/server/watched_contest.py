"""A contest with open streams in this process. One task polls for all of them, and wakes those whose page has changed."""

import asyncio
import logging
import time
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import suppress
from functools import partial
from typing import Any, NamedTuple, TypeVar

from config.server.server_sent import Connection, State, Version
from contests.site.live.subscription import Subscription
from contests.site.live.watch import BoardPageKey, ContestWatch, Poll
from judging.errors import Refusal

logger = logging.getLogger(__name__)
Key = TypeVar("Key")

URGENT_RESTS = 4
"""After a poll for single teams, the next one waits this many times as long as it took."""
BLIND_SECONDS = 5
"""If polls fail for so long, the streams end: the server cannot check access, and the pages must not look current."""
WOKEN_AT_ONCE = 50
"""Then the loop sees to other callers: writing to thousands of readers must not hold up a claim."""


class Polled(NamedTuple):
    """A poll, with the versions of what it found."""

    poll: Poll
    pages: dict[Subscription, Version]
    rows: dict[BoardPageKey, Version]


class WatchedContest:
    """`call` runs a function in a thread. `period` returns the seconds from one regular poll to the next."""

    def __init__(self, slug: str, call: Callable[[Callable[[], Any]], Awaitable[Any]], period: Callable[[], float]) -> None:
        self.readers: dict[Subscription, set[Connection]] = {}
        self.is_blind = False
        self._call = call
        self._period = period
        self._watch = ContestWatch(slug)
        self._polls = 0
        self._pages: dict[Subscription, Version] = {}
        self._boards: dict[Subscription, BoardPageKey] = {}
        self._rows: dict[BoardPageKey, Version] = {}
        self._rows_of_page: dict[Subscription, Version] = {}
        """The same by page. Hashing a board's key for each reader would be slow."""
        self._regular_poll = 0
        self._urgent: set[Subscription] = set()
        self._has_urgent = asyncio.Event()
        self._arrivals: dict[Connection, int] = {}
        """The readers that have not had all their first events, each with the number of the last poll that began before it came."""

    def join(self, wanted: Subscription, reader: Connection) -> None:
        self.readers.setdefault(wanted, set()).add(reader)
        self._arrivals[reader] = self._polls
        if wanted.reader.team:
            self.hurry(wanted)

    def leave(self, wanted: Subscription, reader: Connection) -> None:
        self._arrivals.pop(reader, None)
        self.readers[wanted].remove(reader)
        if not self.readers[wanted]:
            del self.readers[wanted]
            self._pages.pop(wanted, None)

    def hurry(self, wanted: Subscription) -> None:
        """Look at a team's page now. No other reader gets an event from that poll."""
        self._urgent.add(wanted)
        self._has_urgent.set()

    def versions_for(self, wanted: Subscription, reader: Connection) -> list[Version]:
        """Return what a reader should have now. A new reader gets nothing that is older than its request."""
        arrived = self._arrivals.get(reader, 0)
        page = self._pages.get(wanted)
        if page is None or page.poll <= arrived:
            return []
        if wanted.kind.is_board and self._regular_poll <= arrived:
            return [page]
        self._arrivals.pop(reader, None)
        rows = self._rows_of_page.get(wanted)
        return [page, rows] if rows else [page]

    async def keep_polling(self) -> None:
        """Poll until the task is cancelled."""
        due_at = answered_at = time.monotonic()
        while True:
            began = time.monotonic()
            is_regular = began >= due_at
            is_answered = await self._poll(is_regular=is_regular)
            # Only a regular poll checks everybody's access. Another one may not even ask the database.
            if is_regular:
                if is_answered:
                    answered_at = time.monotonic()
                self.is_blind = time.monotonic() - answered_at > BLIND_SECONDS
            if self.is_blind:
                self._end(self.readers)
            took = time.monotonic() - began
            if is_regular:
                due_at = began + self._period()
            else:
                await asyncio.sleep(min(URGENT_RESTS * took, due_at - time.monotonic()))
            with suppress(TimeoutError):
                await asyncio.wait_for(self._has_urgent.wait(), max(0.001, due_at - time.monotonic()))

    async def _poll(self, *, is_regular: bool) -> bool:
        """Return False if the poll failed."""
        self._has_urgent.clear()
        urgent, self._urgent = self._urgent & self.readers.keys(), set()
        if not urgent and not is_regular:
            return True
        self._polls += 1
        try:
            polled = await self._call(partial(self._look, list(self.readers), urgent, is_regular=is_regular))
        except Exception as error:
            if not isinstance(error, Refusal):
                logger.exception("the open pages of a contest could not be updated")
            self._urgent |= urgent
            return False
        self._end(polled.poll.refused)
        await wake(self._take(polled))
        return True

    def _look(self, subscriptions: list[Subscription], urgent: set[Subscription], *, is_regular: bool) -> Polled:
        """This runs in the thread."""
        poll = self._watch.poll(subscriptions, urgent=urgent, is_regular=is_regular)
        pages = _versions("page", poll.pages, self._pages, self._polls)
        return Polled(poll, pages, _versions("rows", poll.rows or {}, self._rows, self._polls))

    def _take(self, polled: Polled) -> list[Connection]:
        """Make a poll's versions the present ones. Return the readers for whom something has changed."""
        changed = _changed(polled.pages, self._pages)
        self._pages |= {wanted: version for wanted, version in polled.pages.items() if wanted in self.readers}
        if polled.poll.boards is not None:
            changed_rows = _changed(polled.rows, self._rows)
            for wanted, board in polled.poll.boards.items():
                if board in changed_rows or board != self._boards.get(wanted):
                    changed.add(wanted)
            self._boards, self._rows, self._regular_poll = polled.poll.boards, polled.rows, self._polls
            self._rows_of_page = {wanted: self._rows[board] for wanted, board in self._boards.items()}
        woken = [reader for wanted in changed for reader in self.readers.get(wanted, ())]
        if polled.poll.boards is None:
            return woken + [reader for wanted in polled.pages for reader in self.readers.get(wanted, ())]
        return woken + list(self._arrivals)

    def _end(self, subscriptions: Iterable[Subscription]) -> None:
        for wanted in subscriptions:
            for reader in self.readers.get(wanted, ()):
                reader.end()


async def wake(readers: list[Connection]) -> None:
    """Send these readers what they lack, a few at a time."""
    for first in range(0, len(readers), WOKEN_AT_ONCE):
        for reader in readers[first : first + WOKEN_AT_ONCE]:
            reader.wake()
        await asyncio.sleep(0)


def _versions(name: str, states: Mapping[Any, State], present: Mapping[Any, Version], poll: int) -> dict[Any, Version]:
    versions = {}
    for key, state in states.items():
        earlier = present.get(key)
        versions[key] = earlier.followed_by(state, poll) if earlier else Version(name, state, poll)
    return versions


def _changed(new: Mapping[Key, Version], old: Mapping[Key, Version]) -> set[Key]:
    return {key for key, version in new.items() if key not in old or old[key].identity is not version.identity}
