"""Background tasks: slow work that is kept in the database and done by a worker. Judging is not among them: it has the queue."""

from config.shared.scratch_folders import scratch
from contests.tasks.definition import Queue, Task, TryAgain, task
from contests.tasks.limits import LimitExceeded, limited
from contests.tasks.status import why_tasks_wait

__all__ = ["LimitExceeded", "Queue", "Task", "TryAgain", "limited", "scratch", "task", "why_tasks_wait"]
