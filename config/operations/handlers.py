"""Send runners' calls through a short list of middleware, and everything else through the usual one."""

from functools import cache

from django.conf import settings
from django.core.handlers.base import BaseHandler
from django.http import HttpRequest, HttpResponseBase

PREFIXES = ("/api/v1/runner/", "/api/v1/health")
METRICS = "/metrics"
"""Prometheus may ask each server at its own address, past the proxy."""


@cache
def runners_handler() -> BaseHandler:
    """Return a second handler of Django's, with `RUNNER_MIDDLEWARE`. The first call must precede all requests."""
    handler = BaseHandler()
    # Django takes the list from this setting alone, and reads it only while it loads a handler.
    usual = settings.MIDDLEWARE
    settings.MIDDLEWARE = settings.RUNNER_MIDDLEWARE
    try:
        handler.load_middleware()
    finally:
        settings.MIDDLEWARE = usual
    return handler


class TwoMiddlewareLists(BaseHandler):
    """A handler that passes runners' calls to the second one."""

    def load_middleware(self, is_async: bool = False) -> None:  # noqa: FBT001, FBT002
        self._for_runners = runners_handler()
        super().load_middleware(is_async)

    def get_response(self, request: HttpRequest) -> HttpResponseBase:
        path = request.path_info
        if path.startswith(PREFIXES) or path == METRICS:
            return self._for_runners.get_response(request)
        return super().get_response(request)
