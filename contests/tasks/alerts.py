"""The alert about the worker. Every command imports this, so keep it light."""

from collections.abc import Iterator
from datetime import datetime

from django.conf import settings

from contests.tasks import status
from judging.health.alerts import Alert, Mend

NO_WORKER = Alert(
    "worker",
    "No worker is running: imports, statements, large exports and mail wait.",
    f"It has ended or hangs, so restart the site. If that does not help, run “{settings.COMMAND} work” to see the cause.",
    Mend.SERVER,
)


def alerts_of_tasks(_now: datetime) -> Iterator[Alert]:
    if status.is_worker_lost():
        yield NO_WORKER
