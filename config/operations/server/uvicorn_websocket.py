"""uvicorn's WebSocket connections, with limits for clients that break the protocol."""

import logging
from typing import Any

from uvicorn.protocols.websockets.websockets_sansio_impl import WebSocketsSansIOProtocol

from config.operations.server.long_messages import IN_MEMORY, Frames, LongText
from judging.channel.socket import FILE

# After a client broke the protocol, the server reads and discards its bytes for this long.
LINGER_SECONDS = 5.0

# When the process ends, a peer may take this long to close its connection.
FAREWELL_SECONDS = 1.0

BAD = b"HTTP/1.1 400 Bad Request\r\ncontent-length: 0\r\nconnection: close\r\n\r\n"

# A line for every connection and every refusal, in words the peer chooses, would be a log that anybody can flood.
quiet = logging.getLogger("uvicorn.error.websocket")
quiet.setLevel(logging.WARNING)


class Connection(WebSocketsSansIOProtocol):
    """One connection.

    What breaks the protocol is answered by a close code, not by a line in the log, and what still comes after it is
    thrown away: a peer that is still sending would be reset, and never read why. What a peer makes the server hold is
    bounded by the longest message that waits in memory and the transport's own buffer: no more is read while answers wait to be taken.
    """

    frames: list[Any]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.logger = self.conn.logger = quiet
        self._cut = Frames(most=self.config.ws_max_size).cut

    def data_received(self, data: bytes) -> None:
        """Discard everything that comes after the client broke the protocol."""
        if self.conn.parser_exc is not None:
            return
        super().data_received(self._cut(data) if self.handshake_initiated else data)
        if self.conn.handshake_exc is not None and not self.handshake_initiated:
            self._refuse_head()
        self._heed_backlog()

    def handle_cont(self, event: Any) -> None:
        """A fragment: joined as it comes, since a list of tiny ones takes many times their length. A long message goes to the disk."""
        try:
            self._join(event.data, final=event.fin)
        except UnicodeDecodeError:
            self._refuse(1007)
            return
        except OSError:
            logging.getLogger(__name__).exception("a long message could not be written to the disk")
            self._refuse(1013)
            return
        if event.fin:
            self.send_receive_event_to_app()

    def _join(self, data: bytes, *, final: bool) -> None:
        """Raises UnicodeDecodeError, OSError."""
        held = self.frames[0]
        if self.curr_msg_data_type == "bytes":
            # The channel ignores binary messages: nothing of them is kept.
            self.frames[0] = b""
        elif isinstance(held, LongText):
            held.write(data, final=final)
        elif len(held) + len(data) > IN_MEMORY:
            self.frames[0] = LongText()
            self.frames[0].write(held)
            self.frames[0].write(data, final=final)
        else:
            self.frames[0] = held if isinstance(held, bytearray) else bytearray(held)
            self.frames[0] += data

    def _refuse(self, code: int) -> None:
        """End the connection for what its peer sent."""
        self.frames = []
        self.conn.send_close(code)
        self.handle_parser_exception()

    def send_receive_event_to_app(self) -> None:
        """A whole message. uvicorn writes a traceback for each that is no UTF-8, and knows no files."""
        if isinstance(self.frames[0], LongText):
            message: Any = {"type": "websocket.receive", FILE: self.frames[0].file}
            self.queue.put_nowait(message)
            self.frames = []
            if not self.read_paused:
                self.read_paused = True
                self.transport.pause_reading()
            return
        if self.curr_msg_data_type == "text" and not self.close_sent and not _is_text(self.frames[0]):
            self._refuse(1007)
            return
        super().send_receive_event_to_app()

    def handle_parser_exception(self) -> None:
        """Say what was wrong, and leave the hanging up to the peer, for a while."""
        said = self.conn.close_sent
        assert said is not None
        self.queue.put_nowait({"type": "websocket.disconnect", "code": said.code, "reason": said.reason})
        self.transport.write(b"".join(self.conn.data_to_send()))
        if self.transport.can_write_eof():
            self.transport.write_eof()
        self.close_sent = True
        if self.read_paused:
            self.read_paused = False
            self.transport.resume_reading()
        self.close_timer = self.loop.call_later(LINGER_SECONDS, self.transport.abort)

    def pause_writing(self) -> None:
        """The peer takes less than it asks for, pongs if nothing else: nothing more is read of it."""
        super().pause_writing()
        self._heed_backlog()

    def resume_writing(self) -> None:
        """It has taken enough."""
        super().resume_writing()
        if not self.read_paused and not self.transport.is_closing():
            self.transport.resume_reading()

    async def receive(self) -> Any:
        """The next message; uvicorn goes on reading after it."""
        message = await super().receive()
        self._heed_backlog()
        return message

    async def send(self, message: Any) -> None:
        """End the handshake also after a whole answer instead of an upgrade: uvicorn would wait for the end of the connection for ever."""
        await super().send(message)
        if message["type"] == "websocket.http.response.body" and not message.get("more_body", False):
            self.handshake_complete = True
        if message["type"] == "websocket.close" and self.close_timer is not None:
            self.close_timer.cancel()
            self.close_timer = self.loop.call_later(self.close_timeout, self.transport.abort)

    async def run_asgi(self) -> None:
        """The application from beginning to end. What its peer has not taken by then it never will."""
        await super().run_asgi()
        if not self.writable.is_set():
            self.transport.abort()

    def shutdown(self) -> None:
        """The process ends. The application hears of that from the hub, and ends after the message it is in the middle of."""
        self.close_timeout = FAREWELL_SECONDS
        if self.close_sent:
            super().shutdown()
            self.loop.call_later(FAREWELL_SECONDS, self.transport.abort)
        elif not self.writable.is_set():
            self.transport.abort()

    def _refuse_head(self) -> None:
        """The request was refused before there was one: too many headers, too long a line, a body. uvicorn says nothing."""
        self.handshake_complete = self.close_sent = True
        self.transport.write(b"".join(self.conn.data_to_send()) or BAD)
        self.transport.close()

    def _heed_backlog(self) -> None:
        if not self.writable.is_set() and not self.transport.is_closing():
            self.transport.pause_reading()


def _is_text(data: bytes) -> bool:
    try:
        data.decode()
    except UnicodeDecodeError:
        return False
    return True
