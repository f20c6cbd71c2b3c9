"""Bringing a finished job to the server: attachments, then the report, until it is accepted or no longer wanted."""

import logging
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass
from enum import StrEnum
from pathlib import Path

from runners.agent.client.api import Api
from runners.agent.client.backoff import Backoff
from runners.agent.client.responses import LeaseLost, Refused, Unreachable
from runners.agent.errors import InfrastructureFailure, Interrupted
from runners.agent.worker.job import Claim
from runners.agent.worker.spool import Finished, Spool

log = logging.getLogger(__name__)
ALREADY_ATTACHED = "attempt.file.duplicate"


class Delivered(StrEnum):
    """The fate of a result."""

    ACCEPTED = "accepted"
    """The server has it, now or since an earlier attempt."""

    DROPPED = "dropped"
    """The job is another's now, or the server will never take this: nothing is left to do."""

    KEPT = "kept"
    """Not brought over in the time there was; it is still worth trying."""


@dataclass(frozen=True, slots=True)
class Courier:
    """Sends results. `pause` waits and answers whether to go on: False once the time for this result is over."""

    api: Api
    pause: Callable[[float], bool]

    def deliver(self, finished: Finished) -> Delivered:
        """Raises NotEnrolled or Revoked when the key is not accepted any more."""
        for role, data in finished.attachments.items():
            if not self._attach(finished, role, data):
                break
        return self._report(finished)

    def attach_now(self, claim: Claim, role: str, data: bytes) -> None:
        """Upload and attach a file without which the result is useless. Raises LeaseLost, InfrastructureFailure, Interrupted."""

        def send() -> None:
            file_id = self.api.upload(role, data)
            self.api.attach(claim.job_id, claim.lease_token, file_id=file_id, name=role)

        try:
            if not self._insisting(send):
                raise Interrupted
        except LeaseLost:
            raise
        except Refused as error:
            # The first try may have arrived although its answer was lost.
            if error.code != ALREADY_ATTACHED:
                raise InfrastructureFailure(f"the server did not take {role}: {error}") from error

    def _attach(self, finished: Finished, role: str, data: bytes) -> bool:
        """Upload and attach one file. The report follows even if the server refuses the file: the result matters more.

        False when it is useless to send another.
        """

        def send() -> None:
            file_id = self.api.upload(role, data)
            self.api.attach(finished.job_id, finished.lease_token, file_id=file_id, name=role)

        try:
            return self._insisting(send)
        except LeaseLost:
            # Only the report's answer tells a lost lease from a result that had arrived already.
            return False
        except Refused as error:
            log.warning("job %s: %s not attached: %s", finished.job_id, role, error)
            return True

    def _report(self, finished: Finished) -> Delivered:
        body = {**finished.report, "leaseToken": finished.lease_token}
        try:
            return self._sent(finished, body)
        except LeaseLost as error:
            log.info("job %s: result dropped, %s", finished.job_id, error.code)
            return Delivered.DROPPED
        except Refused as error:
            log.error("job %s: report refused: %s", finished.job_id, error)
            body = {"leaseToken": finished.lease_token, "infrastructureFailure": True, "failureReason": f"report refused: {error}"}
        try:
            return self._sent(finished, body)
        except Refused:
            return Delivered.DROPPED

    def _sent(self, finished: Finished, body: dict[str, object]) -> Delivered:
        def send() -> None:
            self.api.report(finished.job_id, body)

        return Delivered.ACCEPTED if self._insisting(send) else Delivered.KEPT

    def _insisting(self, send: Callable[[], None]) -> bool:
        """Until it is done (True) or the time is over (False). Raises Refused."""
        backoff = Backoff()
        while True:
            try:
                send()
            except Unreachable as error:
                log.warning("not delivered yet: %s", error)
                if not self.pause(backoff.delay_s(error.retry_after_s)):
                    return False
            else:
                return True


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
        for place in self._due():
            finished = self._spool.get(place)
            if finished is None:
                self._spool.set_aside(place)
                continue
            end = self.send(place, finished, Courier(self._api, pause=lambda _: False))
            log.info("job=%s result of an earlier attempt: %s", finished.job_id, end)

    def _due(self) -> list[Path]:
        with self._lock:
            now = time.monotonic()
            if now < self._next_at:
                return []
            self._next_at = now + AGAIN_AFTER_S
            due = [place for place in self._spool.waiting() if place not in self._under_way]
            self._under_way |= set(due)
            return due
