"""Slow down clients that guess passwords, without keeping the account's owner out.

Wrong passwords count against the address they come from or, if the owner has logged in with the browser before, against that
browser. (Its cookie is what OWASP calls a device cookie.) The owner therefore gets in from every other address, and with every
known browser. Each server process counts by itself.

One owner is refused: with a password of their own and a new browser, at the very address where somebody else guesses. Until the
password is looked at these two are alike, and each look is a guess: whatever let this owner in would let the other go on guessing.
"""

import ipaddress
import secrets
import time
from dataclasses import dataclass
from datetime import timedelta
from typing import Self

import structlog
from django.conf import settings
from django.contrib.auth.models import User
from django.core.cache import cache
from django.http import HttpRequest, HttpResponseBase
from django.utils.crypto import salted_hmac
from django.utils.translation import gettext_noop

from config.shared.accounts.login_keys import key_of

MOST_WRONG = 100
"""Different wrong passwords for one account, from one address or known browser: as many as NIST SP 800-63B allows."""

FORGOTTEN_AFTER = timedelta(hours=1)
KNOWN_BROWSER = "known_browser"
KNOWN_FOR = timedelta(days=180)

GUESSED = gettext_noop(
    "Too many wrong passwords from your address. Use your usual browser, another connection or a new password, or try again in an hour."
)
CROWDED = gettext_noop("Too many logins from your address. Try again in a minute, or use another connection.")

log = structlog.get_logger()


@dataclass(frozen=True, slots=True)
class Guesser:
    """Whoever may be guessing a password. `who` is an address or a known browser, `target` the account as it is now."""

    who: str
    target: str

    @classmethod
    def of(cls, request: HttpRequest, username: str, account: User | None) -> Self:
        """Return the known browser, unless too many wrong passwords came from it, else the address."""
        # With the password's hash: counting begins anew when an operator gives the account another password.
        target = f"{key_of(username)}/{account.password if account else ''}"
        browser = cls(request.get_signed_cookie(KNOWN_BROWSER, "", salt=KNOWN_BROWSER, max_age=KNOWN_FOR) or "", target)
        if account is not None and browser.who.startswith(f"{account.pk}/") and len(browser.tried) < MOST_WRONG:
            return browser
        return cls(network_of(request.META.get("REMOTE_ADDR") or ""), target)

    @property
    def tried(self) -> frozenset[str]:
        """The digests of the wrong passwords of the last hour."""
        return cache.get(_digest(self.who, self.target), frozenset())

    def has_tried(self, password: str) -> bool:
        """Return True if this password was wrong before. A program that repeats an old one costs nothing and locks no owner out."""
        return _digest(password) in self.tried

    def note_wrong(self, password: str) -> None:
        """Remember one more wrong password."""
        tried = self.tried | {_digest(password)}
        cache.set(_digest(self.who, self.target), tried, FORGOTTEN_AFTER.total_seconds())
        if len(tried) == MOST_WRONG:
            log.warning("password_guessing", login=self.target.partition("/")[0], wrong=MOST_WRONG)

    def refusal(self) -> str:
        """Return why another password is not looked at. If it is, return nothing and count it as one of this minute's."""
        if len(self.tried) >= MOST_WRONG:
            return GUESSED
        minute = _digest(self.who.partition("/")[0], str(int(time.time() // 60)))
        looked_at = cache.get(minute, 0) + 1
        cache.set(minute, looked_at, 60)
        return CROWDED if looked_at > settings.HANDSHAKES_A_MINUTE else ""


def remember_browser(response: HttpResponseBase, account: User) -> None:
    """Let the browser be known to this account, and to no other: a school's computer is used by hundreds."""
    response.set_signed_cookie(
        KNOWN_BROWSER,
        f"{account.pk}/{secrets.token_urlsafe(12)}",
        salt=KNOWN_BROWSER,
        max_age=KNOWN_FOR,
        secure=settings.SESSION_COOKIE_SECURE,
        httponly=True,
        samesite="Lax",
    )


def network_of(address: str) -> str:
    """Return the address, of IPv6 the network of 2^64 addresses that one customer has."""
    return str(ipaddress.ip_network((address, 64), strict=False)) if ":" in address else address


def _digest(*parts: str) -> str:
    return salted_hmac(KNOWN_BROWSER, "\n".join(parts), algorithm="sha1").hexdigest()[:16]
