"""Limits for what strangers can do on the accounts' pages. Each server process counts by itself, as for wrong passwords."""

import hashlib
from dataclasses import dataclass

from django.conf import settings
from django.core.cache import cache
from django.http import HttpRequest
from django.utils.translation import gettext as _

from config.shared.accounts.guessing import network_of
from judging.errors import RateLimited

MINUTE, HOUR = 60, 3600


@dataclass(frozen=True, slots=True)
class RateLimit:
    """At most so many times within so many seconds of the first."""

    name: str
    most: int
    seconds: int

    def allows(self, who: str) -> bool:
        """Count one more time, and return whether it is within the limit."""
        key = f"{self.name}:{hashlib.sha256(who.encode()).hexdigest()}"
        try:
            return cache.incr(key) <= self.most
        except ValueError:
            cache.add(key, 1, self.seconds)
            return True

    def count(self, request: HttpRequest) -> None:
        """Count a request against its address. Raises RateLimited."""
        if not self.allows(network_of(request.META.get("REMOTE_ADDR") or "")):
            raise RateLimited(_("Too many tries from your address. Wait %(minutes)d min.") % {"minutes": self.seconds // MINUTE})


# A whole school may share one address.
TRIES = RateLimit("tries", 300, MINUTE)
NEW_ACCOUNTS = RateLimit("accounts", 500, HOUR)
RESET_REQUESTS = RateLimit("resets", 60, HOUR)
MAILS_TO_ONE = RateLimit("mails", 3, HOUR)
OPENID_STEPS = RateLimit("openid", 2 * settings.HANDSHAKES_A_MINUTE, MINUTE)
