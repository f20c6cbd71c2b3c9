"""Second opinions by real runners in the sandbox, against a real server."""

import time
from contextlib import ExitStack

import pytest

from contests.models import Opinion, VerdictCheck
from judging.alerts.current import current_alerts
from judging.models import Job
from tests import factories
from tests.support.harness.patience import until
from tests.support.jobs.channel import serving
from tests.support.scenes.runs import ADD, SUM
from tests.system.kill.machines import Machine, verdicts

pytestmark = pytest.mark.sandbox


@pytest.fixture
def machine(opinion_site, without_sandbox):
    with ExitStack() as stack:
        site = stack.enter_context(serving())

        def make(name):
            made = Machine(stack, site, name)
            made.options = []
            return made

        yield make


def send(opinion_site, source, problem=None):
    problem = problem or opinion_site.lesson.problem
    work = factories.Work(problem.problem, problem.problem.versions.get(), problem.lane)
    file = factories.stored_file(source.encode())
    return factories.submission(work, source=file, author=opinion_site.lesson.ada.id, props='{"language":"python3"}')


def headlines():
    return [alert.headline for alert in current_alerts() if alert.kind.name == "verdicts"]


@pytest.mark.exhaustive
@pytest.mark.timeout(800)
def test_two_sound_runners_find_the_one_wrong_verdict_of_a_third(opinion_site, machine):
    liar = opinion_site.runner("liar", lambda _: "Accepted", product="other")
    wrong = opinion_site.judged(liar, "print(0)")
    opinion_site.judged(liar, ADD)
    machine("hall-1").start()
    machine("hall-2").start()

    until(headlines, 700, pause=1)
    # The right verdict is checked by itself, and that may end later.
    until(VerdictCheck.objects.filter(finding="confirmed").exists, 60, pause=1)

    assert headlines() == ["liar gives wrong verdicts."]
    findings = VerdictCheck.objects.values_list("result__submission", "finding")
    assert {(sent == wrong.id, finding) for sent, finding in findings} == {(True, "decided"), (False, "confirmed")}


@pytest.mark.exhaustive
@pytest.mark.timeout(400)
def test_a_long_opinion_stops_for_a_job_and_does_not_keep_a_runner_from_exiting(opinion_site, machine):
    patient = opinion_site.lesson.add(SUM | {"problem.yaml": SUM["problem.yaml"].replace("time_limit: 1", "time_limit: 300")})
    opinion_site.judged(
        opinion_site.runner("other", lambda _: "Accepted", product="other"), "import time; time.sleep(800)", problem=patient
    )
    runner = machine("hall-1").start("--exit-when-idle", "20")
    until(VerdictCheck.objects.exists, 60)
    time.sleep(1)  # only to be inside the test; nothing below depends on it

    assert verdicts(send(opinion_site, ADD)) == ["Accepted"]
    assert runner.process.wait(120) == 0
    assert (Job.objects.count(), Opinion.objects.count()) == (2, 0)
