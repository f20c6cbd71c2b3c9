"""Server-sent events that are written once for many readers, and the connection of one reader."""

import asyncio
import zlib
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, Protocol, Self

import msgspec

from config.server.wsgi_request import Answer, Scope, Send

GZIP_HEAD = b"\x1f\x8b\x08\x00\x00\x00\x00\x00\x00\xff"
HEADERS = [
    (b"content-type", b"text/event-stream; charset=utf-8"),
    # Proxies must neither keep the stream nor collect it for compression.
    (b"cache-control", b"no-store, no-transform"),
    (b"x-accel-buffering", b"no"),
    (b"x-content-type-options", b"nosniff"),
]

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


class Connection:
    """One reader's stream. Nothing is queued for it: a reader that has missed versions gets the newest one whole."""

    def __init__(self, scope: Scope, send: Send) -> None:
        self.has_begun = False
        self.is_over = False
        self._send = send
        self._cut_if_behind = scope.get("assize.cut_if_behind")
        self._is_free = scope.get("assize.is_free", bool)
        self._write_chunk: Callable[[bytes], None] | None = scope.get("assize.write_chunk")
        self._due: Callable[[], list[Event]] = list
        self._is_idle = False
        """The answer has begun, and no event is on its way."""
        self._decompresses = b"gzip" in dict(scope["headers"]).get(b"accept-encoding", b"")
        self._woken = asyncio.Event()
        self._has: dict[str, object] = {}

    def wake(self) -> None:
        """Send what is due: at once if the reader has kept up, and otherwise by its task, which can wait."""
        if not (self._is_idle and self._write_chunk and self._is_free()):
            self._woken.set()
        elif events := self._due():
            self._write_chunk(self._body_of(events))

    async def follow(self, due: Callable[[], list[Event]]) -> None:
        """Send the events that `due` returns after each `wake`, until the stream is ended."""
        self._due = due
        while not self.is_over:
            self._is_idle = self.has_begun
            try:
                await self._woken.wait()
            finally:
                self._is_idle = False
            self._woken.clear()
            if not self.is_over and (events := due()):
                await self._send_events(events)

    def end(self) -> None:
        """End the stream. A reader that takes nothing is cut off, since it would hold up the end of the process."""
        self.is_over = True
        self._is_idle = False
        self._woken.set()
        if self._cut_if_behind:
            self._cut_if_behind()

    def event_for(self, version: Version) -> Event | None:
        """Return what brings this reader to a version, and count it as sent. None if the reader has it."""
        had = self._has.get(version.name)
        self._has[version.name] = version.identity
        if had is version.identity:
            return None
        return version.changes if had is not None and had is version.earlier else version.whole

    async def _send_events(self, events: list[Event]) -> None:
        """Return when the reader has taken nearly all that was sent before."""
        body = self._body_of(events)
        if not self.has_begun:
            self.has_begun = True
            encoding = [(b"content-encoding", b"gzip")] if self._decompresses else []
            await self._send(Answer(200, HEADERS, b"").start(*encoding))
            body = GZIP_HEAD + body if self._decompresses else body
        await self._send({"type": "http.response.body", "body": body, "more_body": True})

    def _body_of(self, events: list[Event]) -> bytes:
        return b"".join([event.compressed if self._decompresses else event.plain for event in events])

    async def close(self) -> None:
        """End the answer. gzip's checksum is left out: it would cost a pass over every event for every reader, and browsers need none."""
        await self._send({"type": "http.response.body", "body": b""})
        self.end()
