"""Deferring a task, and what becomes of its attempts."""

from datetime import timedelta

import pytest
from django.db import transaction

from contests.tasks import Queue, attempts, missing_files, status, why_tasks_wait
from contests.tasks.library import app, result_of
from contests.tasks.tables import rows
from contests.tasks.worker import Worker
from judging import files
from judging.alerts.checks.missing_files import of_missing_files
from judging.capacity.survey import Survey
from judging.models import Installation, Maintenance
from tests.support.harness.sample_tasks import fail, lines, note_priority, read_file
from tests.support.harness.tasks import run_tasks, waiting_tasks
from tests.support.servers.operating import store_in

pytestmark = [pytest.mark.django_db, pytest.mark.quick]


def reasons():
    return [failure.reason for failure in status.failures(within=timedelta(hours=1))]


def test_a_task_is_kept_only_if_its_transaction_commits(tmp_path):
    with transaction.atomic():
        note_priority.defer(folder="lost")
        transaction.set_rollback(True)
    note_priority.defer(folder=str(tmp_path))

    assert waiting_tasks() == [("note_priority", {"folder": str(tmp_path)})]
    assert run_tasks() == 1
    assert len(lines(tmp_path, "priority")) == 1
    assert rows("SELECT id FROM procrastinate_jobs") == []


def test_an_idle_worker_asks_once_a_step_and_tries_a_new_task_in_the_next(monkeypatch, django_assert_num_queries):
    tries = []
    monkeypatch.setattr("contests.tasks.worker.HEARTBEAT_SECONDS", 3600)
    monkeypatch.setattr("contests.tasks.worker.reset_queries", lambda: None)
    worker = Worker()
    worker.step()
    monkeypatch.setattr(attempts, "take", lambda queues, **_: tries.append(queues))

    with django_assert_num_queries(1):
        worker.step()
    assert tries == []

    note_priority.defer(folder="any")
    worker.step()
    assert tries == [list(Queue)]


@pytest.mark.parametrize(
    ("how", "count", "reason"),
    [
        ("refusal", 1, "It does not work."),
        ("passing", 3, "It does not work."),
        ("bug", 3, "The work failed 3 times with an error of the server (KeyError). The server's log has the details."),
    ],
)
def test_a_failure_is_shown_once_after_the_last_attempt(tmp_path, how, count, reason):
    fail.defer(folder=str(tmp_path), how=how)

    assert run_tasks(failing=True) == count
    assert lines(tmp_path, "failures") == reasons() == [reason]


def test_a_task_that_succeeds_at_its_third_attempt_has_not_failed(tmp_path):
    fail.defer(folder=str(tmp_path), how="bug", times=2)

    assert run_tasks(failing=True) == 3
    assert lines(tmp_path, "failures") == reasons() == []


def test_a_task_of_another_version_fails_with_a_reason():
    app().configure_task("contests.gone.away", queue="mail").defer()
    app().configure_task("os.getpid", queue="mail").defer()
    run_tasks()

    assert reasons() == ["This version of Assize does not know the task."] * 2


def test_a_worker_cannot_end_a_task_that_another_has_taken_over(tmp_path):
    first, second = (result_of(app().job_manager.register_worker()) for _ in range(2))
    note_priority.defer(folder=str(tmp_path))
    stale = attempts.take([Queue.MAIL], worker=first)
    attempts.give_back(first, [stale.id])
    attempts.take([Queue.MAIL], worker=second)

    attempts.end(stale, None)

    assert rows("SELECT status, worker_id, attempts FROM procrastinate_jobs") == [("doing", second, 0)]


def test_a_person_who_waits_is_told_why(tmp_path):
    note_priority.defer(folder=str(tmp_path))
    assert why_tasks_wait() == ""

    rows("UPDATE procrastinate_events SET at = at - interval '61 seconds' RETURNING id")
    assert why_tasks_wait().startswith("No worker")

    Installation.objects.create(level=Maintenance.CLOSED)
    assert why_tasks_wait().startswith("Maintenance has paused")


@pytest.fixture
def needed(settings, tmp_path):
    """The path of a stored file that a waiting task reads."""
    store_in(settings, tmp_path / "files")
    kept = files.store([b"content"], name="a.txt", most_bytes=10)
    read_file.defer(file=str(kept.id))
    return tmp_path / "files" / files.blob_name(kept.sha256)


def attempt_now():
    """Return the status and the counted attempts of each task afterwards."""
    rows("UPDATE procrastinate_jobs SET scheduled_at = NULL RETURNING id")
    job = attempts.take(list(Queue), worker=result_of(app().job_manager.register_worker()))
    try:
        attempts.perform(job)
    except Exception as error:
        attempts.end(job, error)
    else:
        attempts.end(job, None)
    return rows("SELECT status, attempts FROM procrastinate_jobs")


@pytest.mark.parametrize("is_all_away", [False, True])
def test_a_task_waits_for_its_file_without_using_an_attempt(needed, tmp_path, is_all_away):
    gone = tmp_path / "files" if is_all_away else needed
    gone.rename(tmp_path / "aside")

    for _ in range(attempts.ATTEMPTS + 1):
        assert attempt_now() == [("todo", 0)]
    headlines = [alert.headline for alert in of_missing_files.find(Survey())]
    assert headlines == ([] if is_all_away else ["1 background task waiting for a missing or damaged file."])

    (tmp_path / "aside").rename(gone)
    assert attempt_now() == []


def test_an_operator_gives_up_a_task_whose_file_is_lost(needed):
    needed.unlink()
    attempt_now()

    assert missing_files.give_up_tasks([miss.id for miss in missing_files.waiting_tasks()]) == 1

    assert attempt_now() == [("failed", 1)]
    assert reasons() == [missing_files.GIVEN_UP]
