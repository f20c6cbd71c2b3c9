"""Real runners under lower limits than a problem's: a program gets its true verdict, or waits."""

import os
import random

import pytest

from judging.models import LeaseToken
from runners.models import Runner
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.machines import alerts, send
from tests.support.scenes.runs import SUM
from tests.system.kill.machines import most_failures_of_a_job, sandboxed, verdicts

pytestmark = [pytest.mark.languages("python3", "c"), pytest.mark.exhaustive]
MIB = 1 << 20
GREEDY = """
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>
static int deep(int n) { volatile char pad[1000]; pad[0] = 0; return n ? deep(n - 1) + pad[0] : 0; }
static void *waits(void *nothing) { pause(); return nothing; }
int main(void) {
    int a, b, failed = deep(60000);
    failed |= setrlimit(RLIMIT_STACK, &(struct rlimit){RLIM_INFINITY, RLIM_INFINITY});
    char *volatile memory = malloc(120 << 20);
    memset(memory, 1, 120 << 20);
    failed |= mlock(memory, 40000);
    failed |= write(open("file", O_CREAT | O_WRONLY, 0600), memory, 5 << 20) != 5 << 20;
    for (int i = 0; i < 3000; i++) failed |= dup(0) < 0;
    for (int i = 0; i < 100; i++) failed |= pthread_create(&(pthread_t){0}, 0, waits, 0);
    for (int i = 0; i < 500; i++) failed |= timer_create(1, 0, &(timer_t){0});
    scanf("%%d %%d", &a, &b);
    printf("%%d\\n", failed ? -1 : %s);
}
"""
"""Uses most of everything that a problem with 256 MiB allows."""
RIGHT, WRONG = GREEDY % "a + b", GREEDY % "a - b"
TRUE_VERDICTS = ["Accepted", "Wrong answer"]

LOWERED = {
    "as": (2000 * MIB, 4000 * MIB),
    "core": (0, 1),
    "cpu": (60, 80),
    "data": (1000 * MIB, 2000 * MIB),
    "fsize": (1 * MIB, 4 * MIB),
    "locks": (0, 1),
    "memlock": (0, 30_000),
    "msgqueue": (0, 1),
    "nofile": (22, 2000),
    "nproc": (20, 90),
    "rss": (1 * MIB, 8 * MIB),
    "rttime": (1, 100),
    "sigpending": (10, 400),
    "stack": (8 * MIB, 50 * MIB),
}
"""For each option of prlimit, the range from which a limit is drawn."""


def problem(lesson, slug, memory_mib):
    settings = SUM["problem.yaml"].replace("time_limit: 1", f"time_limit: 3, memory: {memory_mib}")
    return lesson.add(SUM | {"problem.yaml": settings}, slug)


def both(task):
    return [send(task, "c", source, "main.c") for source in (RIGHT, WRONG)]


def has_judged_or_refused(limited, receipts):
    ended = LeaseToken.objects.filter(job__in=[each.job for each in receipts]).exclude(ended_at=None)
    return ended.count() >= len(receipts) or limited.row.fault


def started(limited, *options):
    limited.start(*options)
    limited.withdrawn_at_start = limited.row.withdrawn
    return limited


@pytest.mark.parametrize("limit", LOWERED)
def test_under_each_lowered_hard_limit_programs_get_their_true_verdicts_or_wait(lesson, machine, limit):
    limited = sandboxed(machine, "limited")
    limited.launcher = ["prlimit", f"--{limit}={random.Random(limit).randint(*LOWERED[limit])}"]
    # Without an approved larger runner, a job that lacks stack would fail instead of waiting.
    factories.box(problem_types=["icpc@1"])
    Runner.objects.update(room_mib=4096)
    started(limited)
    receipts = both(problem(lesson, "B", 256))

    until(lambda: has_judged_or_refused(limited, receipts), 120)
    sandboxed(machine, "sound").start()

    assert verdicts(*receipts) == TRUE_VERDICTS
    assert most_failures_of_a_job() == 0


def test_a_runner_raises_its_soft_limits(lesson, machine):
    limited = sandboxed(machine, "limited")
    limited.launcher = ["prlimit", *(f"--{limit}={most}:" for limit, (_, most) in LOWERED.items())]
    limited.start()

    assert verdicts(*both(problem(lesson, "B", 256))) == TRUE_VERDICTS
    assert most_failures_of_a_job() == 0


def test_a_runner_with_a_low_stack_limit_judges_the_programs_that_fit(lesson, machine):
    limited = sandboxed(machine, "limited")
    # Without the capability, root cannot raise it either.
    unprivileged = ["setpriv", "--bounding-set=-sys_resource"] if os.geteuid() == 0 else []
    limited.launcher = [*unprivileged, "prlimit", f"--stack={300 * MIB}"]
    limited.start()

    task = problem(lesson, "C", 512)
    deep = send(task, "c", RIGHT.replace("deep(60000)", "deep(350000)"), "main.c")

    assert verdicts(deep, *both(task)) == ["", *TRUE_VERDICTS]
    assert limited.row.room_mib == 300


@pytest.mark.parametrize(("resource", "most"), [("pids", 12), ("pids", 100), ("memory", 36 * MIB)])
def test_a_lone_runner_in_a_small_group_says_so_and_goes_on_after_the_repair(group, lesson, machine, resource, most):
    group.limit(resource, most)
    limited = started(sandboxed(machine, "limited"), "--cgroup", group.name)
    receipts = both(problem(lesson, "B", 256))

    until(lambda: has_judged_or_refused(limited, receipts), 120)
    assert any("limited" in words and group.name in words for words in alerts())
    group.limit(resource, None)

    assert verdicts(*receipts) == TRUE_VERDICTS
    assert most_failures_of_a_job() == 0
    until(lambda: not alerts())


def test_no_program_makes_a_runner_unwell(group, lesson, machine):
    group.limit("pids", 150)
    group.limit("memory", 300 * MIB)
    hall = started(sandboxed(machine, "hall-1"), "--cgroup", group.name)
    task = problem(lesson, "B", 256)
    sources = {
        "import os\nwhile True: os.fork()": {"Runtime error", "Memory limit exceeded", "Time limit exceeded"},
        "kept = [b'x' * 10**7 + bytes(n) for n in range(99)]": {"Memory limit exceeded"},
        "import os\nos.kill(os.getpid(), 9)": {"Runtime error"},
        "import os\nos.kill(os.getpid(), 19)": {"Time limit exceeded"},
    }

    for source, possible in sources.items():
        assert verdicts(send(task, source=source))[0] in possible
    assert (hall.row.fault, hall.row.withdrawn) == ("", hall.withdrawn_at_start)
    assert most_failures_of_a_job() == 0
