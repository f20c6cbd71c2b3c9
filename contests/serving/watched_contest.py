"""A contest with open streams in this process. One task polls for all of them, and tells those whose page has changed."""

import asyncio
import logging
import time
from collections import defaultdict
from collections.abc import Awaitable, Callable, Iterable, Mapping
from contextlib import AbstractContextManager, nullcontext, suppress
from functools import partial
from itertools import filterfalse
from operator import methodcaller
from typing import Any, NamedTuple, cast

from config.operations.server.mass_writing import write_to_all
from config.operations.server.server_sent import Connection, State, Update, Version
from contests.site.live.own_parts import OwnParts
from contests.site.live.page_state import PageState
from contests.site.live.subscription import Subscription
from contests.site.live.watch import MOST_TEAMS_A_POLL, BoardPageKey, ContestWatch, Poll
from judging.errors import Refusal

logger = logging.getLogger(__name__)

URGENT_RESTS = 4
"""After a poll for single teams, the next one waits this many times as long as it took."""
SLOW_SECONDS = 1
"""A poll that takes longer shows that the process is short of time. The next one comes later, and looks at fewer teams."""
LONGEST_REST_SECONDS = 3
FEWEST_TEAMS_A_POLL = 10
BLIND_SECONDS = 5
"""If polls fail for so long, the streams end: the server cannot check access, and the pages must not look current."""


class Polled(NamedTuple):
    """A poll, with the versions of what it found."""

    poll: Poll
    pages: dict[Subscription, Version]
    rows: dict[BoardPageKey, Version]


class WatchedContest:
    """`call` runs a poll in a thread. `period` returns the seconds from one regular poll to the next.

    `call_apart` runs a function in another thread, which no poll waits for.
    """

    def __init__(
        self,
        slug: str,
        call: Callable[[Callable[[], Any]], Awaitable[Any]],
        call_apart: Callable[[Callable[[], Any]], Awaitable[Any]],
        period: Callable[[], float],
        with_priority: Callable[[], AbstractContextManager[None]] = nullcontext,
    ) -> None:
        self.readers: dict[Subscription, dict[Connection, None]] = {}
        """In the order of their coming, which is also that of their places in memory."""
        self.is_blind = False
        self._call = call
        self._call_apart = call_apart
        self._period = period
        self._with_priority = with_priority
        self._watch = ContestWatch(slug)
        self._polls = 0
        self._most_teams = MOST_TEAMS_A_POLL
        self._pages: dict[Subscription, Version] = {}
        self._own_parts: dict[Subscription, Version] = {}
        self._rendering: dict[Subscription, asyncio.Task[None]] = {}
        self._boards: dict[Subscription, BoardPageKey] = {}
        self._rows: dict[BoardPageKey, Version] = {}
        self._regular_poll = 0
        self._urgent: set[Subscription] = set()
        self._has_urgent = asyncio.Event()
        self._arrivals: dict[Connection, tuple[Subscription, int]] = {}
        """The readers that have not had all their first events, each with its page and the last poll that began before it came."""

    def join(self, wanted: Subscription, reader: Connection) -> None:
        self.readers.setdefault(wanted, {})[reader] = None
        self._arrivals[reader] = wanted, self._polls
        # The new reader's page is newer than these, if only in the place of a waiting submission.
        self._own_parts.pop(wanted, None)
        if wanted.reader.team:
            self.hurry(wanted)

    def leave(self, wanted: Subscription, reader: Connection) -> None:
        self._arrivals.pop(reader, None)
        del self.readers[wanted][reader]
        if not self.readers[wanted]:
            del self.readers[wanted]
            self._pages.pop(wanted, None)
            self._forget_own_parts(wanted)

    def hurry(self, wanted: Subscription) -> None:
        """Look at a team's page now. No other reader gets an event from that poll."""
        self._urgent.add(wanted)
        self._has_urgent.set()

    async def keep_polling(self) -> None:
        """Poll until the task is cancelled."""
        due_at = answered_at = time.monotonic()
        while True:
            began = time.monotonic()
            is_regular = began >= due_at
            with self._with_priority() if is_regular else nullcontext():
                is_answered = await self._poll(is_regular=is_regular)
            # Only a regular poll checks everybody's access. Another one may not even ask the database.
            if is_regular:
                if is_answered:
                    answered_at = time.monotonic()
                self.is_blind = time.monotonic() - answered_at > BLIND_SECONDS
            if self.is_blind:
                self._end(self.readers)
            took = time.monotonic() - began
            self._most_teams = teams_after(self._most_teams, took)
            if is_regular:
                due_at = began + max(self._period(), took + rest_after(took))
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
        look = partial(
            self._watch.poll,
            list(self.readers),
            urgent=urgent,
            is_regular=is_regular,
            has_new_readers=bool(self._arrivals),
            most_teams=self._most_teams,
        )
        try:
            polled = await self._call(partial(self._look, look))
        except Exception as error:
            if not isinstance(error, Refusal):
                logger.exception("the open pages of a contest could not be updated")
            self._urgent |= urgent
            return False
        self._end(polled.poll.refused)
        await self._tell(self._take(polled))
        return True

    def _look(self, look: Callable[[], Poll]) -> Polled:
        """This runs in the thread."""
        poll = look()
        pages = _versions("page", poll.pages, self._pages, self._polls)
        return Polled(poll, pages, _versions("rows", poll.rows or {}, self._rows, self._polls))

    def _take(self, polled: Polled) -> set[Subscription]:
        """Make a poll's versions the present ones. Return the pages for which something has changed."""
        changed = _changed(polled.pages, self._pages)
        for wanted in changed:
            if _fingerprints(polled.pages[wanted]) != _fingerprints(self._pages.get(wanted)):
                # Parts from before a change may show what the team must no longer see.
                self._forget_own_parts(wanted)
        for wanted in polled.poll.own_parts.keys() & self.readers.keys():
            rendering = self._send_own_parts(wanted, polled.poll.own_parts[wanted])
            self._rendering[wanted] = asyncio.create_task(rendering)
        self._pages |= {wanted: version for wanted, version in polled.pages.items() if wanted in self.readers}
        if polled.poll.boards is not None:
            changed_rows = _changed(polled.rows, self._rows)
            for wanted, board in polled.poll.boards.items():
                if board in changed_rows or board != self._boards.get(wanted):
                    changed.add(wanted)
            self._boards, self._rows, self._regular_poll = polled.poll.boards, polled.rows, self._polls
        return changed

    async def _send_own_parts(self, wanted: Subscription, render: Callable[[], OwnParts | None]) -> None:
        """Render a team's submissions and send them. If that fails, its page fetches them."""
        try:
            parts = await self._call_apart(render)
        except Refusal:
            return
        except Exception:
            logger.exception("the submissions on a team's open page could not be rendered")
            return
        if parts:
            self._own_parts[wanted] = Version("own", parts, self._polls)
            await self._tell_settled(wanted)

    def _forget_own_parts(self, wanted: Subscription) -> None:
        self._own_parts.pop(wanted, None)
        if rendering := self._rendering.pop(wanted, None):
            rendering.cancel()

    async def _tell_settled(self, wanted: Subscription) -> None:
        """Bring a page's readers up to date, except those that still wait for their first events."""
        settled = filterfalse(self._arrivals.__contains__, self.readers[wanted])
        await write_to_all(settled, methodcaller("offer", self._update_of(wanted)))

    async def _tell(self, changed: set[Subscription]) -> None:
        """Send the changes, and then their first events to new readers."""
        for wanted in changed:
            # Readers come and go during the round.
            if wanted in self._pages:
                await self._tell_settled(wanted)
        for (wanted, is_whole), readers in self._take_arrivals().items():
            if wanted in self._pages:
                update = self._update_of(wanted) if is_whole else Update([self._pages[wanted]])
                await write_to_all(readers, methodcaller("offer", update))

    def _take_arrivals(self) -> dict[tuple[Subscription, bool], list[Connection]]:
        """Return the new readers that can be served, by their page and by whether its rows are ready too.

        A reader gets nothing that is older than its request.
        """
        ready = defaultdict(list)
        for reader, (wanted, arrived) in list(self._arrivals.items()):
            page = self._pages.get(wanted)
            if page is None or page.poll <= arrived:
                continue
            is_whole = not wanted.kind.is_board or self._regular_poll > arrived
            if is_whole:
                del self._arrivals[reader]
            if is_whole or not reader.is_brief:
                ready[wanted, is_whole].append(reader)
        return ready

    def _update_of(self, wanted: Subscription) -> Update:
        versions = [self._pages[wanted]]
        if board := self._boards.get(wanted):
            versions.append(self._rows[board])
        if own_parts := self._own_parts.get(wanted):
            versions.append(own_parts)
        return Update(versions)

    def _end(self, subscriptions: Iterable[Subscription]) -> None:
        for wanted in subscriptions:
            for reader in self.readers.get(wanted, ()):
                reader.end()


def teams_after(most: int, took: float) -> int:
    """Return how many teams the next poll can look at, after one for `most` teams took so many seconds."""
    if took > SLOW_SECONDS:
        return max(FEWEST_TEAMS_A_POLL, int(most * SLOW_SECONDS / took / 2))
    return min(MOST_TEAMS_A_POLL, most + FEWEST_TEAMS_A_POLL)


def rest_after(took: float) -> float:
    """Return the seconds that a poll leaves to other work before the next regular one."""
    return min(took, LONGEST_REST_SECONDS) if took > SLOW_SECONDS else 0


def _versions(name: str, states: Mapping[Any, State], present: Mapping[Any, Version], poll: int) -> dict[Any, Version]:
    versions = {}
    for key, state in states.items():
        earlier = present.get(key)
        versions[key] = earlier.followed_by(state, poll) if earlier else Version(name, state, poll)
    return versions


def _fingerprints(page: Version | None) -> dict[str, str]:
    return cast("PageState", page.state).fingerprints if page else {}


def _changed[Key](new: Mapping[Key, Version], old: Mapping[Key, Version]) -> set[Key]:
    return {key for key, version in new.items() if key not in old or old[key].identity is not version.identity}
