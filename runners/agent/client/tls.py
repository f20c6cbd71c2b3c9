"""The certificates that the runner, `doctor` and `shadow` trust, and the remedy for a refused one."""

import os
import ssl

import httpx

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


def describe(error: BaseException) -> str:
    """Say why a connection failed, with a remedy if it was the certificate."""
    cause: BaseException | None = error
    while cause is not None:
        if isinstance(cause, ssl.SSLCertVerificationError):
            return f"its certificate is refused ({cause.verify_message}). Remedy: {REMEDIES.get(cause.verify_code, UNKNOWN_AUTHORITY)}"
        cause = cause.__cause__ or cause.__context__
    return f"{type(error).__name__}: {error}"[:300]
