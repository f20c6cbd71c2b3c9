"""The embedded PostgreSQL never opens empty beside existing data."""

from unittest.mock import Mock

import pytest

from config import dev_postgres
from config.dev_postgres import binaries, server
from config.dev_postgres.paths import reach, settle, wipe
from runners import conda_forge

pytestmark = pytest.mark.quick


def programs(folder, major):
    """Return a folder of programs that only tell their version."""
    made = folder / f"bin{major}"
    made.mkdir()
    for name in ("postgres", "initdb"):
        (made / name).write_text(f"#!/bin/sh\necho '{name} (PostgreSQL) {major}.1'\n")
        (made / name).chmod(0o755)
    return made


def cluster(home, major, *, tables=True):
    database = home / f"pg{major}" / "base" / "16384"
    database.mkdir(parents=True)
    (database / ("16390" if tables else "1259")).touch()


@pytest.fixture
def home(folder, monkeypatch):
    """A server's folder on a machine that has PostgreSQL 17 and 15, and no network."""

    def offline(package):
        raise conda_forge.Unavailable("no network")

    installed = [programs(folder, 17), programs(folder, 15)]
    monkeypatch.setattr(binaries, "_installed", lambda: installed)
    monkeypatch.setattr(conda_forge, "obtain", offline)
    monkeypatch.delenv("ASSIZE_PG_BIN", raising=False)
    return folder / "postgres"


def test_data_keeps_its_version_when_a_newer_one_is_installed(home):
    cluster(home, 15)

    assert server.programs_for(reach(home)).major == 15


def test_the_version_of_the_data_is_downloaded(home, folder, monkeypatch):
    cluster(home, 18)
    monkeypatch.setattr(conda_forge, "obtain", lambda package: programs(folder, package.version.split(".")[0]))

    assert server.programs_for(reach(home)).major == 18


@pytest.mark.parametrize(("major", "version"), [(18, "18.4"), (None, "16.14")])
def test_without_a_network_the_download_of_an_earlier_release_serves(folder, monkeypatch, major, version):
    monkeypatch.setattr(conda_forge, "download", Mock(side_effect=conda_forge.Unavailable))
    monkeypatch.setattr(conda_forge, "folders", lambda: [folder])
    earlier = folder / conda_forge.Package("postgresql", version).folder_name
    earlier.mkdir()

    assert binaries.obtain(major) == earlier / "bin"


@pytest.mark.parametrize("major", [16, 99])
def test_a_version_that_cannot_be_had_is_named_and_nothing_is_made(home, major):
    cluster(home, major)

    with pytest.raises(dev_postgres.Impossible, match=f"apt-get install postgresql-{major}"):
        dev_postgres.ensure(home)
    assert [path.name for path in home.iterdir()] == [f"pg{major}"]


def test_chosen_programs_of_another_version_are_refused(home, folder, monkeypatch):
    cluster(home, 15)
    monkeypatch.setenv("ASSIZE_PG_BIN", str(folder / "bin17"))

    with pytest.raises(dev_postgres.Impossible, match="needs PostgreSQL 15"):
        dev_postgres.ensure(home)


def test_an_empty_cluster_beside_the_data_is_passed_over(home):
    cluster(home, 15)
    cluster(home, 17, tables=False)

    assert server.programs_for(reach(home)).major == 15


def test_of_two_filled_clusters_the_operator_chooses(home, folder, monkeypatch):
    cluster(home, 15)
    cluster(home, 17)

    with pytest.raises(dev_postgres.Impossible, match="pg15, pg17"):
        dev_postgres.ensure(home)
    monkeypatch.setenv("ASSIZE_PG_BIN", str(folder / "bin15"))
    assert server.programs_for(reach(home)).major == 15


def test_a_server_that_never_gets_ready_on_a_full_disk_is_stopped(home, monkeypatch):
    cluster(home, 15)
    monkeypatch.setattr(server, "FULL_DISK_SECONDS", 0)
    monkeypatch.setattr(server, "_postmaster", lambda _: True)
    monkeypatch.setattr(server, "stop", stop := Mock())
    monkeypatch.setattr("config.operations.disk.free_bytes", lambda _: 0)

    with pytest.raises(dev_postgres.Impossible, match="is full"):
        server._comes_up(reach(home), home / "pg15")
    stop.assert_called_once()


def test_a_link_to_missing_data_is_not_filled_anew(home, folder):
    home.symlink_to(folder / "unmounted")

    with pytest.raises(dev_postgres.Impossible, match="which is missing"):
        dev_postgres.ensure(home)


def test_a_data_folder_that_root_moved_aside_keeps_its_database(folder, nobody):
    folder.chmod(0o700)
    home = folder / "postgres"
    first = settle(home, durable=True)
    cluster(home, 15)
    moved = home.rename(folder / "moved")
    second = settle(home, durable=True)
    try:
        assert ((moved / "pg15").exists(), (home / "pg15").exists()) == (True, False)
    finally:
        wipe(first, moved)
        wipe(second, home)
