"""Repeat work in a thread of a server, under WSGI and ASGI alike."""

import random
import threading
from collections.abc import Callable
from dataclasses import dataclass

import structlog
from django.conf import settings
from django.db import connections

log = structlog.get_logger()


@dataclass
class Loop:
    """Each loop has its own thread, so a slow one delays no other."""

    name: str
    seconds: float
    work: Callable[[], object]
    begins_at_once: bool = False
    _stopped: threading.Event | None = None

    def start(self) -> None:
        if settings.TICKER_SECONDS and self._stopped is None:
            self._stopped = threading.Event()
            threading.Thread(target=self._repeat, args=[self._stopped], name=self.name, daemon=True).start()

    def stop(self) -> None:
        if self._stopped is not None:
            self._stopped.set()
        self._stopped = None

    def _repeat(self, stopped: threading.Event) -> None:
        pause = 0 if self.begins_at_once else self.seconds
        # The processes of a machine start together, and need not work together.
        while not stopped.wait(pause * random.uniform(0.9, 1.1)):
            pause = self.seconds
            try:
                self.work()
            except Exception as error:
                log.warning("loop_failed", loop=self.name, error=repr(error))
            finally:
                connections.close_all()
