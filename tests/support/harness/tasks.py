"""Run background tasks in the test's own process."""

import pickle
import warnings

import pytest

from contests.tasks import Queue, attempts, limits, status, supervisor
from contests.tasks.library import app, result_of
from contests.tasks.tables import rows
from judging.errors import Refusal

_RUN_APART = limits._run_apart


def run_tasks(*, failing=False):
    """Run the waiting tasks, and those that they defer, without the pauses between attempts. Return the number of attempts.

    An exception other than a refusal is raised, unless `failing` says that the test expects it.
    """
    count = 0
    worker = result_of(app().job_manager.register_worker())
    while not status.is_paused():
        rows("UPDATE procrastinate_jobs SET scheduled_at = NULL WHERE status = 'todo' RETURNING id")
        job = attempts.take(list(Queue), worker=worker)
        if job is None:
            break
        count += 1
        attempts.end(job, _error_of(job, failing=failing))
    result_of(app().job_manager.unregister_worker(worker))
    return count


def attempt_task(queue):
    """Make one attempt at the next task of a queue."""
    worker = result_of(app().job_manager.register_worker())
    rows("UPDATE procrastinate_jobs SET scheduled_at = NULL WHERE status = 'todo' RETURNING id")
    job = attempts.take([queue], worker=worker)
    attempts.end(job, _error_of(job, failing=True))


def _error_of(job, *, failing):
    try:
        attempts.perform(job)
    except Exception as error:
        if not failing and not isinstance(error, Refusal):
            raise
        return error
    return None


def waiting_tasks():
    """Return the function's name and the arguments of each waiting task."""
    jobs = result_of(app().job_manager.list_jobs_async(status="todo"))
    return [(job.task_name.rpartition(".")[2], job.task_kwargs) for job in jobs]


def run_here(function, _limits):
    """Stand in for a forked process, which would not see the test's transaction."""
    return pickle.loads(pickle.dumps(function()))


@pytest.fixture
def forking(monkeypatch):
    """Let `limited` really fork."""
    monkeypatch.setattr(limits, "_run_apart", _RUN_APART)
    # Python 3.12 warns of every fork beside threads. This child is killed at its deadline if it hangs.
    # pytest restores the filters after each test.
    warnings.filterwarnings("ignore", ".* is multi-threaded", DeprecationWarning, limits.__name__)


@pytest.fixture
def as_server(monkeypatch, settings):
    """Let pages leave the statements to tasks, as in a server, and not wait for them."""
    monkeypatch.setattr(supervisor, "is_started", lambda: True)
    settings.STATEMENT_WAIT_SECONDS = 0
