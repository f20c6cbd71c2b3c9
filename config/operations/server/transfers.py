"""Long bodies and long answers: limit their senders and their number, and keep a body until it is whole.

A body is received before a thread works on its request, so that a slow sender holds no thread. Anybody may send a short
one, since logins and handshakes need it; a longer one is accepted from known clients alone.
"""

import asyncio
import io
import logging
import tempfile
from collections.abc import AsyncIterator, Callable
from concurrent.futures import Executor
from contextlib import AbstractAsyncContextManager, asynccontextmanager, nullcontext
from dataclasses import dataclass, field
from functools import partial
from typing import IO, Any
from weakref import WeakValueDictionary

from django.conf import settings
from django.core.exceptions import RequestDataTooBig

from config.operations.server.threads import in_thread
from config.operations.server.wsgi_request import CallerGone, Environ, Receive, Scope, declared_length, environ_of
from judging.errors import PayloadTooLarge, StorageUnavailable

logger = logging.getLogger(__name__)

SHORT_BYTES = 64 * 1024
"""The longest body that anybody may send, and that waits in memory."""

MEMORY_BYTES = 64 * 1024 * 1024
"""How much memory all bodies of a process may hold together; what exceeds it waits on the disk."""

AT_ONCE = 8
"""One client may have so many long bodies and answers under way in a process; the next ones wait."""


@dataclass(frozen=True, slots=True)
class Client:
    """A runner or an account: whose share a transfer takes, and how long a body it may send."""

    name: str
    most_bytes: int
    advice: str = ""
    """What it can do with a longer one."""


class NotAccepted(io.RawIOBase):
    """The body of a request whose sender was not asked for it. The view refuses the request, or is refused the body."""

    wanted = False

    def readable(self) -> bool:
        return True

    def readinto(self, _buffer: Any) -> int:
        """Raise RequestDataTooBig, which is a 413."""
        self.wanted = True
        raise RequestDataTooBig("Log in to send a body of this length.")


@dataclass(slots=True)
class Body:
    """The part of a request's body that has arrived. `held` is the number of bytes in memory."""

    file: IO[bytes] = field(default_factory=io.BytesIO)
    length: int = 0
    held: int = 0
    whole: bool = False

    def write_to_disk(self, chunk: bytes) -> None:
        """Append, in a thread, and move there what is in memory."""
        if isinstance(self.file, io.BytesIO):
            kept, self.file = self.file, tempfile.TemporaryFile(dir=settings.FILE_UPLOAD_TEMP_DIR)  # noqa: SIM115 - closed by body_of
            self.file.write(kept.getbuffer())
        self.file.write(chunk)


class Transfers:
    """The transfers of one server process."""

    def __init__(self, client_of: Callable[[Environ], Client | None], *, disk: Executor) -> None:
        """`client_of` says whose credentials a request has, if they are good; it is called in a thread of the request's pool.

        `disk` is where files are written.
        """
        self._client_of = client_of
        self._disk = disk
        self._held = 0
        self._places: WeakValueDictionary[str, asyncio.Semaphore] = WeakValueDictionary()

    @asynccontextmanager
    async def body_of(self, scope: Scope, receive: Receive, pool: Executor) -> AsyncIterator[Body]:
        """Receive a request's body. One that its sender may not send stays with the sender: it is not `whole`.

        Raises CallerGone, PayloadTooLarge on an operators' page, and StorageUnavailable for a full disk.
        """
        body = Body(whole=declared_length(scope) == 0)
        try:
            if not body.whole:
                await self._receive(body, scope, receive, pool)
            yield body
        finally:
            self._held -= body.held
            if not isinstance(body.file, io.BytesIO):
                # Removing a large file takes a while.
                self._disk.submit(body.file.close)

    async def _receive(self, body: Body, scope: Scope, receive: Receive, pool: Executor) -> None:
        if is_short(scope) and not is_expecting(scope):
            await self.take(body, receive, most=SHORT_BYTES)
        if body.whole:
            return
        client = await self.client_of(scope, pool)
        if client is not None and (declared_length(scope) or 0) <= client.most_bytes:
            async with self.place_of(client):
                await self.take(body, receive, most=client.most_bytes)
        if client is not None and not body.whole and scope["path"].startswith("/admin/"):
            words = f"The form and its files have more than the limit of {client.most_bytes >> 20} MB."
            raise PayloadTooLarge(f"{words} {client.advice}".strip())

    async def take(self, body: Body, receive: Receive, *, most: int) -> None:
        """Receive until the body is whole or longer than this. Raises CallerGone, StorageUnavailable."""
        while not body.whole and body.length <= most:
            message = await receive()
            if message["type"] == "http.disconnect":
                raise CallerGone
            if chunk := message.get("body", b""):
                await self._keep(body, chunk)
            body.whole = not message.get("more_body", False)
        if body.whole:
            body.file.seek(0)

    async def _keep(self, body: Body, chunk: bytes) -> None:
        body.length += len(chunk)
        in_memory = isinstance(body.file, io.BytesIO)
        if in_memory and body.length <= SHORT_BYTES and self._held + len(chunk) <= MEMORY_BYTES:
            body.file.write(chunk)
            body.held += len(chunk)
            self._held += len(chunk)
            return
        try:
            await in_thread(self._disk, partial(body.write_to_disk, chunk))
        except OSError as error:
            logger.exception("the body of a request could not be written to the disk")
            raise StorageUnavailable(f"The server could not write the upload ({error.strerror}); try again.") from error
        self._held -= body.held
        body.held = 0

    async def client_of(self, scope: Scope, pool: Executor) -> Client | None:
        """Return whose credentials a request has; None when they are not good, or there are none."""
        return await in_thread(pool, partial(self._client_of, environ_of(scope, io.BytesIO(), length=0)))

    def place_of(self, client: Client | None) -> AbstractAsyncContextManager[None]:
        """Wait for one of the client's places for transfers. Whoever is unknown has no share to keep to."""
        return nullcontext() if client is None else self._places.setdefault(client.name, asyncio.Semaphore(AT_ONCE))


def is_short(scope: Scope) -> bool:
    """Return True unless the body is declared longer than anybody may send."""
    return (declared_length(scope) or 0) <= SHORT_BYTES


def is_expecting(scope: Scope) -> bool:
    """Return True if the sender waits to be asked for the body."""
    return any(name == b"expect" and value.lower() == b"100-continue" for name, value in scope["headers"])
