"""A machine that cannot give a program its limits gives it no verdict."""

import math
import resource
import signal
from dataclasses import replace

import pytest

from runners.agent.errors import OutOfRoom, Shortage
from runners.agent.programs.compilation import COMPILE
from runners.agent.sandbox import Command, Limits, ceilings, refusals, running
from runners.agent.sandbox.limits import wanted
from runners.agent.sandbox.room import Room
from tests.runners.agent.scripted import End
from tests.support.runner.judging import never

MIB = 1 << 20
PROMISED = Limits(cpu_ms=5000, memory_bytes=64 * MIB, output_bytes=MIB, are_promised=True)


@pytest.fixture
def inherited(monkeypatch):
    """The runner's own hard limits, by their numbers. It has no others."""
    limits: dict[int, int] = {}

    def getrlimit(number):
        hard = limits.get(number, resource.RLIM_INFINITY)
        return hard, hard

    monkeypatch.setattr(resource, "getrlimit", getrlimit)
    return limits


@pytest.mark.parametrize("seconds", [0.1, 1, 4.9, 10, 600])
def test_the_kernel_kills_no_run_that_may_still_be_in_time(inherited, seconds):
    soft, hard = wanted(replace(PROMISED, cpu_ms=int(seconds * 1000)))["RLIMIT_CPU"]

    # A disturbed run may take half its limit more.
    assert hard >= soft > 1.5 * seconds


@pytest.mark.parametrize(
    ("limit", "least", "option"),
    [
        (resource.RLIMIT_STACK, 16 * MIB, "-s"),
        (resource.RLIMIT_NPROC, 128, "-u"),
        (resource.RLIMIT_NOFILE, 4096, "-n"),
        (resource.RLIMIT_SIGPENDING, 1024, "-i"),
        (resource.RLIMIT_MEMLOCK, 64 << 10, "-l"),
        (resource.RLIMIT_FSIZE, 513 * MIB, "-f"),
        (resource.RLIMIT_CPU, 92, "-t"),
    ],
)
def test_a_runner_needs_the_limits_that_the_manual_lists(inherited, limit, least, option):
    inherited[limit] = least
    assert ceilings.shortage(COMPILE, (), None, beside_others=False) == ""

    inherited[limit] = least - 1
    assert f"ulimit {option}" in ceilings.shortage(COMPILE, (), None, beside_others=False)


@pytest.mark.parametrize(("limit", "option"), [(resource.RLIMIT_AS, "-v"), (resource.RLIMIT_DATA, "-d")])
def test_any_limit_on_address_space_or_data_is_too_low(inherited, limit, option):
    inherited[limit] = 1 << 50

    assert f"ulimit {option}" in ceilings.shortage(PROMISED, (), None, beside_others=False)


@pytest.mark.parametrize(
    ("most", "beside_others", "is_short"),
    [("max", True, False), (128, False, False), (127, False, True), (138, True, False), (137, True, True)],
)
def test_a_group_above_must_have_room_for_128_threads(inherited, tmp_path, most, beside_others, is_short):
    (tmp_path / "pids.max").write_text(f"{most}\n")
    (tmp_path / "pids.current").write_text("10\n")

    sentence = ceilings.shortage(PROMISED, (tmp_path / "runs",), None, beside_others=beside_others)

    assert (f"Raise {tmp_path}/pids.max" in sentence) is is_short


@pytest.mark.parametrize(
    ("left_mib", "status", "is_refused"),
    [(63, 1, True), (64, 1, False), (63, 0, False)],
)
def test_without_overcommit_a_crash_is_doubted_unless_the_whole_limit_is_left(monkeypatch, left_mib, status, is_refused):
    machine = {"CommitLimit": (100 + left_mib) * MIB, "Committed_AS": 100 * MIB}
    monkeypatch.setattr(refusals, "_overcommit", lambda: 2)
    monkeypatch.setattr(refusals, "machine_bytes", machine.get)
    monkeypatch.setattr(refusals, "largest_request", lambda: 1 << 40)
    outcome = End(status).outcome()
    outcome.close()

    assert refusals.was_refused(Command(("main",), PROMISED), outcome) is is_refused


@pytest.mark.parametrize(
    ("machine_mib", "status", "is_refused"),
    [(63, 128 + signal.SIGSYS, True), (64, 128 + signal.SIGSYS, False), (63, 1, False)],
)
def test_only_a_machine_smaller_than_the_limit_is_blamed_for_a_fatal_request(monkeypatch, machine_mib, status, is_refused):
    monkeypatch.setattr(refusals, "_overcommit", lambda: 0)
    monkeypatch.setattr(refusals, "largest_request", lambda: machine_mib * MIB)
    outcome = End(status).outcome()
    outcome.close()

    assert refusals.was_refused(Command(("main",), PROMISED), outcome) is is_refused


@pytest.mark.sandbox
def test_under_a_low_stack_limit_only_a_program_that_crashes_needs_another_runner(sandbox, monkeypatch):
    monkeypatch.setattr(running, "inherited", lambda _: 16 * MIB)
    monkeypatch.setattr(Room, "is_crowded", lambda _: False)

    sandbox.run(Command(("/bin/true",), PROMISED), never).close()
    with pytest.raises(OutOfRoom):
        sandbox.run(Command(("/bin/false",), PROMISED), never)


@pytest.mark.sandbox
def test_a_crash_while_others_hold_the_threads_is_the_machines_failure(sandbox, monkeypatch):
    def shortage(*_, beside_others):
        return "Others hold the threads." if beside_others else ""

    monkeypatch.setattr(ceilings, "shortage", shortage)
    monkeypatch.setattr(running, "inherited", lambda _: math.inf)
    monkeypatch.setattr(Room, "is_crowded", lambda _: False)

    sandbox.run(Command(("/bin/true",), PROMISED), never).close()
    with pytest.raises(Shortage, match="Others hold the threads"):
        sandbox.run(Command(("/bin/false",), PROMISED), never)
