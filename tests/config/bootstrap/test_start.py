"""The parts of `start`. tests/system/browser/test_start.py runs the whole."""

import contextlib
import os
import shutil
import socket
import sys
from types import SimpleNamespace

import pytest
from django.contrib.auth.models import User
from django.core.management import CommandError, call_command
from django.test import Client

from config.admin_site import first_administrator
from config.launcher import folders, launch
from config.operations.standalone import local_runner, network, parts
from config.operations.standalone.processes import Died
from config.operations.standalone.supervisor import Supervisor
from config.shared.accounts import demo_passwords
from config.shared.database import Clock
from runners import conda_forge
from runners.agent.client.identity import load_identity
from runners.agent.sandbox import BoxSettings, Command, Limits, open_box
from runners.models import Runner, RunnerState
from tests.factories import RunnerFactory, UserFactory
from tests.support.harness.patience import until

pytestmark = pytest.mark.quick


@pytest.fixture
def link(db, settings, tmp_path):
    settings.DATA_DIR = tmp_path
    return first_administrator.new_link()


def account(name="teacher", password="chalk and blackboard"):
    return {"username": name, "password1": password, "password2": password}


def test_the_link_creates_one_administrator(link, client):
    assert client.post(link, account()).status_code == 302
    assert client.get("/api/v1/runners").status_code == 200
    assert Client().post(link, account("second")).status_code == 404
    assert list(User.objects.values_list("username", "is_superuser")) == [("teacher", True)]
    assert first_administrator.new_link() is None


def test_only_the_newest_link_works_and_only_while_there_is_no_administrator(link, client):
    newest = first_administrator.new_link()

    assert [client.get(path).status_code for path in (link, "/admin/setup/", f"{newest}ä", newest)] == [404, 404, 404, 200]
    UserFactory(superuser=True, password="made on the command line")
    assert client.post(newest, account()).status_code == 404


@pytest.mark.parametrize("password", ["", "password", demo_passwords.OPERATOR])
def test_a_refused_password_does_not_use_the_link_up(link, client, password):
    assert client.post(link, account(password=password)).context["form"].errors
    assert client.post(link, account()).status_code == 302


def test_a_mixed_folder_loses_the_demos_passwords_and_runners(link, transactional_db, tmp_path):
    (tmp_path / "demo" / "demo-1").mkdir(parents=True)
    demos = RunnerFactory(fingerprint=load_identity(tmp_path / "demo" / "demo-1" / "key").fingerprint)
    RunnerFactory(name="demo-2")
    UserFactory(username="admin", password=demo_passwords.OPERATOR, superuser=True)
    said = []

    Supervisor(tmp_path, None, said.append)._shut_out_demo()

    assert list(Runner.objects.filter(state=RunnerState.REVOKED)) == [demos]
    assert "now have none: admin." in said[0]
    assert first_administrator.new_link()


def test_the_demos_folder_and_another_database_are_refused(monkeypatch, tmp_path):
    monkeypatch.setattr(os, "environ", {})
    folders.take_for_demo(tmp_path)

    with pytest.raises(SystemExit, match="is the demo's"):
        launch.prepare(["start", "--data", str(tmp_path)])
    os.environ["DATABASE_URL"] = "postgresql:///another"
    with pytest.raises(SystemExit, match="Unset DATABASE_URL"):
        launch.prepare(["start"])


def test_a_package_keeps_its_data_outside_the_code(monkeypatch, tmp_path):
    monkeypatch.setattr(os, "environ", {"HOME": str(tmp_path)})
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    monkeypatch.setattr(launch, "IN_CHECKOUT", False)

    assert launch.data_folder() == tmp_path / ".local/share/assize"


def test_a_data_folder_that_the_sandbox_shows_is_refused(settings, tmp_path):
    settings.DATA_DIR = tmp_path / "data"
    settings.DATA_DIR.symlink_to("/usr/src/no-such-checkout/.data")

    with pytest.raises(CommandError, match="programs can read /usr"):
        call_command("start")


def test_a_folder_of_an_earlier_command_is_closed_to_other_users(tmp_path):
    (tmp_path / "files").mkdir(mode=0o755)

    Supervisor(tmp_path, None, print)._make_private_folders()

    assert {(tmp_path / name).stat().st_mode & 0o777 for name in ("files", "logs", "runner")} == {0o700}


def test_a_port_that_cannot_be_used_is_named(tmp_path):
    with pytest.raises(CommandError, match="no port 70000"):
        call_command("start", port=70000)
    with socket.create_server(("127.0.0.1", 0)) as taken, pytest.raises(Died, match="--port"):
        Supervisor(tmp_path, network.Listener(*taken.getsockname()), print)._wait_for_ports()
    with socket.create_server(("127.0.0.1", 0)) as taken, pytest.raises(Died, match="--https-port"):
        Supervisor(tmp_path, network.Listener("127.0.0.1", 0, taken.getsockname()[1]), print)._wait_for_ports()


@pytest.mark.parametrize(("addresses", "url"), [(["192.0.2.7"], "http://192.0.2.7:8000"), ([], "http://127.0.0.1:8000")])
def test_an_open_site_is_announced_by_the_machines_address(monkeypatch, addresses, url):
    monkeypatch.setattr(network, "own_addresses", lambda: addresses)

    assert network.Listener(network.EVERYWHERE, 8000).urls() == [url]


@pytest.mark.parametrize(
    ("kernel", "host", "is_advised"),
    [
        ("6.6.87.2-microsoft-standard-WSL2", network.EVERYWHERE, True),
        ("6.6.87.2-microsoft-standard-WSL2", network.LOOPBACK, False),
        ("6.8.0-51-generic", network.EVERYWHERE, False),
    ],
)
def test_an_open_site_under_wsl_says_how_to_forward_its_port(monkeypatch, tmp_path, kernel, host, is_advised):
    monkeypatch.setattr(network.platform, "release", lambda: kernel)
    monkeypatch.setattr(network, "own_addresses", lambda: ["192.0.2.7"])
    said = []

    Supervisor(tmp_path, network.Listener(host, 8123), said.append)._announce(["http://192.0.2.7:8123"], None)

    for words in ("connectport=8123 connectaddress=192.0.2.7", "-LocalPort 8123", "ASSIZE_PUBLIC_URL"):
        assert (words in "".join(said)) is is_advised


def test_each_job_runs_when_it_is_due_and_a_failure_is_said(monkeypatch, tmp_path):
    monkeypatch.setattr(parts, "ASSIZE", [sys.executable, "-S", "-c", "import sys; sys.exit(sys.argv[1] == 'reap' and 'disk full')"])
    (tmp_path / "prune.log").write_text("ran today")
    (tmp_path / "reap.log").touch()
    os.utime(tmp_path / "reap.log", (0, 0))
    said = []
    jobs = parts.PeriodicJobs(tmp_path, said.append, list(parts.JOBS))

    until(lambda: jobs.check() or (tmp_path / "audit.log").exists())

    assert said == ["`reap` ended with 1:\ndisk full"]
    assert (tmp_path / "prune.log").read_text() == "ran today"
    assert (tmp_path / "audit-since-mark.log").exists()


@pytest.mark.exhaustive
@pytest.mark.each_user
def test_without_a_sandbox_nothing_is_judged_and_the_remedy_is_said(db, monkeypatch, tmp_path):
    def offline(package):
        raise conda_forge.Unavailable(f"no network for {package.name}")

    monkeypatch.setattr(conda_forge, "obtain", offline)
    monkeypatch.setenv("ASSIZE_BWRAP", str(tmp_path / "bwrap"))
    said = []
    with socket.create_server(("127.0.0.1", 0)) as server:
        url = network.Listener(*server.getsockname()).local_url
        runner = local_runner.LocalRunner(url, state=tmp_path / "runner", log=tmp_path / "log", say=said.append)
        until(lambda: runner.check() or len(said) > 1)
        runner.stop()

    assert said[0] == "no network for bubblewrap"
    assert "DOES NOT JUDGE" in said[1]
    assert "Remedy: " in said[1]


@pytest.mark.gate
@pytest.mark.parametrize(("fault", "told"), [("No sandbox.", ["THIS MACHINE DOES NOT JUDGE: No sandbox."]), ("", [])])
def test_a_runner_that_starts_unwell_is_said_at_once_but_not_for_an_earlier_start(db, monkeypatch, tmp_path, fault, told):
    monkeypatch.setattr(local_runner, "bubblewrap", lambda _: {})
    monkeypatch.setattr(parts, "Child", lambda *_, **__: SimpleNamespace(exit_code=None))
    known = RunnerFactory(fingerprint=load_identity(tmp_path / "key").fingerprint)
    row = Runner.objects.filter(id=known.id)
    row.update(state=RunnerState.APPROVED, fault="Mended since.", last_seen_at=Clock())
    said = []
    runner = local_runner.LocalRunner("http://127.0.0.1:1", state=tmp_path, log=tmp_path / "log", say=said.append)

    runner.check()
    row.update(fault=fault, last_seen_at=Clock())
    runner.check()
    runner.check()

    assert [words.splitlines()[0] for words in said] == told


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_downloaded_bubblewrap_runs_programs_that_do_not_see_it(folder, tmp_path, monkeypatch):
    (folder / "bin").mkdir()
    bwrap = shutil.copy(shutil.which(os.environ.get("ASSIZE_BWRAP", "bwrap")), folder / "bin")
    monkeypatch.setenv("ASSIZE_BWRAP", bwrap)
    command = Command(("/bin/sh", "-c", f"test -e {bwrap} || echo hidden"), Limits(5000, 1 << 30, 100))

    with contextlib.closing(open_box(BoxSettings(tmp_path, f"d{os.getpid()}"))) as box, contextlib.closing(box.run(command, bool)) as ran:
        assert ran.stdout.read() == b"hidden\n"
