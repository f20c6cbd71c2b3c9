"""The runner's installer, the real runner and a real site. A folder stands in for the machine."""

import os
import pty
import re
import select
import shlex
import subprocess
import sys
import termios

import pytest

from config.launcher.launch import PROJECT
from judging import queue
from judging.models import Maintenance
from runners.models import Runner
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.jobs.channel import serving
from tests.support.jobs.fleets import Fleet
from tests.support.servers.deployment import DEPLOY

pytestmark = pytest.mark.languages("python3")

# These replace the programs that need root, systemd or a package archive.
STAND_INS = """
id() { echo 0; }
apt_get() { :; }
python3() { mkdir -p "$3/bin" && ln -sf /bin/true "$3/bin/pip"; }
allow_namespaces() { :; }
journalctl() { cat "$HOME/journal"; }
systemctl() { [ "$1" != restart ] || { : >"$HOME/journal"; touch "$HOME/restart"; }; }
"""


class Machine:
    def __init__(self, root, server):
        self.root, self.server, self.runner = root, server, None
        self.token, self.settings = root / "etc/assize-runner.token", root / "etc/assize-runner.env"
        self.state, self.unit = root / "var/lib/assize-runner", root / "etc/systemd/system/assize-runner.service"
        for folder in (self.unit.parent, root / "usr/local/bin"):
            folder.mkdir(parents=True)
        self.settings.write_text('ASSIZE_SERVER=\nASSIZE_TAGS=default\nASSIZE_WORKERS=1\nASSIZE_OPTIONS="--unsafe"\n')

        script = (DEPLOY / "install-runner.sh").read_text()
        script = re.sub(r"(?<=[ =>])/(etc|opt|var|usr/local)/", rf"{root}/\1/", script)
        script = script.replace("-o assize-runner -g assize-runner ", "")
        # A function's name cannot have a hyphen.
        script = script.replace("apt-get", "apt_get")
        (root / "install.sh").write_text(script.replace('\nmain "$@"', f'{STAND_INS}main "$@"'))

    def install(self, *options, typed=None):
        """Return the exit code and all output. Without `typed`, there is no terminal."""
        command = ["sh", self.root / "install.sh", self.server, *options]
        keyboard, terminal = pty.openpty()
        if typed is not None:
            command = ["setsid", "--wait", "--ctty", *command]
        env = {"PATH": os.environ["PATH"], "HOME": str(self.root)}
        installer = subprocess.Popen(command, stdin=terminal, stdout=terminal, stderr=terminal, env=env, start_new_session=typed is None)
        shown = ""

        def has_ended():
            nonlocal shown, typed
            code = installer.poll()
            while select.select([keyboard], [], [], 0)[0]:
                shown += os.read(keyboard, 4096).decode()
            if typed is not None and "Paste the fleet's token" in shown:
                os.write(keyboard, f"{typed}\n".encode())
                typed = None
            if (self.root / "restart").exists():
                (self.root / "restart").unlink()
                self.boot()
            return code is not None

        try:
            until(has_ended, 120)
            assert termios.tcgetattr(terminal)[3] & termios.ECHO
        finally:
            installer.kill()
            os.close(keyboard)
            os.close(terminal)
        return installer.wait(), shown

    def boot(self):
        """Start the runner with the unit's command, as systemd would."""
        self.shut_down()
        values = {"STATE_DIRECTORY": str(self.state), "ASSIZE_PARALLEL_TESTS": "1"}
        values |= dict(line.split("=", 1) for line in shlex.split(self.settings.read_text()))
        line = re.search(r"ExecStart=\S+ (.+)", self.unit.read_text())[1].replace("%H", "pc-1")
        arguments = re.sub(r"\$\{?(\w+)\}?", lambda name: values[name[1]], line).split()
        with (self.root / "journal").open("w") as journal:
            self.runner = subprocess.Popen([sys.executable, *arguments], cwd=PROJECT, stdout=journal, stderr=journal)

    def shut_down(self):
        if self.runner:
            self.runner.terminate()
            self.runner.wait(60)

    def files_with(self, text):
        return [file for file in self.root.rglob("*") if file.is_file() and text.encode() in file.read_bytes()]


@pytest.fixture
def machine(transactional_db, tmp_path):
    needs.programs("wget", install="wget")
    with serving() as site:
        made = Machine(tmp_path / "machine", f"http://127.0.0.1:{site.port}")
        try:
            yield made
        finally:
            made.shut_down()


@pytest.mark.exhaustive
def test_a_pasted_token_joins_the_fleet_is_in_one_private_file_and_outlasts_an_upgrade(machine):
    lab = Fleet.add("lab")

    code, shown = machine.install("--fleet", typed=lab.token)

    assert (code, lab.row.members.get().name) == (0, "pc-1"), shown
    assert lab.token not in shown
    assert (machine.files_with(lab.token), machine.token.stat().st_mode & 0o777) == ([machine.token], 0o400)

    settings = machine.settings.read_text()
    assert f'ASSIZE_OPTIONS="--fleet-token {machine.token} --drain-seconds 0 --unsafe"' in settings
    code, shown = machine.install("--fleet", typed="")
    assert (code, lab.row.members.count(), machine.settings.read_text()) == (0, 1, settings), shown


@pytest.mark.exhaustive
def test_an_approved_runner_joins_with_a_file_from_windows_and_later_takes_a_new_token(machine, tmp_path):
    lab, file = Fleet.add("lab"), tmp_path / "token.txt"
    assert "waiting for approval" in machine.install()[1]
    Runner.objects.filter(name="pc-1").update(state="approved", approved_at=lab.row.approved_at)
    machine.shut_down()

    for token in (lab.token, queue.replace_fleet_token(lab.id)):
        file.write_text(f"{token}\r\n", encoding="utf-8-sig")
        code, shown = machine.install("--fleet-token", file)

        assert (code, lab.row.members.count(), machine.token.read_text()) == (0, 1, f"{token}\n"), shown
    assert machine.settings.read_text().count("--fleet-token") == 1


@pytest.mark.exhaustive
def test_the_installer_ends_well_while_the_site_is_closed(machine):
    queue.switch_maintenance(Maintenance.CLOSED, reason="upgrade")

    code, shown = machine.install()

    assert code == 0, shown
    assert "The runner is installed, and waits for the site." in shown


@pytest.mark.exhaustive
def test_the_installer_fails_if_the_site_does_not_know_the_token(machine):
    code, shown = machine.install("--fleet", typed=f"assize_fleet_{'0' * 64}")

    assert (code, "No fleet of this site has this token" in shown) == (2, True), shown


@pytest.mark.parametrize(
    ("options", "typed", "message"),
    [
        (["--fleet"], "assize_fleet_0123", "not a fleet's token"),
        (["--fleet"], "", "not a fleet's token"),
        (["--fleet"], None, "no terminal"),
        (["--fleet", "assize_fleet_0123"], None, "Never put the token itself"),
        (["--fleet-token", "assize_fleet_0123"], None, "the name of a file"),
    ],
)
def test_without_a_usable_token_nothing_is_installed(tmp_path, options, typed, message):
    machine = Machine(tmp_path, "http://127.0.0.1:9")

    code, shown = machine.install(*options, typed=typed)

    assert (code, message in shown, "0123" in shown) == (2, True, False), shown
    assert not machine.unit.exists()
