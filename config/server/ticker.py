"""Run the reaper in a WSGI server such as `runserver`, which has no event loop for a ticker."""

import threading
import time
from datetime import timedelta

from django.conf import settings

from config.server.threads import run_verb
from config.shared.registry import Every

UPKEEP_SECONDS = 60
LIFE_SECONDS = 10

_started = threading.Lock()


def start() -> None:
    """Start this process's ticker, unless it runs already. It ends with the process."""
    if settings.TICKER_SECONDS and _started.acquire(blocking=False):
        period = timedelta(seconds=settings.TICKER_SECONDS)
        # A thread for each, so that slow upkeep delays no sweep.
        _repeat(settings.TICKER_SECONDS, "judging.queue.sweep_if_due", period)
        _repeat(UPKEEP_SECONDS, "judging.queue.periodic.run_periodic", Every.MINUTE)
        if not settings.FOR_RUNNERS:
            _repeat(LIFE_SECONDS, "judging.health.server_alerts.note_server")


def _repeat(seconds: int, verb: str, *arguments: object) -> None:
    def work() -> None:
        while True:
            time.sleep(seconds)
            run_verb(verb, *arguments)

    threading.Thread(target=work, name="ticker", daemon=True).start()
