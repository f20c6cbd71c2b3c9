"""The line on the runners' page, what it downloads, and the certificates that the runner trusts."""

import io
import socket
import ssl
import tarfile
from contextlib import closing

import pytest

from config.launcher.launch import PROJECT
from runners.agent.client.http import Http
from runners.agent.client.responses import Unreachable
from tests.support.pages.reading import texts
from tests.support.scenes.contests import operator_with
from tests.support.servers.deployment import DEPLOY, nginx


@pytest.mark.parametrize(
    ("public", "server", "note"),
    [
        ("https://judge.example:8443", "https://judge.example:8443", "choose Approve"),
        ("", "http://testserver", "plain HTTP"),
        ("http://127.0.0.1:8000", "http://127.0.0.1:8000", "only on the server itself"),
    ],
)
def test_the_page_shows_the_line_with_the_sites_address(transactional_db, settings, public, server, note):
    settings.PUBLIC_URL = public
    page = operator_with("runners.view_runner", "runners.approve_runner").get("/admin/runners/runner/new/")

    assert texts(page, "#add-runner pre")[0] == f"wget -nv -O- {server}/runner/install.sh | sh -s {server}"
    assert texts(page, "#add-runner pre")[1] == f"wget -nv -O- {server}/runner/install.sh | sh -s {server} --fleet"
    assert f"assize-runner run --server {server} --state ~/runner" in texts(page, "#add-runner pre")
    assert note in texts(page, "#add-runner")[0]


@pytest.mark.quick
def test_a_machine_without_an_account_downloads_the_whole_runner(client, transactional_db):
    assert client.get("/runner/install.sh").content == (DEPLOY / "install-runner.sh").read_bytes()
    with tarfile.open(fileobj=io.BytesIO(client.get("/runner/source.tar.gz").content)) as archive:
        packed = {member.name.removeprefix("assize-runner/"): archive.extractfile(member).read() for member in archive}

    folder = PROJECT / "runners" / "agent"
    sources = [file for file in folder.rglob("*") if file.is_file() and file.suffix != ".md" and "__pycache__" not in file.parts]
    assert packed == {str(file.relative_to(folder)): file.read_bytes() for file in sources}


@pytest.mark.exhaustive
def test_the_runner_trusts_the_systems_authorities_and_names_the_remedy_for_others(tmp_path, monkeypatch):
    monkeypatch.delenv("SSL_CERT_FILE", raising=False)
    monkeypatch.delenv("SSL_CERT_DIR", raising=False)
    with socket.socket() as closed:
        closed.bind(("127.0.0.1", 0))
        with nginx(tmp_path, [closed.getsockname()[1]]) as (url, _):
            with closing(Http(url)) as http, pytest.raises(Unreachable, match=r"Remedy: .*update-ca-certificates.*SSL_CERT_FILE"):
                http.get("health", token=None)

            # The system's list is not a test's to change.
            monkeypatch.setattr(
                ssl.SSLContext, "set_default_verify_paths", lambda own: own.load_verify_locations(tmp_path / "fullchain.pem")
            )
            with closing(Http(url)) as http:
                assert http.get("health", token=None).status == 502
            with closing(Http(url.replace("127.0.0.1", "localhost"))) as http, pytest.raises(Unreachable, match="give --server the name"):
                http.get("health", token=None)
