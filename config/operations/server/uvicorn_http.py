"""uvicorn's HTTP connections, with limits on long request heads and on clients that stand still."""

import asyncio
from typing import Any, ClassVar

from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol

from config.operations.server.wsgi_request import Answer
from judging.errors import RequestTooSlow

PIECE_BYTES = 64 * 1024
"""How much of a request or an answer must pass in each period of Connection.patience_seconds, unless that is its end."""

HEAD_BYTES = 64 * 1024
"""The longest request line and headers, looked at between two reads of the socket."""

UNSENT_BYTES = 16 * 1024
"""How much of an answer may wait for its client without being timed."""

TOO_LARGE = b"HTTP/1.1 431 Request Header Fields Too Large\r\ncontent-length: 0\r\nconnection: close\r\n\r\n"
TOO_SLOW = Answer.refusing(RequestTooSlow()).written()


class Connection(HttpToolsProtocol):
    """One connection.

    uvicorn times only the pause between two requests. Here a client that has begun a request must go on with it, and one
    that is sent an answer must take it. A client that the server itself keeps waiting is not timed.

    The length of a head is bounded because the parser puts a header together again at every read: one of a hundred megabytes
    kept the loop busy for longer than a worker may be silent. Trailers and what stands between chunks count like a head.
    """

    patience_seconds: ClassVar[float] = 30.0

    _headless = 0
    """Bytes read since the last that was part of a body, or ended a head or a message."""
    _received = 0
    """Bytes of the unfinished request that came in this period."""
    _request_timer: asyncio.TimerHandle | None = None
    _answer_timer: asyncio.TimerHandle | None = None

    def connection_made(self, transport: Any) -> None:
        super().connection_made(transport)
        transport.set_write_buffer_limits(high=UNSENT_BYTES)
        self._time_request()

    def connection_lost(self, exc: Exception | None) -> None:
        self._stop_request_timer()
        self._stop_answer_timer()
        super().connection_lost(exc)

    def data_received(self, data: bytes | memoryview) -> None:
        if self._headless > HEAD_BYTES:
            self.transport.write(TOO_LARGE)
            self.transport.close()
            return
        self._headless += len(data)
        super().data_received(data)
        self._received += len(data)

    def on_message_begin(self) -> None:
        super().on_message_begin()
        self.scope["assize.is_gone"] = self.transport.is_closing  # type: ignore[typeddict-unknown-key] # for Batches
        self.scope["assize.cut_if_behind"] = self._cut_if_behind  # type: ignore[typeddict-unknown-key] # for streams
        self.scope["assize.write_if_free"] = self._write_if_free  # type: ignore[typeddict-unknown-key] # for streams
        self._stop_request_timer()
        self._time_request()

    def on_headers_complete(self) -> None:
        self._headless = 0
        super().on_headers_complete()

    def on_body(self, body: bytes) -> None:
        self._headless = 0
        super().on_body(body)

    def on_message_complete(self) -> None:
        """The request ended: from here on it is the client who waits."""
        self._headless = 0
        self._stop_request_timer()
        super().on_message_complete()

    def pause_writing(self) -> None:
        """The client takes its answer more slowly than it is made."""
        super().pause_writing()
        self._time_answer()

    def resume_writing(self) -> None:
        """It has taken nearly all there was."""
        super().resume_writing()
        self._stop_answer_timer()

    def _cut_if_behind(self) -> None:
        """Cut the connection if the client has not taken what was sent. Closing it would wait for that."""
        if not self.transport.is_closing() and self.transport.get_write_buffer_size():
            self.transport.abort()

    def _write_if_free(self, body: bytes) -> bool:
        """Add to an answer that has begun without a length. Waking its task for ASGI's `send` would cost more than the writing.

        Return False, and write nothing, if the client has gone or has not taken nearly all that was sent.
        """
        if self.flow.write_paused or self.transport.is_closing():
            return False
        self.transport.write(b"%x\r\n%b\r\n" % (len(body), body))
        return True

    def _time_request(self) -> None:
        self._received = 0
        self._request_timer = self.loop.call_later(self.patience_seconds, self._look_at_request)

    def _time_answer(self) -> None:
        unsent = self.transport.get_write_buffer_size()
        self._answer_timer = self.loop.call_later(self.patience_seconds, self._look_at_answer, unsent)

    def _look_at_request(self) -> None:
        """End the connection unless enough came, or the server has not asked for more."""
        asked = self.cycle is None or not self.cycle.waiting_for_100_continue
        if self._received >= PIECE_BYTES or self.flow.read_paused or not asked:
            self._time_request()
            return
        # A browser opens connections ahead of their use, and would show this answer in place of a page.
        if self._headless or (self.cycle is not None and not self.cycle.response_started):
            self.transport.write(TOO_SLOW)
        self.transport.close()

    def _look_at_answer(self, unsent: int) -> None:
        """Cut the connection unless enough was taken: nothing that is said now would be read."""
        if unsent - self.transport.get_write_buffer_size() >= PIECE_BYTES:
            self._time_answer()
        else:
            self.transport.abort()

    def _stop_request_timer(self) -> None:
        if self._request_timer is not None:
            self._request_timer.cancel()
            self._request_timer = None

    def _stop_answer_timer(self) -> None:
        if self._answer_timer is not None:
            self._answer_timer.cancel()
            self._answer_timer = None
