"""Finding and using control groups, v2 on a recorded tree."""

import errno
import os
from pathlib import Path

import pytest

from runners.agent.errors import InfrastructureFailure, Unavailable
from runners.agent.sandbox import systemd
from runners.agent.sandbox.cgroup import Group1, Group2, Hierarchy1, Hierarchy2, mounted, waited_ns
from runners.agent.sandbox.hierarchy import find_hierarchy
from runners.agent.sandbox.room import Room

pytestmark = pytest.mark.quick

V1 = """30 23 0:26 / {top} ro shared:9 - tmpfs tmpfs ro
31 30 0:27 / {top}/cpu,cpuacct rw shared:10 - cgroup cgroup rw,cpu,cpuacct
32 30 0:28 / {top}/memory rw shared:11 - cgroup cgroup rw,memory
33 30 0:29 / {top}/pids rw shared:12 - cgroup cgroup rw,pids
34 30 0:30 / {top}/unified rw shared:13 - cgroup2 cgroup2 rw
"""
V2 = "30 23 0:26 / {top} rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate,memory_recursiveprot\n"


@pytest.fixture
def v2(tmp_path):
    """A v2 tree as Linux 6.1 shows it, its group for the agent delegated by systemd."""
    own = tmp_path / "system.slice" / "assize.service"
    own.mkdir(parents=True)
    (tmp_path / "cgroup.controllers").write_text("cpuset cpu io memory hugetlb pids rdma misc\n")
    for folder in (tmp_path, own.parent):
        (folder / "cgroup.subtree_control").write_text("cpu memory pids\n")
    (own / "cgroup.subtree_control").write_text("cpu memory pids\n")
    (own / "cgroup.procs").write_text("")
    return tmp_path


def test_mounts_are_read_with_both_controllers_of_one_mount(tmp_path):
    found = mounted(V1.format(top="/sys/fs/cgroup"))

    assert str(found.unified) == "/sys/fs/cgroup/unified"
    assert {name: str(path) for name, path in found.controllers.items()} == {
        "cpuacct": "/sys/fs/cgroup/cpu,cpuacct",
        "memory": "/sys/fs/cgroup/memory",
        "pids": "/sys/fs/cgroup/pids",
    }


def test_v1_is_used_when_the_unified_mount_has_no_controllers(tmp_path):
    (tmp_path / "unified").mkdir()
    (tmp_path / "unified" / "cgroup.controllers").write_text("\n")

    assert find_hierarchy(mountinfo=V1.format(top=tmp_path)).version == 1


@pytest.mark.parametrize(("said", "place"), [("/", ""), ("/judges/", "judges"), ("judges", "judges"), (None, "assize")])
def test_on_v1_a_group_is_named_below_what_is_mounted_however_it_is_written(tmp_path, said, place):
    hierarchy = find_hierarchy(said, mountinfo="\n".join(V1.format(top=tmp_path).splitlines()[:4]))

    assert isinstance(hierarchy, Hierarchy1)
    assert hierarchy.parents()["memory"] == tmp_path / "memory" / place


def test_v2_is_used_where_it_has_the_controllers(v2, monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 1000)
    hierarchy = find_hierarchy(mountinfo=V2.format(top=v2), own="/system.slice/assize.service/agent")

    assert isinstance(hierarchy, Hierarchy2)
    assert hierarchy.parent == v2 / "system.slice" / "assize.service"


def test_root_works_below_a_group_of_its_own_at_the_top(v2, monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    assert find_hierarchy(mountinfo=V2.format(top=v2), own="/user.slice") == Hierarchy2(v2 / "assize")


def test_without_any_control_group_nothing_is_judged():
    with pytest.raises(Unavailable, match="no control groups"):
        find_hierarchy(mountinfo="22 1 0:20 / / rw - ext4 /dev/sda rw\n")


def test_a_v1_tree_without_a_controller_is_refused_naming_it(tmp_path):
    with pytest.raises(Unavailable, match="pids"):
        Hierarchy1({"memory": tmp_path, "cpuacct": tmp_path}).prepare()


def test_a_v2_group_is_limited_in_every_way(v2):
    hierarchy = Hierarchy2(v2 / "system.slice" / "assize.service")
    hierarchy.prepare()
    group = hierarchy.create("a1.1", memory_bytes=1_000_000, processes=7)

    assert (group.folder / "memory.max").read_text() == "1000000"
    assert (group.folder / "memory.oom.group").read_text() == "1"
    assert (group.folder / "pids.max").read_text() == "7"
    group.add(42)
    assert group.pids() == [42]


def test_a_v2_group_gets_no_swap(tmp_path, monkeypatch):
    # The kernel makes this file together with the folder.
    (tmp_path / "a1.1").mkdir()
    (tmp_path / "a1.1" / "memory.swap.max").write_text("max\n")
    with monkeypatch.context() as patch:
        patch.setattr(Path, "mkdir", lambda _: None)
        group = Hierarchy2(tmp_path).create("a1.1", memory_bytes=1_000_000, processes=7)

    assert (group.folder / "memory.swap.max").read_text() == "0"


def test_a_v1_group_gets_no_swap(tmp_path):
    with_swap = tmp_path / "memory.memsw.limit_in_bytes"
    with_swap.write_text("9223372036854771712\n")

    Group1({"memory": str(tmp_path)}).limit_memory(1_000_000)

    assert (tmp_path / "memory.limit_in_bytes").read_text() == "1000000"
    assert with_swap.read_text() == "1000000"


def test_a_v2_group_that_only_dropped_cached_files_was_full_but_did_not_run_out(tmp_path):
    (tmp_path / "memory.events").write_text("max 12\noom 0\noom_kill 0\n")

    assert Group2(tmp_path).was_full()
    assert not Group2(tmp_path).reached_limit()


def test_a_v1_group_that_was_refused_a_huge_page_has_reached_its_limit(tmp_path):
    (tmp_path / "memory.max_usage_in_bytes").write_text(str(63 << 20))
    (tmp_path / "memory.limit_in_bytes").write_text(str(64 << 20))

    assert Group1({"memory": str(tmp_path)}).reached_limit()


@pytest.mark.parametrize(
    ("refusals", "peak", "processes"),
    [(0, 128, None), (1, 128, 128), (1, 40, 40), (1, None, 128)],
)
def test_a_group_tells_how_many_processes_it_had_when_one_was_refused(tmp_path, refusals, peak, processes):
    (tmp_path / "pids.max").write_text("128\n")
    (tmp_path / "pids.events").write_text(f"max {refusals}\n")
    if peak:
        (tmp_path / "pids.peak").write_text(f"{peak}\n")

    assert Group2(tmp_path).processes_at_refusal() == processes


def test_v2_counters_are_read_as_the_kernel_writes_them(tmp_path):
    group = Group2(tmp_path)
    (tmp_path / "cpu.stat").write_text("usage_usec 1234567\nuser_usec 1000000\nsystem_usec 234567\nnr_periods 0\n")
    (tmp_path / "memory.events").write_text("low 0\nhigh 0\nmax 12\noom 3\noom_kill 2\noom_group_kill 1\n")
    (tmp_path / "memory.peak").write_text("5242880\n")

    assert group.cpu_ns() == 1_234_567_000
    assert group.oom_kills() == 2
    assert group.peak_bytes() == 5242880
    assert group.reached_limit()


def test_a_kill_for_the_whole_machine_is_not_the_groups_own_limit(tmp_path):
    (tmp_path / "memory.events").write_text("max 0\noom 0\noom_kill 1\n")
    (tmp_path / "memory.max_usage_in_bytes").write_text(str(200 << 20))
    (tmp_path / "memory.limit_in_bytes").write_text(str(2048 << 20))

    assert not Group2(tmp_path).reached_limit()
    assert not Group1({"memory": str(tmp_path)}).reached_limit()


@pytest.mark.sandbox
def test_a_run_that_was_killed_below_its_limit_is_the_machines_failure(run, monkeypatch):
    for group in (Group1, Group2):
        monkeypatch.setattr(group, "oom_kills", lambda _: 1)

    with pytest.raises(InfrastructureFailure, match="short of memory"):
        run("pass")


@pytest.mark.gate
@pytest.mark.sandbox
def test_a_run_that_was_refused_a_process_below_its_limit_is_the_machines_failure(run, monkeypatch):
    for group in (Group1, Group2):
        monkeypatch.setattr(group, "processes_at_refusal", lambda _: 127)
    monkeypatch.setattr(Room, "is_crowded", lambda _: False)

    with pytest.raises(InfrastructureFailure, match="short of processes"):
        run("pass")


def test_what_a_run_waited_for_a_processor_is_the_time_when_none_of_its_threads_had_one(tmp_path):
    pressure = tmp_path / "cpu.pressure"
    assert Group2(tmp_path).waited_ns() is None
    pressure.write_text("some avg10=9.00 avg60=0.00 avg300=0.00 total=7000\n")
    assert Group2(tmp_path).waited_ns() is None
    pressure.write_text(pressure.read_text() + "full avg10=1.00 avg60=0.00 avg300=0.00 total=5\n")
    assert Group2(tmp_path).waited_ns() == 5000


def test_a_process_that_ends_while_its_threads_are_listed_waited_for_nothing(monkeypatch):
    monkeypatch.setattr(Path, "is_dir", lambda _: True)  # as seen a moment before
    no_process = int(Path("/proc/sys/kernel/pid_max").read_text()) + 1

    assert waited_ns([no_process], 0) == 0


def test_before_linux_5_19_there_is_no_peak(tmp_path):
    assert Group2(tmp_path).peak_bytes() is None


def test_a_v2_group_is_killed_by_its_switch(tmp_path):
    (tmp_path / "cgroup.kill").write_text("")
    Group2(tmp_path).kill()
    assert (tmp_path / "cgroup.kill").read_text() == "1"


def test_the_agent_steps_into_a_leaf_of_its_delegated_group(v2):
    own = v2 / "system.slice" / "assize.service"
    (own / "cgroup.procs").write_text(f"{os.getpid()}\n")
    Hierarchy2(own).prepare()

    assert (own / "agent" / "cgroup.procs").read_text() == str(os.getpid())


def test_a_process_that_starts_in_the_group_meanwhile_is_moved_too(v2, monkeypatch):
    own = v2 / "system.slice" / "assize.service"
    (own / "cgroup.procs").write_text(f"{os.getpid()}\n")

    def enable(_, folder):
        if folder == own and (own / "agent" / "cgroup.procs").read_text() != "42":
            (own / "cgroup.procs").write_text("42\n")
            raise OSError(errno.EBUSY, "Device or resource busy")

    monkeypatch.setattr(Hierarchy2, "_enable", enable)
    Hierarchy2(own).prepare()

    assert (own / "agent" / "cgroup.procs").read_text() == "42"


def test_at_the_top_of_what_a_container_sees_there_is_nothing_above_to_hand_down(v2):
    (v2 / "cgroup.procs").write_text(f"{os.getpid()}\n")
    hierarchy = find_hierarchy("/", mountinfo=V2.format(top=v2))
    hierarchy.prepare()

    assert hierarchy == Hierarchy2(v2)
    assert (v2 / "agent" / "cgroup.procs").read_text() == str(os.getpid())
    assert not (v2.parent / "cgroup.subtree_control").exists()


@pytest.mark.parametrize("leaf", ["", "/agent"], ids=["first process", "a later one"])
@pytest.mark.parametrize(
    ("said", "container"),
    [
        ("/", "/kubepods/pod1/runner"),
        (None, "/kubepods.slice/kubepods-pod1.slice/cri-containerd-1.scope"),
        ("/", "/system.slice/docker-1.scope"),
        ("/", ""),
    ],
)
def test_a_container_keeps_its_runs_below_its_own_group_whatever_else_it_sees(v2, monkeypatch, said, container, leaf):
    monkeypatch.setattr(os, "geteuid", lambda: 0)
    monkeypatch.setattr(systemd, "is_running", lambda: False)
    group = v2 / container.strip("/")
    group.mkdir(parents=True, exist_ok=True)

    assert find_hierarchy(said, mountinfo=V2.format(top=v2), own=container + leaf or "/") == Hierarchy2(group)


def test_under_systemd_the_top_is_still_the_top(v2, monkeypatch):
    monkeypatch.setattr(systemd, "is_running", lambda: True)

    assert find_hierarchy("/", mountinfo=V2.format(top=v2), own="/system.slice/assize.service") == Hierarchy2(v2)


def test_a_group_that_was_not_given_the_controllers_is_refused(v2):
    own = v2 / "system.slice" / "assize.service"
    (own / "cgroup.subtree_control").write_text("pids\n")

    # The kernel refuses the write or ignores it; the recorded file keeps the text, which holds no names.
    with pytest.raises(Unavailable, match="not given the controllers"):
        Hierarchy2(own).prepare()


def test_leftovers_are_found_by_their_prefix_only(v2):
    own = v2 / "system.slice" / "assize.service"
    for name in ("a1.0", "a1.1", "a11.0", "b.0"):
        (own / name).mkdir()

    assert Hierarchy2(own).leftovers("a1.") == [Group2(own / "a1.0"), Group2(own / "a1.1")]


@pytest.mark.parametrize("is_own", [True, False])
def test_only_the_runners_own_group_is_written_although_it_looks_read_only(v2, monkeypatch, is_own):
    own = v2 / "system.slice" / "assize.service"
    folder = own if is_own else own.parent
    control = folder / "cgroup.subtree_control"
    control.write_text("")
    monkeypatch.setattr(os, "access", lambda *_: False)

    # Its own must be tried, so that the failure names the cause.
    Hierarchy2(own)._enable(folder)

    assert ("+memory" in control.read_text()) is is_own
