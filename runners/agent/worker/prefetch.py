"""Bring the packages of running contests while there is nothing to judge, so that a problem's first submission waits for nothing."""

import logging
import random
import threading
from collections.abc import Mapping
from functools import partial
from pathlib import Path
from typing import Any

from runners.agent.client.api import PACKAGES, Api
from runners.agent.client.backoff import REPEATS, insist
from runners.agent.client.claim import File, file_of
from runners.agent.client.registration import Enrolment
from runners.agent.client.responses import Blocked, Refused
from runners.agent.errors import AgentError, InfrastructureFailure, Interrupted
from runners.agent.jobs.verdict import prepare
from runners.agent.machine.troubles import Troubles
from runners.agent.packages.formats import KINDS
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools

log = logging.getLogger(__name__)
EVERY_S = 60.0
LONGEST_PAUSE_S = 2.0
RETRY_S = 20.0
"""While a package cannot be fetched, its jobs wait for the next try."""


class Prefetch:
    """Asks the server from time to time. A server that does not know the question is asked again, which costs it nothing."""

    def __init__(self, api: Api, tools: Tools, enrolment: Enrolment, stop: threading.Event, troubles: Troubles) -> None:
        self._troubles = troubles
        self._api = api
        self._enrolment = enrolment
        self._tools = tools
        self._stop = stop
        self._tried: set[str] = set()
        """Each package is tried once: one that left the cache since then would push out others again and again."""

    def work(self) -> None:
        """Until the agent stops. A fleet that sees a contest start does not ask in one instant."""
        while not self._stop.wait(random.uniform(0.5, 1.5) * self._every_s()):
            if self._enrolment.times and self._tools.places.are_free():
                self.look()

    def _every_s(self) -> float:
        return RETRY_S if self._troubles.unfetched() else EVERY_S

    def look(self) -> None:
        """Prepare what there is, up to the moment when a job comes."""
        try:
            for document in self._api.packages():
                if isinstance(document, Mapping) and document.get("problemType") in KINDS:
                    self._prepare(str(document["problemType"]), document)
        except Interrupted:
            log.info("packages wait until there is nothing to judge")
        except (AgentError, OSError) as error:
            log.info("no packages in advance: %s", error)

    def _prepare(self, problem_type: str, document: Mapping[str, Any]) -> None:
        file = file_of("package", "", document.get("fileId"), document.get("sha256"))
        version = str(document.get("problemVersionId", ""))
        has_failed = version in self._troubles.unfetched()
        if file.sha256 in self._tried and not has_failed:
            return
        fetch = partial(self._fetch, repeats=0 if has_failed else REPEATS)
        try:
            prepare(problem_type, file, fetch, Executor(self._tools, self._is_needed))
            log.info("package %s is ready for submissions", file.sha256[:8])
        except Blocked as error:
            self._troubles.note_unfetched(version, str(error))
            return
        except Refused as error:
            # Its contest may have ended just now.
            log.info("package %s not fetched: %s", file.sha256[:8], error)
            return
        except InfrastructureFailure as failure:
            # A job that needs it will say so to the jury.
            log.warning("package %s: %s", file.sha256[:8], failure)
        self._troubles.note_fetched(version)
        self._tried.add(file.sha256)

    def _fetch(self, file: File, target: Path, *, repeats: int) -> None:
        """Raises Blocked, Refused, Interrupted, and Unreachable if the server stops answering."""

        def pause(seconds: float) -> bool:
            # The package's place in the cache is locked meanwhile, and a job may need it.
            return not self._stop.wait(min(seconds, LONGEST_PAUSE_S)) and not self._is_needed()

        download = partial(self._api.download, file, target, cancelled=self._is_needed, below=PACKAGES)
        what = f"package {file.sha256[:8]} not fetched"
        if not insist(download, what=what, pause=pause, is_answering=self._is_answering, repeats=repeats):
            raise Interrupted

    def _is_answering(self) -> bool:
        self._api.packages()
        return True

    def _is_needed(self) -> bool:
        """Return True if the machine has something better to do."""
        return self._stop.is_set() or not self._tools.places.are_free()
