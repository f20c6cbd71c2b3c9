"""An idle site's rounds are cheap, and still find new work in the very next round."""

import threading
from contextlib import closing, contextmanager
from datetime import timedelta
from unittest.mock import Mock

import pytest
from django.db import OperationalError, connection
from django.db.models.sql.compiler import SQLCompiler
from django.utils import timezone
from psycopg.errors import LockNotAvailable

from config.shared.registry import Every, Periodic
from contests.features.webhooks.sender import Sender
from contests.tasks.tables import rows
from contests.tasks.worker import Worker
from judging import queue
from judging.alerts.watch import note_alerts
from judging.models import Installation, Job, Maintenance, Problem
from judging.periodic import idle_steps, run
from judging.periodic.idle_steps import IdleSteps
from runners.models import Runner, RunnerState
from tests import factories
from tests.support.harness.sample_tasks import note_priority

pytestmark = pytest.mark.django_db(transaction=True)


@contextmanager
def counted():
    """Yield the list of the statements that this thread sends."""
    statements = []

    def note(execute, sql, *rest):
        statements.append(sql)
        return execute(sql, *rest)

    with connection.execute_wrapper(note):
        yield statements


@pytest.fixture
def sweep(clock, monkeypatch):
    """Run a server's next sweep, in this thread."""
    monkeypatch.setattr(run, "_run_aside", lambda steps, perform: (run._run(step, perform) for step in steps))

    def next_sweep():
        clock.forward(seconds=6)
        return queue.sweep_if_due(timedelta(seconds=5))

    return next_sweep


def test_an_idle_sweep_asks_once_for_all_steps_but_the_leases(hall_1, sweep):
    sweep()
    sweep()

    with counted() as statements:
        sweep()

    about_work = [sql for sql in statements if "judging_job" in sql]
    assert len(about_work) == 2
    # The others take the turn, and store the sweep and its steps.
    assert len([sql for sql in statements if "judge_now" in sql]) == 5


def test_a_look_for_alerts_builds_few_queries(hall_1, monkeypatch):
    queue.sweep()
    note_alerts()
    built = []
    as_sql = SQLCompiler.as_sql
    monkeypatch.setattr(SQLCompiler, "as_sql", lambda *args, **kwargs: built.append(1) or as_sql(*args, **kwargs))

    with counted() as statements:
        note_alerts()

    assert len(statements) <= 50
    assert len(built) <= 14


def test_the_search_for_webhooks_is_one_statement():
    with counted() as statements:
        Sender()._take_free()

    assert len(statements) == 1


def test_an_idle_worker_only_looks_and_beats():
    worker = Worker()
    for _ in range(3):
        worker._next_heartbeat = 0
        worker.step()
    worker._next_heartbeat = 0

    with counted() as statements:
        worker.step()

    assert len(statements) == 2


def test_a_new_task_wakes_an_idle_worker(tmp_path):
    def defer():
        note_priority.defer(folder=str(tmp_path))
        connection.close()

    worker = Worker()
    worker._listen()
    worker.step()
    assert worker._is_idle
    worker._next_heartbeat += 3600
    other = threading.Thread(target=defer)
    other.start()

    worker._rest()

    other.join()
    connection.close()  # no later test listens
    assert len(rows("SELECT id FROM procrastinate_jobs")) == 1


def test_the_next_sweep_finds_a_change_that_nothing_announced(sweep):
    factories.submission()
    runner = factories.box()
    factories.claimed(runner)
    sweep()
    sweep()

    Runner.objects.filter(id=runner.id).update(state=RunnerState.REVOKED, revoked_at=timezone.now())

    assert sweep().orphaned == 1


def test_the_next_sweep_finds_what_only_the_clock_has_changed(clock, sweep):
    factories.submission()
    factories.claimed(factories.box())
    queue.switch_maintenance(Maintenance.DRAINING, reason="an upgrade")
    sweep()
    sweep()
    assert Installation.read().level == Maintenance.DRAINING

    clock.forward(minutes=5)
    sweep()

    assert Installation.read().level == Maintenance.CLOSED


def step_that(work):
    return Periodic(Every.SWEEP, Mock(side_effect=work), "a step")


def sweep_of(*steps):
    of_sweep = IdleSteps()
    for step in steps:
        of_sweep.work(step)


def find_problems():
    return list(Problem.objects.filter(slug__startswith="it's 100%"))


def test_a_step_is_left_out_until_its_query_finds_a_row():
    step = step_that(find_problems)
    sweep_of(step)
    sweep_of(step)
    assert step.work.call_count == 1

    Problem.objects.create(slug="it's 100% new")
    sweep_of(step)
    sweep_of(step)

    assert step.work.call_count == 3


def test_work_that_an_earlier_step_makes_is_found_in_the_same_sweep():
    first, last = step_that(lambda: list(Job.objects.all())), step_that(find_problems)
    sweep_of(first, last)

    sweep_of(first, step_that(lambda: Problem.objects.create(slug="it's 100% new")), last)

    assert (first.work.call_count, last.work.call_count) == (1, 2)


@pytest.mark.parametrize(
    "work",
    [
        pytest.param(lambda: None, id="asks nothing"),
        pytest.param(lambda: Problem.objects.update(title="x"), id="writes"),
        pytest.param(lambda: list(Job.objects.filter(created_at__lt=timezone.now())), id="has its own clock"),
    ],
)
def test_a_step_that_its_queries_do_not_decide_always_runs(work):
    step = step_that(work)

    sweep_of(step)
    sweep_of(step)

    assert step.work.call_count == 2


def test_a_step_whose_sql_is_outdated_runs_again():
    step = step_that(find_problems)
    idle_steps._empty_queries[step] = ["SELECT a_dropped_column FROM judging_problem"]

    sweep_of(step)
    sweep_of(step)

    assert step.work.call_count == 1


def test_a_lock_on_one_steps_table_does_not_hold_up_the_check_of_the_others():
    free, locked = step_that(lambda: list(Job.objects.all())), step_that(find_problems)
    sweep_of(free, locked)
    other = connection.copy()
    other.set_autocommit(False)
    with closing(other), connection.cursor() as cursor:
        other.cursor().execute("LOCK TABLE judging_problem")
        # Without a limit of its own, the check would now wait until the statement is ended.
        cursor.execute("SET lock_timeout = 0")
        errors = []

        def note_errors(execute, *statement):
            try:
                return execute(*statement)
            except OperationalError as error:
                errors.append(type(error.__cause__))
                raise

        with connection.execute_wrapper(note_errors):
            sweep_of(free)
    connection.close()

    assert (errors, free.work.call_count) == ([LockNotAvailable], 1)
