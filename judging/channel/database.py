"""The queries of one connection. Each runs in a pool thread, which gives its database connection back at once."""

import asyncio
from collections.abc import Callable
from concurrent.futures import Executor, Future
from dataclasses import dataclass
from typing import IO
from uuid import UUID

import structlog
from django.conf import settings
from django.db import InterfaceError, OperationalError, connections

from config.db_backend.call import limited
from judging import queue
from judging.channel import messages
from judging.channel.job_message import job_frame
from judging.channel.resume import Run, resume
from judging.errors import RunnerNotApproved, StorageUnavailable
from judging.notify import Fits
from judging.queue import Answer, Nothing, Silence
from judging.queue.claim import waits_for
from judging.queue.missing_files import set_aside_if_missing
from judging.text import storable
from judging.transactions import storage_refusal
from runners import channel_keys
from runners.channel_keys import Caller, Standing
from runners.models import Runner

log = structlog.get_logger()


class Barred(Exception):
    """This key opens nothing any more."""


@dataclass(frozen=True, slots=True)
class Handed:
    """A job that was just claimed, and the frame that tells it."""

    run: Run
    frame: str


@dataclass(frozen=True, slots=True)
class Wanted:
    """The events that a runner without a job waits for; `passed_by` is True when work may become free without one."""

    fits: Fits
    passed_by: bool


class Database:
    """The database for one runner. Each call first checks if the runner's key is still good.

    Raises Barred, or a Refusal when the database does not answer.
    """

    def __init__(self, who: Caller, pool: Executor, *, again: Executor, registry: str) -> None:
        """`pool` runs the runner's own requests, `again` the attempts that the server makes by itself.

        `registry` is the URL the runner reaches this server by.
        """
        self.who = who
        self._pool = pool
        self._again = again
        self.registry = registry

    async def ask[T](self, act: Callable[[Standing], T]) -> T:
        """Do this in a thread, told how the key stands."""
        return await asyncio.wrap_future(self._pool.submit(self._run, act))

    async def read(self, said: str | IO[bytes]) -> messages.Said | None:
        """Return what a long message says; in a thread, whose lock on the interpreter the loop gets back now and then."""
        return await asyncio.wrap_future(
            self._pool.submit(lambda: messages.read(said) if isinstance(said, str) else messages.read_file(said))
        )

    async def claim(self, *, unasked: bool) -> Handed | Wanted | None:
        """A job, or what this runner waits for; None while nothing is handed out at all.

        `unasked` is a claim that the server repeats by itself. These have threads of their own, so that many at once delay no other.
        """
        asked = (self._again if unasked else self._pool).submit(self._run, self._claim)
        try:
            return await asyncio.wrap_future(asked)
        except asyncio.CancelledError:
            # A thread cannot be stopped: what it is handed after all is taken back when it ends.
            asked.add_done_callback(self._take_back)
            raise

    def _run[T](self, act: Callable[[Standing], T]) -> T:
        try:
            with limited(settings.DATABASE_CALL_SECONDS):
                return act(self._standing())
        except RunnerNotApproved:
            raise Barred from None
        except (OperationalError, InterfaceError) as error:
            raise storage_refusal(error) from error
        finally:
            connections.close_all()

    def _standing(self) -> Standing:
        standing = channel_keys.standing(self.who)
        if standing is None:
            raise Barred
        return standing

    def _claim(self, _: Standing) -> Handed | Wanted | None:
        answer = queue.claim_on_channel(self.who.runner)
        if answer is Nothing.SHUT:
            return None
        if isinstance(answer, Nothing):
            return Wanted(waits_for(Runner.objects.get(id=self.who.runner), answer), answer.ends_unannounced)
        assert answer.row.token is not None
        run = Run(answer.row.id, answer.row.token)
        try:
            # The claim may have waited while this key was replaced.
            if not channel_keys.is_in_force(self.who.digest):
                raise Barred
            return Handed(run, messages.write(job_frame(answer, registry=self.registry)))
        except Exception as error:
            is_of_storage = isinstance(error, StorageUnavailable)
            if is_of_storage and set_aside_if_missing(run.job, token=run.token, runner=self.who.runner):
                raise
            # While the storage fails, all runners together would soon use up the job's deliveries. Once an undone delivery
            # counts, the end of the lease gives the job back instead.
            if not is_of_storage or answer.row.refunds < settings.LIMITS.free_refunds:
                queue.undo_delivery(run.job, token=run.token)
            raise

    def _take_back(self, asked: Future[Handed | Wanted | None]) -> None:
        """In the thread that claimed, or on the loop when it had claimed before."""
        if asked.cancelled() or asked.exception() is not None:
            return
        handed = asked.result()
        if isinstance(handed, Handed):
            self._pool.submit(undo, handed.run)

    async def undo(self, run: Run) -> None:
        await asyncio.wrap_future(self._pool.submit(undo, run))

    async def resume(self, line: UUID, *, begins: bool) -> Run | Answer | None:
        """Return what a sign of life on an idle connection means: as `judging.channel.resume` has it."""
        return await self.ask(lambda _: resume(self.who, line=line, begins=begins))

    async def lose(self, run: Run) -> Silence:
        return await self.ask(lambda _: queue.lose(run.job, token=run.token))

    async def end(self, said: messages.Terminal, given: UUID | None, *, in_course: bool) -> UUID | None:
        """Store a final message. Return the outcome to process, if there is one.

        `given` is the token this connection was given for the job; `in_course` says that the run is going on here.
        Raises NotStarted.
        """
        return await self.ask(lambda _: self._end(said, given, in_course=in_course))

    def _end(self, said: messages.Terminal, given: UUID | None, *, in_course: bool) -> UUID | None:
        runner, key = self.who.runner, self.who.digest
        outcome = None
        match said:
            case messages.Completed(job, results):
                output = messages.document(results)
                outcome = queue.finish(job, runner=runner, token=given, output=output, in_course=in_course, key=key)
            case messages.Failed(job, results, error):
                output = messages.document(results, error)
                queue.fail(job, runner=runner, token=given, output=output, error=error, key=key)
            case messages.Canceled(job):
                queue.abandon(job, runner=runner, token=given, key=key)
        if outcome is None:
            # The message may have been dropped because its key has ended meanwhile.
            self._standing()
        return outcome

    async def process(self, outcome: UUID) -> None:
        """Turn a stored outcome into a result. What fails here is the sweep's to do again."""
        await asyncio.wrap_future(self._pool.submit(process, outcome))

    async def introduce(self, machine: messages.Machine) -> None:
        """Keep what the machine says of itself."""
        said = {
            "os": machine.os[:32],
            "arch": machine.arch[:32],
            "version": machine.version[:64],
            "release_channel": (machine.channel or "")[:64],
            "checksum": (machine.checksum or "")[:128],
        }
        await self.ask(lambda _: channel_keys.introduce(self.who, **{name: storable(text) for name, text in said.items()}))


def undo(run: Run) -> None:
    """Take back a delivery, outside any connection's questions."""
    try:
        queue.undo_delivery(run.job, token=run.token)
    except Exception:
        log.exception("delivery_not_undone", job=str(run.job))
    finally:
        connections.close_all()


def process(outcome: UUID) -> None:
    """Process an outcome, outside any connection's questions."""
    try:
        queue.process(outcome)
    except Exception:
        log.exception("outcome_not_processed", outcome=str(outcome))
    finally:
        connections.close_all()
