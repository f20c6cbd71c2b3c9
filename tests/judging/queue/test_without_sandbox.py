"""A runner without a sandbox gets only the jury's own programs and trial runs."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.importing.contest_copy import copy_contest
from contests.models import Activity
from judging import queue
from judging.alerts.current import current_alerts
from judging.capacity import waits
from judging.models import Job, Lane
from judging.queue.claim import waits_for
from runners.models import Runner
from tests import factories
from tests.support.jobs.pool_steps import UNSAFE
from tests.support.scenes.runs import ADD

WHY = "A runner without a sandbox judges no team, except in a trial run. Start laptop without --unsafe."


@pytest.fixture
def laptop(lesson):
    Runner.objects.update(name="laptop", machine=UNSAFE)
    return lesson.runner.box.id


def send(lesson, **more):
    problem = lesson.problem
    return factories.submission(factories.Work(problem.problem, problem.problem.versions.get(), problem.lane), **more).job


def mark(lesson, *, is_trial):
    Activity.objects.filter(id=lesson.contest.id).update(demo=is_trial)


@pytest.mark.parametrize("claim", [queue.claim, queue.claim_on_channel])
def test_a_team_waits_and_the_jury_does_not(lesson, laptop, claim):
    of_team = send(lesson, author=lesson.ada.id)
    of_jury = send(lesson)

    assert claim(laptop).row.id == of_jury
    assert claim(laptop) is queue.Nothing.WANT_OF_WORK
    assert [why.words for why in waits.why(Job.objects.filter(id=of_team))[of_team]] == [WHY]
    assert [alert.cause for alert in current_alerts() if alert.red and alert.stops_contest] == [WHY]

    Runner.objects.update(machine='{"isolated":true}')
    assert claim(laptop).row.id == of_team


def test_a_teams_run_waits_too_although_it_has_no_author(lesson, laptop):
    mark(lesson, is_trial=True)
    lesson.start(ADD)

    mark(lesson, is_trial=False)
    assert queue.claim(laptop) is queue.Nothing.WANT_OF_WORK
    mark(lesson, is_trial=True)
    assert queue.claim(laptop).row.id == Job.objects.get().id


def test_it_judges_a_trial_run_but_no_copy_of_one(lesson, laptop):
    job = send(lesson, author=lesson.ada.id)
    mark(lesson, is_trial=True)
    copy = copy_contest(lesson.contest, title="Real", start=database_now() + timedelta(days=1), with_pools=True)

    assert queue.claim(laptop).row.id == job
    assert not copy.demo
    assert not Lane.objects.get(assignment__round__activity=copy).is_trial


@pytest.mark.django_db(transaction=True)
def test_it_does_not_use_up_the_wake_of_a_runner_with_a_sandbox():
    runners = [factories.RunnerFactory(machine=machine) for machine in (UNSAFE, "")]

    one, other = (waits_for(runner, queue.Nothing.WANT_OF_WORK) for runner in runners)

    assert one.abilities != other.abilities
