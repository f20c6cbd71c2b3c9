"""The demo's passwords are published. In any database, they and their sessions work only from the server's own machine."""

import ipaddress
import re
from functools import lru_cache

from django.contrib.auth.hashers import check_password
from django.contrib.auth.models import User
from django.http import HttpRequest

OPERATOR, STUDENT, TEAM = "admin-development-only", "student-development-only", "team-development-only"
PUBLISHED = {"admin": OPERATOR, "student2?": STUDENT, "demo-team[0-9]+": TEAM}
"""By a pattern for the account's name."""

PROXY_HEADER = re.compile(r"forwarded|^via$|-ip$", re.IGNORECASE)
LOCAL_HOST = re.compile(r"(localhost|127(\.\d+){3}|0\.0\.0\.0|\[::1\])(:\d+)?", re.IGNORECASE)


def is_local(request: HttpRequest) -> bool:
    """Return whether the request was made on this machine. A proxy's comes from here too, so every sign of one counts against it."""
    try:
        address = ipaddress.ip_address(request.META.get("REMOTE_ADDR", ""))
    except ValueError:
        return False
    # A bare `proxy_pass` of nginx adds no header and rewrites Host, but speaks HTTP/1.0.
    proxied = request.META.get("SERVER_PROTOCOL") == "HTTP/1.0" or any(PROXY_HEADER.search(name) for name in request.headers)
    return address.is_loopback and not proxied and bool(LOCAL_HOST.fullmatch(request.headers.get("Host", "localhost")))


def has_published_password(account: User) -> bool:
    """Return whether the account still has the demo's password. A superuser may be the demo's under a new name."""
    candidates = {password for name, password in PUBLISHED.items() if re.fullmatch(name, account.username)}
    if account.is_superuser:
        candidates.add(OPERATOR)
    return account.has_usable_password() and any(_matches(password, account.password) for password in candidates)


def lock_accounts() -> list[str]:
    """Take the published passwords away, which ends their sessions too. Return the accounts' names."""
    accounts = [account for account in User.objects.order_by("id") if has_published_password(account)]
    for account in accounts:
        account.set_unusable_password()
        account.save(update_fields=["password"])
    return [account.username for account in accounts]


@lru_cache(maxsize=1024)
def _matches(password: str, encoded: str) -> bool:
    return check_password(password, encoded)
