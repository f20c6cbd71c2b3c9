"""The memory that is left for programs, and failures that a lack of it can explain."""

import contextlib
from unittest import mock

import pytest

from runners.agent.engines.answers import opened
from runners.agent.errors import Interrupted, OutOfRoom
from runners.agent.sandbox import Ended, refusals, room
from runners.agent.sandbox.alone import Turns
from runners.agent.sandbox.cgroup import Group1, Group2
from runners.agent.sandbox.memfd import Blob, Capture
from runners.agent.sandbox.room import SPARE_BYTES, Room
from tests.support.runner.judging import PLAIN, never, packed

pytestmark = pytest.mark.quick

MIB = 1 << 20


@pytest.fixture
def pod(tmp_path, monkeypatch):
    monkeypatch.setattr(room, "machine_bytes", lambda _: 4000 * MIB)
    (tmp_path / "memory.stat").write_text(f"anon {40 * MIB}\nfile {300 * MIB}\nshmem {10 * MIB}\n")
    (tmp_path / "memory.max").write_text(str(512 * MIB))
    return tmp_path


def test_the_room_is_what_is_left_below_the_lowest_limit_above(pod):
    (pod / "memory.high").write_text(str(400 * MIB))
    left = Room((pod / "runs",))

    assert left.free() == 350 * MIB - SPARE_BYTES
    assert left.remedy() == f"Raise {pod}/memory.high."


def test_cgroup_v1_names_shared_memory_twice_and_it_counts_once(pod):
    (pod / "memory.stat").write_text(f"shmem {10 * MIB}\ntotal_rss {2 * MIB}\ntotal_shmem {10 * MIB}\n")

    assert Room((pod,)).free() == 500 * MIB - SPARE_BYTES


def test_other_work_crowds_the_room_and_does_not_change_its_usual_size(pod):
    left = Room((pod,))
    assert (left.usual(), left.is_crowded()) == (432 * MIB, False)

    (pod / "memory.stat").write_text(f"anon {400 * MIB}\n")

    assert (left.usual(), left.is_crowded()) == (432 * MIB, True)


def test_one_crowded_moment_never_becomes_the_usual_room(pod, monkeypatch):
    monkeypatch.setattr(room, "PERIOD_S", -1)
    left = Room((pod,))
    left.free()

    (pod / "memory.stat").write_text(f"anon {400 * MIB}\n")

    assert [left.usual(), left.usual()] == [432 * MIB, 88 * MIB]


def test_an_answer_that_does_not_fit_gives_its_memory_back(monkeypatch):
    sent = Blob.of(packed({"1.out": "0" * room.LARGE}))
    monkeypatch.setattr(Room, "free", lambda _: 0)
    spying = mock.patch.object(Capture, "discard", autospec=True, side_effect=Capture.discard)

    with contextlib.closing(sent), opened(sent) as answers, spying as discard, pytest.raises(OutOfRoom):
        answers.first(["1.out"], 64 * MIB)

    discard.assert_called_once()


def test_a_cancelled_wait_to_be_alone_holds_nobody_up():
    turns = Turns()
    with turns.run(never), pytest.raises(Interrupted), turns.alone(lambda: True):
        pytest.fail("it is not alone")

    with turns.alone(lambda: True), turns.run(lambda: True):
        pass


@pytest.mark.gate
@pytest.mark.sandbox
def test_a_program_that_outgrows_a_room_smaller_than_its_limit_gets_no_verdict(run, monkeypatch):
    monkeypatch.setattr(Room, "free", lambda _: 30 * MIB)
    monkeypatch.setattr(Room, "is_crowded", lambda _: False)

    with pytest.raises(OutOfRoom):
        run("kept = b'x' * (80 << 20)", cpu_ms=5000, memory=200 * MIB)


@pytest.mark.gate
@pytest.mark.sandbox
def test_a_slow_run_has_its_verdict_unless_it_filled_a_smaller_room(run, monkeypatch):
    monkeypatch.setattr(Room, "free", lambda _: 100 * MIB)
    monkeypatch.setattr(Room, "is_crowded", lambda _: False)
    assert run("while True: pass", cpu_ms=200, memory=200 * MIB).ended is Ended.CPU

    for group in (Group1, Group2):
        monkeypatch.setattr(group, "was_full", lambda _: True)
    assert run("print(1)", memory=200 * MIB).text == "1\n"
    with pytest.raises(OutOfRoom):
        run("while True: pass", cpu_ms=200, memory=200 * MIB)


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_run_that_is_alone_gets_most_of_the_spare(run, monkeypatch):
    monkeypatch.setattr(Room, "free", lambda _: 100 * MIB)
    monkeypatch.setattr(Room, "is_crowded", lambda _: False)

    assert run("kept = b'x' * (102 << 20)", cpu_ms=5000, memory=200 * MIB).status == 0


REFUSED = {
    "heap": ("c", "#include <stdlib.h>\nint main() { char *volatile all = malloc(SIZEL); return 0; }"),
    "static": ("c", "char all[SIZEL];\nint main() { return 0; }"),
    "thread": ("python3", "import threading\nthreading.Thread().start()"),
    "java": ("java", "public class Main { public static void main(String[] arguments) {} }"),
}


@pytest.fixture
def beyond_the_machine(package):
    if refusals.largest_request() > 1 << 38:
        pytest.skip("needs vm.overcommit_memory=0")
    return package(PLAIN.replace("67108864", str(2 * refusals.largest_request())))


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize("what", REFUSED)
def test_a_request_that_only_this_machine_refuses_gives_no_verdict(judge, beyond_the_machine, what):
    language, source = REFUSED[what]
    source = source.replace("SIZE", str(refusals.largest_request() + 100 * MIB))

    with pytest.raises(OutOfRoom):
        judge(beyond_the_machine, language, "", source)


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_another_crash_on_such_a_machine_has_its_verdict(judge, beyond_the_machine):
    source = "int main() { return *(volatile int *) 0; }"

    assert judge(beyond_the_machine, "c", "a.c", source).verdict == "Runtime error"
    assert judge(beyond_the_machine, "python3", "a.py", "[0] * 10**12").verdict == "Memory limit exceeded"
