"""Read the variables for mail and OpenID Connect. Both are off unless they are set."""

import os
from importlib.util import find_spec
from typing import Any
from urllib.parse import urlsplit

from django.core.exceptions import ImproperlyConfigured

from config.shared.environment import env

MAIL_TIMEOUT_SECONDS = 20


def mail_server() -> dict[str, Any]:
    """Return Django's settings for ASSIZE_MAIL_URL; nothing without one. Raises ImproperlyConfigured."""
    url = _text("MAIL_URL")
    if not url:
        return {}
    # A link must not be made of the Host header, which the sender of a request chooses.
    _require("send mail", "MAIL_FROM", "PUBLIC_URL")
    scheme, host, port = _address(url)
    if scheme not in ("smtp", "smtp+tls", "smtp+ssl") or not host:
        raise ImproperlyConfigured(
            "ASSIZE_MAIL_URL must look like smtp+tls://user:password@host:587, or begin with smtp+ssl:// or smtp://."
        )
    given = env.email_url_config(url)
    options = {
        "host": host,
        "port": port,
        "username": given["EMAIL_HOST_USER"],
        "password": given["EMAIL_HOST_PASSWORD"],
        "use_tls": bool(given.get("EMAIL_USE_TLS")),
        "use_ssl": bool(given.get("EMAIL_USE_SSL")),
        "timeout": MAIL_TIMEOUT_SECONDS,
    }
    return {"MAILERS": {"default": {"OPTIONS": options}}, "DEFAULT_FROM_EMAIL": _text("MAIL_FROM")}


def openid_provider() -> dict[str, str]:
    """Return ASSIZE_OPENID_*; nothing without them. Raises ImproperlyConfigured."""
    given = {name: _text(f"OPENID_{name.upper()}") for name in ("issuer", "client_id", "client_secret")}
    if not any(given.values()):
        return {}
    _require("use OpenID Connect", "OPENID_ISSUER", "OPENID_CLIENT_ID", "OPENID_CLIENT_SECRET")
    scheme, host, _ = _address(given["issuer"])
    if scheme != "https" and not (scheme == "http" and host in ("localhost", "127.0.0.1")):
        raise ImproperlyConfigured("ASSIZE_OPENID_ISSUER must begin with https://.")
    if not (find_spec("authlib") and find_spec("requests")):
        raise ImproperlyConfigured("OpenID Connect needs the extra `openid`. In Assize's own environment: pip install Authlib requests")
    return given | {"name": _text("OPENID_NAME") or host}


def _text(name: str) -> str:
    return os.environ.get(f"ASSIZE_{name}", "").strip()


def _require(purpose: str, *names: str) -> None:
    if missing := [f"ASSIZE_{name}" for name in names if not _text(name)]:
        raise ImproperlyConfigured(f"To {purpose}, also set {', '.join(missing)}.")


def _address(url: str) -> tuple[str, str, int | None]:
    """Return scheme, host and port; nothing of a URL that cannot be read."""
    try:
        parts = urlsplit(url)
        return parts.scheme, parts.hostname or "", parts.port
    except ValueError:
        return "", "", None
