"""The only runner generates tests, gives way to a submission and a run, and is killed at that. Another finishes all of it."""

import subprocess
import sys
from contextlib import ExitStack
from datetime import timedelta
from itertools import pairwise

import pytest

from config.launcher import launch
from contests.models import Assignment
from judging import queue
from judging.models import Job, ProblemVersion, Result, present_version
from runners.agent.client.finished import Finished
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from runners.agent.running import RUN_TYPE
from runners.agent.worker.spool import Spool
from runners.models import Runner
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.harness.patience import until
from tests.support.harness.tasks import run_tasks
from tests.support.jobs.channel import OPERATOR, free_port, serving
from tests.support.jobs.ledger import equal
from tests.support.jobs.soundness import assert_sound
from tests.support.pages.reading import words
from tests.support.problems.dropping import drop
from tests.support.problems.standard_packages import GENERATOR, standard
from tests.support.scenes.runs import ADD

# It asks at every pause, so that the test need not wait for that.
AGENT = """
from runners.agent.worker import give_way
give_way.WORK_S = 0
from runners.agent.__main__ import run
run()
"""
AT_GATE = """
import pathlib, sys, time
gates = pathlib.Path({folder!r})
(gates / "{name}-reached").touch()
while not (gates / "{name}-open").exists():
    time.sleep(0.02)
"""


class Gates:
    """Programs wait at a gate until the test opens it."""

    def __init__(self, folder):
        self._folder = folder

    def before(self, name, program):
        return AT_GATE.format(folder=str(self._folder), name=name) + program

    def wait_at(self, name):
        until((self._folder / f"{name}-reached").exists, 120)

    def open(self, name):
        (self._folder / f"{name}-open").touch()


@pytest.fixture
def gates(tmp_path):
    made = Gates(tmp_path)
    yield made
    for name in ("generator", "run"):
        made.open(name)


@pytest.fixture
def start(movable_clock, clock, without_sandbox, tmp_path):
    """`start(name, transport)`: an approved runner with one worker, at a served site."""
    with ExitStack() as stack:
        site = stack.enter_context(serving(port=free_port()))

        def started(name, transport):
            key = tmp_path / f"{name}.key"
            options = ["--server", site.http(""), "--state", str(tmp_path / name), "--name", name, "--unsafe", "--workers", "1"]
            if transport == "channel":
                options += ["--transport", "channel", "--channel-key", str(key)]
            log = stack.enter_context((tmp_path / f"{name}.log").open("ab"))
            agent = subprocess.Popen([sys.executable, "-c", AGENT, "run", *options], cwd=launch.PROJECT, stdout=log, stderr=log)
            stack.callback(agent.wait)
            stack.callback(agent.kill)
            until(Runner.objects.filter(name=name).exists)
            runner = Runner.objects.get(name=name).id
            queue.approve(runner)
            key.write_text(queue.replace_channel_key(runner, by=OPERATOR))
            return agent

        yield started


def send(task):
    work = factories.Work(task.problem, present_version(task), task.lane)
    return factories.submission(work, source=factories.stored_file(ADD.encode()), props='{"language":"python3"}').submission


def verdicts(submission):
    return list(Result.objects.filter(submission=submission).values_list("verdict", flat=True))


@first_in_gate("transport", ["rest", "channel"])
def test_nothing_is_lost_stuck_or_judged_twice(lesson, gates, start, clock, monkeypatch, *, transport):
    monkeypatch.setattr("contests.features.runs.limits.LIMITS.run_wait", timedelta(hours=1))
    teacher = factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))
    drop(teacher, lesson.contest, other=standard() | {"files/gen.py": gates.before("generator", GENERATOR)})
    lacking = Assignment.objects.exclude(id=lesson.problem.id).get()
    queue.sweep()
    first = start("first", transport)
    gates.wait_at("generator")
    ready = send(lesson.problem)
    run = lesson.start(gates.before("run", ADD))

    gates.open("generator")
    gates.wait_at("run")
    assert verdicts(ready) == ["Accepted"]
    held = Job.objects.filter(state="running", runner__name="first")
    assert set(held.values_list("lane__problem_type", "fence")) == {(GENERATING_TYPE, 1), (RUN_TYPE, 1)}
    first.kill()
    first.wait()

    gates.open("run")
    waiting = send(lacking)
    clock.forward(seconds=101)
    start("second", "rest")

    def is_done():
        queue.sweep()
        run_tasks()
        return verdicts(waiting) and not Job.objects.filter(state__in=["queued", "running"]).exists()

    until(is_done, 120, pause=0.2)
    assert (verdicts(ready), verdicts(waiting)) == (["Accepted"], ["Accepted"])
    assert "Sample 2" in words(lesson.read(run))
    assert ProblemVersion.objects.filter(problem=lacking.problem).count() == 2
    # The generated tests are then tried with the problem's own solution, which may still be going on.
    assert Result.objects.filter(submission__lane__verification=None).count() == 4
    assert Job.objects.filter(state="completed", submission__lane__verification=None).count() == 4
    for job in Job.objects.all():
        assert all(one.ended_at <= other.claimed_at for one, other in pairwise(job.leases.all()))
    assert_sound()
    equal()


@pytest.mark.exhaustive
@pytest.mark.parametrize("transport", ["rest", "channel"])
def test_a_kept_result_of_a_job_that_was_given_way_to_counts_after_a_restart(lesson, start, tmp_path, transport):
    agent = start("first", transport)
    agent.kill()
    agent.wait()
    submission = send(lesson.problem)
    # A job to which another gave way is held over REST, whichever transport its runner has.
    held = queue.claim(Runner.objects.get(name="first").id).row
    kept = Finished(str(held.id), str(held.token), {"verdict": "Wrong answer"}, {})
    Spool(tmp_path / "first" / "spool").open().put(kept)

    start("first", transport)

    until(lambda: verdicts(submission))
    assert (verdicts(submission), Job.objects.get().deliveries) == (["Wrong answer"], 1)
