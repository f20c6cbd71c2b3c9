"""The gunicorn worker that serves config/asgi.py."""

import asyncio
import socket
import ssl
import sys
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from types import FrameType
from typing import Any, ClassVar

from django.conf import settings
from gunicorn.arbiter import Arbiter  # type: ignore[import-untyped]
from uvicorn import Server
from uvicorn_worker import UvicornWorker

from config.shared.accounts.own_https import certificate_file
from config.shared.environment import channel_max_bytes

TELLING_SECONDS = 2


class QuietServer(Server):
    """uvicorn wakes ten times a second to see whether it must stop. This server is woken by the signal."""

    _signalled: Callable[[], object] | None = None

    async def main_loop(self) -> None:
        must_stop = asyncio.Event()
        self._signalled = partial(asyncio.get_running_loop().call_soon_threadsafe, must_stop.set)
        # The first tick of a second renews the header Date, and tells gunicorn that the worker lives.
        while not await self.on_tick(0):
            with suppress(TimeoutError):
                await asyncio.wait_for(must_stop.wait(), 1)
        self._signalled = None

    def handle_exit(self, sig: int, frame: FrameType | None) -> None:
        super().handle_exit(sig, frame)
        if self._signalled:
            self._signalled()


class ServerWithHttps(QuietServer):
    """uvicorn speaks TLS on all of its sockets or on none. This server speaks it on HTTPS_PORT alone."""

    async def startup(self, sockets: list[socket.socket] | None = None) -> None:
        assert sockets is not None
        secure = next(one for one in sockets if one.getsockname()[1] == settings.HTTPS_PORT)
        await super().startup([one for one in sockets if one is not secure])
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        context.load_cert_chain(certificate_file())
        protocol: Any = self.config.http_protocol_class
        connection = partial(protocol, self.config, self.server_state, self.lifespan.state)
        listening = await asyncio.get_running_loop().create_server(
            connection,
            sock=secure,
            ssl=context,
            backlog=self.config.backlog,
        )
        self.servers.append(listening)


class Worker(UvicornWorker):
    """uvicorn, set up for thousands of waiting requests and idle sockets."""

    CONFIG_KWARGS: ClassVar[dict[str, Any]] = {
        "loop": "uvloop",
        "http": "config.operations.server.uvicorn_http:Connection",
        # The front begins and ends with the process; a front that cannot begin must not serve.
        "lifespan": "on",
        "access_log": False,
        "server_header": False,
        # uvicorn would believe X-Forwarded-For from every caller on this machine; config.operations.server.client_address decides.
        "proxy_headers": False,
        # An idle socket costs 57 kB with compression, 21 kB without.
        "ws_per_message_deflate": False,
        # Existing clients of the channel read one frame a second while they judge: a ping would be one too many.
        "ws_ping_interval": None,
        "ws": "config.operations.server.uvicorn_websocket:Connection",
        "ws_max_size": channel_max_bytes(),
    }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # Requests under way are cut off, and told so, before gunicorn kills the worker.
        self.config.timeout_graceful_shutdown = self.cfg.graceful_timeout - TELLING_SECONDS

    async def _serve(self) -> None:
        """Do what the base class does, which offers no way to choose the server."""
        self.config.app = self.wsgi
        server = ServerWithHttps(self.config) if settings.HTTPS_PORT else QuietServer(self.config)
        self._install_sigquit_handler()
        await server.serve(sockets=self.sockets)
        if not server.started:
            sys.exit(Arbiter.WORKER_BOOT_ERROR)
