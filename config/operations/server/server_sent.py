"""Server-sent events that are written once for many readers, and the connection of one reader."""

import asyncio
import zlib
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Protocol, Self

import msgspec

from config.operations.server.wsgi_request import Answer, Scope, Send

GZIP_HEAD = b"\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\xff"
HEADERS = [
    (b"content-type", b"text/event-stream; charset=utf-8"),
    # Proxies must neither keep the stream nor collect it for compression.
    (b"cache-control", b"no-store, no-transform"),
    (b"x-accel-buffering", b"no"),
    (b"x-content-type-options", b"nosniff"),
]

Identities = tuple[tuple[str, object], ...]
"""The name and the identity of each version that a reader has."""

# Templates return a subclass of str, which msgspec does not take for one.
_encoder = msgspec.json.Encoder(enc_hook=str.__str__)


class Event:
    """One event, plain and compressed. A page of the scoreboard has 300 kB, and a twentieth of that compressed."""

    def __init__(self, name: str, data: Any) -> None:
        # JSON has no line breaks, which would end the field.
        self.plain = b"event: %s\ndata: %s\n\n" % (name.encode(), _encoder.encode(data))

    @cached_property
    def compressed(self) -> bytes:
        """Return deflate blocks that refer to nothing before them, so they can follow any other event in any reader's stream."""
        compressor = zlib.compressobj(level=4, wbits=-zlib.MAX_WBITS)
        return compressor.compress(self.plain) + compressor.flush(zlib.Z_SYNC_FLUSH)

    def written(self, *, compressed: bool) -> bytes:
        return self.compressed if compressed else self.plain


class State(Protocol):
    """The content that a stream keeps current."""

    def whole(self) -> dict[str, Any]: ...
    def changes_since(self, earlier: Any) -> dict[str, Any]: ...


@dataclass(frozen=True)
class Version:
    """A state as poll number `poll` found it. Versions with the same `identity` look alike. `changes` lead to it from `earlier`."""

    name: str
    state: State
    poll: int
    identity: object = field(default_factory=object)
    earlier: object = None
    changes: Event | None = None

    @cached_property
    def whole(self) -> Event:
        return Event(self.name, {"whole": True, **self.state.whole()})

    def followed_by(self, state: State, poll: int) -> Self:
        """Return the version of a newer state."""
        changes = state.changes_since(self.state)
        if not changes:
            return type(self)(self.name, state, poll, self.identity, self.earlier, self.changes)
        return type(self)(self.name, state, poll, earlier=self.identity, changes=Event(self.name, changes))

    def event_after(self, had: object) -> Event | None:
        """Return what brings a reader here from the version with this identity. None if they look alike."""
        if had is self.identity:
            return None
        return self.changes if had is not None and had is self.earlier else self.whole


class Update:
    """The versions that the readers of one page should have now. It writes the way there once for all who come from the same update."""

    def __init__(self, versions: Sequence[Version]) -> None:
        self.identities: Identities = tuple((version.name, version.identity) for version in versions)
        self._versions = versions
        self._bodies: dict[tuple[Identities, bool], bytes] = {}

    def body_after(self, had: Identities, *, compressed: bool) -> bytes:
        """Return the events for a reader that has the update with these identities."""
        body = self._bodies.get((had, compressed))
        if body is None:
            by_name = dict(had)
            events = (version.event_after(by_name.get(version.name)) for version in self._versions)
            body = self._bodies[had, compressed] = b"".join(event.written(compressed=compressed) for event in events if event)
        return body


class Connection:
    """One reader's stream. Nothing is queued for it: a reader that has missed versions gets the newest one whole."""

    def __init__(self, scope: Scope, send: Send, *, ping: Event | None = None, is_brief: bool = False) -> None:
        self.is_brief = is_brief
        """It ends after its first events, so it keeps none of a browser's few connections."""
        self.has_begun = False
        self.is_over = False
        self.ping = ping
        """It follows the next events, which saves a write."""
        self._send = send
        self._cut_if_behind = scope.get("assize.cut_if_behind")
        self._write_if_free: Callable[[bytes], bool] = scope.get("assize.write_if_free", lambda _: False)
        self._is_idle = False
        """The answer has begun, and its task has nothing to send."""
        self._decompresses = b"gzip" in dict(scope["headers"]).get(b"accept-encoding", b"")
        self._woken = asyncio.Event()
        self._has: Identities = ()
        self._due: Update | None = None

    def offer(self, update: Update) -> None:
        """Bring the reader up to date: at once if it has kept up, and otherwise by its task, which can wait."""
        if self._is_idle:
            body = update.body_after(self._has, compressed=self._decompresses)
            if self.ping:
                body += self.ping.written(compressed=self._decompresses)
            if not body or self._write_if_free(body):
                self._has, self.ping = update.identities, None
                return
        self._due = update
        self._wake()

    def send_ping(self) -> None:
        """Send the ping if no other event has taken it along."""
        if not self.ping:
            return
        if self._is_idle and self._write_if_free(self.ping.written(compressed=self._decompresses)):
            self.ping = None
        else:
            self._wake()

    def _wake(self) -> None:
        self._is_idle = False
        self._woken.set()

    async def follow(self) -> None:
        """Send what could not be written at once, until the stream is ended."""
        while not self.is_over and not (self.is_brief and self.has_begun):
            self._is_idle = self.has_begun and not self._woken.is_set()
            try:
                await self._woken.wait()
            finally:
                self._is_idle = False
            self._woken.clear()
            if not self.is_over:
                await self._send_due()

    def end(self) -> None:
        """End the stream. A reader that takes nothing is cut off, since it would hold up the end of the process."""
        self.is_over = True
        self._wake()
        if self._cut_if_behind:
            self._cut_if_behind()

    def _take_due(self) -> bytes:
        """Return what the task must send, and count it as sent."""
        body = b""
        if self._due:
            body = self._due.body_after(self._has, compressed=self._decompresses)
            self._has, self._due = self._due.identities, None
        if self.ping and self._has:
            body += self.ping.written(compressed=self._decompresses)
            self.ping = None
        return body

    async def _send_due(self) -> None:
        """Return when the reader has taken nearly all that was sent before. Nothing may keep the body then: it can be a whole page."""
        body = self._take_due()
        if not body:
            return
        if not self.has_begun:
            self.has_begun = True
            encoding = [(b"content-encoding", b"gzip")] if self._decompresses else []
            await self._send(Answer(200, HEADERS, b"").start(*encoding))
            body = GZIP_HEAD + body if self._decompresses else body
        await self._send({"type": "http.response.body", "body": body, "more_body": True})

    async def close(self) -> None:
        """End the answer. gzip's checksum is left out: it would cost a pass over every event for every reader, and browsers need none."""
        await self._send({"type": "http.response.body", "body": b""})
        self.end()
