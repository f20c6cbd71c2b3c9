"""Judge again what other runners have judged, while this one has nothing to do.

The workers keep their claims open meanwhile, so a job waits for nothing: its arrival stops the opinion.
"""

import json
import logging
import random
import threading
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import replace
from pathlib import Path
from typing import Any

from runners.agent.client.api import OPINIONS, Api
from runners.agent.client.claim import Claim, File
from runners.agent.client.finished import Finished
from runners.agent.client.responses import Refused, Unreachable
from runners.agent.errors import AgentError, Interrupted
from runners.agent.jobs.kind import HeldJob
from runners.agent.jobs.table import JobKinds
from runners.agent.programs.places import Places
from runners.agent.programs.tools import Tools
from runners.agent.rules.near_limit import is_near_limit

log = logging.getLogger(__name__)
BETWEEN_S = 1.0
"""From the start of one opinion to the next.

Many programs take their random numbers from the second on the clock, and would look steady within one.
"""
AFTER_FAILURE_S, AFTER_REFUSAL_S = 30.0, 600.0


class Opinions:
    """`is_idle` says that no worker has had a job for a moment."""

    def __init__(
        self,
        api: Api,
        tools: Tools,
        *,
        is_idle: Callable[[], bool],
        stop: threading.Event,
    ) -> None:
        self._api = api
        self._places = tools.places
        # An opinion must not keep packages from being fetched.
        places = Places(tools.places.most)
        self._kinds = JobKinds(replace(tools, places=places, missed=Counter()))
        self._is_idle = is_idle
        self._stop = stop

    def work(self) -> None:
        """Until the agent stops."""
        pause_s = BETWEEN_S
        while not self._stop.wait(pause_s + random.uniform(0, BETWEEN_S / 2)):
            began = time.monotonic()
            wanted_s = self.look() if self._is_idle() else 0
            pause_s = max(wanted_s, began + BETWEEN_S - time.monotonic())

    def look(self) -> float:
        """Give one opinion if the server wants one. Return the seconds until the next look."""
        try:
            claim, pause_s = self._api.ask_for_opinion()
        except Refused:
            # An older server, or another maker's.
            return AFTER_REFUSAL_S
        except AgentError:
            return AFTER_FAILURE_S
        if claim is None:
            return pause_s or AFTER_FAILURE_S

        try:
            opinion = self._judge(claim)
            self._api.give_opinion(claim, opinion)
            log.debug("opinion on submission %s: %s", claim.submission_id, opinion)
        except Interrupted:
            log.debug("the opinion on submission %s stopped for other work", claim.submission_id)
        except AgentError as error:
            log.info("no opinion on submission %s: %s", claim.submission_id, error)
        return pause_s or 0

    def _judge(self, claim: Claim) -> dict[str, Any]:
        """Return the opinion; an empty one if the program cannot be judged here. Raises Interrupted."""

        def fetch(file: File, target: Path) -> None:
            below = f"{OPINIONS}/{claim.job_id}/files"
            self._api.download(file, target, cancelled=self._is_needed, below=below)

        self._places.gives_opinion = True
        try:
            return _opinion(self._kinds.do(HeldJob(claim, fetch), self._is_needed))
        except (Refused, Unreachable):
            # Unless the server hears of it, this runner is asked for the same program again and again.
            return {}
        finally:
            self._places.gives_opinion = False

    def _is_needed(self) -> bool:
        return self._stop.is_set() or not self._is_idle()


def _opinion(finished: Finished) -> dict[str, Any]:
    """Return what the server compares. Nothing of the program or its output is among it."""
    if "details" not in finished.attachments:
        return {}
    details = json.loads(finished.attachments["details"])
    limits = details["limits"]
    return {
        "verdict": finished.report["verdict"],
        "score": finished.report["score"],
        "maxScore": finished.report.get("maxScore"),
        "nearLimit": is_near_limit(details["tests"], limits),
        "timeLimitMs": limits["timeMs"],
        "memoryLimitBytes": limits["memoryBytes"],
    }
