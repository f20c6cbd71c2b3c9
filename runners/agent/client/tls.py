"""The certificates that the runner, `doctor` and `shadow` trust, and the remedy for a refused one."""

import base64
import hashlib
import os
import ssl
from typing import Any

import httpx
from cryptography import x509
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

PIN = "ASSIZE_SERVER_PIN"
"""The variable that names the only key which the runner's server may have."""
OTHER_KEY = f"its certificate is not the one that {PIN} names. Remedy: copy the line from the server's page Add a runner again"
UNKNOWN_AUTHORITY = (
    "save the certificate of the server's authority as /usr/local/share/ca-certificates/assize.crt and run update-ca-certificates,"
    " or name its file in SSL_CERT_FILE. Then restart the runner"
)
WRONG_TIME = "check this machine's clock, or renew the server's certificate"
WRONG_NAME = "give --server the name that the certificate has"
REMEDIES = {9: WRONG_TIME, 10: WRONG_TIME, 62: WRONG_NAME, 64: WRONG_NAME}
"""By OpenSSL's codes: not yet valid, expired, another host, another IP address."""


def context() -> ssl.SSLContext:
    """Trust the system's authorities and httpx's, unless SSL_CERT_FILE or SSL_CERT_DIR names others."""
    trusted = httpx.create_ssl_context()
    if not (os.environ.get("SSL_CERT_FILE") or os.environ.get("SSL_CERT_DIR")):
        trusted.load_default_certs()
    # Python 3.13 changes both flags. Set them as curl does, so that every Python accepts the same.
    # Strict checks refuse an authority from a plain `openssl req -x509`, which names no key usage.
    trusted.verify_flags &= ~ssl.VERIFY_X509_STRICT
    trusted.verify_flags |= ssl.VERIFY_X509_PARTIAL_CHAIN
    return trusted


def pin_of(certificate: x509.Certificate) -> str:
    """Return the digest of a certificate's key, in the form that wget and curl take as `--pinnedpubkey`."""
    key = certificate.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
    digest = hashlib.sha256(key).digest()
    return f"sha256//{base64.b64encode(digest).decode()}"


class OtherKey(ssl.SSLError):
    """The server's key is not the pinned one."""


def _require_pin(connection: ssl.SSLSocket | ssl.SSLObject) -> None:
    shown = connection.getpeercert(binary_form=True)
    if not shown or pin_of(x509.load_der_x509_certificate(shown)) != os.environ[PIN]:
        raise OtherKey(OTHER_KEY)


class PinnedSocket(ssl.SSLSocket):
    def do_handshake(self, *args: Any, **kwargs: Any) -> None:
        super().do_handshake(*args, **kwargs)
        _require_pin(self)


class PinnedObject(ssl.SSLObject):
    """Takes the socket's place in a tunnel through a proxy that speaks TLS itself."""

    def do_handshake(self) -> None:
        super().do_handshake()
        _require_pin(self)


def server_context() -> ssl.SSLContext:
    """Return what the runner trusts as its server. A pinned key stands in for the authorities, the name and the dates."""
    if not os.environ.get(PIN):
        return context()
    pinned = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    pinned.check_hostname = False
    pinned.verify_mode = ssl.CERT_NONE
    pinned.sslsocket_class = PinnedSocket
    pinned.sslobject_class = PinnedObject
    return pinned


def describe(error: BaseException) -> str:
    """Say why a connection failed, with a remedy if it was the certificate."""
    cause: BaseException | None = error
    while cause is not None:
        if isinstance(cause, OtherKey):
            return OTHER_KEY
        if isinstance(cause, ssl.SSLCertVerificationError):
            return f"its certificate is refused ({cause.verify_message}). Remedy: {REMEDIES.get(cause.verify_code, UNKNOWN_AUTHORITY)}"
        cause = cause.__cause__ or cause.__context__
    return f"{type(error).__name__}: {error}"[:300]
