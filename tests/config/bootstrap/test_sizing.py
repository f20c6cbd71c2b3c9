"""`start` sizes itself by the cores and the memory that it may use."""

import os

import pytest
from django.core.management import CommandError, call_command

from config.management.commands.start import Command
from config.operations.standalone.sizing import GIB, Sizing
from runners.agent import machine_size as size
from runners.agent.cli import parser

pytestmark = pytest.mark.quick

MEMORY_GIB = (0.5, 1, 1.9, 3.8, 7.7, 16, 256)


def test_no_machine_runs_tests_in_parallel_unasked():
    chosen = [Sizing(64, int(memory * GIB)) for memory in MEMORY_GIB]
    asked = Command().create_parser("assize", "start").parse_args([])

    assert {(one.workers, one.parallel_tests) for one in (*chosen, asked)} == {(1, 1)}
    assert [one.is_small for one in chosen] == [True] * 2 + [False] * 5


@pytest.mark.parametrize("tests", [1, 12])
def test_the_operators_choice_reaches_the_runner(tests):
    options = Sizing(16, 8 * GIB, workers=3, parallel_tests=tests, cgroup="/").runner_options()
    asked = parser().parse_args(["run", "--server=x", "--state=x", *options])

    assert (asked.workers, asked.parallel_tests, asked.cgroup) == (3, tests, "/")


def test_the_choice_is_said_with_its_options():
    assert Sizing(8, 16 * GIB, parallel_tests=4).sentence() == (
        "8 cores and 16.0 GiB: judging 1 submission and 4 tests at a time. --workers and --parallel-tests change that."
    )


@pytest.mark.parametrize("option", ["--workers 0", "--workers 4", "--parallel-tests 0", "--parallel-tests 5"])
def test_start_refuses_what_its_runner_would(option, monkeypatch):
    monkeypatch.setattr(os, "cpu_count", lambda: 4)

    with pytest.raises(CommandError, match=f"{option} on 4 cores.*Choose 1 to"):
        call_command("start", *option.split())


@pytest.mark.parametrize(("cores", "option"), [(2, "--workers"), (1, "--parallel-tests")])
def test_a_single_choice_is_not_called_a_range(cores, option, monkeypatch):
    monkeypatch.setattr(os, "cpu_count", lambda: cores)

    with pytest.raises(CommandError, match=r"Choose 1\.$"):
        call_command("start", option, "2")


V1 = "4:memory:/docker/a\n2:cpu,cpuacct:/docker/a\n0::/"
QUOTA, PERIOD = "cpu,cpuacct/cpu.cfs_quota_us", "cpu,cpuacct/cpu.cfs_period_us"


@pytest.mark.parametrize(
    ("groups", "files", "cores", "gib"),
    [
        ("", {}, 16, 64),
        ("0::/", {"cpu.max": "max 100000", "memory.max": "max"}, 16, 64),
        ("0::/", {"cpu.max": "450000 100000", "memory.max": GIB}, 4, 1),
        ("0::/", {"cpu.max": "50000 100000", "memory.high": 2 * GIB}, 1, 2),
        ("0::/a/b", {"a/b/cpu.max": "3200 100", "a/b/memory.max": 8 * GIB, "a/memory.max": GIB}, 16, 1),
        (V1, {QUOTA: -1, PERIOD: 100000, "memory/docker/a/memory.limit_in_bytes": 1 << 62}, 16, 64),
        # Docker mounts the container's own group at the top.
        (V1, {QUOTA: 200000, PERIOD: 100000, "memory/memory.limit_in_bytes": GIB}, 2, 1),
    ],
)
def test_the_tightest_limit_counts(tmp_path, monkeypatch, *, groups, files, cores, gib):
    for name, text in (files | {"own": groups}).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(f"{text}\n")
    monkeypatch.setattr(size, "MOUNTS", tmp_path)
    monkeypatch.setattr(size, "OWN_GROUPS", tmp_path / "own")
    monkeypatch.setattr(os, "sched_getaffinity", lambda _: range(16))
    monkeypatch.setattr(os, "sysconf", {"SC_PHYS_PAGES": 64, "SC_PAGE_SIZE": GIB}.get)

    assert (size.usable_cores(), size.usable_memory()) == (cores, gib * GIB)
