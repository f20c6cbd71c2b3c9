"""Real runners under lower limits than a problem's: a program gets its true verdict, or waits."""

import os
import random
from pathlib import Path

import pytest

from judging.models import Job, Result
from runners.agent.sandbox import cgroup
from runners.agent.sandbox.hierarchy import find_hierarchy
from tests.support import needs
from tests.support.machines import alerts, send
from tests.support.patience import until
from tests.support.runs import SUM
from tests.system.kill.machines import most_failures_of_a_job, verdicts

pytestmark = [pytest.mark.slow, pytest.mark.server, pytest.mark.languages("python3", "c")]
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


def sandboxed(machine, name):
    needs.sandbox()
    made = machine(name)
    made.options = []
    return made


def has_judged_or_refused(limited, receipts):
    is_done = Result.objects.filter(job__in=[each.job for each in receipts]).count() == len(receipts)
    return is_done or limited.row.fault or limited.row.withdrawn != limited.withdrawn_at_start


def started(limited, *options):
    limited.start(*options)
    limited.withdrawn_at_start = limited.row.withdrawn
    return limited


@pytest.mark.parametrize("limit", LOWERED)
def test_under_each_lowered_hard_limit_programs_get_their_true_verdicts_or_wait(lesson, machine, limit):
    limited = sandboxed(machine, "limited")
    limited.launcher = ["prlimit", f"--{limit}={random.Random(limit).randint(*LOWERED[limit])}"]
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


def test_a_runner_with_a_low_stack_limit_judges_the_problems_that_fit(lesson, machine):
    limited = sandboxed(machine, "limited")
    # Without the capability, root cannot raise it either.
    unprivileged = ["setpriv", "--bounding-set=-sys_resource"] if os.geteuid() == 0 else []
    limited.launcher = [*unprivileged, "prlimit", f"--stack={300 * MIB}"]
    limited.start()

    waiting = both(problem(lesson, "C", 512))

    assert verdicts(*both(problem(lesson, "B", 256))) == TRUE_VERDICTS
    assert Job.objects.filter(id__in=[each.job for each in waiting], state="queued").count() == 2
    assert any("limited" in words and "LimitSTACK" in words for words in alerts())


@pytest.fixture
def group():
    """A control group for a runner's runs. `group.limit("pids", 12)` lowers a limit, and None lifts it."""
    needs.sandbox()
    if os.geteuid() != 0:
        pytest.skip("needs root, to make a control group")
    made = Group(f"assize-test-{os.getpid()}")
    yield made
    for folder in made.folders:
        for inner in (path for path in folder.iterdir() if path.is_dir()):
            until(lambda inner=inner: not cgroup.read_pids(inner))
            inner.rmdir()
        folder.rmdir()


class Group:
    FILES = {"pids": ("pids.max",), "memory": ("memory.max", "memory.limit_in_bytes")}

    def __init__(self, name):
        self.name = name
        hierarchy = find_hierarchy(name)
        hierarchy.prepare()
        self.folders = hierarchy.folders

    def limit(self, resource, most):
        paths = [Path(folder, name) for folder in self.folders for name in self.FILES[resource]]
        (path,) = filter(Path.exists, paths)
        unlimited = -1 if path.name.endswith("_bytes") else "max"
        path.write_text(str(most or unlimited))


@pytest.mark.parametrize(("resource", "most"), [("pids", 12), ("pids", 100), ("memory", 150 * MIB)])
def test_a_lone_runner_in_a_small_group_says_so_and_goes_on_after_the_repair(group, lesson, machine, resource, most):
    group.limit(resource, most)
    limited = started(sandboxed(machine, "limited"), "--cgroup", group.name)
    receipts = both(problem(lesson, "B", 256))

    until(lambda: has_judged_or_refused(limited, receipts), 120)
    assert any("limited" in words and group.name in words for words in alerts())
    if resource == "memory":
        assert verdicts(send(problem(lesson, "C", 64))) == ["Accepted"]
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
        "import os\nfor _ in range(20): os.fork()": {"Runtime error", "Memory limit exceeded", "Time limit exceeded"},
        "kept = [b'x' * 10**7 + bytes(n) for n in range(99)]": {"Memory limit exceeded"},
        "import os\nos.kill(os.getpid(), 9)": {"Runtime error"},
        "import os\nos.kill(os.getpid(), 19)": {"Time limit exceeded"},
    }

    for source, possible in sources.items():
        assert verdicts(send(task, source=source))[0] in possible
    assert (hall.row.fault, hall.row.withdrawn) == ("", hall.withdrawn_at_start)
    assert most_failures_of_a_job() == 0


def test_a_source_that_takes_all_memory_of_a_small_runner_holds_up_nobody_else(group, lesson, machine):
    group.limit("memory", 500 * MIB)
    hall = started(sandboxed(machine, "hall-1"), "--cgroup", group.name)
    task = problem(lesson, "B", 256)

    endless = send(task, "c", '#include "/dev/zero"', "main.c")
    until(lambda: most_failures_of_a_job() or Result.objects.filter(job=endless.job).exists(), 120)

    assert verdicts(send(task)) == ["Accepted"]
    assert hall.row.withdrawn == hall.withdrawn_at_start
