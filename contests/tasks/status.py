"""Tell how the background tasks are doing, for pages, `doctor` and the metrics."""

import time
from dataclasses import dataclass
from datetime import timedelta
from pathlib import Path

from django.conf import settings

from contests.tasks.tables import rows

TABLES = ("procrastinate_jobs", "procrastinate_events", "procrastinate_periodic_defers", "procrastinate_workers")
SILENT_AFTER = timedelta(seconds=10)
"""A worker without a heartbeat for this long counts as dead."""
START_TAKES = timedelta(seconds=60)
"""A server's worker begins within this time, also on a busy machine. So a shorter wait is not worth a warning."""

_WORKERS = "SELECT count(*) FROM procrastinate_workers WHERE last_heartbeat > now() - %s"
_WORKERS_NOW = """
SELECT count(*), count(*) FILTER (WHERE last_heartbeat > now() - %s), EXISTS (SELECT FROM judging_installation WHERE level = 'closed')
FROM procrastinate_workers
"""
_WAITING = """
SELECT queue_name, count(*), now() - min(greatest(scheduled_at, (SELECT max(at) FROM procrastinate_events WHERE job_id = job.id)))
FROM procrastinate_jobs job WHERE status = 'todo' AND (scheduled_at IS NULL OR scheduled_at <= now()) GROUP BY queue_name
"""
_FAILURES = """
SELECT job.queue_name, coalesce(job.args ->> '_failure', '')
FROM procrastinate_jobs job JOIN procrastinate_events event ON event.job_id = job.id AND event.type = 'failed'
WHERE job.status = 'failed' AND event.at > now() - %s ORDER BY event.id DESC
"""


@dataclass(frozen=True, slots=True)
class Backlog:
    """The tasks that are due in one queue."""

    queue: str
    tasks: int
    longest_wait: timedelta


@dataclass(frozen=True, slots=True)
class Failure:
    queue: str
    reason: str


def live_workers() -> int:
    [(count,)] = rows(_WORKERS, SILENT_AFTER)
    return int(count)


def backlogs() -> list[Backlog]:
    return [Backlog(*row) for row in rows(_WAITING)]


def failures(*, within: timedelta) -> list[Failure]:
    """Return the tasks that were given up lately, the newest first."""
    return [Failure(*row) for row in rows(_FAILURES, within)]


def is_paused() -> bool:
    """Return True while the site is closed. This asks without the model, because servers import this before there are models."""
    return bool(rows("SELECT 1 FROM judging_installation WHERE level = 'closed'"))


def why_tasks_wait() -> str:
    """Return a sentence for a person who waits for a task. It is empty if nothing is wrong."""
    if is_paused():
        return "Maintenance has paused background tasks. They go on when the site is opened."
    is_overdue = any(backlog.longest_wait > START_TAKES for backlog in backlogs())
    if is_overdue and not live_workers():
        return "No worker for background tasks is running. The server's log says why."
    return ""


def lock_file() -> Path:
    """Return the file by which server processes take turns at having a worker. Each touches it when it starts."""
    return settings.DATA_DIR / "worker.lock"


def _has_just_started() -> bool:
    try:
        return abs(time.time() - lock_file().stat().st_mtime) < START_TAKES.total_seconds()
    except OSError:
        return False


def is_worker_lost() -> bool:
    """Return True if a worker hangs, or tasks wait without one. After a restart, the new worker first gets its time."""
    [(registered, live, is_closed)] = rows(_WORKERS_NOW, SILENT_AFTER)
    if live or is_closed or _has_just_started():
        return False
    return bool(registered) or any(backlog.longest_wait > START_TAKES for backlog in backlogs())
