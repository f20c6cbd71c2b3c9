"""Limit calls that need no credentials, by the client's network."""

from rest_framework.request import Request
from rest_framework.throttling import ScopedRateThrottle

from config.shared.accounts.guessing import network_of


class NetworkThrottle(ScopedRateThrottle):
    """A limit for all addresses of one customer together."""

    def get_ident(self, request: Request) -> str:
        """Return whom a call counts against."""
        return network_of(request.META.get("REMOTE_ADDR") or "")
