"""Serve the streams of open pages. They wait on the event loop, without a thread or a connection.

This file has the life of one stream. `watched_contest.py` polls for its content, `open_streams.py`
counts and pings it, and `verdict_news.py` hurries it. A *brief* stream ends after its first events:
a browser asks for one when it has no connection to spare.
"""

import asyncio
import math
import random
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from contextvars import Context
from functools import partial
from http import HTTPStatus
from typing import Any

from django.conf import settings
from django.http import QueryDict

from config.db_backend.call import limited
from config.operations.server.admission import Admission, Rank
from config.operations.server.mass_writing import Updates
from config.operations.server.server_sent import Connection
from config.operations.server.threads import Pools, in_thread
from config.operations.server.wsgi_request import Answer, CallerGone, Receive, Scope, Send, Wsgi
from config.operations.server.wsgi_stream import send_whole, watched
from contests.serving.open_streams import OpenStreams
from contests.serving.stream_readers import StreamReaders
from contests.serving.verdict_news import VerdictNews
from contests.serving.watched_contest import WatchedContest
from contests.site.live.subscription import Reader, Subscription
from contests.visibility.access import Role
from judging import notify
from judging.errors import Refusal
from judging.transactions import one_read

POLL_SECONDS = 0.5
CROWDED_POLL_SECONDS = 0.72
"""A poll can cost a write to every stream. With 5,000, a verdict is still shown within a second."""
POLL_SECONDS_A_CONTEST = 0.1
"""With many watched contests, each is polled less often."""
RECHECK_SECONDS = 10
"""A stream ends at most this long after its reader's login has."""
LATE_SECONDS = 3
"""While a stream's first event is so much later than the next poll, the process is busy and takes no new streams."""

NO_STORE = (b"cache-control", b"no-store")
NO_STREAM = Answer(HTTPStatus.NO_CONTENT, [NO_STORE], b"")
"""An unknown contest and a hidden one get the same answer."""
LATER = Answer(HTTPStatus.SERVICE_UNAVAILABLE, [NO_STORE, (b"retry-after", b"30"), (b"content-length", b"0")], b"")


class PageStreams:
    """The streams of one server process. Their polls use one thread at a time."""

    def __init__(self, app: Wsgi, pools: Pools, hub: notify.Hub, updates: Updates, admission: Admission) -> None:
        self._admission = admission
        self._pools = pools
        self._hub = hub
        self._updates = updates
        self._readers = StreamReaders(app, pools)
        self._polling_thread = asyncio.Lock()
        self._contests: dict[str, WatchedContest] = {}
        self._polling: dict[str, asyncio.Task[None]] = {}
        """One task for each contest, from its first stream to its last."""
        self._arrivals: dict[Connection, float] = {}
        """When the streams came that may still lack their first event, oldest first."""
        self._open = OpenStreams()
        self._news = VerdictNews(self._open, self._call)

    async def serve(self, slug: str, scope: Scope, receive: Receive, send: Send) -> None:
        """Send events until the reader leaves, loses its right, or the process ends."""
        if self._is_late():
            await send_whole(LATER, send)
            return
        parameters = QueryDict(scope["query_string"][:1000])
        connection = Connection(scope, send, ping=self._open.ping, is_brief="brief" in parameters)
        self._arrivals[connection] = time.monotonic()
        try:
            reader = await self._readers.reader_of(scope, slug)
            if self._hub.stopping or self._open.is_full_for(reader.team):
                await send_whole(LATER, send)
            else:
                wanted = Subscription.of(reader, parameters)
                await self._stream(slug, wanted, connection, scope=scope, receive=receive, send=send)
        finally:
            self._arrivals.pop(connection, None)

    async def _stream(self, slug: str, wanted: Subscription, connection: Connection, *, scope: Scope, receive: Receive, send: Send) -> None:
        reader = wanted.reader
        with watched(receive) as disconnected, self._joined(slug, wanted, connection) as contest:
            disconnected.add_done_callback(lambda _: connection.end())
            # Logging out takes no right from the public.
            rechecking = None
            if reader.role is not Role.PUBLIC:
                rechecking = asyncio.create_task(self._recheck(scope, slug, reader, connection))
            has_timed_out = False
            try:
                # Many windows of one browser can wait for brief streams, and would keep its connections from a submission.
                async with asyncio.timeout(self._longest_wait() if connection.is_brief else None):
                    await connection.follow()
            except TimeoutError:
                has_timed_out = True
            finally:
                if rechecking:
                    rechecking.cancel()
            if connection.has_begun:
                await connection.close()
            elif has_timed_out or contest.is_blind or self._hub.stopping:
                # The reader may have the right, but this process could not find out.
                await send_whole(LATER, send)
            else:
                await send_whole(NO_STREAM, send)

    def hear(self, events: list[notify.Event]) -> None:
        """Hurry the pages of the teams that these announcements are about."""
        self._news.hear(events)

    def stop(self) -> None:
        """End every stream."""
        self._open.end_all()

    @property
    def is_crowded(self) -> bool:
        return self._open.is_crowded

    def _with_priority(self) -> AbstractContextManager[None]:
        return self._updates.under_way() if self.is_crowded else nullcontext()

    def _longest_wait(self) -> float:
        return self._period() + LATE_SECONDS

    def _is_late(self) -> bool:
        """Return True if the oldest stream without an event is overdue. Forget those before it."""
        while self._arrivals:
            oldest, arrived_at = next(iter(self._arrivals.items()))
            if not oldest.has_begun:
                return time.monotonic() - arrived_at > self._longest_wait()
            del self._arrivals[oldest]
        return False

    @contextmanager
    def _joined(self, slug: str, wanted: Subscription, connection: Connection) -> Iterator[WatchedContest]:
        contest = self._contests.get(slug) or self._watch(slug)
        contest.join(wanted, connection)
        hurry = partial(contest.hurry, wanted)
        try:
            with self._open.counting(connection, wanted.reader.team, hurry):
                yield contest
        finally:
            contest.leave(wanted, connection)
            if not contest.readers:
                del self._contests[slug]
                self._polling.pop(slug).cancel()

    def _watch(self, slug: str) -> WatchedContest:
        self._contests[slug] = contest = WatchedContest(
            slug,
            call=self._call,
            call_apart=self._call_apart,
            period=self._period,
            with_priority=self._with_priority,
        )
        # An empty context, because the task outlives this request and its deadlines.
        self._polling[slug] = asyncio.create_task(contest.keep_polling(), context=Context())
        return contest

    async def _recheck(self, scope: Scope, slug: str, reader: Reader, connection: Connection) -> None:
        """End the stream when its request would come from another reader now."""
        loop = asyncio.get_running_loop()
        try:
            with suppress(Refusal, CallerGone):
                while True:
                    # Streams that wake at the same whole second cost much less than each by itself.
                    due_at = math.floor(loop.time() + random.uniform(0.75, 0.95) * RECHECK_SECONDS)
                    await asyncio.sleep(due_at - loop.time())
                    if await self._readers.reader_of(scope, slug, is_recheck=True) != reader:
                        return
        finally:
            connection.end()

    def _period(self) -> float:
        """Return the seconds from one regular poll of a contest to the next."""
        shortest = CROWDED_POLL_SECONDS if self.is_crowded else POLL_SECONDS
        return max(shortest, POLL_SECONDS_A_CONTEST * len(self._contests))

    async def _call[T](self, act: Callable[[], T]) -> T:
        async with self._polling_thread:
            return await in_thread(self._pools.shared, partial(_reading, act))

    async def _call_apart[T](self, act: Callable[[], T]) -> T:
        """Run `act` in the place of the update that a page would fetch. Raises ServerBusy."""
        async with self._admission.turn(Rank.POLL):
            return await in_thread(self._pools.pages, partial(_reading, act))


def _reading(act: Callable[[], Any]) -> Any:
    with limited(settings.DATABASE_CALL_SECONDS), one_read():
        return act()
