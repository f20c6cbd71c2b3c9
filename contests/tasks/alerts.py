"""The alerts about background tasks. Every command imports this, so keep it light."""

from collections.abc import Iterator
from datetime import timedelta

from django.conf import settings

from contests.tasks import status
from judging.alerts import Alert, FixPage, Kind, shortened, source
from judging.capacity import Survey
from judging.models import AlertFacts
from judging.text import many


def _still_no_worker(_ended: AlertFacts, _survey: Survey) -> str:
    return "" if status.live_workers() else "There is still no worker running, but no task is waiting for one."


WORKER = Kind("worker", FixPage.SERVER, "the-server-is-in-trouble", _still_no_worker, hidden_by_maintenance=True, has_own_check=True)
TASKS = Kind("tasks", FixPage.SERVER, "the-server-is-in-trouble", has_own_check=True)
NO_WORKER = Alert(
    WORKER,
    "No worker is running: imports, statements, large exports and mail wait.",
    f"It has stopped or is hanging. Restart the site. If that does not help, run “{settings.COMMAND} work” to see the cause.",
)


@source("background tasks", WORKER, TASKS)
def alerts_of_tasks(_survey: Survey) -> Iterator[Alert]:
    if status.is_worker_lost():
        yield NO_WORKER
    # A note, because one mistyped mail address is enough for it.
    if failures := status.failures(within=timedelta(days=1)):
        headline = f"{many(len(failures), 'background task')} given up in the last day."
        cause = f"The last was in the queue {failures[0].queue}. {shortened(failures[0].reason)}"
        yield Alert(TASKS, headline, "Remove the cause, and ask for the work again.", red=False, cause=cause)
