"""When a runner asks systemd for a scope of its own. Scripts stand in for systemd here; `.ci/guest` uses the real one."""

import os

import pytest

from runners.agent.errors import Unavailable
from runners.agent.sandbox import cgroup
from runners.agent.sandbox.hierarchy import find_hierarchy, open_hierarchy

pytestmark = pytest.mark.quick

APPS = "user.slice/user-1000.slice/user@1000.service/app.slice"
TERMINAL = f"{APPS}/terminal.scope"


class Machine:
    """A tree of cgroup v2, and a file that names the group of this process."""

    def __init__(self, top):
        self.top = top
        self.own = top / "own"
        (top / "cgroup.controllers").write_text("cpu memory pids")
        self.program(
            "busctl",
            f'case "$*" in *"PIDs au 1 {os.getpid()} Delegate b true"*) ;; *) exit 1 ;; esac\n'
            f"mkdir -p {APPS}/$8; cp cgroup.controllers {APPS}/$8/cgroup.subtree_control; printf /{APPS}/$8 >own",
        )

    def program(self, name, script):
        (self.top / name).write_text(f"#!/bin/sh\nPATH=/usr/bin:/bin; cd '{self.top}'\n{script}\n")
        (self.top / name).chmod(0o755)

    def start_in(self, group, properties="Delegate=no OOMPolicy=stop"):
        (self.top / group).mkdir(parents=True)
        (self.top / group / "cgroup.subtree_control").write_text("cpu memory pids")
        (self.top / group / "cgroup.procs").write_text(str(os.getpid()))
        self.own.write_text(f"/{group}")
        self.program("systemctl", f'[ "$5" = terminal.scope ] && echo {properties}')


@pytest.fixture
def machine(tmp_path, monkeypatch):
    made = Machine(tmp_path)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    monkeypatch.setattr(cgroup, "mounted", lambda _: cgroup.Mounted(tmp_path, {}))
    monkeypatch.setattr(cgroup, "own_path", made.own.read_text)
    return made


@pytest.mark.parametrize("properties", ["Delegate=no OOMPolicy=stop", "Delegate=no", "Delegate=yes OOMPolicy=kill"])
def test_a_runner_leaves_a_terminals_scope_untouched(machine, properties):
    machine.start_in(TERMINAL, properties)

    assert open_hierarchy().parent.name.startswith("assize-runner-")
    assert not (machine.top / TERMINAL / "agent").exists()


def test_a_runner_leaves_a_group_that_it_cannot_write(machine, monkeypatch):
    machine.start_in("user.slice/user-1000.slice/session-1.scope")
    monkeypatch.setattr(os, "access", lambda path, _: "session-1" not in str(path))

    assert open_hierarchy().parent.name.startswith("assize-runner-")


@pytest.mark.parametrize("group", [TERMINAL, "system.slice/assize-runner.service"])
def test_a_runner_stays_in_a_delegated_group(machine, group):
    machine.start_in(group, "Delegate=yes OOMPolicy=continue")

    assert open_hierarchy().parent == machine.top / group


@pytest.mark.parametrize(
    ("marked", "controllers", "stays"), [(True, "cpu memory pids", True), (True, "pids", False), (False, "cpu memory pids", False)]
)
def test_root_stays_in_its_unit_only_if_that_is_delegated(machine, monkeypatch, marked, controllers, stays):
    unit = "system.slice/judge.service"
    machine.start_in(unit)
    (machine.top / unit / "cgroup.controllers").write_text(controllers)
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    if marked:
        monkeypatch.setattr(os, "getxattr", lambda *asked: {(machine.top / unit, "user.delegate"): b"1"}[asked])

    assert find_hierarchy().parent == machine.top / (unit if stays else cgroup.PARENT)


def test_a_group_that_the_operator_names_is_used(machine):
    machine.start_in(TERMINAL)

    assert open_hierarchy(TERMINAL).parent == machine.top / TERMINAL
    assert machine.own.read_text() == f"/{TERMINAL}"


@pytest.mark.parametrize("program", ["systemctl", "busctl"])
def test_without_systemds_help_a_runner_refuses_and_leaves_the_terminal_alone(machine, program):
    machine.start_in(TERMINAL)
    machine.program(program, "echo Failed to connect to bus >&2; exit 1")

    with pytest.raises(Unavailable, match="Failed to connect to bus"):
        open_hierarchy()
    assert not (machine.top / TERMINAL / "agent").exists()
