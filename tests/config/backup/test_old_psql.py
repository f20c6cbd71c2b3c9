r"""pg_dump writes `\restrict` since 15.14, 16.10 and 17.6. Earlier releases of psql do not know it."""

from types import SimpleNamespace

import pytest
from django.core.management import CommandError

from config.operations.backup import postgres
from runners import conda_forge

pytestmark = pytest.mark.quick

OLD_DUMP = [b"--\n", b"-- PostgreSQL database dump\n", b"--\n", b"\n", b"SELECT 1;\n" * 1000]
NEW_DUMP = [*OLD_DUMP[:4], b"\\restrict abc\n", *OLD_DUMP[4:]]
SERVER_15 = SimpleNamespace(info=SimpleNamespace(server_version=150018), execute=lambda _: [])


def psql_in(folder, version):
    """Make a psql that keeps what it is given."""
    folder.mkdir()
    program = folder / "psql"
    program.write_text(f'#!/bin/sh\n[ "$1" = --version ] && exec echo "psql (PostgreSQL) {version}"\ncat > "$0.input"\n')
    program.chmod(0o755)
    return program


@pytest.fixture
def install(monkeypatch, tmp_path):
    def only(version):
        program = psql_in(tmp_path / "installed", version)
        monkeypatch.setattr(postgres.shutil, "which", lambda *_, **__: str(program))

    monkeypatch.setattr(conda_forge, "obtain", lambda _: psql_in(tmp_path / "downloaded", "15.18").parent)
    return only


@pytest.mark.parametrize(
    ("version", "dump", "used"),
    [
        ("15.13", NEW_DUMP, "downloaded"),
        ("16.9 (Debian 16.9-1)", NEW_DUMP, "downloaded"),
        ("17.5", NEW_DUMP, "downloaded"),
        ("15.14", NEW_DUMP, "installed"),
        ("16.10", NEW_DUMP, "installed"),
        ("17.6", NEW_DUMP, "installed"),
        ("18.0", NEW_DUMP, "installed"),
        ("16.9", OLD_DUMP, "installed"),
        ("14.20", OLD_DUMP, "downloaded"),
    ],
)
def test_a_client_is_downloaded_only_if_the_installed_one_cannot_load_the_dump(install, tmp_path, version, dump, used):
    install(version)

    postgres.load(SERVER_15, dump)

    assert b"".join(dump) in (tmp_path / used / "psql.input").read_bytes()


def test_without_a_network_the_remedy_names_the_release(install, monkeypatch):
    def offline(_):
        raise conda_forge.Unavailable("no network")

    install("15.13")
    monkeypatch.setattr(conda_forge, "obtain", offline)

    with pytest.raises(CommandError, match=r"needs psql 15\.14 or newer"):
        postgres.load(SERVER_15, NEW_DUMP)
