"""Thousands of open pages, with as little work of their own as can be: the server on the same machine is what is measured."""

import asyncio
import json
import re
import time
import zlib
from collections.abc import Callable
from functools import lru_cache
from typing import Any, NamedTuple, Self, cast

from config.operations.server.server_sent import GZIP_HEAD

SOLVERS = re.compile(r'class="count"[^>]*>(\d+)<')


class Told(NamedTuple):
    """What one piece of a stream says: how many problems are solved by all teams together, and the team's fingerprints.

    `sent` is the team's list of submissions.
    """

    solved: int | None
    fingerprints: dict[str, str] | None
    sent: str | None
    spread: int | None


@lru_cache(maxsize=2048)
def _read(piece: bytes) -> Told:
    """Readers of the same page get the same bytes, which refer to nothing before them."""
    text = zlib.decompressobj(-zlib.MAX_WBITS).decompress(piece.removeprefix(GZIP_HEAD))
    solved = fingerprints = sent = spread = None
    for line in text.splitlines():
        if line.startswith(b"data: "):
            data = json.loads(line.removeprefix(b"data: "))
            fingerprints = data.get("fingerprints", fingerprints)
            sent = data.get("parts", {}).get("sent", sent)
            spread = data.get("spread", spread)
            if "head" in data:
                solved = sum(map(int, SOLVERS.findall(data["head"])))
    return Told(solved, fingerprints, sent, spread)


class Stream(asyncio.Protocol):
    """One page's stream. `solved` has each count of solved problems with the moment at which it arrived."""

    def __init__(self, request: bytes, hear: Callable[[Told], Any] | None) -> None:
        self.solved: list[tuple[float, int]] = []
        self.status = 0
        self.bytes = 0
        self.is_lost = False
        self.has_begun = asyncio.Event()
        self.has_ended = asyncio.Event()
        self.heard_at = 0.0
        self.spread = 1
        self._request = request
        self._hear = hear
        self._buffer = b""

    @classmethod
    async def open(cls, port: int, address: str, cookie: str = "", hear: Callable[[Told], Any] | None = None) -> Self:
        """Return when the first event has arrived, or the stream was refused."""
        request = f"GET {address} HTTP/1.1\r\nHost: bench\r\nAccept-Encoding: gzip\r\nCookie: {cookie}\r\n\r\n".encode()
        _, stream = await asyncio.get_running_loop().create_connection(lambda: cls(request, hear), "127.0.0.1", port)
        try:
            await stream.has_begun.wait()
        except asyncio.CancelledError:
            stream.close()
            raise
        return stream

    def close(self) -> None:
        self._transport.close()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast("asyncio.Transport", transport)
        self._transport.write(self._request)

    def connection_lost(self, exc: Exception | None) -> None:
        self.is_lost = True
        self.has_ended.set()
        self.has_begun.set()

    def data_received(self, data: bytes) -> None:
        self.bytes += len(data)
        self._buffer += data
        if not self.status:
            head, has_ended, rest = self._buffer.partition(b"\r\n\r\n")
            if not has_ended:
                return
            self.status, self._buffer = int(head[9:12]), rest
            if self.status != 200:
                self.close()
                return
        while piece := self._next_piece():
            self._take(_read(piece))

    def _next_piece(self) -> bytes | None:
        """Return the next of HTTP's chunks if it is whole."""
        size, has_size, rest = self._buffer.partition(b"\r\n")
        if not has_size or len(rest) < int(size, 16) + 2:
            return None
        length = int(size, 16)
        self._buffer = rest[length + 2 :]
        if not length:
            self.close()
        return rest[:length]

    def _take(self, told: Told) -> None:
        self.has_begun.set()
        self.heard_at = time.monotonic()
        self.spread = told.spread or self.spread
        if told.solved is not None:
            self.solved.append((time.monotonic(), told.solved))
        if self._hear:
            self._hear(told)
