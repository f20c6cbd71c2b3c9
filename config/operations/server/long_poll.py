"""Long polling: a request that may wait is run in a pool thread, waits on the event loop, and is run again as a whole.

A view answers as always. When its `Poll` says that it found nothing and the caller would wait, the answer is kept back. The
request then waits and holds no thread and no database connection.
"""

import asyncio
import contextvars
import io
import random
from collections.abc import Callable, Iterator
from concurrent.futures import Executor, Future
from contextlib import contextmanager
from dataclasses import dataclass
from http import HTTPStatus
from uuid import UUID

from config.operations.server.wsgi_request import Answer, Receive, Scope, Send, Wsgi, environ_of
from config.operations.server.wsgi_stream import Stream, begin, watched
from judging.notify import CLOCK_SECONDS, Ended, Hub, Poll, Waiter, soon

JITTER = 1 / 16

# The answer leaves at least this long before the caller stops counting, unless the wait is too short to spare it.
MARGIN_SECONDS = 0.05

# A token is checked again just after it expired, but never sooner than half a second: the clock may be wrong.
EXPIRED_SECONDS = 0.02
SOONEST_SECONDS = 0.5

CLOSING = (b"connection", b"close")


def shortened(asked: float, draw: float) -> float:
    """The length of a wait in seconds: never more than asked, never under 15/16 of it; `draw` in [0, 1) spreads it."""
    return asked - max(asked * JITTER * draw, min(MARGIN_SECONDS, asked * JITTER / 2))


class Streamed(Exception):
    """The answer is a stream, which no wait can hold: ask again without waiting."""


@dataclass(frozen=True, slots=True)
class Seen:
    """The response of one attempt."""

    poll: Poll
    answer: Answer


@dataclass(frozen=True, slots=True)
class Visit:
    """One request that may wait. `line` ends when the caller hangs up; `pool` is where it is run."""

    scope: Scope
    body: bytes
    began: float
    pool: Executor
    waiter: Waiter
    line: asyncio.Task[None]


class LongPoll:
    """The waiting requests. The server's own attempts have a pool of their own, `again`, so that they delay no request."""

    def __init__(self, app: Wsgi, hub: Hub, *, again: Executor, undo: Callable[[UUID, UUID], None]) -> None:
        """`undo` takes back the job and lease token of a delivery; it is called in a pool thread."""
        self._app = app
        self._hub = hub
        self._again = again
        self._undo = undo

    async def serve(self, scope: Scope, receive: Receive, send: Send, *, body: bytes, pool: Executor) -> None:
        """Answer a request, now or when there is something to answer. Raises Streamed when the answer is a stream."""
        began = self._hub.loop.time()
        with watched(receive) as line, Waiter(self._hub) as waiter:
            line.add_done_callback(lambda _: waiter.hang_up())
            visit = Visit(scope, body, began, pool, waiter, line)
            seen = await self._seen(visit)
            # Sent before the next caller is woken, whose poll would compete with it for the processor.
            if seen is not None:
                await self._deliver(seen, visit, send)

    async def _seen(self, visit: Visit) -> Seen | None:
        """Return the poll to answer with; None when the caller hung up before any."""
        seen = await self._poll(visit, visit.pool)
        if seen is None or not seen.poll.found_nothing:
            return seen
        deadline = visit.began + shortened(seen.poll.wait_seconds or 0, random.random())
        passed_by = 0
        while True:
            passed_by = passed_by + 1 if seen.poll.passed_by else 0
            cause = await self._wait(visit, seen.poll, min(deadline, self._hub.loop.time() + soon(passed_by)))
            if cause in (Ended.STOPPED, Ended.GONE):
                return seen
            if cause is Ended.DUE and self._hub.loop.time() > deadline - CLOCK_SECONDS:
                return await self._last(visit, seen)
            pool = self._again if cause is Ended.DUE else visit.pool
            again = await self._poll(visit, pool, call_off_at=deadline)
            if again is None or not again.poll.found_nothing:
                return again or seen
            seen = again

    async def _wait(self, visit: Visit, poll: Poll, deadline: float) -> Ended:
        until = deadline
        if poll.until is not None:
            until = min(deadline, self._hub.loop.time() + max(poll.until + EXPIRED_SECONDS, SOONEST_SECONDS))
        wanted = poll.fits or poll.awaiting
        assert wanted is not None, "a poll that found nothing says what it was for"
        return await visit.waiter.wait(wanted, since=poll.since, until=until, runner=poll.runner)

    async def _last(self, visit: Visit, seen: Seen) -> Seen:
        """Return the response at the deadline. An empty claim stays as it is; a submission is read again, so that its state is current."""
        if seen.poll.awaiting is None:
            return seen
        return await self._poll(visit, visit.pool) or seen

    async def _poll(self, visit: Visit, pool: Executor, *, call_off_at: float | None = None) -> Seen | None:
        """One complete request; None when it was called off before it began.

        The caller's hanging up calls off any poll; the deadline and the end of the process only a repeated one,
        since there is an answer to give already.
        """
        poll = Poll()
        job = pool.submit(contextvars.copy_context().run, self._run, visit, poll)
        try:
            with self._recallable(job, visit, call_off_at):
                await asyncio.wait({asyncio.wrap_future(job)})
        except asyncio.CancelledError:
            # A thread cannot be stopped: what it is handed after all is taken back when it ends.
            job.add_done_callback(lambda _: self._take_back(poll))
            raise
        if job.cancelled():
            return None
        if job.result().status >= HTTPStatus.INTERNAL_SERVER_ERROR:
            visit.waiter.drop_wake()
        return Seen(poll, job.result())

    @contextmanager
    def _recallable(self, job: Future[Answer], visit: Visit, call_off_at: float | None) -> Iterator[None]:
        def call_off(_: object = None) -> None:
            job.cancel()

        visit.line.add_done_callback(call_off)
        timer = None
        if call_off_at is not None:
            visit.waiter.polling = job
            timer = self._hub.loop.call_at(call_off_at, call_off)
        try:
            yield
        finally:
            visit.line.remove_done_callback(call_off)
            visit.waiter.polling = None
            if timer is not None:
                timer.cancel()

    def _run(self, visit: Visit, poll: Poll) -> Answer:
        """In the pool thread."""
        # Read here and not before: what was announced while this waited for a thread is in the poll.
        poll.since = self._hub.index.heard
        scope = {**visit.scope, "assize.poll": poll}
        answer = begin(self._app, environ_of(scope, io.BytesIO(visit.body), length=len(visit.body)))
        if isinstance(answer, Stream):
            answer.closing.close()
            raise Streamed
        return answer

    async def _deliver(self, seen: Seen, visit: Visit, send: Send) -> None:
        """Send the answer. When the caller leaves before all of it was sent, take its job back."""
        delivered = False
        try:
            if not visit.waiter.gone:
                await send(seen.answer.start(*([CLOSING] if self._hub.stopping else [])))
            if seen.poll.delivery is not None:
                # The server is silent about a broken line, but the line has ended by the next turn of the loop.
                await asyncio.sleep(0)
            if not visit.waiter.gone:
                await send(seen.answer.rest())
                delivered = True
        finally:
            if not delivered and seen.poll.delivery is not None:
                visit.pool.submit(self._take_back, seen.poll)

    def _take_back(self, poll: Poll) -> None:
        """In a pool thread."""
        if poll.delivery is not None:
            self._undo(*poll.delivery)
