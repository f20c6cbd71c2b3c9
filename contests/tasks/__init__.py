"""Background tasks: slow work that is kept in the database and done by a worker. Judging is not among them: it has the queue.

- A background task: start in `Task.defer`, then `worker.py`. A task is stored in the caller's
  transaction. It must be safe to repeat, and its arguments must not contain secrets. The worker
  finds a task by its module and name, so do not change either between releases.
"""

from config.shared.scratch_folders import scratch
from contests.tasks.definition import Queue, Task, TryAgain, task
from contests.tasks.limits import LimitExceeded, limited
from contests.tasks.status import why_tasks_wait

__all__ = ["LimitExceeded", "Queue", "Task", "TryAgain", "limited", "scratch", "task", "why_tasks_wait"]
