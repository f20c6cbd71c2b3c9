"""Limit calls that need no credentials, by the client's network, and those of each API token."""

from typing import Any

from rest_framework.request import Request
from rest_framework.throttling import ScopedRateThrottle, SimpleRateThrottle

from config.shared.accounts.guessing import network_of
from judging.models import ApiToken


class NetworkThrottle(ScopedRateThrottle):
    """A limit for all addresses of one customer together."""

    def get_ident(self, request: Request) -> str:
        """Return whom a call counts against."""
        return network_of(request.META.get("REMOTE_ADDR") or "")


class TokenThrottle(SimpleRateThrottle):
    """Stops a script that loops. Each server process counts by itself."""

    rate = "1200/min"

    def get_cache_key(self, request: Request, view: Any) -> str | None:
        return f"calls:{request.auth.id}" if isinstance(request.auth, ApiToken) else None
