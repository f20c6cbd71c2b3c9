"""Find out who asks for a stream. Teams are found many at a time, and the application is asked about everybody else."""

import io
import time
from concurrent.futures import Executor
from functools import partial

from django.conf import settings
from django.db.models import CharField, F, QuerySet
from django.db.models.functions import Cast
from django.http import parse_cookie

from config.db_backend.call import limited
from config.server.threads import Pools, in_thread
from config.server.wsgi_request import Scope, Wsgi, environ_of, headers_of
from config.server.wsgi_stream import ask
from config.shared.prepared import InArray, Parameter, prepared
from contests.access import Role
from contests.models import Activity, Participant
from contests.models.options import confined_contests
from contests.serving.batches import Answers, Batches, Turns
from contests.serving.logins import logged_in
from contests.site.live.subscription import READER, Reader
from judging.errors import StorageUnavailable
from judging.transactions import one_read

ARRIVAL_RESTS = 9
RECHECK_RESTS = 99
"""No person waits for a recheck."""


class StreamReaders:
    """The readers of one process's streams."""

    def __init__(self, app: Wsgi, pools: Pools) -> None:
        self._app = app
        self._pages = pools.pages
        call, turns = partial(_in_thread, pools.shared), Turns()
        self._arriving: Batches[str, str, Reader | None] = Batches(call, rests=ARRIVAL_RESTS, turns=turns, is_urgent=lambda _: True)
        self._staying: Batches[str, str, Reader | None] = Batches(call, rests=RECHECK_RESTS, turns=turns, is_urgent=lambda _: False)

    async def reader_of(self, scope: Scope, slug: str, *, is_recheck: bool = False) -> Reader:
        """Return who sent this request. That grants nothing: each poll asks what the role may see. Raises Refusal, CallerGone."""
        session = parse_cookie(headers_of(scope).get("HTTP_COOKIE", "")).get(settings.SESSION_COOKIE_NAME)
        if not session:
            return Reader()
        batches = self._staying if is_recheck else self._arriving
        reader = await batches.ask(slug, session, is_gone=scope.get("assize.is_gone", bool))
        return reader or await self._ask_application(dict(scope))

    async def _ask_application(self, scope: Scope) -> Reader:
        answer = await ask(self._app, self._pages, environ_of(scope, io.BytesIO(), length=0), line=None)
        if getattr(answer, "status", 0) >= 500:
            raise StorageUnavailable
        reader: Reader = scope.get(READER, Reader())
        return reader


async def _in_thread(pool: Executor, slug: str, sessions: list[str]) -> Answers[Reader | None]:
    return await in_thread(pool, partial(_readers, slug, sessions))


def _readers(slug: str, sessions: list[str]) -> Answers[Reader | None]:
    """Return the reader of each session; None where only the application knows it."""
    began = time.thread_time()
    with limited(settings.DATABASE_CALL_SECONDS), one_read():
        accounts = dict(logged_in(sessions))
        teams = dict(_teams(slug, list(accounts.values())))
        is_confined = bool(_confined(slug))
    readers = {}
    for session, account in accounts.items():
        if account not in teams:
            readers[session] = Reader()
        elif not is_confined:
            readers[session] = Reader(Role.TEAM, teams[account], account)
    return Answers([readers.get(session) for session in sessions], time.thread_time() - began)


@prepared
def _teams(slug: Parameter, accounts: Parameter) -> QuerySet[Participant, tuple[int, str]]:
    teams = Participant.objects.filter(InArray(F("user"), accounts), activity__slug=slug)
    return teams.order_by().values_list("user", Cast("id", CharField()))


@prepared
def _confined(slug: Parameter) -> QuerySet[Activity, tuple[str]]:
    return Activity.objects.filter(confined_contests(), slug=slug).order_by().values_list("slug")
