"""An S3 server, production servers and the shipped proxies, all on loopback."""

import os
import shutil
import socket
import subprocess
from contextlib import contextmanager

import pytest
from django.conf import settings

from config.launcher.launch import PROJECT
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.servers.live_server import Server

DEPLOY = PROJECT / "config" / "deploy"
NGINX = """
daemon off; master_process off; pid nginx.pid; error_log stderr crit;
events {}
http {
    log_format upstreams '$upstream_addr $status'; access_log access.log upstreams;
    client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
    include site.conf;
}
"""


def from_conda_forge(name, *, package=None):
    return shutil.which(name) or pytest.skip(f"needs {name}: micromamba install -c conda-forge {package or name}")


def free_ports():
    with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as two:
        return one.getsockname()[1], two.getsockname()[1]


@contextmanager
def refusing_port():
    """A port that we hold without listening, as that of a server that is away."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield held.getsockname()[1]


@contextmanager
def listening(command, port, **options):
    def is_up():
        assert process.poll() is None, f"{command[0]} did not start"
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    with subprocess.Popen(command, **options) as process:
        try:
            until(is_up)
            yield process
        finally:
            process.kill()


class ProductionServer(Server):
    def __init__(self, data, **variables):
        super().__init__(data)
        data.mkdir()
        if "ASSIZE_S3_BUCKET" not in variables:
            # The servers of a site share their files, here with the test.
            shared = settings.DATA_DIR / "files"
            shared.mkdir(exist_ok=True)
            (data / "files").symlink_to(shared)
        self._environment |= {"ASSIZE_TESTING": "0", "ASSIZE_EMBEDDED": "0", "ASSIZE_HOSTS": "127.0.0.1", "ASSIZE_PROXIES": "1"}
        self._environment |= {"ASSIZE_OPERATOR_2FA": "0", "ASSIZE_DB_CALL_MS": "30000", "ASSIZE_LOG_LEVEL": "ERROR", **variables}


def certificate(folder):
    """Make a certificate for 127.0.0.1 that is its own authority. Return its file and its key's."""
    needs.programs("openssl", install="openssl")
    request = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=hall -addext subjectAltName=IP:127.0.0.1"
    files = folder / "fullchain.pem", folder / "privkey.pem"
    subprocess.run(["openssl", *request.split(), "-out", files[0], "-keyout", files[1]], check=True, capture_output=True)
    return files


@contextmanager
def nginx(folder, ports, for_runners=None):
    """Run the shipped file with only addresses and paths changed. Yield the HTTPS and the HTTP address.

    Without a port `for_runners`, their server is away.
    """
    needs.programs("nginx", install="nginx")
    certificate(folder)
    secure, plain = free_ports()
    site = (DEPLOY / "nginx.conf").read_text()
    upstream, backup = [line for line in site.splitlines() if ":8000" in line]
    changes = {
        upstream: "\n".join(upstream.replace("8000", str(port)) for port in ports),
        backup: "\n".join(backup.replace("8000", str(port)) for port in ports),
        "listen 80": f"listen 127.0.0.1:{plain}",
        "listen 443": f"listen 127.0.0.1:{secure}",
        "/var/cache/assize-nginx": str(folder / "cache"),
        "/etc/letsencrypt/live/judge.example.org": str(folder),
    }
    for old, new in changes.items():
        assert old in site
        site = site.replace(old, new)
    (folder / "nginx.conf").write_text(NGINX)
    with refusing_port() as away:
        (folder / "site.conf").write_text(site.replace(":8001 ", f":{for_runners or away} "))
        with listening(["nginx", "-p", folder, "-c", folder / "nginx.conf"], secure):
            yield f"https://127.0.0.1:{secure}", f"http://127.0.0.1:{plain}"


@contextmanager
def caddy(folder, ports, for_runners=None):
    """Run the shipped file with a certificate of ours, so that Caddy asks no authority. Yield as `nginx` does."""
    command = [from_conda_forge("caddy"), "run", "--config", folder / "Caddyfile"]
    variables = {"HOME": str(folder), "PATH": os.defpath, "ASSIZE_HOST": "127.0.0.1", "ASSIZE_UPSTREAM": f"127.0.0.1:{ports[0]}"}
    variables["ASSIZE_TLS"] = 'tls "{}" "{}"'.format(*certificate(folder))
    secure, plain = free_ports()
    options = f"admin off\nskip_install_trust\nlocal_certs\ndefault_bind 127.0.0.1\nhttp_port {plain}\nhttps_port {secure}"
    (folder / "Caddyfile").write_text(f"{{\n{options}\n}}\n{(DEPLOY / 'Caddyfile').read_text()}")
    with refusing_port() as away:
        variables["ASSIZE_UPSTREAM_FOR_RUNNERS"] = f"127.0.0.1:{for_runners or away}"
        with listening(command, secure, env=variables):
            yield f"https://127.0.0.1:{secure}", f"http://127.0.0.1:{plain}"
