"""One connection of a runner and its three modes: idle, polling, executing.

Nothing here decides who owns a job: that is read and written under the queue's locks, for every message.
"""

import asyncio
import json
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from uuid import UUID, uuid4

from django.conf import settings

from judging.channel import messages
from judging.channel.database import Barred, Database, Handed, Wanted
from judging.channel.resume import Run
from judging.channel.socket import DEAF_SECONDS, FILE, TOO_LONG, Gone, Incoming, Message, Outgoing, Receive, Send
from judging.channel.updates import offer
from judging.errors import NotStarted, Refusal
from judging.notify import CLOCK_SECONDS, Ended, Fits, Hub, Waiter, soon
from judging.queue import Answer, beat, start
from judging.queue.public_reasons import TOO_MUCH_OUTPUT

# While nothing is handed out, or the database is away, a waiting runner's claim is tried again this often.
SHUT_SECONDS = 5.0

# Characters of a frame that is read at once.
SHORT = 64 * 1024


# A connection remembers this many of its tokens.
REMEMBERED = 64

# Held while a message that waited on the disk is in memory.
_one_from_disk = asyncio.Semaphore(1)


class Closing(Exception):
    """The connection ends here, with a code and a reason; empty, or one JSON string."""

    def __init__(self, code: int, reason: str = "") -> None:
        super().__init__(code, reason)
        self.code = code
        self.reason = json.dumps(reason) if reason else ""


class Connection:
    """One connection. Executing while it has a `run`, polling inside `_poll`, else idle."""

    def __init__(self, database: Database, hub: Hub, receive: Receive, send: Send, *, since: int) -> None:
        """`since` is how many announcements had been heard before the key was looked at."""
        self.id = uuid4()
        self.run: Run | None = None
        self._database = database
        self._hub = hub
        self._outgoing = Outgoing(send)
        self._incoming = Incoming(hub, receive, database.who.runner, since=since)
        self._silent_at = 0.0
        self._offered = False
        self._given: dict[UUID, UUID] = {}
        self._stopped: UUID | None = None

    async def serve(self) -> None:
        """Until either side ends it. Raises Closing, Gone."""
        try:
            with Waiter(self._hub) as waiter:
                while True:
                    await self._turn(waiter)
        except Barred:
            raise Closing(1008, "key_not_valid") from None
        except Gone as gone:
            if gone.code == TOO_LONG and self.run is not None:
                with suppress(Refusal, Barred):
                    await self._database.end(messages.Failed(self.run.job, [], TOO_MUCH_OUTPUT), self.run.token, in_course=True)
            raise
        finally:
            self._incoming.close()

    async def _turn(self, waiter: Waiter) -> None:
        """Wait for one thing to happen, idle or executing, and act on it."""
        until = self._silent_at if self.run else self._hub.loop.time() + 2 * DEAF_SECONDS
        happened = await self._incoming.next(waiter, None, until=until)
        if isinstance(happened, Ended):
            await self._look_around(happened)
        elif happened.get("bytes") is None:
            async with self._read(happened) as said:
                await self._hear(said)

    async def _look_around(self, cause: Ended) -> None:
        """Something was decided of this runner, or it is time to see whether anything was, or the runner is silent."""
        if cause is Ended.STOPPED:
            raise Closing(1001)
        self._incoming.poll()
        if self.run and self._hub.loop.time() >= self._silent_at - CLOCK_SECONDS:
            raise await self._silence(self.run)
        with suppress(Refusal):
            standing = await self._database.ask(lambda standing: standing)
            if self.run and standing.token == self.run.token and standing.line != self.id:
                raise Closing(1000, "resumed elsewhere")

    async def _silence(self, run: Run) -> Closing:
        """How the connection of a silent runner ends; without a database the lease alone decides."""
        try:
            return Closing(1000, str(await self._database.lose(run)))
        except Refusal:
            return Closing(1000, "heartbeat_timeout")

    async def _hear(self, said: messages.Said | None) -> None:
        """One message, idle or executing; None for a bad one."""
        match said:
            case None:
                if self.run is None:
                    raise Closing(1007, "bad_message")
                return
            case messages.Ready():
                await (self._ready(said) if self.run is None else self._outgoing.send(messages.Ack()))
                return
            case messages.Running() | messages.Heartbeat():
                await self._live(said)
            case _:
                await self._end(said)
        self._listen()

    @asynccontextmanager
    async def _read(self, message: Message) -> AsyncIterator[messages.Said | None]:
        """Keep the content of a message for as long as it is acted on.

        A long one is read in a thread: megabytes of bad JSON must not keep other connections waiting. Those that wait on the disk
        are read one after the other, so that the outputs of many runs that end at once are not in memory together.
        """
        text, file = message.get("text") or "", message.get(FILE)
        if file is not None:
            async with _one_from_disk:
                yield await self._database.read(file)
        else:
            yield messages.read(text) if len(text) <= SHORT else await self._database.read(text)

    def _listen(self) -> None:
        """The runner was heard, and answered: from here its silence counts."""
        self._silent_at = self._hub.loop.time() + settings.LIMITS.heartbeat.total_seconds()

    async def _live(self, said: messages.Live) -> None:
        """Answer a heartbeat. Without the database no answer is sent: the lease outlasts a short absence."""
        begins = isinstance(said, messages.Running)
        with suppress(Refusal):
            if self.run is None:
                await self._resume(begins=begins)
                return
            run = self.run
            verb = start if begins else beat
            await self._answer(run, await self._database.ask(lambda _: verb(run.job, token=run.token)))

    async def _answer(self, run: Run, answer: Answer) -> None:
        if answer is Answer.ACK:
            await self._outgoing.send(messages.Ack())
        else:
            self.run = None
            self._stopped = run.token
            await self._outgoing.send(messages.Cancel())

    async def _resume(self, *, begins: bool) -> None:
        found = await self._database.resume(self.id, begins=begins)
        if isinstance(found, Run):
            self._take(found)
            await self._outgoing.send(messages.Ack())
        elif found is not None and self._stopped is None and not self._given:
            # Only the first time, and only on a connection that has not worked yet: it speaks of a run of before.
            self._stopped = self.id
            await self._outgoing.send(messages.Cancel())

    def _take(self, run: Run) -> None:
        self.run = run
        self._given[run.job] = run.token
        if len(self._given) > REMEMBERED:
            del self._given[next(iter(self._given))]

    async def _end(self, said: messages.Terminal) -> None:
        """A terminal message, in any mode: stored first, acknowledged then, processed after that."""
        in_course = self.run is not None and self.run.job == said.job
        try:
            outcome = await self._database.end(said, self._given.get(said.job), in_course=in_course)
        except NotStarted:
            raise Closing(1002, "not_running") from None
        except Refusal:
            # Not kept, so not acknowledged: the runner keeps it, connects again and sends it again.
            raise Closing(1013, "try_again") from None
        if in_course:
            self.run = None
        try:
            await self._outgoing.send(messages.Ack(said.job))
        finally:
            if outcome is not None:
                await self._database.process(outcome)

    async def _ready(self, said: messages.Ready) -> None:
        if said.runner is not None:
            with suppress(Refusal):
                await self._database.introduce(said.runner)
        update = None if self._offered else await offer(said.runner, site=self._database.registry)
        if update is not None:
            self._offered = True
            await self._outgoing.send(update)
            return
        await self._poll(self._hub.loop.time() + said.wait_seconds)

    async def _poll(self, deadline: float) -> None:
        """Claim, wait and claim again, until there is a job or the time is up. A wait holds no thread and no connection."""
        due, passed_by = False, 0
        with Waiter(self._hub) as waiter:
            while True:
                self._incoming.poll()
                found = await self._looked(waiter, unasked=due)
                if isinstance(found, Handed):
                    await self._hand_over(found)
                    return
                passed_by = passed_by + 1 if found and found.passed_by else 0
                until = self._hub.loop.time() + (soon(passed_by) if found else SHUT_SECONDS)
                due = await self._parked(waiter, found.fits if found else None, min(deadline, until))
                if due and self._hub.loop.time() >= deadline - CLOCK_SECONDS:
                    await self._outgoing.send(messages.NoJob())
                    return

    async def _looked(self, waiter: Waiter, *, unasked: bool) -> Handed | Wanted | None:
        try:
            return await self._database.claim(unasked=unasked)
        except Refusal:
            waiter.drop_wake()
            return None

    async def _parked(self, waiter: Waiter, wanted: Fits | None, until: float) -> bool:
        """Wait for work; whether the time is up. Terminal messages are acted on, and do not end it."""
        while True:
            happened = await self._incoming.next(waiter, wanted, until=until)
            if happened is Ended.STOPPED:
                raise Closing(1001)
            if isinstance(happened, Ended):
                return happened is Ended.DUE
            async with self._read(happened) as said:
                if isinstance(said, messages.Terminal):
                    await self._end(said)

    async def _hand_over(self, handed: Handed) -> None:
        """Send a job; when the runner is known to be gone before that, the delivery is undone."""
        sent = False
        try:
            await self._incoming.must_be_there()
            await self._outgoing.send_frame(handed.frame)
            sent = True
        finally:
            if not sent:
                await asyncio.shield(self._database.undo(handed.run))
        self._take(handed.run)
        with suppress(Refusal):
            await self._database.ask(lambda _: beat(handed.run.job, token=handed.run.token))
        self._listen()
