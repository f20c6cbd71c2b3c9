"""The site as a WSGI application, which config/asgi.py calls. It takes the caller's address from there."""

import os
import sys
from importlib import import_module
from typing import Any

import django
import structlog
from django.conf import settings
from django.core.exceptions import BadRequest, ImproperlyConfigured
from django.core.handlers.wsgi import WSGIHandler, WSGIRequest

from config.db_backend import call
from config.db_backend.call import Call
from config.launcher import launch
from config.operations.handlers import TwoMiddlewareLists
from config.operations.server import ticker
from config.settings_parts import production
from config.shared.apps import load_pages_and_hooks
from config.shared.registry import COMPANIONS

WORKER_BOOT_ERROR = 3
"""After this exit code gunicorn stops. After others it starts the worker again, for ever."""


class Request(WSGIRequest):
    """A request that tolerates any Content-Type.

    Django reads that header outside everything that could answer an error: an unknown charset would be a 500.
    """

    def __init__(self, environ: dict[str, Any]) -> None:
        # Django decodes the path in place.
        as_sent = environ.copy()
        try:
            super().__init__(environ)
        except ValueError, BadRequest:
            super().__init__(as_sent | {"CONTENT_TYPE": ""})


class Site(TwoMiddlewareLists, WSGIHandler):
    """Django's handler, making those requests, each with its own limit for waiting on the database."""

    request_class = Request

    def __call__(self, environ: dict[str, Any], start_response: Any) -> Any:
        """Serve one request. An operator's page has no limit altogether: it may act on hundreds of rows, one after the other."""
        # Not at the import: a server may load the site first and fork then.
        for companion in COMPANIONS:
            companion.start()
        # The ASGI server has a ticker of its own.
        if "asgi.scope" not in environ:
            ticker.start()
        path = environ.get("PATH_INFO", "")
        call.begin(
            Call(
                seconds=None if path.startswith("/admin/") else settings.DATABASE_CALL_SECONDS,
                # Every request of a runner updates when it was last seen.
                reads=environ["REQUEST_METHOD"] in ("GET", "HEAD") and not path.startswith("/api/v1/runner/"),
            )
        )
        return super().__call__(environ, start_response)


def _find_site() -> None:
    """Do what `manage.py` does, for a server that it has not started. Say why if that fails."""
    module = os.environ.setdefault("DJANGO_SETTINGS_MODULE", "config.settings")
    # Other settings can name their database themselves.
    if settings.configured or module != "config.settings":
        return
    try:
        launch.prepare(["serve"])
        import_module(module)
    except (SystemExit, ImproperlyConfigured) as reason:
        sys.stderr.write(f"{reason}\n")
        # Any other program may import this module without ever serving a page.
        if os.environ.get("SERVER_SOFTWARE", "").startswith("gunicorn"):
            sys.exit(WORKER_BOOT_ERROR)


_find_site()
django.setup(set_prefix=False)
# Now, so that no request waits for it, and forked processes share the memory.
load_pages_and_hooks()
application = Site()
if not settings.FOR_RUNNERS and production.lacks_static_files():
    structlog.get_logger().error("static_files_missing", remedy=production.COLLECT_STATIC)
