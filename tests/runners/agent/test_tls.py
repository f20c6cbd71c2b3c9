"""Every Python accepts a hall's own authority, although that names no key usage."""

import ssl
from contextlib import suppress
from datetime import UTC, datetime, timedelta

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from runners.agent.client import tls


def certificate(name, key, extension, *, signer):
    now = datetime.now(UTC)
    builder = x509.CertificateBuilder(
        issuer_name=x509.Name.from_rfc4514_string("CN=hall"),
        subject_name=x509.Name.from_rfc4514_string(f"CN={name}"),
        public_key=key.public_key(),
        serial_number=x509.random_serial_number(),
        not_valid_before=now - timedelta(days=1),
        not_valid_after=now + timedelta(days=1),
    )
    signed = builder.add_extension(extension, critical=True).sign(signer, None)
    return signed.public_bytes(Encoding.PEM)


@pytest.fixture
def site(tmp_path, monkeypatch):
    """The context of judge.example, whose authority SSL_CERT_FILE names."""
    hall_key, site_key = Ed25519PrivateKey.generate(), Ed25519PrivateKey.generate()
    is_authority = x509.BasicConstraints(ca=True, path_length=None)
    (tmp_path / "hall.pem").write_bytes(certificate("hall", hall_key, is_authority, signer=hall_key))
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "hall.pem"))

    names = x509.SubjectAlternativeName([x509.DNSName("judge.example")])
    secret = site_key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    (tmp_path / "site.pem").write_bytes(secret + certificate("site", site_key, names, signer=hall_key))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(tmp_path / "site.pem")
    return context


def shake_hands(site, host):
    """Connect in memory, and return the client's end."""
    up, down = ssl.MemoryBIO(), ssl.MemoryBIO()
    client = tls.context().wrap_bio(down, up, server_hostname=host)
    server = site.wrap_bio(up, down, server_side=True)
    for end in (client, server) * 3:
        with suppress(ssl.SSLWantReadError):
            end.do_handshake()
    return client


def test_an_authority_without_a_key_usage_is_accepted(site):
    client = shake_hands(site, "judge.example")

    assert client.getpeercert()["subjectAltName"] == (("DNS", "judge.example"),)


def test_another_name_and_an_unknown_authority_are_refused(site, monkeypatch):
    with pytest.raises(ssl.SSLCertVerificationError, match="Hostname mismatch"):
        shake_hands(site, "other.example")

    monkeypatch.delenv("SSL_CERT_FILE")
    with pytest.raises(ssl.SSLCertVerificationError, match="issuer"):
        shake_hands(site, "judge.example")
