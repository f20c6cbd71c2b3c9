"""A real runner with less memory than a problem allows judges whatever fits."""

import pytest

from judging import queue
from judging.models import LeaseToken
from tests.support.harness.patience import until
from tests.support.jobs import ledger
from tests.support.jobs.machines import alerts, send
from tests.support.runner.judging import WITH_FOUR_CORES
from tests.support.scenes.runs import ADD, SUM
from tests.system.kill.machines import most_failures_of_a_job, sandboxed, verdicts

pytestmark = [pytest.mark.languages("python3", "c"), pytest.mark.exhaustive]
MIB = 1 << 20
NO_VERDICT = ""
ENDLESS = "kept = []\nwhile True: kept.append(b'x' * 10**7 + bytes(len(kept)))"
IN_FILES = "for name in range(9999): open(f'/dev/shm/{name}', 'wb').write(bytes(1 << 20))"
JAVA = """public class Main { public static void main(String[] arguments) {
    var in = new java.util.Scanner(System.in);
    System.out.println(in.nextInt() + in.nextInt());
} }"""
LARGE_FILE = """#include <stdio.h>
char kept[%d << 20] = {1};
int main(void) { int a, b; scanf("%%d %%d", &a, &b); printf("%%d", a + b); }"""


def holding(mib):
    return f"import time\nkept = b'x' * ({mib} << 20)\ntime.sleep(0.5)\n{ADD}"


@pytest.fixture
def task(lesson):
    """It names no memory limit, so it allows 2 GiB."""
    settings = SUM["problem.yaml"].replace("time_limit: 1", "time_limit: 10, output: 256")
    return lesson.add(SUM | {"problem.yaml": settings})


@pytest.fixture
def small(group, machine):
    group.limit("memory", 400 * MIB)
    started = sandboxed(machine, "small")
    started.program = ["-c", WITH_FOUR_CORES]
    group.contain(started, "--workers", "2")
    yield started
    assert started.process.poll() is None
    assert (started.row.fault, started.row.withdrawn) == ("", [])
    assert most_failures_of_a_job() == 0


@pytest.mark.languages("java")
def test_what_fits_has_its_true_verdict(small, task):
    sent = [send(task, source=source) for source in (ADD, "print(0)", "1 / 0", "1 +")]
    sent.append(send(task, "java", JAVA, "Main.java"))

    assert verdicts(*sent) == ["Accepted", "Wrong answer", "Runtime error", "Compilation error", "Accepted"]
    assert alerts() == []


def test_programs_that_fit_only_one_at_a_time_are_tried_alone(small, task):
    assert verdicts(*(send(task, source=holding(220)) for _ in range(2))) == ["Accepted"] * 2


def test_nothing_that_a_team_sends_stops_the_runner_or_another_submission(small, task):
    floods = "import sys\nkept = b'x' * (150 << 20)\nwhile True: sys.stdout.buffer.write(bytes(1 << 20))"
    greedy, right = [], []
    for source in (ENDLESS, IN_FILES, floods):
        greedy += [send(task, source=source), send(task, source=source)]
        right.append(send(task))
    greedy.append(send(task, "c", '#include "/dev/zero"', "main.c"))
    greedy.append(send(task, "c", LARGE_FILE % 200, "main.c"))
    right += [send(task, "c", LARGE_FILE % 80, "main.c"), send(task)]

    assert set(verdicts(*right)) == {"Accepted"}
    assert set(verdicts(*greedy)) == {NO_VERDICT}
    (alert,) = alerts()
    assert "too little memory for 8 jobs" in alert
    ledger.equal()


def test_only_the_job_that_does_not_fit_waits_for_a_larger_runner(small, task, machine):
    large = sandboxed(machine, "large").start()
    queue.pause_runner(large.row.id, reason="The small one goes first.")
    too_large = send(task, source=holding(500))
    until(LeaseToken.objects.exclude(needs_mib=None).exists)

    assert verdicts(send(task)) == ["Accepted"]
    queue.resume_runner(large.row.id)
    assert verdicts(too_large) == ["Accepted"]


def test_a_checker_that_does_not_fit_gives_no_verdict(small, lesson):
    task = lesson.add(SUM | {"output_validator/check.py": "kept = b'x' * (500 << 20)\nexit(42)"})

    assert verdicts(send(task, source="import os\nos.write(1, b'\\xff')")) == [NO_VERDICT]
    assert LeaseToken.objects.get().needs_mib
