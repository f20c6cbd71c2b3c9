"""The embedded PostgreSQL: who starts it, who ends it, and what it survives."""

import contextlib
import os
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from types import SimpleNamespace

import psycopg
import pytest
from rattler.exceptions import GatewayError

from config import dev_postgres
from config.dev_postgres import binaries, lifetime, server
from config.dev_postgres.os_user import Account, account_for
from config.dev_postgres.paths import Place, reach
from runners import conda_forge

# Holds the server until its standard input ends.
HOLD = """
import sys
from pathlib import Path
from config import dev_postgres
print(dev_postgres.ensure(Path(sys.argv[1]), durable=False), flush=True)
sys.stdin.read()
"""

Start = Callable[[], "subprocess.Popen[str]"]

# Each makes a database server of its own; that one comes up and serves, every run of the tests shows.
pytestmark = pytest.mark.exhaustive


@pytest.fixture
def home(folder: Path) -> Iterator[Path]:
    """The folder of a test's server. The server is stopped and deleted afterwards."""
    yield folder / "postgres"
    dev_postgres.release(folder / "postgres")
    dev_postgres.destroy(folder / "postgres")


@pytest.fixture
def start(home: Path) -> Iterator[Start]:
    """Starts a process that holds the server of `home`."""
    started: list[subprocess.Popen[str]] = []

    def begin() -> subprocess.Popen[str]:
        process = subprocess.Popen(
            [sys.executable, "-c", HOLD, str(home)],
            cwd=lifetime.PROJECT,
            stdin=subprocess.PIPE,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        )
        started.append(process)
        return process

    yield begin
    for process in started:
        process.kill()
        process.communicate()
    dev_postgres.release(home)
    eventually(lambda: not _keepers(home))


def eventually(done: Callable[[], bool], seconds: float = 60.0) -> bool:
    """Return True if the condition becomes true in time."""
    return server._wait(done, seconds)


def url_from(process: subprocess.Popen[str]) -> str:
    """The address a holding process says once the server is up."""
    assert process.stdout is not None
    return str(process.stdout.readline()).strip()


def ask(url: str, question: str) -> object:
    with psycopg.connect(url, autocommit=True) as connection:
        answer = connection.execute(question)
        row = answer.fetchone() if answer.description else None
        return row[0] if row else None


def postmaster(home: Path) -> int:
    pid = server._postmaster(reach(home))
    assert pid is not None
    return pid


def _keepers(home: Path) -> list[str]:
    """The processes that look after this home."""
    found = []
    for path in Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):  # it ended meanwhile
            if b"keep\0" + os.fsencode(home) + b"\0" in (line := path.read_bytes()):
                found.append(line.decode())
    return found


def _is_keeper_seated(home: Path) -> bool:
    with lifetime._alone(home):
        return lifetime._has_keeper(reach(home))


def test_it_is_up_when_ensure_returns(home):
    assert str(ask(dev_postgres.ensure(home, durable=False), "SHOW server_version_num")) >= "150000"


def test_it_sorts_by_bytes_and_stores_unicode(home):
    url = dev_postgres.ensure(home, durable=False)

    assert ask(url, "SELECT 'B' < 'a'") is True
    assert ask(url, "SHOW server_encoding") == "UTF8"


def test_it_opens_no_network_port(home):
    assert ask(dev_postgres.ensure(home, durable=False), "SHOW listen_addresses") == ""


def test_only_a_test_may_lose_what_it_wrote(home):
    assert ask(dev_postgres.ensure(home), "SHOW fsync") == "on"


def test_nobody_else_on_the_machine_gets_in(home):
    dev_postgres.ensure(home, durable=False)

    assert reach(home).folder.stat().st_mode & 0o077 == 0


def test_a_path_too_long_for_a_socket_is_fine(deep):
    home = deep / "postgres"
    try:
        url = dev_postgres.ensure(home, durable=False)

        assert ask(url, "SELECT 1") == 1
        assert reach(home).socket_folder.stat().st_mode & 0o077 == 0
    finally:
        dev_postgres.release(home)
        socket_folder = reach(home).socket_folder
        dev_postgres.destroy(home)
    assert not socket_folder.exists()


def test_the_last_to_leave_stops_it_and_leaves_no_process(home):
    dev_postgres.ensure(home, durable=False)
    pid = postmaster(home)

    dev_postgres.release(home)

    assert server._words(pid) == []
    assert _keepers(home) == []


def test_two_that_start_at_once_share_one(home, start):
    first, second = start(), start()

    assert url_from(first) == url_from(second) == reach(home).url


def test_one_that_ends_does_not_cut_off_another(home, start):
    first, second = start(), start()
    url_from(first), url_from(second)
    pid = postmaster(home)

    first.communicate(timeout=60)

    assert ask(reach(home).url, "SELECT 1") == 1
    assert postmaster(home) == pid


def test_the_last_user_ends_a_keeper_that_ignores_term(home, start):
    usual = signal.signal(signal.SIGTERM, signal.SIG_IGN)
    try:
        holder = start()
    finally:
        signal.signal(signal.SIGTERM, usual)
    url_from(holder)

    holder.communicate(timeout=60)

    assert _keepers(home) == []


def test_a_killed_holder_leaves_no_server(home, start):
    holder = start()
    url_from(holder)

    holder.kill()

    assert eventually(lambda: not dev_postgres.running(home) and not _keepers(home))


@pytest.mark.parametrize("is_deleted_first", [True, False], ids=["before it starts", "while it sleeps"])
def test_the_keeper_does_not_bring_back_a_deleted_data_folder(tmp_path, monkeypatch, is_deleted_first):
    data = tmp_path / "data"
    if not is_deleted_first:
        (data / "postgres").mkdir(parents=True)
    monkeypatch.setattr(lifetime, "time", SimpleNamespace(sleep=lambda _: shutil.rmtree(data)))

    lifetime.keep(data / "postgres")

    assert not data.exists()


@pytest.mark.parametrize("is_killed", [False, True], ids=["ends by itself", "is killed"])
def test_a_site_whose_data_folder_was_deleted_stops_its_linked_server(folder, is_killed):
    data = folder / "data"
    data.mkdir()
    elsewhere = folder / "elsewhere"
    home = data / "postgres"
    home.symlink_to(elsewhere)
    command = [sys.executable, "-c", HOLD, str(home)]
    with subprocess.Popen(command, cwd=lifetime.PROJECT, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as site:
        url_from(site)
        assert eventually(lambda: _is_keeper_seated(home))
        shutil.rmtree(data)
        if is_killed:
            site.kill()
    try:
        assert eventually(lambda: not _keepers(home))
        assert not dev_postgres.running(elsewhere)
        assert not data.exists()
    finally:
        dev_postgres.destroy(elsewhere)


def test_a_killed_server_is_started_again_with_what_it_held(home, start):
    url = dev_postgres.ensure(home)
    ask(url, "CREATE TABLE kept AS SELECT 7 AS number")
    os.kill(postmaster(home), signal.SIGKILL)
    assert eventually(lambda: not dev_postgres.running(home))

    assert url_from(start()) == url
    assert ask(url, "SELECT number FROM kept") == 7


def test_revive_connects_to_no_living_server_and_starts_a_killed_one(home, monkeypatch):
    url = dev_postgres.ensure(home)
    with monkeypatch.context() as patch:
        patch.setattr(server, "accepts", lambda _: pytest.fail("PostgreSQL starts a process for each connection"))
        assert not dev_postgres.revive(home)

    os.kill(postmaster(home), signal.SIGKILL)

    assert eventually(lambda: dev_postgres.revive(home))
    assert ask(url, "SELECT 7") == 7


def test_a_pid_file_that_names_another_program_is_not_believed(home):
    dev_postgres.ensure(home, durable=False)
    cluster = next(reach(home).folder.glob("pg*"))
    dev_postgres.release(home)
    account = account_for(home)
    with subprocess.Popen(["sleep", "60"], cwd="/", **account.switch) as other:
        (cluster / "postmaster.pid").write_text(f"{other.pid}\n{cluster}\n1\n5432\n/nowhere\n\n  1 1\nready\n")
        try:
            assert ask(dev_postgres.ensure(home, durable=False), "SELECT 1") == 1
        finally:
            other.kill()


def test_a_start_killed_while_making_its_files_is_made_good(home):
    dev_postgres.ensure(home, durable=False)
    dev_postgres.release(home)
    cluster = next(reach(home).folder.glob("pg*"))
    cluster.rename(cluster.with_suffix(".new"))
    (cluster.with_suffix(".new") / "PG_VERSION").unlink()

    assert ask(dev_postgres.ensure(home, durable=False), "SELECT 1") == 1


def test_a_database_in_use_is_not_deleted(home, start):
    url_from(start())

    with pytest.raises(dev_postgres.Impossible, match="in use"):
        dev_postgres.destroy(home)


@pytest.fixture
def linked(folder: Path) -> Path:
    """A folder with a second name, which is a symbolic link."""
    (folder / "real").mkdir()
    (folder / "link").symlink_to(folder / "real")
    return folder


@pytest.mark.parametrize("named", ["link/postgres", "real/../link/postgres", "real/../real/postgres"])
def test_a_home_named_by_a_detour_is_the_same_home(linked, named):
    home = linked / "real" / "postgres"
    command = [sys.executable, "-m", "config.dev_postgres", "start", linked / named]
    with subprocess.Popen(command, cwd=lifetime.PROJECT, stdout=subprocess.PIPE, text=True) as holder:
        try:
            url = url_from(holder)
            assert ask(url, "SELECT 1") == 1
            with pytest.raises(dev_postgres.Impossible, match="in use"):
                dev_postgres.destroy(home)
            assert dev_postgres.ensure(home) == url
            dev_postgres.release(linked / named)
            assert ask(url, "SELECT 1") == 1
        finally:
            holder.send_signal(signal.SIGINT)

    assert not dev_postgres.running(home)
    assert server._postmaster(reach(home)) is None
    dev_postgres.destroy(linked / named)
    assert not home.exists()


def test_files_are_not_deleted_under_a_server_that_answers(home):
    url = dev_postgres.ensure(home, durable=False)
    file = next(reach(home).folder.glob("pg*/postmaster.pid"))
    noted = file.read_bytes()
    file.unlink()  # as for a server in another container, whose process cannot be found
    try:
        dev_postgres.release(home)

        with pytest.raises(dev_postgres.Impossible, match="still answers"):
            dev_postgres.destroy(home)

        assert ask(url, "SELECT 1") == 1
    finally:
        file.write_bytes(noted)


def test_a_demo_below_a_link_stops_its_database_at_ctrl_c_and_starts_again(linked):
    named = Path("..") / linked.name / "link"
    home = linked / "real" / "postgres"
    command = [sys.executable, lifetime.PROJECT / "manage.py", "demo", "--no-runners", "--data", named]
    environment = {name: text for name, text in os.environ.items() if not name.startswith(("ASSIZE_", "DATABASE_"))}
    for more in ([], ["--reset"]):
        demo = subprocess.Popen([*command, *more], cwd=linked, env=environment, stdout=subprocess.PIPE, text=True)
        assert demo.stdout is not None
        said = next((line for line in demo.stdout if "Ctrl-C" in line), None)
        assert said is not None, "the demo ended by itself"
        assert dev_postgres.running(home)

        demo.send_signal(signal.SIGINT)
        demo.communicate(timeout=60)

        assert server._postmaster(reach(home)) is None
        assert not dev_postgres.running(home)


# An earlier test in this process can have left a thread. The child needs none of its locks.
@pytest.mark.filterwarnings("ignore:.* is multi-threaded:DeprecationWarning")
def test_a_forked_child_does_not_let_go_for_its_parent(home):
    url = dev_postgres.ensure(home, durable=False)
    child = os.fork()
    if child == 0:
        dev_postgres.release(home)
        os._exit(0)
    os.waitpid(child, 0)
    time.sleep(lifetime.KEEPER_SECONDS + 0.5)

    assert ask(url, "SELECT 1") == 1


def test_root_finds_another_place_when_the_database_user_cannot_reach_this_one(folder, nobody):
    closed = folder / "closed"
    closed.mkdir(mode=0o700)
    home = closed / "postgres"
    try:
        assert ask(dev_postgres.ensure(home, durable=False), "SELECT 1") == 1
        elsewhere = home.readlink()
    finally:
        dev_postgres.release(home)
        dev_postgres.destroy(home)
    assert not elsewhere.exists()


def test_a_deleted_data_folder_starts_anew_even_where_root_put_it_elsewhere(folder, nobody):
    closed = folder / "closed"
    closed.mkdir(mode=0o700)
    home = closed / "postgres"
    ask(dev_postgres.ensure(home, durable=False), "CREATE TABLE old ()")
    dev_postgres.release(home)
    home.unlink()
    try:
        assert ask(dev_postgres.ensure(home, durable=False), "SELECT to_regclass('old')") is None
    finally:
        dev_postgres.release(home)
        dev_postgres.destroy(home)


def test_a_machine_without_postgresql_downloads_one(folder, nobody, monkeypatch, capsys):
    monkeypatch.setattr(conda_forge, "folders", lambda: [folder])
    monkeypatch.setattr(binaries, "_installed", list)
    try:
        found = binaries.find(nobody)
    except dev_postgres.Impossible as reason:
        if not isinstance(reason.__cause__, GatewayError):
            raise
        pytest.skip(str(reason))

    place = Place(folder / "home", nobody, folder / "home")
    place.folder.mkdir(mode=0o700)
    os.chown(place.folder, nobody.uid, nobody.gid)
    server._make_cluster(place, found, place.folder / "pg", durable=False)

    assert (place.folder / "pg" / "PG_VERSION").read_text().strip() == "18"
    assert binaries.find(nobody) == found
    assert capsys.readouterr().err.count("Downloading") == 1


@pytest.mark.gate
def test_a_machine_without_postgresql_and_without_network_is_told_what_to_do(folder, monkeypatch):
    monkeypatch.setattr(conda_forge, "folders", lambda: [folder])
    monkeypatch.setattr(binaries, "_installed", list)
    monkeypatch.setenv("HTTPS_PROXY", "http://127.0.0.1:9")

    with pytest.raises(dev_postgres.Impossible, match="apt-get install postgresql"):
        binaries.find(account_for(folder))


def test_an_ordinary_user_gets_one_too(folder, nobody, python):
    os.chown(folder, nobody.uid, nobody.gid)
    program = binaries.find(nobody)
    process = subprocess.Popen(
        [python, "-B", "-c", HOLD, str(folder / "postgres")],
        cwd=lifetime.PROJECT,
        env={"ASSIZE_PG_BIN": str(program.folder)},
        stdin=subprocess.PIPE,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        **nobody.switch,
    )

    url = url_from(process)

    assert ask(url, "SELECT 1") == 1
    process.communicate(timeout=60)
    assert not dev_postgres.running(folder / "postgres")


def test_a_user_without_a_name_is_told_what_to_do(folder, nobody, python):
    folder.chmod(0o777)
    nameless = Account(54321, 54321, "nameless")

    refused = nameless.run([python, "-B", "-c", f"import sys; sys.path.insert(0, {str(lifetime.PROJECT)!r})\n{HOLD}", folder / "postgres"])

    assert "/etc/passwd" in refused.stdout
    assert "DATABASE_URL" in refused.stdout


@pytest.mark.gate
def test_chosen_programs_that_are_none_are_refused(folder, monkeypatch):
    monkeypatch.setenv("ASSIZE_PG_BIN", str(folder))

    with pytest.raises(dev_postgres.Impossible, match="ASSIZE_PG_BIN"):
        binaries.find(account_for(folder))
