"""The server of `runserver`: the site's ASGI application, on the socket that Django has bound."""

import logging
import socketserver
import threading
import time
from contextlib import nullcontext
from typing import Any, ClassVar

import uvicorn
from django.core.servers.basehttp import WSGIServer

from config.operations.server.app import Application, refuse
from config.operations.server.worker import Worker
from config.operations.server.wsgi_request import Message, Receive, Scope, Send
from judging.channel.asgi import Channel

GRACE_SECONDS = 2
STOP_SECONDS = 10
KEEP_ALIVE_SECONDS = 75

logger = logging.getLogger("django.server")


class DevelopmentServer(WSGIServer):
    running: ClassVar[DevelopmentServer | None] = None

    def serve_forever(self, poll_interval: float = 0.5) -> None:
        # Django adds this base unless it gets --nothreading.
        is_threaded = isinstance(self, socketserver.ThreadingMixIn)
        self._turn = nullcontext() if is_threaded else threading.Lock()
        self._application = Application(self._call_django, websocket=Channel(refuse))
        config = uvicorn.Config(
            self._serve_and_log,
            interface="asgi3",
            log_config=None,
            timeout_graceful_shutdown=GRACE_SECONDS,
            timeout_keep_alive=KEEP_ALIVE_SECONDS,
            **Worker.CONFIG_KWARGS,
        )
        self._uvicorn = uvicorn.Server(config)
        self._ended = threading.Event()
        DevelopmentServer.running = self
        try:
            self._uvicorn.run(sockets=[self.socket])
        finally:
            DevelopmentServer.running = None
            self._ended.set()

    def shutdown(self) -> None:
        """Answer the waiting requests, and end. Call it from another thread."""
        self._application.stop_waiting()
        self._uvicorn.should_exit = True
        self._ended.wait(STOP_SECONDS)

    def _call_django(self, environ: dict[str, Any], start_response: Any) -> Any:
        assert self.application is not None
        with self._turn:
            return self.application(environ, start_response)

    async def _serve_and_log(self, scope: Scope, receive: Receive, send: Send) -> None:
        async def log_and_send(message: Message) -> None:
            if message["type"] == "http.response.start":
                _log(scope, message["status"])
            await send(message)

        await self._application(scope, receive, log_and_send)


def _log(scope: Scope, status: int) -> None:
    """Write a request's line as Django's own server does."""
    target = b"?".join(filter(None, [scope["raw_path"], scope["query_string"]]))
    address = target.decode("ascii", "backslashreplace")
    facts = {"status_code": status, "server_time": time.strftime("%d/%b/%Y %H:%M:%S")}
    logger.info('"%s %s HTTP/%s" %s', scope["method"], address, scope["http_version"], status, extra=facts)
