"""A server's certificate from an authority of the test's own."""

import ssl
from datetime import UTC, datetime, timedelta

import pytest
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat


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
def certified(tmp_path, monkeypatch):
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
