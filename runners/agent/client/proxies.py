"""Choose the environment's proxy for one address, for the runner and `shadow`.

httpx sets up every proxy of the environment at once, and fails on one that it would never use.
websockets understands less of no_proxy, so it could take another way to the same server.
"""

import contextlib
import ipaddress
import os
import urllib.request
from dataclasses import dataclass
from importlib.util import find_spec

import httpx

from runners.agent.errors import Unavailable

SCHEMES = {
    "http": ("http", "all"),
    "https": ("https", "all"),
    "ws": ("ws", "socks", "https", "http"),
    "wss": ("wss", "socks", "https"),
}
"""The variables that count for an address, in the order of httpx and of websockets."""


@dataclass(frozen=True, slots=True)
class Route:
    """The way to a server. Without a proxy it is direct."""

    proxy: str | None = None
    variable: str = ""

    def explain(self, failure: str) -> str:
        """Add the variable to a failed connection's text. Its value stays out, because it can hold a password."""
        if self.proxy is None:
            return failure
        return f"through the proxy in {self.variable}: {failure}"


def route_to(address: str) -> Route:
    """Return the way to an address of HTTP or WebSocket. Raises Unavailable if its proxy cannot be used, and httpx.InvalidURL."""
    url = httpx.URL(address)
    proxies = urllib.request.getproxies_environment()
    schemes = SCHEMES.get(url.scheme, ())
    scheme = next((scheme for scheme in schemes if scheme in proxies), None)
    exceptions = proxies.get("no", "").split(",")
    if scheme is None or any(_covers(entry.strip(), url) for entry in exceptions):
        return Route()

    variable = f"{scheme}_proxy"
    if variable not in os.environ:
        variable = variable.upper()
    proxy = proxies[scheme]
    if "://" not in proxy:
        proxy = f"http://{proxy}"
    if scheme == "socks":
        proxy = proxy.replace("http://", "socks5h://", 1)
    if fault := _fault_of(proxy, for_websocket=url.scheme.startswith("ws")):
        remedy = f"set it like http://proxy.example.org:3128, or add {url.host} to no_proxy"
        raise Unavailable(f"the variable {variable} {fault}", remedy)
    return Route(proxy, variable)


def _covers(entry: str, url: httpx.URL) -> bool:
    """Return True if an entry of no_proxy is `*`, or names the host, its domain or its network."""
    if entry == "*":
        return True
    with contextlib.suppress(ValueError):
        network = ipaddress.ip_network(entry.strip("[]"), strict=False)
        return ipaddress.ip_address(url.host) in network
    # People also write http://host and *.domain.
    name = entry.rpartition("://")[2].strip("*/")
    return bool(urllib.request.proxy_bypass_environment(url.netloc.decode(), {"no": name}))  # type: ignore[attr-defined]


def _fault_of(proxy: str, *, for_websocket: bool) -> str:
    """Return why a proxy cannot be used, or an empty text."""
    try:
        url = httpx.Proxy(proxy).url
        is_address = bool(url.host) and (url.port or 0) in range(1 << 16)
    except (ValueError, httpx.InvalidURL):
        is_address = False
    if not is_address:
        return "is not the address of an HTTP proxy"
    library = "python_socks" if for_websocket else "socksio"
    if url.scheme.startswith("socks") and find_spec(library) is None:
        return f"names a SOCKS proxy, which needs the Python package {library}"
    return ""
