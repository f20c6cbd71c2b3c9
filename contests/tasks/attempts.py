"""Begin and end the attempts at a task. procrastinate calls a deferred task a job."""

import errno
from contextlib import nullcontext
from datetime import timedelta
from typing import Any

import structlog
from django.db import OperationalError, transaction
from procrastinate.jobs import Job, Status

from contests.tasks.definition import Queue, TryAgain, task_named
from contests.tasks.library import app, result_of
from contests.tasks.limits import Killed
from contests.tasks.missing_files import MustWait, postpone, waiting_for_files
from contests.tasks.tables import rows
from judging.errors import Refusal, StorageBusy, StorageUnavailable

log = structlog.get_logger()

PAUSES = (timedelta(seconds=3), timedelta(seconds=30))
"""The pauses before the second attempt and before the third, which is the last."""
ATTEMPTS = len(PAUSES) + 1

_LOCK_IF_HELD = "SELECT now() FROM procrastinate_jobs WHERE id = %s AND status = 'doing' AND worker_id IS NOT DISTINCT FROM %s FOR UPDATE"
_KEEP_REASON = "UPDATE procrastinate_jobs SET args = args || jsonb_build_object('_failure', %s::text) WHERE id = %s RETURNING id"


def take(queues: list[Queue], *, worker: int) -> Job | None:
    """Begin an attempt at the oldest task of these queues."""
    return result_of(app().job_manager.fetch_job([queue.value for queue in queues], worker))


def perform(job: Job) -> None:
    """Do the task's work in this process."""
    task = task_named(job.task_name)
    if task is None:
        raise Refusal("This version of Assize does not know the task.")
    # Mail needs no storage.
    with nullcontext() if task.queue is Queue.MAIL else waiting_for_files(job.id, job.task_kwargs):
        task(**_arguments_of(job))


def end(job: Job, error: Exception | None) -> None:
    """Finish the task, or have it tried again. Do nothing if another worker has taken it over."""
    with transaction.atomic():
        held = rows(_LOCK_IF_HELD, job.id, job.worker_id)
        if not held:
            return
        [(now,)] = held
        if error is None:
            result_of(app().job_manager.finish_job(job, Status.SUCCEEDED, delete_job=True))
        elif isinstance(error, MustWait):
            postpone(job.id, error)
        elif _is_final(error) or job.attempts + 1 >= ATTEMPTS:
            _fail(job, error)
        else:
            log.warning("task_attempt_failed", task=job.task_name, job=job.id, error=type(error).__name__, exc_info=error)
            pause = timedelta() if isinstance(error, Killed) else PAUSES[job.attempts]
            result_of(app().job_manager.retry_job(job, retry_at=now + pause))


def give_back(worker: int, jobs: list[int | None]) -> None:
    """Let these tasks of a worker wait again. That counts as no attempt, because they did not fail."""
    query = "UPDATE procrastinate_jobs SET status = 'todo' WHERE worker_id = %s AND status = 'doing' AND id = ANY(%s) RETURNING id"
    rows(query, worker, jobs)


def _arguments_of(job: Job) -> dict[str, Any]:
    """The library has no place for progress and a failure's reason, so they are among the arguments, as `_progress` and `_failure`."""
    return {name: value for name, value in job.task_kwargs.items() if not name.startswith("_")}


def _is_final(error: Exception) -> bool:
    return isinstance(error, Refusal) and not isinstance(error, StorageBusy | StorageUnavailable)


def _fail(job: Job, error: Exception) -> None:
    reason = _reason_of(error)
    log.error("task_failed", task=job.task_name, job=job.id, reason=reason, exc_info=error)
    result_of(app().job_manager.finish_job(job, Status.FAILED, delete_job=False))
    rows(_KEEP_REASON, reason, job.id)
    task = task_named(job.task_name)
    if task is None or task.on_failure is None:
        return
    try:
        with transaction.atomic():
            task.on_failure(reason, **_arguments_of(job))
    except OperationalError:
        raise  # the worker ends the attempt again when the database answers
    except Exception:  # a fault here must not keep the task running for ever
        log.exception("task_failure_not_shown", task=job.task_name, job=job.id)


def _reason_of(error: Exception) -> str:
    if isinstance(error, Refusal | TryAgain):
        # PostgreSQL stores neither NUL nor the surrogates that stand for the bytes of a wrongly encoded file name.
        return str(error).replace("\0", "").encode(errors="replace").decode()
    if isinstance(error, OSError) and error.errno == errno.ENOSPC:
        return "The server's disk is full."
    if isinstance(error, Killed):
        return f"The work was interrupted {ATTEMPTS} times. The server may have too little memory for it."
    return f"The work failed {ATTEMPTS} times with an error of the server ({type(error).__name__}). The server's log has the details."
