"""The gunicorn worker that serves config/asgi.py."""

from typing import Any, ClassVar

from uvicorn_worker import UvicornWorker

from config.shared.environment import channel_max_bytes

TELLING_SECONDS = 2


class Worker(UvicornWorker):
    """uvicorn, set up for thousands of waiting requests and idle sockets."""

    CONFIG_KWARGS: ClassVar[dict[str, Any]] = {
        "loop": "uvloop",
        "http": "config.server.uvicorn_http:Connection",
        # The front begins and ends with the process; a front that cannot begin must not serve.
        "lifespan": "on",
        "access_log": False,
        "server_header": False,
        # uvicorn would believe X-Forwarded-For from every caller on this machine; config.server.client_address decides.
        "proxy_headers": False,
        # An idle socket costs 57 kB with compression, 21 kB without.
        "ws_per_message_deflate": False,
        # Existing clients of the channel read one frame a second while they judge: a ping would be one too many.
        "ws_ping_interval": None,
        "ws": "config.server.uvicorn_websocket:Connection",
        "ws_max_size": channel_max_bytes(),
    }

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # Requests under way are cut off, and told so, before gunicorn kills the worker.
        self.config.timeout_graceful_shutdown = self.cfg.graceful_timeout - TELLING_SECONDS
