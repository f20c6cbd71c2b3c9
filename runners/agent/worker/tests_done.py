"""Tell the server how many tests of a long job are done. Judging never waits for that, and goes on if it fails."""

import logging
import threading
from typing import Self

from runners.agent.client.api import Api
from runners.agent.client.claim import Claim
from runners.agent.errors import AgentError
from runners.agent.rules.judgement import Judged, Progress

log = logging.getLogger(__name__)
EVERY_S = 2.0
"""A job that is judged sooner costs the server no call."""
RUNS_PER_CALL = 500


class Teller:
    """The progress of one job: shown here at once, and told to the server by a thread of its own when it has changed."""

    def __init__(self, api: Api, claim: Claim, show: Progress) -> None:
        self._api = api
        self._claim = claim
        self._show = show
        self._at: tuple[int, int] | None = None
        self._runs: list[dict[str, object]] = []
        self._over = threading.Event()

    def __enter__(self) -> Self:
        threading.Thread(target=self._tell, name=f"tests-{self._claim.job_id}", daemon=True).start()
        return self

    def __exit__(self, *exc: object) -> None:
        self._over.set()

    def __call__(self, done: int, total: int) -> None:
        """Note that so many tests are done."""
        self._at = done, total
        self._show(done, total)

    def note_run(self, judged: Judged) -> None:
        """Note the result of a test. It is sent until the server has taken it."""
        self._runs.append({"no": judged.test.number, "status": judged.status, "timeMs": judged.time_ms})

    def _tell(self) -> None:
        told = None
        while not self._over.wait(EVERY_S):
            runs = self._runs[:RUNS_PER_CALL]
            if self._at is None or (self._at == told and not runs):
                continue
            told = self._at
            try:
                self._api.tell_tests(self._claim, done=told[0], tests=told[1], runs=runs)
                del self._runs[: len(runs)]
            except AgentError as error:
                log.debug("job %s: the number of tests was not told: %s", self._claim.job_id, error)
