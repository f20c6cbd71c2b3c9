"""One worker: claim, keep the lease, judge, report, again."""

import contextlib
import logging
import threading
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from enum import StrEnum
from functools import partial
from http import HTTPStatus
from pathlib import Path

from runners.agent.client.api import Api
from runners.agent.client.backoff import NEEDED_REPEATS, REPEATS, Backoff, insist
from runners.agent.client.claim import Claim, File
from runners.agent.client.finished import Finished, failed
from runners.agent.client.registration import Enrolment
from runners.agent.client.responses import Blocked, LeaseLost, MaybeForgotten, NotEnrolled, Refused, Revoked, Unreachable
from runners.agent.errors import AgentError, InfrastructureFailure, Interrupted, Unavailable
from runners.agent.jobs.kind import HeldJob, JobKind
from runners.agent.jobs.table import JobKinds
from runners.agent.machine.checkup import Checkup
from runners.agent.machine.declaration import Declaration
from runners.agent.machine.troubles import HUNG
from runners.agent.problem_types import IMAGE_TYPE
from runners.agent.rules.judgement import Progress
from runners.agent.watchdog import Watchdog, resting, working
from runners.agent.worker.give_way import Pauses
from runners.agent.worker.job_limit import JobLimit
from runners.agent.worker.lease import Keeper
from runners.agent.worker.send_report import Courier, Delivered, Outbox
from runners.agent.worker.tests_done import Teller

log = logging.getLogger(__name__)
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
        kinds: JobKinds,
        outbox: Outbox,
        enrolment: Enrolment,
        checkup: Checkup,
        declaration: Declaration,
        habits: Habits,
        stop: threading.Event,
        drain: threading.Event | None = None,
        limit: JobLimit | None = None,
    ) -> None:
        self._api = api
        self._kinds = kinds
        self._outbox = outbox
        self._enrolment = enrolment
        self._checkup = checkup
        self._declaration = declaration
        self._habits = habits
        self._stop = stop
        self._drain = drain or stop
        self._limit = limit or JobLimit()
        self._backoff = Backoff()
        self._troubles = declaration.troubles
        self._watchdog = Watchdog(on_hang=self._give_up, on_recovery=self._go_on, has_time=self._has_time)
        self._held: list[tuple[Claim, Keeper]] = []
        """The present job, after the one that gave way to it."""

        self.has_asked = self.has_claimed = False
        self.phase = Phase.CLAIMING
        self.worked_at = time.monotonic()

    def work(self, progress: Progress) -> None:
        """Until the agent stops. Raises Revoked, Unavailable, Interrupted."""
        self._enrolment.ensure(0)
        with self._watchdog.watching():
            self._take_turns(progress)

    def _take_turns(self, progress: Progress) -> None:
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
        with working(), contextlib.suppress(OSError):
            self._outbox.resend()
        knows_versions = self._checkup.read_versions()
        if not self._tell_condition():
            self._drain.wait(self._backoff.delay_s())
            return
        if self._checkup.fault or not knows_versions or not self._limit.book():
            self._drain.wait(UNWELL_LOOK_S)
            return
        claim = None
        try:
            claim = self._claim()
            if claim is not None:
                self._backoff.reset()
                with working():
                    self._take(claim, progress)
        finally:
            self._limit.settle(had_job=claim is not None)

    def _has_time(self) -> bool:
        """Return False if the job is nearly overdue, or if what it waits for may be a worker that hangs."""
        return time.monotonic() < self._api.overdue_at and not self._troubles.hung

    def _give_up(self) -> None:
        """Hand the jobs of this hanging worker to other runners. The watchdog's thread calls this."""
        self._troubles.hung.add(self)
        for claim, keeper in list(self._held):
            keeper.lose()
            # Without this report, the job comes back when its lease runs out.
            with contextlib.suppress(AgentError):
                self._tell_condition()
                Courier(self._api, pause=self._sleep).deliver(failed(claim, "the runner made no progress with this job"))
        # Last, because the worker may hang at the log's own file.
        log.error("this machine is unwell. %s", HUNG)

    def _go_on(self) -> None:
        log.info("the worker no longer hangs")
        self._troubles.hung.discard(self)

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
        if not self.has_asked:
            self.worked_at, self.has_asked = began, True
        # A proxy may cut only the claims that wait. Such a runner gets its jobs, so it must not stay unwell.
        may_wait = not self._troubles.has_last_claim_failed
        try:
            claim = self._api.claim(
                lease_s=min(self._habits.lease_s, FIRST_LEASE_S),
                wait_s=self._habits.wait_s if may_wait else 0,
                cancelled=self._takes_no_work,
            )
        except Interrupted:
            return None
        except Unreachable as error:
            log.warning("no claim: %s", error)
            if error.status == HTTPStatus.SERVICE_UNAVAILABLE:
                self._troubles.note_server_away()
            else:
                self._troubles.note_claim_failed(str(error))
            self._drain.wait(self._backoff.delay_s(error.retry_after_s))
            if isinstance(error, MaybeForgotten):
                raise NotEnrolled from error
            return None
        except Refused as error:
            log.error("claim refused: %s", error)
            self._troubles.note_claim_failed(str(error))
            self._drain.wait(self._backoff.delay_s())
            return None
        self.has_claimed = True
        self._troubles.note_claim_answered()
        if claim is None and may_wait:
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
        with resting():
            return not self._stop.wait(seconds)

    @contextlib.contextmanager
    def _keeping(self, claim: Claim) -> Iterator[Keeper]:
        with Keeper(self._api, claim, lease_s=self._habits.lease_s) as keeper:
            self._held.append((claim, keeper))
            try:
                yield keeper
            finally:
                self._held.pop()

    def _hold(self, claim: Claim, progress: Progress) -> None:
        began = time.monotonic()
        with self._keeping(claim) as keeper:
            # A compiler may have been replaced while the claim waited.
            self._checkup.read_versions()
            finished = self._judge(claim, keeper, progress)
            if finished is None:
                if not keeper.lost():
                    self._release(claim)
                _journal(claim, "dropped" if keeper.lost() else "released", time.monotonic() - began)
                return
            if finished.report.get("infrastructureFailure"):
                finished = self._examined(claim, finished)
            self.phase = Phase.DELIVERING
            keeper.is_reporting = True
            kind = self._kinds.by_type.get(claim.problem_type, JobKind)
            place = self._outbox.put(finished) if kind.is_spooled else None
            delivered = self._outbox.send(place, finished, self._courier(keeper))
        _journal(claim, delivered, time.monotonic() - began, finished)

    def _examined(self, claim: Claim, failure: Finished) -> Finished:
        """Check the machine before a failure is reported, or the job could come straight back."""
        if failure.out_of_room:
            # The server compares this room with the declared ones, so ours must be up to date.
            self._tell_condition()
            room = failure.out_of_room.room_bytes
            if room is None:
                room = self._checkup.present_room()
            return replace(failure, report={**failure.report, "roomBytes": room})
        if not self._checkup.is_to_blame(claim, failure.suspects, failure.installations):
            return failure
        self._tell_condition()
        # A sound machine may find nothing wrong with the job.
        report = {name: value for name, value in failure.report.items() if name != "unjudgeable"}
        return replace(failure, report=report)

    def _judge(self, claim: Claim, keeper: Keeper, progress: Progress) -> Finished | None:
        """Return what to report; None when the job is lost, its package cannot be fetched, or the agent stops."""

        def cancelled() -> bool:
            # Whatever works on the job asks this many times a second.
            self._watchdog.beat()
            return keeper.lost() or self._stop.is_set()

        try:
            with Teller(self._api, claim, progress) as teller:
                job = HeldJob(
                    claim,
                    self._fetcher(claim, cancelled),
                    attach=partial(self._courier(keeper).attach_now, claim),
                    began=partial(self._say_it_arrived, claim),
                    fetched=partial(self._troubles.note_fetched, claim.version_id),
                    progress=teller,
                    on_test=teller.note_run,
                    pause=self._pauses(claim, cancelled, progress),
                )
                return self._kinds.do(job, cancelled)
        except LeaseLost as error:
            log.info("job %s is not ours any more: %s", claim.job_id, error.code)
            keeper.lose()
        except Blocked as error:
            log.error("job %s waits until the server gives its package: %s", claim.job_id, error)
            self._troubles.note_unfetched(claim.version_id, str(error))
            # Before the release, or the job would come straight back.
            self._tell_condition()
        except Interrupted:
            log.info("judging of job %s stopped", claim.job_id)
        return None

    def _pauses(self, claim: Claim, cancelled: Callable[[], bool], progress: Progress) -> Callable[[], None]:
        """Return what the job calls between two of its programs."""
        # The urgent job would exceed a limit of jobs. It would also come over REST, which has no token for an image.
        if not claim.gives_way or self._limit.is_set or IMAGE_TYPE in self._kinds.by_type:
            return lambda: None

        def ask(paused_s: float) -> Claim | None:
            if self._takes_no_work():
                return None
            return self._api.give_way(claim, lease_s=min(self._habits.lease_s, FIRST_LEASE_S), paused_s=paused_s)

        def judge(urgent: Claim) -> None:
            log.info("job %s gives way to job %s", claim.job_id, urgent.job_id)
            self._kinds.tools.sandbox.discard_prepared()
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
        """Downloads that insist, within reason, and tell a lost lease from a lost file. A package can raise Blocked."""
        # A server that sends such a job ignores what is withheld, so giving it back would only use up its leases.
        can_withhold = bool(claim.version_id) and claim.version_id not in self._troubles.withheld()
        is_answering = partial(self._api.is_answering, claim.job_id, claim.lease_token)

        def pause(seconds: float) -> bool:
            return self._sleep(seconds) and not cancelled()

        def fetch(file: File, target: Path) -> None:
            is_package = file.role == "package"
            waits = is_package and can_withhold
            download = partial(self._api.download, file, target, cancelled=cancelled)
            what = f"job {claim.job_id}: {file.role} not fetched"
            try:
                if not insist(download, what=what, pause=pause, is_answering=is_answering, repeats=REPEATS if waits else NEEDED_REPEATS):
                    raise Interrupted
            except LeaseLost:
                self._say_it_arrived(claim)
                raise InfrastructureFailure(f"the server does not give the job's {file.role}") from None
            except (Refused, Blocked) as error:
                if waits and isinstance(error, Blocked):
                    raise
                raise InfrastructureFailure(f"the server does not give the job's {file.role}: {error}") from error
            if is_package:
                self._troubles.note_fetched(claim.version_id)

        return fetch

    def _courier(self, keeper: Keeper) -> Courier:
        """Insists while the lease lasts; a stopping agent leaves the rest to its next start."""
        return Courier(self._api, pause=lambda delay: keeper.held() and self._sleep(delay), on_unsent=self._troubles.note_unsent)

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
