"""Find out who asks for a stream. Teams are found many at a time, and the application is asked about everybody else."""

import io
import time
from concurrent.futures import Executor
from functools import partial
from typing import NamedTuple
from uuid import UUID

from django.conf import settings
from django.db.models import CharField, F, QuerySet
from django.db.models.functions import Cast
from django.http import parse_cookie

from config.db_backend.call import limited
from config.operations.server.threads import Pools, in_thread
from config.operations.server.wsgi_request import Scope, Wsgi, environ_of, headers_of
from config.operations.server.wsgi_stream import ask
from config.shared.database import database_now
from config.shared.prepared import InArray, Parameter, prepared
from contests.models import Activity, Computer, Participant
from contests.serving.batches import Answers, Batches, Turns
from contests.serving.logins import logged_in
from contests.site.confinement import COOKIE, computer_at, confined_contest, is_plainly_in_room, is_working
from contests.site.live.subscription import READER, Reader
from contests.visibility.access import Role
from judging.errors import StorageUnavailable
from judging.transactions import one_read

ARRIVAL_RESTS = 9
RECHECK_RESTS = 99
"""No person waits for a recheck."""


class Caller(NamedTuple):
    session: str
    computer: Computer


class StreamReaders:
    """The readers of one process's streams."""

    def __init__(self, app: Wsgi, pools: Pools) -> None:
        self._app = app
        self._pages = pools.pages
        call, turns = partial(_in_thread, pools.shared), Turns()
        self._arriving: Batches[str, Caller, Reader | None] = Batches(call, rests=ARRIVAL_RESTS, turns=turns, is_urgent=lambda _: True)
        self._staying: Batches[str, Caller, Reader | None] = Batches(call, rests=RECHECK_RESTS, turns=turns, is_urgent=lambda _: False)

    async def reader_of(self, scope: Scope, slug: str, *, is_recheck: bool = False) -> Reader:
        """Return who sent this request. That grants nothing: each poll asks what the role may see. Raises Refusal, CallerGone."""
        cookies = parse_cookie(headers_of(scope).get("HTTP_COOKIE", ""))
        session = cookies.get(settings.SESSION_COOKIE_NAME)
        if not session:
            return Reader()
        batches = self._staying if is_recheck else self._arriving
        address, _ = scope.get("client") or (None, None)
        caller = Caller(session, computer_at(address, cookies.get(COOKIE)))
        reader = await batches.ask(slug, caller, is_gone=scope.get("assize.is_gone", bool))
        return reader or await self._ask_application(dict(scope))

    async def _ask_application(self, scope: Scope) -> Reader:
        answer = await ask(self._app, self._pages, environ_of(scope, io.BytesIO(), length=0), line=None)
        if getattr(answer, "status", 0) >= 500:
            raise StorageUnavailable
        reader: Reader = scope.get(READER, Reader())
        return reader


async def _in_thread(pool: Executor, slug: str, callers: list[Caller]) -> Answers[Reader | None]:
    return await in_thread(pool, partial(_readers, slug, callers))


def _readers(slug: str, callers: list[Caller]) -> Answers[Reader | None]:
    """Return the reader of each caller; None where only the application knows it."""
    began = time.thread_time()
    with limited(settings.DATABASE_CALL_SECONDS), one_read():
        accounts = dict(logged_in([caller.session for caller in callers]))
        teams = dict(_teams(slug, list(accounts.values())))
        by_session = dict.fromkeys(accounts, Reader())
        for session, account in accounts.items():
            if account in teams:
                by_session[session] = Reader(Role.TEAM, teams[account], account)
        readers = [by_session.get(caller.session) for caller in callers]
        if contest := confined_contest(slug):
            readers = _within_room(contest, callers, readers)
    return Answers(readers, time.thread_time() - began)


def _within_room(contest: Activity, callers: list[Caller], readers: list[Reader | None]) -> list[Reader | None]:
    """Return these readers, with None for the teams that the room may refuse."""
    teams = {UUID(reader.team) for reader in readers if reader and reader.team}
    bound = dict(Computer.objects.filter(team__in=teams, is_bound=True).values_list("team", "digest"))
    times, now = contest.timetable(teams=teams), database_now()

    def checked(caller: Caller, reader: Reader | None) -> Reader | None:
        if reader is None or not reader.team:
            return reader
        if not is_working(times, reader.team, at=now):
            return reader._replace(may_be_outside=True)
        digest = bound.get(UUID(reader.team))
        return reader if is_plainly_in_room(contest, caller.computer, bound_digest=digest) else None

    return list(map(checked, callers, readers, strict=True))


@prepared
def _teams(slug: Parameter, accounts: Parameter) -> QuerySet[Participant, tuple[int, str]]:
    teams = Participant.objects.filter(InArray(F("user"), accounts), activity__slug=slug)
    return teams.order_by().values_list("user", Cast("id", CharField()))
