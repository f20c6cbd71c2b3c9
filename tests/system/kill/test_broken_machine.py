"""Real runners whose machines break, against a real server: no verdict is lost or wrong, and the repair needs no click."""

import os
import shutil
import subprocess
from contextlib import ExitStack
from pathlib import Path

import pytest

from judging import queue
from judging.models import Job, LeaseToken, Result
from runners.models import Runner
from tests.support.harness import needs
from tests.support.harness.patience import until
from tests.support.jobs.channel import serving
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.ledger import equal
from tests.support.jobs.machines import send
from tests.support.scenes.runs import ADD, SUM
from tests.support.services.alert_receiver import receiving
from tests.system.kill.machines import Machine, most_failures_of_a_job, verdicts

pytestmark = [pytest.mark.languages("python3", "c"), pytest.mark.exhaustive]
ADD_IN_C = '#include <stdio.h>\nint main(void) { int a, b; scanf("%d %d", &a, &b); printf("%d\\n", a + b); }\n'
VALIDATOR = "output_validator/check"
BALLAST = {"attachments/large.txt": "A tiny package can fit on a full disk.\n" * 10_000}


def moving(path):
    away = path.with_name("away")
    return lambda: path.rename(away), lambda: away.rename(path)


def full_disk(machine):
    machine.cache.mkdir()
    if subprocess.run(["mount", "-t", "tmpfs", "-o", "size=8m", "tmpfs", machine.cache], check=False).returncode:
        pytest.skip("needs root, to mount a small disk")
    machine._stack.callback(subprocess.run, ["umount", "--lazy", machine.cache], check=False)
    filler = machine.cache / "filler"

    def fill():
        with pytest.raises(OSError, match="No space left"):
            filler.write_bytes(bytes(9 << 20))

    return fill, filler.unlink


def unwritable_cache(machine):
    def replace_by_file():
        shutil.rmtree(machine.cache)
        machine.cache.touch()

    return replace_by_file, machine.cache.unlink


def deleted_compiler(machine):
    return moving(machine.own_python()[0])


def damaged_compiler(machine):
    return moving(machine.own_python()[1])


def broken_sandbox(machine):
    needs.sandbox()
    bwrap = Path(shutil.copy(shutil.which(os.environ.get("ASSIZE_BWRAP") or "bwrap"), machine.folder))
    machine.environment["ASSIZE_BWRAP"] = str(bwrap)
    machine.options = []
    return lambda: bwrap.chmod(0), lambda: bwrap.chmod(0o755)


def has_told(machine):
    return bool(machine.row.fault or "python3" in machine.row.broken_languages)


@pytest.mark.parametrize("fault", [full_disk, unwritable_cache, deleted_compiler, damaged_compiler, broken_sandbox])
def test_a_broken_machine_costs_no_verdict_alone_or_beside_a_sound_one(lesson, machine, fault):
    broken = machine("broken")
    spoil, repair = fault(broken)
    broken.start()
    # Whatever it keeps from sound times must not hide the fault.
    assert verdicts(send(lesson.problem), send(lesson.problem, source="def")) == ["Accepted", "Compilation error"]
    fresh = lesson.add(SUM | BALLAST | {"statement/problem.en.txt": "Another package.\n"})

    spoil()
    alone = [send(fresh) for _ in range(3)]
    until(lambda: has_told(broken))
    assert not Result.objects.filter(job__in=[each.job for each in alone]).exists()
    repair()
    assert verdicts(*alone) == ["Accepted"] * 3

    spoil()
    fresh = lesson.add(SUM | BALLAST | {"statement/problem.en.txt": "A third package.\n"}, "C")
    beside = [send(fresh) for _ in range(3)]
    until(lambda: has_told(broken))
    machine("sound").start()
    assert verdicts(*beside) == ["Accepted"] * 3
    assert most_failures_of_a_job() <= 1
    equal()


@pytest.mark.parametrize("fault", [unwritable_cache, broken_sandbox])
def test_a_member_that_is_broken_from_its_start_says_why_and_claims_nothing(lesson, machine, fault):
    member = machine("member")
    spoil, repair = fault(member)
    member.cache.mkdir()
    (member.folder / "token").write_text(Fleet.add().token)
    spoil()
    waiting = send(lesson.problem)

    member.start("--fleet-token", str(member.folder / "token"), "--transport", "channel")
    assert member.row.fault
    repair()

    assert verdicts(waiting) == ["Accepted"]
    assert LeaseToken.objects.count() == 1
    assert "3." in Result.objects.get().compiler


def test_a_broken_compiler_withdraws_its_language_and_the_problems_that_need_it(lesson, machine):
    hall = machine("hall-1")
    spoil, repair = damaged_compiler(hall)
    checked = lesson.add(SUM | {f"{VALIDATOR}.py": "import sys\nsys.exit(42)\n"})
    hall.start()
    assert verdicts(send(checked, "c", ADD_IN_C, "main.c")) == ["Accepted"]

    spoil()
    waiting = [send(checked, "c", ADD_IN_C, "main.c"), send(lesson.problem, source=ADD)]
    assert verdicts(send(lesson.problem, "c", ADD_IN_C, "main.c")) == ["Accepted"]
    assert Job.objects.filter(state="queued").count() == 2

    repair()
    assert verdicts(*waiting) == ["Accepted", "Accepted"]
    assert most_failures_of_a_job() == 1


@pytest.mark.parametrize("validator", ["raise SystemExit(7)\n", "this does not compile\n"])
def test_a_package_that_breaks_every_runner_ends_at_the_cap_and_stops_none(lesson, machine, validator):
    hall = machine("hall-1").start()
    doomed = send(lesson.add(SUM | {f"{VALIDATOR}.py": validator}))

    verdicts(doomed)

    assert Job.objects.values_list("state", "deliveries").get(id=doomed.job) == ("failed", 5)
    assert verdicts(send(lesson.problem)) == ["Accepted"]
    assert (hall.row.fault, hall.row.paused_at, "python3" in hall.row.withdrawn) == ("", None, False)


def test_a_cache_that_a_power_cut_has_damaged_costs_no_lease(lesson, machine):
    hall = machine("hall-1").start()
    assert verdicts(send(lesson.problem, source="1 / 0")) == ["Runtime error"]
    for path in hall.cache.glob("entries/program-*/program.json"):
        path.write_text("")

    assert verdicts(send(lesson.problem, source="2 / 0")) == ["Runtime error"]
    for path in hall.cache.glob("entries/package-*/notes.json"):
        path.write_text("")

    assert verdicts(send(lesson.problem)) == ["Accepted"]
    assert most_failures_of_a_job() == 0


def test_a_runner_declares_versions_workers_and_speed(lesson, machine):
    hall = machine("hall-1").start()

    until(lambda: hall.row.speed_ms and "python3" in hall.row.versions, 120, pause=0.2)

    assert hall.row.versions["c17"].startswith("gcc ")
    assert hall.row.workers == 1


def test_an_idle_member_ends_by_itself_but_not_during_a_job(lesson, machine):
    member, fleet = machine("member"), Fleet.add()
    (member.folder / "token").write_text(fleet.token)
    # On a busy machine, the first claim lands many seconds after the start.
    idle_s = 20
    problem = lesson.add(SUM | {"problem.yaml": SUM["problem.yaml"].replace("1}", "19}")})
    # Its three tests take longer than the member may be idle.
    slow = send(problem, source=f"import time\ntime.sleep({idle_s / 2})\n{ADD}")

    member.start("--fleet-token", str(member.folder / "token"), "--exit-when-idle", str(idle_s))

    assert member.process.wait(150) == 0
    assert verdicts(slow) == ["Accepted"]
    assert (LeaseToken.objects.count(), fleet.row.members.count()) == (1, 0)


@pytest.mark.timeout(600)
@pytest.mark.sandbox
def test_two_servers_send_one_message_for_a_killed_runner_and_none_for_a_restart(lesson):
    Runner.objects.all().delete()
    with ExitStack() as stack:
        receiver = stack.enter_context(receiving())
        settings = {"ASSIZE_TICKER_SECONDS": "5", "ASSIZE_ALERT_URLS": receiver.url}
        hall = Machine(stack, stack.enter_context(serving(**settings)), "hall-1")
        # A runner without a sandbox would be an alert of its own.
        hall.options = []
        hall.start()
        stack.enter_context(serving(**settings))
        hall.stop()
        hall.start()
        assert verdicts(send(lesson.problem)) == ["Accepted"]

        hall.process.kill()
        until(lambda: receiver.messages, 180, pause=0.2)
        hall.start()
        until(lambda: len(receiver.messages) > 1, 180, pause=0.2)

    assert [message.partition(".")[0] for message in receiver.messages] == [
        "Programming 1 cannot be judged",
        "Resolved: Programming 1 is judged again",
    ]


def test_the_fault_of_a_copy_that_has_ended_no_longer_stops_its_original(lesson, machine):
    original = machine("hall-1").start()
    assert verdicts(send(lesson.problem)) == ["Accepted"]

    queue.describe_machine(original.row.id, machine='{"fault":"The disk of the copy is full."}')

    assert verdicts(send(lesson.problem)) == ["Accepted"]
    assert original.row.fault == ""


def test_a_runner_for_one_job_ends_after_it_and_leaves_the_next(lesson, machine):
    problem, fresh = lesson.add(SUM), machine("fresh")
    first = send(problem)
    send(problem)

    fresh.start("--max-jobs", "1")

    assert fresh.process.wait(150) == 0
    assert verdicts(first) == ["Accepted"]
    assert LeaseToken.objects.count() == 1
