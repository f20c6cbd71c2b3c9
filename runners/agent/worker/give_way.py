"""Pause a long job of the jury's between two of its programs, and judge more urgent jobs meanwhile."""

import logging
import time
from collections.abc import Callable

from runners.agent.client.claim import Claim
from runners.agent.errors import AgentError
from runners.agent.sandbox import Cancelled

log = logging.getLogger(__name__)
WORK_S = 5.0
"""The long job works for so long before it asks again."""


class Pauses:
    """Call it wherever the long job can pause. `ask` is told the seconds of this pause, and returns the job that may pass."""

    def __init__(self, ask: Callable[[float], Claim | None], judge: Callable[[Claim], None], cancelled: Cancelled) -> None:
        self._ask = ask
        self._judge = judge
        self._cancelled = cancelled
        self._works_since = time.monotonic()

    def __call__(self) -> None:
        began = time.monotonic()
        if began - self._works_since < WORK_S:
            return
        # Whatever happens to another job must not end this one.
        try:
            while not self._cancelled() and (urgent := self._ask(time.monotonic() - began)):
                self._judge(urgent)
        except AgentError as error:
            log.warning("could not give way: %s", error)
        except Exception:
            log.exception("a job failed while another was paused")
        self._works_since = time.monotonic()
