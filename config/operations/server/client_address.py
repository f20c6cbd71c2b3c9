"""Decide the client's address, in one place for all.

Everything behind it finds that address where the connection's own would be: in REMOTE_ADDR and in the scope's `client`.
Nothing else may read X-Forwarded-For or a header like it, because the client can write those itself.
"""

import ipaddress
import socket
from contextlib import suppress

from config.operations.server.wsgi_request import Scope


def with_client_address(scope: Scope, *, proxies: int) -> Scope:
    """Return the scope with the client's address as its `client`.

    Each proxy appends the address that called it to X-Forwarded-For, or begins the header anew with it. Behind n proxies
    the n-th address from the right is therefore the client's, and whatever stands left of it was written by the client.
    """
    peer = scope.get("client") or ("", 0)
    address = _address(_hop(scope, proxies) if proxies else "") or _address(peer[0])
    return {**scope, "client": (address, peer[1]) if address else None}


def _hop(scope: Scope, proxies: int) -> str:
    """Return what X-Forwarded-For says at that place from the right, or at its left end when it is shorter."""
    lines = [value.decode("latin-1") for name, value in scope["headers"] if name == b"x-forwarded-for"]
    hops = ",".join(lines).split(",")
    return hops[-min(proxies, len(hops))].strip()


def _address(written: str) -> str | None:
    """Return the address without its port and zone, which the database's type does not know; None if it is not one.

    An IPv4 client of a socket that speaks IPv6 too is named ::ffff:203.0.113.9. Left so, all of them would be in one network.
    """
    with suppress(OSError, ValueError):  # Most addresses are plain IPv4, and this reads them many times as fast.
        return socket.inet_ntoa(socket.inet_pton(socket.AF_INET, written))
    for text in (written, written.rpartition(":")[0]):
        with suppress(ValueError):
            address = ipaddress.ip_address(text.strip("[]").partition("%")[0])
            return str(getattr(address, "ipv4_mapped", None) or address)
    return None
