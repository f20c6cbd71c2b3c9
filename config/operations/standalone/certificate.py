"""Make the site's own certificate once, and keep it."""

from datetime import UTC, datetime, timedelta
from ipaddress import ip_address

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

from config.shared.accounts.own_https import certificate_file
from runners.models import ServerCertificate

LIFETIME = timedelta(days=30 * 365)


def install_certificate(addresses: list[str]) -> str:
    """Put the certificate where the server reads it, and return its fingerprint as browsers show it.

    That of the database comes first, because it may come from a backup. After a restore without one, the file's stays.
    """
    file = certificate_file()
    stored = ServerCertificate.objects.first()
    if stored is None:
        stored = ServerCertificate.objects.create(pem=_kept() or _new(addresses))
    # A full disk must not stop a site that has the file already.
    if _kept() != stored.pem:
        draft = file.with_suffix(".draft")
        draft.touch(mode=0o600)
        draft.write_text(stored.pem)
        draft.replace(file)
    certificate = x509.load_pem_x509_certificate(stored.pem.encode())
    return certificate.fingerprint(hashes.SHA256()).hex(":").upper()


def _kept() -> str:
    file = certificate_file()
    return file.read_text() if file.exists() else ""


def _new(addresses: list[str]) -> str:
    """Return a new private key and its certificate. Runners check only the key, so the addresses can change later."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "Assize")])
    hosts = [x509.IPAddress(ip_address(address)) for address in addresses]
    # The clocks of a hall can be behind.
    start = datetime.now(UTC) - timedelta(days=2)
    certificate = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(start)
        .not_valid_after(start + LIFETIME)
        .add_extension(x509.SubjectAlternativeName(hosts), critical=False)
        .add_extension(x509.BasicConstraints(ca=False, path_length=None), critical=True)
        .add_extension(x509.ExtendedKeyUsage([ExtendedKeyUsageOID.SERVER_AUTH]), critical=False)
        .sign(key, hashes.SHA256())
    )
    private = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    return (certificate.public_bytes(Encoding.PEM) + private).decode()
