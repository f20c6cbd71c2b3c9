"""Keep operators off plain HTTP, on a site that serves HTTPS with its own certificate.

`start --lan` makes such a site. On every other site, no request counts as being in clear.
"""

import ipaddress
from pathlib import Path
from urllib.parse import urlsplit

from django.conf import settings
from django.http import HttpRequest
from django.http.request import split_domain_port

OPERATORS_PAGES = ("/admin/", "/invitation/")


def certificate_file() -> Path:
    """Return the file with the certificate and its private key."""
    return settings.DATA_DIR / "https.pem"


def is_in_clear(request: HttpRequest) -> bool:
    """Return True if the request came over plain HTTP from another machine."""
    if not settings.HTTPS_PORT or request.is_secure():
        return False
    client = request.META.get("REMOTE_ADDR")
    if not client:
        return True
    # A machine that calls one of its own addresses also sends from that address.
    is_own = ipaddress.ip_address(client).is_loopback or client == request.META["SERVER_NAME"]
    return not is_own


def same_host_url(request: HttpRequest) -> str:
    """Return the HTTPS address of the host that this request was sent to."""
    host, _ = split_domain_port(request.get_host())
    return f"https://{host}:{settings.HTTPS_PORT}"


def operators_url(request: HttpRequest) -> str:
    """Return the site's address for an operator or a runner on another machine."""
    public: str = settings.PUBLIC_URL or request.build_absolute_uri("/").rstrip("/")
    return https_url(public, settings.HTTPS_PORT) if settings.HTTPS_PORT else public


def https_url(url: str, port: int) -> str:
    """Return the HTTPS address of a URL's host."""
    host, _ = split_domain_port(urlsplit(url).netloc)
    return f"https://{host}:{port}"
