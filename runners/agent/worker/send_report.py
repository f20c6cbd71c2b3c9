"""Bringing a finished job to the server: attachments, then the report, until it is accepted or no longer wanted."""

import logging
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum
from functools import partial
from pathlib import Path

from runners.agent.client.api import Api
from runners.agent.client.backoff import NEEDED_REPEATS, REPEATS, insist
from runners.agent.client.claim import Claim
from runners.agent.client.finished import Finished
from runners.agent.client.responses import Blocked, LeaseLost, Refused, Unreachable
from runners.agent.errors import InfrastructureFailure, Interrupted
from runners.agent.worker.spool import Spool

log = logging.getLogger(__name__)
ALREADY_ATTACHED = "attempt.file.duplicate"
UNSENT_REMEDY = "Check the server's storage, and the size of a request that its proxy allows."
OWN_REFUSALS = (400, 401, 413, 422)
"""The server refuses a report for its content, or for the channel's key. Other problem documents are a gateway's."""
REPORT_REPEATS = 13
"""With the pauses, about five minutes."""


class Delivered(StrEnum):
    """The fate of a result."""

    REPORTED = "reported"
    """The server has it, now or since an earlier attempt."""

    DROPPED = "dropped"
    """The job is another's now: nothing is left to do."""

    KEPT = "kept"
    """Not brought over in the time there was; it is still worth trying."""


@dataclass(frozen=True, slots=True)
class Courier:
    """Sends results. `pause` waits and answers whether to go on: False once the time for this result is over.

    `on_unsent` is told in a sentence of each file that a report goes without.
    """

    api: Api
    pause: Callable[[float], bool]
    on_unsent: Callable[[str], None] = lambda _: None

    def deliver(self, finished: Finished) -> Delivered:
        """Raises NotEnrolled or Revoked when the key is not accepted any more."""
        self._attach_all(finished)
        return self._report(finished)

    def attach_now(self, claim: Claim, role: str, data: bytes) -> None:
        """Upload and attach a file without which the result is useless. Raises LeaseLost, InfrastructureFailure, Interrupted."""
        try:
            if not self._attach(claim, role, data, repeats=NEEDED_REPEATS):
                raise Interrupted
        except LeaseLost:
            raise
        except (Refused, Blocked) as error:
            raise InfrastructureFailure(f"the server did not take {role}: {error}") from error

    def _attach_all(self, finished: Finished) -> None:
        """The report follows even if files are refused: the result matters more."""
        try:
            if not finished.attachments or self.api.attach_batch(finished.job_id, finished.lease_token, finished.attachments):
                return
        except LeaseLost:
            return
        except (Refused, Unreachable) as error:
            log.info("job %s: its files go one by one: %s", finished.job_id, error)
        repeats = REPEATS
        for role, data in finished.attachments.items():
            try:
                if not self._attach(finished, role, data, repeats=repeats):
                    return
            except LeaseLost:
                # Only the report's answer tells a lost lease from a result that had arrived already.
                return
            except (Refused, Blocked) as error:
                what = f"Job {finished.job_id} was reported without its file {role} of {len(data):,} bytes"
                sentence = f"{what}: {str(error)[:200].rstrip('.')}. {UNSENT_REMEDY}"
                log.warning("%s", sentence)
                self.on_unsent(sentence)
                # The verdict has waited long enough.
                repeats = 0

    def _attach(self, job: Claim | Finished, role: str, data: bytes, *, repeats: int) -> bool:
        """Upload and attach one file. Returns and raises as `_insisting` does."""

        def send() -> None:
            file_id = self.api.upload(role, data)
            self.api.attach(job.job_id, job.lease_token, file_id=file_id, name=role)

        try:
            return self._insisting(job, send, repeats=repeats)
        except Refused as error:
            # The first try may have arrived although its answer was lost.
            if error.code != ALREADY_ATTACHED:
                raise
            return True

    def _report(self, finished: Finished) -> Delivered:
        body = {**finished.report, "leaseToken": finished.lease_token}
        try:
            return self._sent(finished, body)
        except Refused as error:
            log.error("job %s: report refused: %s", finished.job_id, error)
            body = {"leaseToken": finished.lease_token, "infrastructureFailure": True, "failureReason": f"report refused: {error}"}
        try:
            return self._sent(finished, body)
        except Refused:
            # The server takes such a report from any holder, so something else has answered.
            return Delivered.KEPT

    def _sent(self, finished: Finished, body: dict[str, object]) -> Delivered:
        def send() -> None:
            try:
                self.api.report(finished.job_id, body)
            except Refused as error:
                if isinstance(error, LeaseLost) or error.status in OWN_REFUSALS:
                    raise
                raise Unreachable(str(error)) from error

        try:
            is_sent = self._insisting(finished, send, repeats=REPORT_REPEATS)
        except LeaseLost as error:
            log.info("job %s: result dropped, %s", finished.job_id, error.code)
            return Delivered.DROPPED
        except Blocked:
            # The lease now runs out, so another runner gets the job unless the kept result arrives first.
            return Delivered.KEPT
        return Delivered.REPORTED if is_sent else Delivered.KEPT

    def _insisting(self, job: Claim | Finished, send: Callable[[], object], *, repeats: int) -> bool:
        """Until it is done (True) or the time is over (False). Raises Refused, Blocked."""
        is_answering = partial(self.api.is_answering, job.job_id, job.lease_token)
        return insist(send, what="not delivered yet", pause=self.pause, is_answering=is_answering, repeats=repeats)


AGAIN_AFTER_S = 30.0


class Outbox:
    """The spool, and which of its results some worker is sending right now."""

    def __init__(self, spool: Spool, api: Api) -> None:
        self._spool = spool
        self._api = api
        self._lock = threading.Lock()
        self._under_way: set[Path] = set()
        self._next_at = 0.0

    def put(self, finished: Finished) -> Path | None:
        """Store a result that the caller is about to send; None where the disk takes nothing: it is worth sending all the same."""
        with self._lock:
            try:
                place = self._spool.put(finished)
            except OSError as error:
                log.error("the result of job %s cannot be kept on disk while it is sent: %s", finished.job_id, error)
                return None
            self._under_way.add(place)
            return place

    def send(self, place: Path | None, finished: Finished, courier: Courier) -> Delivered:
        """Send a result, and forget it unless it is still worth sending. Raises NotEnrolled, Revoked: then it is kept."""
        try:
            delivered = courier.deliver(finished)
            if place is not None and delivered is not Delivered.KEPT:
                self._spool.remove(place)
            return delivered
        finally:
            if place is not None:
                with self._lock:
                    self._under_way.discard(place)

    def resend(self) -> None:
        """Try once each what waits, at the first call and then from time to time."""
        due = self._due()
        try:
            for place in due:
                finished = self._spool.get(place)
                if finished is None:
                    self._spool.set_aside(place)
                    continue
                end = self.send(place, finished, Courier(self._api, pause=lambda _: False))
                log.info("job=%s result of an earlier attempt: %s", finished.job_id, end)
        finally:
            with self._lock:
                self._under_way -= set(due)

    def _due(self) -> list[Path]:
        with self._lock:
            now = time.monotonic()
            if now < self._next_at:
                return []
            self._next_at = now + AGAIN_AFTER_S
            due = [place for place in self._spool.waiting() if place not in self._under_way]
            self._under_way |= set(due)
            return due
