"""The streams of open pages (contests/site/live/). They wait on the event loop, and hold no thread and no database connection."""

import asyncio
import math
import random
import resource
import time
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext, suppress
from contextvars import Context
from functools import partial
from http import HTTPStatus
from typing import Any, NamedTuple
from uuid import UUID

from django.conf import settings
from django.db.models import F, QuerySet
from django.http import QueryDict

from config.db_backend.call import limited
from config.operations.server.admission import Admission, Rank
from config.operations.server.mass_writing import Updates, write_to_all
from config.operations.server.server_sent import Connection, Event
from config.operations.server.threads import Pools, in_thread
from config.operations.server.wsgi_request import Answer, CallerGone, Receive, Scope, Send, Wsgi
from config.operations.server.wsgi_stream import send_whole, watched
from config.shared.prepared import InArray, Parameter, prepared
from contests.serving.stream_readers import StreamReaders
from contests.serving.watched_contest import WatchedContest
from contests.site.live.subscription import Reader, Subscription
from contests.visibility.access import Role
from judging import notify
from judging.errors import Refusal
from judging.models import Submission
from judging.transactions import one_read

MOST_STREAMS = 20_000
"""In one process, and at most half of the files that it may open. Readers without a team can take three quarters of them."""
MOST_OF_A_TEAM = 20
CROWD = 500
"""From so many streams on, a process does its work for them in larger steps."""
POLL_SECONDS_A_CONTEST = 0.1
"""With many watched contests, each is polled less often."""
PING_SECONDS = 15
PING_WAIT_SECONDS = 1.5
"""A ping waits so long for another event to go with."""
RECHECK_SECONDS = 10
"""A stream ends at most this long after its reader's login has."""
LATE_SECONDS = 3
"""While a stream's first event is so much later than the next poll, the process is busy and takes no new streams."""
TEAMS_A_SECOND, OTHERS_A_SECOND = 100, 1000
"""How fast the readers are told to come back after they have all lost their streams."""

NO_STORE = (b"cache-control", b"no-store")
NO_STREAM = Answer(HTTPStatus.NO_CONTENT, [NO_STORE], b"")
"""An unknown contest and a hidden one get the same answer."""
LATER = Answer(HTTPStatus.SERVICE_UNAVAILABLE, [NO_STORE, (b"retry-after", b"30"), (b"content-length", b"0")], b"")


class Pace(NamedTuple):
    """The seconds from one poll to the next, and between two queries for the teams that have new verdicts."""

    poll: float
    lookup_pause: float


USUAL_PACE = Pace(poll=0.5, lookup_pause=0.05)
CROWDED_PACE = Pace(poll=0.72, lookup_pause=0.25)
"""Each poll can cost a write to every stream. With the poll itself and 5,000 writes, a verdict is still shown within a second."""


class PageStreams:
    """The streams of one server process. Their polls use one thread at a time."""

    def __init__(self, app: Wsgi, pools: Pools, hub: notify.Hub, updates: Updates, admission: Admission) -> None:
        self._admission = admission
        self._pools = pools
        self._hub = hub
        self._updates = updates
        self._readers = StreamReaders(app, pools)
        self._turn = asyncio.Lock()
        self._contests: dict[str, WatchedContest] = {}
        self._polling: dict[str, asyncio.Task[None]] = {}
        self._open: set[Connection] = set()
        self._arrivals: dict[Connection, float] = {}
        """When the streams came that may still lack their first event, oldest first."""
        self._of_teams: dict[str, dict[Connection, Callable[[], None]]] = {}
        """For each team's streams, the function that has its page looked at."""
        self._judged: set[UUID] = set()
        self._looking_up: asyncio.Task[None] | None = None
        self._pinging: asyncio.Task[None] | None = None
        self._ping = self._new_ping()
        files, _ = resource.getrlimit(resource.RLIMIT_NOFILE)
        self._most = MOST_STREAMS if files == resource.RLIM_INFINITY else min(MOST_STREAMS, files // 2)

    async def serve(self, slug: str, scope: Scope, receive: Receive, send: Send) -> None:
        """Send events until the reader leaves, loses its right, or the process ends."""
        if self._is_late():
            await send_whole(LATER, send)
            return
        parameters = QueryDict(scope["query_string"][:1000])
        connection = Connection(scope, send, ping=self._ping, is_brief="brief" in parameters)
        self._arrivals[connection] = time.monotonic()
        try:
            reader = await self._readers.reader_of(scope, slug)
            if self._hub.stopping or self._is_full(reader):
                await send_whole(LATER, send)
            else:
                wanted = Subscription.of(reader, parameters)
                await self._stream(slug, wanted, connection, scope=scope, receive=receive, send=send)
        finally:
            self._arrivals.pop(connection, None)

    async def _stream(self, slug: str, wanted: Subscription, connection: Connection, *, scope: Scope, receive: Receive, send: Send) -> None:
        reader = wanted.reader
        with watched(receive) as line, self._joined(slug, wanted, connection) as contest:
            line.add_done_callback(lambda _: connection.end())
            # Logging out takes no right from the public.
            rechecking = None if reader.role is Role.PUBLIC else asyncio.create_task(self._recheck(scope, slug, reader, connection))
            is_refused = False
            try:
                # Many windows of one browser can wait for brief streams, and would keep its connections from a submission.
                async with asyncio.timeout(self._longest_wait() if connection.is_brief else None):
                    await connection.follow()
            except TimeoutError:
                is_refused = True
            finally:
                if rechecking:
                    rechecking.cancel()
            if connection.has_begun:
                await connection.close()
            else:
                await send_whole(LATER if is_refused or contest.is_blind or self._hub.stopping else NO_STREAM, send)

    def hear(self, events: list[notify.Event]) -> None:
        """Hurry the pages of the teams that announcements are about. Without these, the next check of a team finds the change."""
        for event in events:
            match event:
                case notify.Concerns(subject):
                    self._hurry(str(subject))
                case notify.Judged(submission) if self._of_teams:
                    self._judged.add(submission)
        if self._judged and (self._looking_up is None or self._looking_up.done()):
            self._looking_up = asyncio.create_task(self._look_up_judged(), context=Context())

    def stop(self) -> None:
        """End every stream."""
        for connection in self._open:
            connection.end()

    @property
    def is_crowded(self) -> bool:
        return len(self._open) >= CROWD

    @property
    def _pace(self) -> Pace:
        return CROWDED_PACE if self.is_crowded else USUAL_PACE

    def _with_priority(self) -> AbstractContextManager[None]:
        return self._updates.under_way() if self.is_crowded else nullcontext()

    def _longest_wait(self) -> float:
        return self._period() + LATE_SECONDS

    def _is_late(self) -> bool:
        while self._arrivals:
            oldest, arrived_at = next(iter(self._arrivals.items()))
            if not oldest.has_begun:
                return time.monotonic() - arrived_at > self._longest_wait()
            del self._arrivals[oldest]
        return False

    def _is_full(self, reader: Reader) -> bool:
        if not reader.team:
            return len(self._open) >= self._most * 3 // 4
        return len(self._open) >= self._most or len(self._of_teams.get(reader.team, ())) >= MOST_OF_A_TEAM

    @contextmanager
    def _joined(self, slug: str, wanted: Subscription, connection: Connection) -> Iterator[WatchedContest]:
        if slug not in self._contests:
            self._contests[slug] = WatchedContest(slug, self._call, self._call_apart, self._period, self._with_priority)
            self._polling[slug] = asyncio.create_task(self._contests[slug].keep_polling(), context=Context())
        self._pinging = self._pinging or asyncio.create_task(self._keep_pinging(), context=Context())
        contest, team = self._contests[slug], wanted.reader.team
        contest.join(wanted, connection)
        self._open.add(connection)
        if team:
            self._of_teams.setdefault(team, {})[connection] = partial(contest.hurry, wanted)
        try:
            yield contest
        finally:
            contest.leave(wanted, connection)
            self._open.remove(connection)
            if team:
                del self._of_teams[team][connection]
                if not self._of_teams[team]:
                    del self._of_teams[team]
            if not contest.readers:
                del self._contests[slug]
                self._polling.pop(slug).cancel()

    async def _recheck(self, scope: Scope, slug: str, reader: Reader, connection: Connection) -> None:
        """End the stream when its request would come from another reader now."""
        loop = asyncio.get_running_loop()
        try:
            with suppress(Refusal, CallerGone):
                while True:
                    # Streams that wake at the same whole second cost much less than each by itself.
                    due_at = math.floor(loop.time() + random.uniform(0.75, 0.95) * RECHECK_SECONDS)
                    await asyncio.sleep(due_at - loop.time())
                    if await self._readers.reader_of(scope, slug, is_recheck=True) != reader:
                        return
        finally:
            connection.end()

    async def _keep_pinging(self) -> None:
        while True:
            await asyncio.sleep(PING_SECONDS - PING_WAIT_SECONDS)
            self._ping = self._new_ping()
            for reader in self._open:
                reader.ping = self._ping
            await asyncio.sleep(PING_WAIT_SECONDS)
            waiting = (reader for reader in self._open if reader.ping)
            await write_to_all(waiting, Connection.send_ping)

    def _new_ping(self) -> Event:
        """A ping shows that the stream is alive. It says over how many seconds the pages should spread what they all do at once."""
        teams = sum(map(len, self._of_teams.values()))
        spread = teams / TEAMS_A_SECOND + (len(self._open) - teams) / OTHERS_A_SECOND
        return Event("ping", {"spread": math.ceil(spread)})

    async def _look_up_judged(self) -> None:
        while self._judged:
            submissions, self._judged = self._judged, set()
            with suppress(Refusal):
                for (author,) in await self._call(partial(_authors, list(submissions))):
                    self._hurry(str(author))
            await asyncio.sleep(self._pace.lookup_pause)

    def _hurry(self, team: str) -> None:
        for hurry in self._of_teams.get(team, {}).values():
            hurry()

    def _period(self) -> float:
        return max(self._pace.poll, POLL_SECONDS_A_CONTEST * len(self._contests))

    async def _call[T](self, act: Callable[[], T]) -> T:
        async with self._turn:
            return await in_thread(self._pools.shared, partial(_reading, act))

    async def _call_apart[T](self, act: Callable[[], T]) -> T:
        """Run `act` in the place of the update that a page would fetch. Raises ServerBusy."""
        async with self._admission.turn(Rank.POLL):
            return await in_thread(self._pools.pages, partial(_reading, act))


def _reading(act: Callable[[], Any]) -> Any:
    with limited(settings.DATABASE_CALL_SECONDS), one_read():
        return act()


@prepared
def _authors(submissions: Parameter) -> QuerySet[Submission, tuple[UUID | None]]:
    return Submission.objects.filter(InArray(F("id"), submissions)).order_by().values_list("author")
