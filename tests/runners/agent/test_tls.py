"""Every Python accepts a hall's own authority, although that names no key usage."""

import ssl
from contextlib import suppress

import pytest
from cryptography import x509

from runners.agent.client import tls

pytestmark = pytest.mark.quick


def shake_hands(certified, host):
    """Connect in memory, and return the client's end."""
    up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
    client = tls.server_context().wrap_bio(down, up, server_hostname=host)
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


def test_a_pinned_key_is_accepted_under_any_name_and_no_other_key_is(certified, monkeypatch, tmp_path):
    site, authority = (x509.load_pem_x509_certificate((tmp_path / name).read_bytes()) for name in ("site.pem", "hall.pem"))

    monkeypatch.setenv(tls.PIN, tls.pin_of(site))
    assert shake_hands(certified, "192.0.2.7").version()

    monkeypatch.setenv(tls.PIN, tls.pin_of(authority))
    with pytest.raises(tls.OtherKey):
        shake_hands(certified, "judge.example")
