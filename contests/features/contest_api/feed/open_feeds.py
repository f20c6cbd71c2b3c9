"""Open event feeds of the Contest API. They wait on the event loop and hold no thread and no database connection.

One task for each feed polls for all its readers. Readers at the same cursor share the page that follows it.
"""

import asyncio
import logging
import time
from collections import Counter
from collections.abc import Awaitable, Callable, Iterator, MutableMapping
from contextlib import contextmanager
from contextvars import Context
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus
from typing import Any
from uuid import UUID

import msgspec

from contests.features.contest_api.feed.following import Subscription, poll
from contests.features.contest_api.feed.pages import Cursor, Page, read_page
from contests.features.contest_api.feed.update import Head
from contests.features.contest_api.readers import Reader
from judging.errors import Refusal, StorageBusy, StorageUnavailable
from judging.notify import Hub
from judging.transactions import one_read

Message = MutableMapping[str, Any]
Send = Callable[[Message], Awaitable[None]]
logger = logging.getLogger(__name__)

POLL_SECONDS = 0.5
LONGEST_POLL_SECONDS = 2.0
REST = 25
"""A feed rests this many times as long as its last poll took, which leaves the processor to judging."""
KEEP_ALIVE_SECONDS = 11
"""The standard's check-api.sh reads for 10 seconds and fails if its last line is empty. The ICPC tools give up after 15 of silence."""
MAX_ANONYMOUS = 1000
MAX_OF_A_LOGIN = 200
"""Open connections to one feed in one process."""
SHARED_PAGES = 16


@dataclass(slots=True)
class Round:
    """The result of one poll. Without a `head`, the feed is not up to date yet. The `refused` readers must leave."""

    number: int = 0
    head: Head | None = None
    refused: set[Reader] = field(default_factory=set)
    pages: dict[Cursor, Page] = field(default_factory=dict)
    is_over: asyncio.Event = field(default_factory=asyncio.Event)


@dataclass(slots=True)
class OpenFeed:
    """A feed with readers in this process. `polls` counts those that have begun."""

    readers: Counter[Reader] = field(default_factory=Counter)
    round: Round = field(default_factory=Round)
    polls: int = 0
    reading: asyncio.Lock = field(default_factory=asyncio.Lock)
    task: asyncio.Task[None] | None = None


class EventFeeds:
    """The open feeds of one server process. Together they use one thread of the pool at a time."""

    def __init__(self, hub: Hub, in_thread: Callable[[Callable[[], Any]], Awaitable[Any]]) -> None:
        self._hub = hub
        self._in_thread = in_thread
        self._turn = asyncio.Lock()
        self._feeds: dict[UUID, OpenFeed] = {}

    async def serve(self, wanted: Subscription, start: Message, send: Send, *, line: asyncio.Task[None]) -> None:
        """Send the view's headers, then events until the reader leaves, loses its right, or the process ends."""
        with self._joined(wanted) as feed:
            if feed.readers[wanted.reader] > (MAX_OF_A_LOGIN if wanted.reader.name else MAX_ANONYMOUS):
                await _refuse_too_many(send)
                return
            headers = [header for header in start["headers"] if header[0] != b"content-length"]
            await send({**start, "headers": headers})
            is_whole = await self._follow(feed, wanted, send, line)
            # A download that was cut short must not look complete.
            if is_whole or wanted.stays_open:
                await send({"type": "http.response.body", "body": b""})

    @contextmanager
    def _joined(self, wanted: Subscription) -> Iterator[OpenFeed]:
        feed = self._feeds.setdefault(wanted.feed, OpenFeed())
        feed.readers[wanted.reader] += 1
        feed.task = feed.task or asyncio.create_task(self._keep_polling(wanted.feed, feed), context=Context())
        try:
            yield feed
        finally:
            feed.readers[wanted.reader] -= 1
            if not feed.readers[wanted.reader]:
                del feed.readers[wanted.reader]
            if not feed.readers:
                feed.task.cancel()
                del self._feeds[wanted.feed]

    async def _follow(self, feed: OpenFeed, wanted: Subscription, send: Send, line: asyncio.Task[None]) -> bool:
        """Return True when a reader that does not stay has everything. Only polls that begin after its arrival count."""
        cursor, arrived, first, sent_at = wanted.cursor, feed.polls, None, time.monotonic()
        while not (line.done() or self._hub.stopping):
            current, lines = feed.round, b""
            head = current.head if current.number > arrived else None
            first = first or head
            # After a restart of the database, the view must check whether the token has survived.
            if (current.number > arrived and wanted.reader in current.refused) or (head and first and head.epoch != first.epoch):
                break
            if head and cursor.is_behind(head):
                if page := await self._page(feed, current, head, cursor):
                    cursor, lines = page.cursor, page.lines(wanted.reader.team, wanted.version)
            elif head and not wanted.stays_open:
                return True
            else:
                await current.is_over.wait()
            if lines or time.monotonic() - sent_at >= KEEP_ALIVE_SECONDS:
                await send({"type": "http.response.body", "body": lines or b"\n", "more_body": True})
                sent_at = time.monotonic()
        return False

    async def _page(self, feed: OpenFeed, current: Round, head: Head, cursor: Cursor) -> Page | None:
        """Return None when the database does not answer: all readers then wait for the next poll."""
        if cursor in current.pages:
            return current.pages[cursor]
        async with feed.reading:
            if cursor not in current.pages and current.head:
                try:
                    current.pages[cursor] = await self._call(partial(read_page, head, cursor))
                except Refusal:
                    current.head = None
                if len(current.pages) > SHARED_PAGES:
                    del current.pages[next(iter(current.pages))]
            return current.pages.get(cursor)

    async def _keep_polling(self, feed_id: UUID, feed: OpenFeed) -> None:
        while True:
            feed.polls += 1
            began, result, readers, has_more = time.monotonic(), Round(feed.polls), set(feed.readers), False
            try:
                result.head, allowed = await self._call(partial(poll, feed_id, readers))
                result.refused, has_more = readers - allowed, result.head is None
            except StorageBusy, StorageUnavailable:
                pass
            except Exception as error:
                result.refused = readers
                if not isinstance(error, Refusal):
                    logger.exception("an event feed could not be updated")
            feed.round.is_over.set()
            feed.round = result
            await asyncio.sleep(0 if has_more else min(max(POLL_SECONDS, REST * (time.monotonic() - began)), LONGEST_POLL_SECONDS))

    async def _call[T](self, act: Callable[[], T]) -> T:
        async with self._turn:
            result: T = await self._in_thread(one_read()(act))
            return result


@dataclass(frozen=True, slots=True)
class HeldFeed(Subscription):
    """A subscription as the view hands it to the server."""

    holder = EventFeeds


async def _refuse_too_many(send: Send) -> None:
    status = HTTPStatus.TOO_MANY_REQUESTS
    body = msgspec.json.encode({"code": status, "message": "Too many event feeds are open. Close some, or use another key."})
    headers = [(b"content-type", b"application/json"), (b"retry-after", b"10")]
    await send({"type": "http.response.start", "status": int(status), "headers": headers})
    await send({"type": "http.response.body", "body": body})
