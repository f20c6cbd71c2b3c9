"""An ordinary request: threads do its work, the loop sends its answer, and no thread waits for the caller.

A small answer crosses from the thread to the loop once, whole. A streamed one is fetched block by block, each in a short turn
of any thread, when the caller has taken the block before: a caller that stands still keeps a file open, but no thread.
"""

import asyncio
import contextvars
from collections.abc import Iterator
from concurrent.futures import Executor
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass
from functools import partial

from config.operations.server.threads import in_thread
from config.operations.server.wsgi_request import Answer, CallerGone, Environ, Head, Receive, Send, Wsgi, close, is_stream


@dataclass(frozen=True, slots=True)
class Stream:
    """An answer in blocks, of which the first is here. `closing` ends the request for the application."""

    first: Answer
    rest: Iterator[bytes]
    closing: ExitStack
    context: contextvars.Context


def begin(app: Wsgi, environ: Environ) -> Answer | Stream:
    """Run the application, in a thread, until there is something to send."""
    head = Head()
    with ExitStack() as closing:
        response = app(environ, head)
        closing.callback(close, response)
        if environ["REQUEST_METHOD"] == "HEAD":
            return Answer(head.status, head.headers, b"")
        if not is_stream(response):
            return head.whole(response)
        blocks = filter(None, response)
        first = Answer(head.status, head.headers, next(blocks, b""))
        if (b"content-length", b"%d" % len(first.body)) in first.headers:
            return first
        return Stream(first, blocks, closing.pop_all(), contextvars.copy_context())


async def ask(app: Wsgi, pool: Executor, environ: Environ, *, line: asyncio.Task[None] | None) -> Answer | Stream:
    """Run the application in the pool, unless the caller hangs up before a thread is free: then raise CallerGone."""
    return await in_thread(pool, partial(contextvars.copy_context().run, begin, app, environ), unless=line)


async def send_whole(answer: Answer, send: Send) -> None:
    await send(answer.start())
    await send(answer.rest())


async def send_stream(stream: Stream, pool: Executor, send: Send, *, line: asyncio.Task[None] | None) -> None:
    """Send an answer as the caller takes it. Raises CallerGone."""
    await send(stream.first.start())
    block = stream.first.body
    while block:
        # uvicorn silently drops blocks for a caller that hung up, so the connection itself is watched.
        if line is not None and line.done():
            raise CallerGone
        await send({"type": "http.response.body", "body": block, "more_body": True})
        # The server takes one message more than the caller: this one waits until the block has gone, before the next is fetched.
        await send({"type": "http.response.body", "body": b"", "more_body": True})
        block = await in_thread(pool, partial(stream.context.run, next, stream.rest, b""))
    await send({"type": "http.response.body", "body": b""})


@contextmanager
def watched(receive: Receive) -> Iterator[asyncio.Task[None]]:
    """Give a task that ends when the caller hangs up. One a request: servers report a cancelled receive() as a hang-up."""
    line = asyncio.get_running_loop().create_task(hang_up(receive))
    try:
        yield line
    finally:
        line.cancel()


async def hang_up(receive: Receive) -> None:
    """Return when the caller hangs up."""
    while (await receive())["type"] != "http.disconnect":
        pass
