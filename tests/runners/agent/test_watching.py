"""The blame for the end of a run."""

import os
import signal
import time
from unittest.mock import Mock

import pytest

from runners.agent.errors import InfrastructureFailure, Unavailable
from runners.agent.sandbox import Command, Ended, Limits, Outcome, selftest
from runners.agent.sandbox.bwrap import BwrapBox
from runners.agent.sandbox.cgroup import Hierarchy2
from runners.agent.sandbox.memfd import Blob, holding
from runners.agent.sandbox.process import Descriptors
from runners.agent.sandbox.run import Usage
from runners.agent.sandbox.running import until_decided
from runners.agent.sandbox.watch import Watched, exceeded, milliseconds_up, out_of_time
from tests.support.harness import needs

pytestmark = pytest.mark.quick

LIMITS = Limits(cpu_ms=100, memory_bytes=1, output_bytes=1000)


@pytest.mark.parametrize(
    ("usage", "written", "ended"),
    [
        (Usage(cpu_ns=100_000_000), 0, None),
        (Usage(cpu_ns=100_000_001), 0, Ended.CPU),
        (Usage(), 1000, None),
        (Usage(), 1001, Ended.OUTPUT),
        (Usage(file_bytes=500), 501, Ended.OUTPUT),
        (Usage(memory_bytes=10**12), 0, None),
        (Usage(oom_kills=1), 0, Ended.MEMORY),
        (Usage(oom_kills=1, cpu_ns=10**12), 5000, Ended.MEMORY),
        (Usage(file_bytes=500), 500, None),
    ],
)
def test_a_limit_is_broken_one_past_it_and_memory_comes_first(usage, written, ended):
    assert exceeded(usage, written, LIMITS) is ended


def test_time_is_rounded_up():
    assert [milliseconds_up(ns) for ns in (0, 1, 999_999, 1_000_000, 1_000_001)] == [0, 1, 1, 1, 2]


def test_the_wall_is_three_times_the_limit_and_three_seconds():
    assert Limits(cpu_ms=2000, memory_bytes=1, output_bytes=1).wall_ms == 9000


@pytest.mark.parametrize(
    ("own_ms", "waited_ms", "ended"),
    [(3300, 0, None), (3301, 0, Ended.IDLE), (3300, 16_500, None), (3300, 16_501, Ended.STARVED), (3301, 16_501, Ended.IDLE)],
)
def test_what_a_run_waited_for_a_processor_is_not_its_own_time(own_ms, waited_ms, ended):
    assert out_of_time(own_ms * 10**6, waited_ms * 10**6, LIMITS) is ended


class Asleep:
    """A program that waits for nothing but the time, and of whose wait for a processor the kernel knows nothing yet."""

    killed = False

    def usage(self):
        return Usage()

    def waited_ns(self):
        return 0

    def pids(self):
        return []

    def kill(self):
        self.killed = True


@pytest.mark.parametrize(("is_ready", "ended"), [(True, Ended.STARVED), (False, Ended.IDLE)])
def test_a_compiler_of_short_processes_is_idle_only_if_it_wants_no_processor(monkeypatch, is_ready, ended):
    now_ms = 0
    monkeypatch.setattr("runners.agent.sandbox.watch.time.monotonic_ns", lambda: now_ms * 10**6)
    compiler = Asleep()
    # This process runs while it reads its own state.
    compiler.pids = lambda: [os.getpid()] if is_ready else []
    run = Watched(compiler, Command(("go",), LIMITS))  # type: ignore[arg-type]

    while run.stopped is None:
        now_ms += 150
        run.look()

    assert run.stopped is ended
    run.discard()


def test_a_machine_that_stands_still_costs_a_run_none_of_its_time(monkeypatch):
    now_ms = 0
    monkeypatch.setattr("runners.agent.sandbox.watch.time.monotonic_ns", lambda: now_ms * 10**6)
    program = Asleep()
    run = Watched(program, Command(("sleep",), LIMITS))  # type: ignore[arg-type]

    now_ms += LIMITS.wall_ms + 150
    run.look()
    assert not program.killed

    for _ in range(LIMITS.wall_ms // 100 + 1):
        now_ms += 100
        run.look()
    assert run.stopped is Ended.IDLE
    run.discard()


@pytest.fixture
def watched_for(monkeypatch):
    """`watched_for(ms, usage)`: a run that is first looked at after that time, with these counters."""

    def made(elapsed_ms, usage, *, waited_ms=0, **command):
        clock = Mock(return_value=0)
        monkeypatch.setattr("runners.agent.sandbox.watch.time.monotonic_ns", clock)
        vessel = Mock(stdout=None, stderr=None)
        vessel.usage.return_value = usage
        vessel.waited_ns.return_value = waited_ms * 10**6
        vessel.pids.return_value = []
        vessel.settle.return_value = 0
        vessel.lacked_processes.return_value = False
        run = Watched(vessel, Command(("main",), LIMITS, **command))
        clock.return_value = elapsed_ms * 10**6
        return run

    return made


@pytest.mark.parametrize(
    ("usage", "ended"),
    [
        (Usage(cpu_ns=100_000_000), Ended.EXITED),
        (Usage(cpu_ns=100_000_001), Ended.CPU),
        (Usage(file_bytes=1001), Ended.OUTPUT),
        (Usage(oom_kills=1), Ended.MEMORY),
    ],
)
def test_a_limit_counts_that_a_run_broke_after_the_last_look(watched_for, usage, ended):
    outcome = watched_for(101, usage).outcome()
    outcome.close()

    assert outcome.ended is ended


@pytest.mark.parametrize(
    ("cpu_ms", "waited_ms", "stopped", "is_decided"),
    [
        (101, 20, Ended.CPU, True),
        (101, 21, None, False),
        (150, 21, None, False),
        (151, 21, Ended.CPU, True),
        (1, 16_501, Ended.STARVED, False),
    ],
)
def test_a_disturbed_run_goes_on_and_is_undecided_up_to_half_its_limit_more(watched_for, cpu_ms, waited_ms, stopped, is_decided):
    run = watched_for(200, Usage(cpu_ns=cpu_ms * 10**6), waited_ms=waited_ms)

    run.look()
    outcome = run.outcome()
    outcome.close()

    assert (run.stopped, outcome.decided) == (stopped, is_decided)


def test_an_outcome_has_the_time_and_the_memory_of_the_last_counters(watched_for):
    outcome = watched_for(80, Usage(cpu_ns=30_000_001, memory_bytes=12345)).outcome()
    outcome.close()

    assert (outcome.cpu_ms, outcome.wall_ms, outcome.memory_bytes) == (31, 80, 12345)


@pytest.mark.parametrize(
    ("at_last", "ended"),
    [(Usage(oom_kills=1), Ended.MEMORY), (Usage(file_bytes=1001), Ended.CPU)],
)
def test_only_memory_replaces_the_limit_at_which_a_run_was_stopped(watched_for, at_last, ended):
    run = watched_for(200, Usage(cpu_ns=200_000_000))
    run.look()
    run.vessel.usage.return_value = at_last

    outcome = run.outcome()
    outcome.close()

    assert outcome.ended is ended


def write_errors(run, errors):
    """Let the watch read this from the run's standard error."""
    with holding(blob := Blob.of(errors)), Descriptors() as opened:
        run.vessel.stderr = opened.add(blob.reopened())
        while run.pump(run.vessel.stderr):
            pass
    run.vessel.stderr = None


@pytest.mark.parametrize(
    ("status", "errors", "lacked_processes", "ended"),
    [
        (1, b"MemoryError", False, Ended.MEMORY),
        (0, b"MemoryError", False, Ended.EXITED),
        (1, b"MemoryError", True, Ended.EXITED),
        (1, b"IndexError", False, Ended.EXITED),
        (128 + signal.SIGXFSZ, b"", False, Ended.OUTPUT),
    ],
)
def test_a_crash_can_show_that_a_limit_was_met(watched_for, status, errors, lacked_processes, ended):
    run = watched_for(1, Usage(), out_of_memory="MemoryError")
    run.vessel.settle.return_value = status
    run.vessel.lacked_processes.return_value = lacked_processes
    write_errors(run, errors)

    outcome = run.outcome()
    outcome.close()

    assert (outcome.ended, outcome.lacked_processes) == (ended, lacked_processes)


def test_a_run_that_wrote_too_much_is_stopped_before_its_next_look_is_due(watched_for):
    run = watched_for(0, Usage())
    write_errors(run, bytes(LIMITS.output_bytes + 1))

    run.look()
    run.discard()

    assert run.stopped is Ended.OUTPUT


def test_of_a_long_standard_error_the_beginning_and_the_end_are_kept(watched_for):
    run = watched_for(1, Usage())
    write_errors(run, b"first" + bytes(1 << 20) + b"last")

    outcome = run.outcome()
    outcome.close()

    assert outcome.stderr.startswith(b"first")
    assert outcome.stderr.endswith(b"last")
    assert len(outcome.stderr) < 1 << 20


@pytest.mark.parametrize(
    ("free_ms", "stopped"),
    [
        ((0, 0, 0), Ended.IDLE),
        ((100, 0, 0), None),
        ((0, 100, 0), None),
        ((0, 0, 100), None),
        ((33, 33, 33), Ended.IDLE),
    ],
)
def test_a_dialogue_charges_nobody_for_a_busy_machine_or_the_partners_work(watched_for, monkeypatch, free_ms, stopped):
    waited_ms, partners_cpu_ms, partner_waited_ms = free_ms
    # One late look stands for many punctual ones.
    monkeypatch.setattr("runners.agent.sandbox.watch.PUNCTUAL_NS", 10**12)
    partner = watched_for(0, Usage(cpu_ns=partners_cpu_ms * 10**6))
    partner.waited_ns = partner_waited_ms * 10**6
    run = watched_for(LIMITS.wall_ms + 100, Usage(), waited_ms=waited_ms)
    run.vessel.read_bytes.return_value = 0
    run.meet(partner, Mock())

    run.look()
    run.discard()
    partner.discard()

    assert run.stopped is stopped


@pytest.mark.parametrize(("pauses", "free_ms"), [(1, 60), (2, 100), (50, 100)])
def test_an_interactors_sleeps_are_free_only_up_to_its_own_time_limit(watched_for, monkeypatch, pauses, free_ms):
    monkeypatch.setattr("runners.agent.sandbox.watch.is_pausing", lambda *_: True)
    # Every look is due, however many cores the machine has.
    monkeypatch.setattr("runners.agent.sandbox.watch.LONGEST_S", 0)
    program, interactor = watched_for(0, Usage()), watched_for(0, Usage())
    program.meet(interactor, Mock(is_open=False))
    interactor.meet(program, Mock())
    interactor.is_interactor = True

    for questions in range(1, pauses + 1):
        interactor.vessel.read_bytes.return_value = questions
        time.monotonic_ns.return_value += 60 * 10**6
        interactor.look()
    interactor.end_pause()
    program.discard()
    interactor.discard()

    assert interactor.taken_ns() == free_ms * 10**6


@pytest.mark.parametrize(
    ("is_interactor", "size", "stopped"),
    [(True, 1 << 20, None), (True, (1 << 20) + 1, Ended.DESERTED), (False, 2 << 20, None)],
)
def test_only_an_interactor_is_stopped_for_over_a_megabyte_to_a_partner_that_has_ended(watched_for, tmp_path, is_interactor, size, stopped):
    run = watched_for(1, Usage())
    run.is_interactor = is_interactor
    (tmp_path / "said").write_bytes(bytes(size))

    with (tmp_path / "said").open("rb") as said:
        while run.speak_to_nobody(Mock(reading=said.fileno())):
            pass
    run.discard()

    assert run.stopped is stopped


class Busy:
    """A box whose first runs end undecided."""

    def __init__(self, *outcomes):
        self.ends = list(outcomes)

    def run(self):
        ended, decided = self.ends.pop(0)
        return (Outcome(ended, 0, 1, 1, None, Blob.of(b"3"), b"", {}, time.monotonic(), decided=decided),)


UNDECIDED, STARVED = (Ended.CPU, False), (Ended.STARVED, False)


@pytest.mark.parametrize(
    ("ends", "ended", "runs"),
    [
        ([(Ended.CPU, True)], Ended.CPU, 1),
        ([UNDECIDED, (Ended.EXITED, True)], Ended.EXITED, 2),
        ([STARVED, STARVED, (Ended.EXITED, True)], Ended.EXITED, 3),
        ([UNDECIDED, UNDECIDED, UNDECIDED], Ended.CPU, 3),
    ],
)
def test_only_a_run_that_the_machine_left_undecided_is_repeated(ends, ended, runs):
    sandbox = Busy(*ends)
    (outcome,) = until_decided(sandbox.run)

    assert (outcome.ended, runs) == (ended, len(ends) - len(sandbox.ends))
    outcome.close()


def test_a_run_that_hardly_ever_got_a_processor_is_the_machines_fault_and_no_verdict():
    with pytest.raises(InfrastructureFailure, match="machine overloaded"):
        until_decided(Busy(UNDECIDED, STARVED, STARVED).run)


def test_a_starved_compiler_does_not_hold_its_runner_again():
    with pytest.raises(InfrastructureFailure, match="machine overloaded"):
        until_decided(Busy(STARVED, (Ended.EXITED, True)).run, is_long=True)


def test_a_dialogue_is_repeated_if_one_side_was_left_undecided():
    program = Busy((Ended.EXITED, True), (Ended.EXITED, True))
    interactor = Busy(STARVED, (Ended.EXITED, True))

    outcomes = until_decided(lambda: program.run() + interactor.run())

    assert [outcome.ended for outcome in outcomes] == [Ended.EXITED, Ended.EXITED]
    for outcome in outcomes:
        outcome.close()


def test_an_old_bubblewrap_is_refused(monkeypatch):
    monkeypatch.setattr(selftest, "bwrap_version", lambda _: (0, 7, 1))
    with pytest.raises(Unavailable, match="too old"):
        selftest.prove(BwrapBox("bwrap", None, "x", None))


STATUS = "Seccomp:\t2\nNoNewPrivs:\t1\nCapEff:\t0000000000000000\nCapBnd:\t0000000000000000\n"
STATUS += "".join(f"{name}:\t0000000000000000\n" for name in ("CapPrm", "CapInh", "CapAmb"))


@pytest.mark.parametrize(
    ("before", "after"),
    [
        ("Seccomp:\t2", "Seccomp:\t0"),
        ("NoNewPrivs:\t1", "NoNewPrivs:\t0"),
        ("CapEff:\t0000000000000000", "CapEff:\t00000000a80425fb"),
        ("CapPrm:", "WRITABLE\nCapPrm:"),
    ],
)
def test_the_self_test_sees_every_promise_that_is_not_kept(before, after):
    assert selftest._wrongs(STATUS) == []
    assert len(selftest._wrongs(STATUS.replace(before, after))) == 1


def test_a_machine_where_bubblewrap_does_nothing_is_refused(tmp_path):
    needs.open_files()
    broken = tmp_path / "bwrap"
    broken.write_text(
        "#!/bin/sh\n[ \"$1\" = --version ] && echo bubblewrap 0.8.0 && exit 0\necho 'bwrap: no namespaces here' >&2; exit 1\n"
    )
    broken.chmod(0o755)
    with pytest.raises(Unavailable, match="no namespaces here"):
        selftest.prove(BwrapBox(str(broken), Hierarchy2(tmp_path), "x", None))


@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_slow_machine_is_told_that_it_is_slow(sandbox, monkeypatch):
    monkeypatch.setattr(selftest, "PROBE", Limits(cpu_ms=1, memory_bytes=1 << 30, output_bytes=1 << 30))
    with pytest.raises(Unavailable, match="too slow") as refusal:
        selftest._prove_memory(sandbox)

    assert "memory" not in refusal.value.remedy


@pytest.mark.exhaustive
@pytest.mark.each_user
@pytest.mark.sandbox
def test_a_memory_limit_that_does_not_hold_is_blamed_on_the_control_group(sandbox, monkeypatch):
    monkeypatch.setattr(selftest, "PROBE", Limits(cpu_ms=30_000, memory_bytes=1 << 30, output_bytes=1 << 20))
    with pytest.raises(Unavailable) as refusal:
        selftest._prove_memory(sandbox)

    assert refusal.value.remedy == "enable the kernel's memory control group"
