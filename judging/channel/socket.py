"""Wait on one connection for the first of these: a message, a notification, a deadline, the end of the process."""

import asyncio
from collections.abc import Awaitable, Callable, MutableMapping
from contextlib import suppress
from typing import Any
from uuid import UUID

from judging.channel import messages
from judging.notify import Ended, Fits, Hub, Waiter

Message = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Message]]


FILE = "assize.file"
"""The member of a received message that holds a long text as a file, in the place of `text`."""
TOO_LONG = 1009
"""The close code for a message that is longer than the server takes."""


class Gone(Exception):
    """The runner hung up, or what it sent ended the connection with this close code."""

    def __init__(self, code: int = 1006) -> None:
        super().__init__(code)
        self.code = code


class Incoming:
    """The messages from one connection of one runner. `since` counts the announcements that were heard before its last attempt."""

    def __init__(self, hub: Hub, receive: Receive, runner: UUID, *, since: int) -> None:
        self.since = since
        self._hub = hub
        self._receive = receive
        self._runner = runner
        self._coming: asyncio.Task[Message] | None = None

    def poll(self) -> None:
        """A poll begins now: what is announced from here on is news."""
        self.since = self._hub.index.heard

    async def next(self, waiter: Waiter, wanted: Fits | None, *, until: float) -> Message | Ended:
        """The next message, or why the waiting ended; None wants nothing but news of the runner. Raises Gone.

        A wake comes before a message: a runner that never stops talking must not drown out its own revocation.
        """
        waiting = (
            waiter.wait(self._runner, since=self.since, until=until)
            if wanted is None
            else waiter.wait(wanted, since=self.since, until=until, runner=self._runner)
        )
        news = self._hub.loop.create_task(waiting)
        try:
            await asyncio.wait({self._incoming(), news}, return_when=asyncio.FIRST_COMPLETED)
            return news.result() if news.done() else self._taken()
        finally:
            if not news.done():
                news.cancel()
                with suppress(asyncio.CancelledError):
                    await news

    async def must_be_there(self) -> None:
        """Raise Gone when the line is known to be broken: servers say so by the next turn of the loop."""
        coming = self._incoming()
        await asyncio.sleep(0)
        if coming.done() and coming.result()["type"] == "websocket.disconnect":
            raise Gone

    def close(self) -> None:
        """Hear no more."""
        if self._coming is not None:
            self._coming.cancel()

    def _incoming(self) -> asyncio.Task[Message]:
        """The one task that receives: servers take a cancelled receive() for a hang-up."""
        if self._coming is None:
            self._coming = self._hub.loop.create_task(self._received())
        return self._coming

    async def _received(self) -> Message:
        return await self._receive()

    def _taken(self) -> Message:
        message = self._incoming().result()
        if message["type"] == "websocket.disconnect":
            raise Gone(message.get("code") or 1006)
        self._coming = None
        return message


Send = Callable[[Message], Awaitable[None]]

# A runner that takes nothing for this long is treated as gone.
DEAF_SECONDS = 60.0


class Outgoing:
    """The messages to one connection."""

    def __init__(self, send: Send) -> None:
        self._send = send

    async def send(self, told: messages.Told) -> None:
        """Write a message and send it. Raises Gone."""
        await self.send_frame(messages.write(told))

    async def send_frame(self, frame: str) -> None:
        """Send one frame. Raises Gone when the runner has gone, or takes nothing."""
        try:
            async with asyncio.timeout(DEAF_SECONDS):
                await self._send({"type": "websocket.send", "text": frame})
        except TimeoutError, OSError:
            raise Gone from None
