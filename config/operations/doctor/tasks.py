"""Checks of the background tasks."""

from collections.abc import Iterator
from datetime import timedelta

from django.conf import settings
from django.core import checks

from contests.tasks import status
from contests.tasks.alerts import NO_WORKER
from judging.text import many

LATE_AFTER = timedelta(minutes=10)
MOST_FAILURES = 5


def check_tasks() -> Iterator[checks.CheckMessage]:
    yield from _check_worker()
    failures = status.failures(within=timedelta(days=1))
    # Tasks often fail for one cause, which is then named once.
    causes = list(dict.fromkeys(failures))
    for failure in causes[:MOST_FAILURES]:
        count = many(failures.count(failure), "task")
        finding = f"{count} of the queue {failure.queue} failed in the last day. {failure.reason}"
        yield checks.Warning(finding, "Remove the cause, and ask for the work again. The log has task_failed.", id="assize.task_failed")
    if len(causes) > MOST_FAILURES:
        finding = f"In all, {many(len(failures), 'task')} failed in the last day."
        yield checks.Warning(finding, "Search the log for task_failed.", id="assize.tasks_failed")


def _check_worker() -> Iterator[checks.CheckMessage]:
    if not status.live_workers():
        yield checks.Warning(NO_WORKER.words, NO_WORKER.remedy, id="assize.worker")
        return
    for backlog in status.backlogs():
        if backlog.longest_wait < LATE_AFTER:
            continue
        minutes = backlog.longest_wait // timedelta(minutes=1)
        finding = f"A task of the queue {backlog.queue} has waited for {minutes} minutes."
        remedy = f"Add a worker with `{settings.COMMAND} work`."
        if status.is_paused():
            remedy = "Open the site: maintenance pauses tasks."
        yield checks.Warning(finding, remedy, id="assize.tasks_late")
