"""Every Python accepts a hall's own authority, although that names no key usage."""

import ssl
from contextlib import suppress

import pytest

from runners.agent.client import tls

pytestmark = pytest.mark.quick


def shake_hands(certified, host):
    """Connect in memory, and return the client's end."""
    up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
    client = tls.context().wrap_bio(down, up, server_hostname=host)
    server = certified.wrap_bio(up, down, server_side=True)
    for end in (client, server) * 3:
        with suppress(ssl.SSLWantReadError):
            end.do_handshake()
    return client


def test_an_authority_without_a_key_usage_is_accepted(certified):
    client = shake_hands(certified, "judge.example")

    assert client.getpeercert()["subjectAltName"] == (("DNS", "judge.example"),)


def test_another_name_and_an_unknown_authority_are_refused(certified, monkeypatch):
    with pytest.raises(ssl.SSLCertVerificationError, match="Hostname mismatch"):
        shake_hands(certified, "other.example")

    monkeypatch.delenv("SSL_CERT_FILE")
    with pytest.raises(ssl.SSLCertVerificationError, match="issuer"):
        shake_hands(certified, "judge.example")
