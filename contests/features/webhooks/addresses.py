"""Decide which addresses a webhook can have. The site must not become a way into its own network."""

import asyncio
import socket
from ipaddress import IPv4Address, IPv6Address, ip_address, ip_network
from urllib.parse import urlsplit

import httpx
from django.conf import settings
from django.core.exceptions import ValidationError

NAT64 = ip_network("64:ff9b::/96")
PRIVATE = "This is a private address. The server allows those only with ASSIZE_WEBHOOKS_ALLOW_PRIVATE=1."
NEVER = "This is a link-local, multicast or reserved address, which is never allowed."
MALFORMED = "Give a whole address that begins with https:// or http://."


def validate_url(text: str) -> None:
    """Raise ValidationError for what can be refused without looking the name up. Each attempt checks that again."""
    url = _parsed(text)
    if url.userinfo:
        raise ValidationError("Leave out the name and password. The receiver checks the signature instead.")
    if "#" in text:
        raise ValidationError("Leave out the part from #, which is never sent.")
    is_this_machine = url.host.rstrip(".").rpartition(".")[2] == "localhost"
    try:
        address = ip_address("127.0.0.1" if is_this_machine else url.host)
    except ValueError:
        return
    _require_allowed(address)


async def allowed_addresses(url: httpx.URL) -> list[str]:
    """Return the host's IP addresses. Raises ValidationError if any is not allowed, and OSError."""
    found = await asyncio.get_running_loop().getaddrinfo(url.raw_host, None, type=socket.SOCK_STREAM)
    addresses = list(dict.fromkeys(str(entry[4][0]) for entry in found))
    for address in addresses:
        _require_allowed(ip_address(address))
    return addresses


def _parsed(text: str) -> httpx.URL:
    if not text.isprintable() or " " in text or "\\" in text:
        raise ValidationError(MALFORMED)
    try:
        url = httpx.URL(text)
        # Pages show the host as the standard library reads it, so both must accept the address.
        has_host = bool(url.host and urlsplit(text).hostname) and "%" not in url.host
    except (httpx.InvalidURL, ValueError) as error:
        raise ValidationError(MALFORMED) from error
    has_good_port = url.port is None or 0 < url.port < 2**16
    if url.scheme not in {"http", "https"} or not has_host or not has_good_port:
        raise ValidationError(MALFORMED)
    return url


def _require_allowed(address: IPv4Address | IPv6Address) -> None:
    address = _unwrapped(address)
    # Clouds keep their machines' credentials at link-local addresses.
    is_special = address.is_link_local or address.is_multicast or address.is_unspecified or address.is_reserved
    if is_special and not address.is_loopback:
        raise ValidationError(NEVER)
    is_public = address.is_global and not getattr(address, "is_site_local", False)
    if not is_public and not settings.WEBHOOKS_ALLOW_PRIVATE:
        raise ValidationError(PRIVATE)


def _unwrapped(address: IPv4Address | IPv6Address) -> IPv4Address | IPv6Address:
    """Return the IPv4 address that an IPv6 address stands for, if there is one."""
    if isinstance(address, IPv4Address):
        return address
    if address in NAT64:
        return IPv4Address(address.packed[-4:])
    return address.ipv4_mapped or address.sixtofour or address
