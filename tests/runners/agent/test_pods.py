"""Runners on one node with cgroup v2, started as containerd starts privileged pods. `.ci/guest` runs this."""

import contextlib
import os
import signal
import subprocess
import sys
from pathlib import Path

import pytest

from runners.agent.sandbox import cgroup
from tests.runners.agent.server import FakeServer
from tests.support.harness.patience import until
from tests.support.runner.judging import GROUPED, PLAIN, SUM, WITH_FOUR_CORES, made_package, zipped
from tests.support.runner.other_user import ROOT

ON_V2 = (cgroup.MOUNTS / "cgroup.controllers").exists()
pytestmark = pytest.mark.skipif(os.geteuid() != 0 or not ON_V2, reason="needs root and cgroup v2: run bash .ci/guest FOLDER two_pods")

NAMESPACES = ("unshare", "--mount", "--pid", "--ipc", "--uts", "--fork", "--kill-child", "--mount-proc")
"""Without --cgroup: a privileged pod sees the groups of its node."""
ENTER = 'echo 0 >"$0/cgroup.procs" && mount -t tmpfs tmpfs /run && exec "$@"'
WAITS_FOR_A_SIGNAL = b"""
import ctypes, signal
signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGUSR1})
ctypes.CDLL(None).prctl(15, b"waits-in-a-pod")  # PR_SET_NAME
signal.sigwait({signal.SIGUSR1})
print(sum(map(int, input().split())))
"""


@pytest.fixture
def server():
    fake = FakeServer()
    yield fake
    fake.close()


@pytest.fixture
def start_pod(server):
    """`start_pod("one")` returns the group of a new container, whose runner has the same options and folder as all others."""
    node = cgroup.MOUNTS / f"kubepods-{os.getpid()}"
    engines = []

    def start(name, *options, settings=()):
        container = node / name / "runner"
        container.mkdir(parents=True)
        for folder in (cgroup.MOUNTS, node, node / name):
            cgroup.write(folder, "cgroup.subtree_control", "+cpu +memory +pids")
        for file, value in settings:
            cgroup.write(container, file, value)
        runner = [sys.executable, "-c", WITH_FOUR_CORES, "run", "--server", server.url, "--state", "/run/state", "--cgroup", "/"]
        engines.append(subprocess.Popen([*NAMESPACES, "sh", "-c", ENTER, container, *runner, *options], cwd=ROOT))
        return container

    yield start
    for engine in engines:
        engine.kill()
        engine.wait()
    deepest_first = sorted((file.parent for file in node.rglob("cgroup.procs")), reverse=True)
    cgroup.remove_folders(cgroup.Group2(node), deepest_first)


def waiting_programs():
    """Return the group of each program that waits for its signal, by its pid."""
    found = {}
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            if (process / "comm").read_text().strip() == "waits-in-a-pod":
                path = (process / "cgroup").read_text().strip().removeprefix("0::/")
                found[int(process.name)] = cgroup.MOUNTS / path
    return found


def test_each_pod_keeps_its_runs_inside_and_a_new_pod_leaves_its_neighbour_alone(server, start_pod, tmp_path):
    folder = made_package(tmp_path / "package", GROUPED.replace("2000", "20000"), SUM | {"2a": ("5 5\n", "10\n")})
    package = zipped(folder, tmp_path / "package.zip").read_bytes()
    server.submit(package, WAITS_FOR_A_SIGNAL)
    one = start_pod("one")
    until(waiting_programs, pause=0.1)
    (first,) = waiting_programs()

    server.submit(package, WAITS_FOR_A_SIGNAL)
    two = start_pod("two")
    until(lambda: set(waiting_programs()) - {first}, pause=0.1)

    groups = waiting_programs()
    assert first in groups, "the second pod has killed the run of the first"
    assert sorted(group.parent for group in groups.values()) == [one, two]

    def let_programs_go_on():
        for pid in waiting_programs():
            with contextlib.suppress(ProcessLookupError):
                os.kill(pid, signal.SIGUSR1)
        return len(server.results) == 2

    until(let_programs_go_on, pause=0.1)
    assert [result["verdict"] for result in server.results.values()] == ["Accepted", "Accepted"]


@pytest.mark.parametrize("limit", ["memory.max", "memory.high"])
def test_programs_that_outgrow_a_pod_get_no_verdict_and_the_runner_goes_on(server, start_pod, tmp_path, limit):
    config = PLAIN.replace("67108864", str(128 << 20))
    package = zipped(made_package(tmp_path / "package", config, SUM), tmp_path / "package.zip").read_bytes()
    adds = b"print(sum(map(int, input().split())))"
    large = [server.submit(package, b"kept = b'x' * (116 << 20)\n" + adds) for _ in range(2)]
    small = server.submit(package, adds)

    # The problem's limit fits into the pod, but not beside the runner.
    pod = start_pod("one", "--workers", "2", settings=[(limit, 136 << 20), ("memory.oom.group", 1)])
    until(lambda: len(server.results) == 3, 240, pause=0.1)

    reports = {report["jobId"]: report for report in server.results.values()}
    assert reports[small]["verdict"] == "Accepted"
    for job in large:
        assert reports[job]["infrastructureFailure"]
        assert reports[job]["roomBytes"] < 116 << 20
    assert cgroup.read_number(pod, "memory.oom.group") == 0
    assert cgroup.read_table(pod / cgroup.AGENT_LEAF, "memory.events")["oom_kill"] == 0
