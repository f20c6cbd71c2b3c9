"""Run the reaper in a server. The ticker is the speed, and cron the guarantee."""

import threading
from datetime import timedelta

from django.conf import settings

from config.operations.server.threads import run_verb
from config.shared.loop import Loop
from config.shared.registry import Every

_started = threading.Lock()


def loops(sweep: str = "judging.queue.sweep_if_due") -> list[Loop]:
    period = timedelta(seconds=settings.TICKER_SECONDS)
    return [
        Loop("sweep", settings.TICKER_SECONDS, lambda: run_verb(sweep, period)),
        Loop("upkeep", 60, lambda: run_verb("judging.periodic.run.run_periodic", Every.MINUTE)),
    ]


def start() -> None:
    """Start the loops in a WSGI server, unless they run already. They end with the process."""
    if _started.acquire(blocking=False):
        for loop in loops():
            loop.start()
