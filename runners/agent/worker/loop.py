"""One worker: claim, keep the lease, judge, report, again."""

import contextlib
import logging
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import partial
from pathlib import Path

from runners.agent.client.api import Api
from runners.agent.client.backoff import Backoff
from runners.agent.client.registration import Enrolment
from runners.agent.client.responses import LeaseLost, NotEnrolled, Refused, Revoked, Unreachable
from runners.agent.errors import AgentError, InfrastructureFailure, Interrupted, Unavailable
from runners.agent.judging.judgement import Progress
from runners.agent.machine.checkup import Checkup
from runners.agent.machine.declaration import Declaration
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE
from runners.agent.running import RUN_TYPE
from runners.agent.worker.give_way import Pauses
from runners.agent.worker.job import Claim, File
from runners.agent.worker.judge_job import Workshop
from runners.agent.worker.lease import Keeper
from runners.agent.worker.send_report import Courier, Delivered, Outbox
from runners.agent.worker.spool import Finished
from runners.agent.worker.tests_done import Teller

log = logging.getLogger(__name__)
FETCH_TRIES = 8
UNWELL_LOOK_S = 1.0
FIRST_LEASE_S = 60
"""Of a claim, until the first renewal: when its answer is lost, the job is soon another's."""


class Phase(StrEnum):
    """The present work of a worker. The agent needs it when it stops."""

    CLAIMING = "claiming"
    WORKING = "working"
    DELIVERING = "delivering"


@dataclass(frozen=True, slots=True)
class Habits:
    """How this agent asks for work."""

    lease_s: int = 90
    wait_s: int = 25


class Worker:
    """Works on one job at a time. A job that gives way is paused for others.

    Once `drain` is set it asks for no more work. Once `stop` is set it also gives its job back. Whoever sets `stop` sets `drain` too.
    """

    def __init__(
        self,
        *,
        api: Api,
        workshop: Workshop,
        outbox: Outbox,
        enrolment: Enrolment,
        checkup: Checkup,
        declaration: Declaration,
        habits: Habits,
        stop: threading.Event,
        drain: threading.Event | None = None,
    ) -> None:
        self._api = api
        self._workshop = workshop
        self._outbox = outbox
        self._enrolment = enrolment
        self._checkup = checkup
        self._declaration = declaration
        self._habits = habits
        self._stop = stop
        self._drain = drain or stop
        self._backoff = Backoff()
        self.phase = Phase.CLAIMING
        self.worked_at = time.monotonic()

    def work(self, progress: Progress) -> None:
        """Until the agent stops. Raises Revoked, Unavailable, Interrupted."""
        self._enrolment.ensure(0)
        while not self._drain.is_set():
            seen = self._enrolment.times
            try:
                self._turn(progress)
            except NotEnrolled:
                if self._drain.is_set():
                    return
                log.warning("the server no longer accepts this runner's key; registering again tells why")
                self._enrolment.ensure(seen)
            except (Interrupted, Revoked, Unavailable):
                raise
            except Exception:
                # Nobody watches a judging machine at night: what one job did must not cost all that come after it.
                log.exception("a turn failed")
                self._drain.wait(self._backoff.delay_s())

    def _turn(self, progress: Progress) -> None:
        # The checkup tells of a spool that cannot be read.
        with contextlib.suppress(OSError):
            self._outbox.resend()
        if not self._tell_condition():
            self._drain.wait(self._backoff.delay_s())
            return
        if self._checkup.fault:
            self._drain.wait(UNWELL_LOOK_S)
            return
        claim = self._claim()
        if claim is None:
            return
        self._backoff.reset()
        self._take(claim, progress)

    def _tell_condition(self) -> bool:
        return self._declaration.tell(enrolments=self._enrolment.times)

    def _take(self, claim: Claim, progress: Progress) -> None:
        if self._stop.is_set():
            self._release(claim)
            return
        before, self.phase = self.phase, Phase.WORKING
        try:
            self._hold(claim, progress)
        except AgentError:
            raise
        except Exception:
            # A fault of the agent or the machine: release the job, so that another runner need not wait for the lease to expire.
            self._checkup.check(with_sandbox=True)
            self._release(claim)
            raise
        finally:
            self.worked_at = time.monotonic()
            self.phase = before

    def _claim(self) -> Claim | None:
        """A job; or None, having waited as long as is fit before the next asking."""
        began = time.monotonic()
        try:
            claim = self._api.claim(
                lease_s=min(self._habits.lease_s, FIRST_LEASE_S),
                wait_s=self._habits.wait_s,
                cancelled=self._takes_no_work,
            )
        except Interrupted:
            return None
        except Unreachable as error:
            log.warning("no claim: %s", error)
            self._drain.wait(self._backoff.delay_s(error.retry_after_s))
            return None
        except Refused as error:
            log.error("claim refused: %s", error)
            self._drain.wait(self._backoff.delay_s())
            return None
        if claim is None:
            self._rest(time.monotonic() - began)
        return claim

    def _takes_no_work(self) -> bool:
        return self._drain.is_set() or bool(self._checkup.fault)

    def _rest(self, held_s: float) -> None:
        """After an empty answer: a claim that was really held open is asked again at once, one answered quickly after a pause."""
        if self._habits.wait_s and held_s >= self._habits.wait_s / 2:
            self._backoff.reset()
        else:
            self._drain.wait(self._backoff.delay_s())

    def _sleep(self, seconds: float) -> bool:
        return not self._stop.wait(seconds)

    def _hold(self, claim: Claim, progress: Progress) -> None:
        began = time.monotonic()
        with Keeper(self._api, claim, lease_s=self._habits.lease_s) as keeper:
            finished = self._judge(claim, keeper, progress)
            if finished is None:
                if not keeper.lost():
                    self._release(claim)
                _journal(claim, "dropped" if keeper.lost() else "released", time.monotonic() - began)
                return
            if finished.report.get("infrastructureFailure"):
                finished = self._examined(claim, finished)
            self.phase = Phase.DELIVERING
            # A run is not kept on disk: after a restart, its team has stopped waiting.
            place = None if claim.problem_type == RUN_TYPE else self._outbox.put(finished)
            delivered = self._outbox.send(place, finished, self._courier(keeper))
        _journal(claim, delivered, time.monotonic() - began, finished)

    def _examined(self, claim: Claim, failure: Finished) -> Finished:
        """Check the machine before a failure is reported, or the job could come straight back."""
        if not self._checkup.is_to_blame(claim, failure.suspects):
            return failure
        self._tell_condition()
        # A sound machine may find nothing wrong with the job.
        report = {name: value for name, value in failure.report.items() if name != "unjudgeable"}
        return replace(failure, report=report)

    def _judge(self, claim: Claim, keeper: Keeper, progress: Progress) -> Finished | None:
        """Return what to report; None when the job is lost or the agent stops."""

        def cancelled() -> bool:
            return keeper.lost() or self._stop.is_set()

        try:
            self._say_it_arrived(claim)
            with Teller(self._api, claim, progress) as teller:
                fetch = self._fetcher(claim, cancelled)
                pause = self._pauses(claim, cancelled, progress)
                if claim.problem_type == GENERATING_TYPE:
                    attach = partial(self._courier(keeper).attach_now, claim)
                    return self._workshop.generate(claim, fetch, attach, cancelled, teller, pause=pause)
                if claim.problem_type == RUN_TYPE:
                    return self._workshop.run(claim, fetch, cancelled)
                return self._workshop.work(claim, fetch, cancelled, teller, teller.note_run, pause=pause)
        except LeaseLost as error:
            log.info("job %s is not ours any more: %s", claim.job_id, error.code)
            keeper.lose()
        except Interrupted:
            log.info("judging of job %s stopped", claim.job_id)
        return None

    def _pauses(self, claim: Claim, cancelled: Callable[[], bool], progress: Progress) -> Callable[[], None]:
        """Return what the job calls between two of its programs."""
        if not claim.gives_way:
            return lambda: None

        def ask(paused_s: float) -> Claim | None:
            if self._takes_no_work():
                return None
            return self._api.give_way(claim, lease_s=min(self._habits.lease_s, FIRST_LEASE_S), paused_s=paused_s)

        def judge(urgent: Claim) -> None:
            log.info("job %s gives way to job %s", claim.job_id, urgent.job_id)
            self._workshop.box.discard_prepared()
            self._take(urgent, progress)

        return Pauses(ask, judge, cancelled)

    def _say_it_arrived(self, claim: Claim) -> None:
        """A claim that is heard of is told from one whose answer was lost. Raises LeaseLost."""
        try:
            self._api.progress(claim)
        except LeaseLost:
            raise
        except (Unreachable, Refused) as error:
            log.warning("job %s: progress not said: %s", claim.job_id, error)

    def _fetcher(self, claim: Claim, cancelled: Callable[[], bool]) -> Callable[[File, Path], None]:
        """Downloads that insist, within reason, and tell a lost lease from a lost file."""

        def fetch(file: File, target: Path) -> None:
            backoff, said = Backoff(), ""
            for _ in range(FETCH_TRIES):
                try:
                    self._api.download(file, target, cancelled=cancelled)
                except LeaseLost:
                    self._say_it_arrived(claim)
                    raise InfrastructureFailure(f"the server does not give the job's {file.role}") from None
                except Refused as error:
                    raise InfrastructureFailure(f"the server does not give the job's {file.role}: {error}") from error
                except Unreachable as error:
                    said = str(error)
                    log.warning("job %s: %s not fetched: %s", claim.job_id, file.role, error)
                    self._sleep(backoff.delay_s(error.retry_after_s))
                else:
                    return
                if cancelled():
                    raise Interrupted
            raise InfrastructureFailure(f"the job's {file.role} cannot be fetched: {said}")

        return fetch

    def _courier(self, keeper: Keeper) -> Courier:
        """Insists while the lease lasts; a stopping agent leaves the rest to its next start."""
        return Courier(self._api, pause=lambda delay: keeper.held() and self._sleep(delay))

    def _release(self, claim: Claim) -> None:
        try:
            self._api.release(claim)
            log.info("job %s released", claim.job_id)
        except AgentError as error:
            log.info("job %s not released: %s", claim.job_id, error)


def _journal(claim: Claim, end: str | Delivered, seconds: float, finished: Finished | None = None) -> None:
    """The one line of a job."""
    report = finished.report if finished else {}
    log.info(
        "job=%s submission=%s attempt=%d type=%s end=%s verdict=%r score=%s reason=%r seconds=%.2f",
        *(claim.job_id, claim.submission_id, claim.attempt, claim.problem_type, end),
        *(report.get("verdict", ""), report.get("score", ""), str(report.get("failureReason", ""))[:300], seconds),
    )
