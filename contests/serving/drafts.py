"""Save the drafts that arrive at about the same time together. Django's whole way would cost each of them several times as much."""

import time
from functools import partial
from http import HTTPStatus
from typing import NamedTuple

from django.conf import settings
from django.core.exceptions import TooManyFieldsSent
from django.core.handlers.wsgi import WSGIRequest
from django.http import HttpResponse
from rest_framework.authentication import CSRFCheck

from config.db_backend.call import limited
from config.operations.server.admission import Rank
from config.operations.server.process import ServerProcess
from config.operations.server.threads import in_thread
from config.operations.server.wsgi_request import Answer, Environ, Receive, Scope, environ_of
from config.operations.server.wsgi_stream import ask
from contests.serving.batches import Answers, Batches, Turns
from contests.serving.logins import logged_in
from contests.site.drafts import SentDraft, save, save_drafts
from judging.errors import PayloadTooLarge
from judging.transactions import one_read

RESTS = 199
LONGEST_REST_SECONDS = 1.0
"""No person waits for a draft, but its request takes one of the browser's six connections."""

_csrf = CSRFCheck(lambda _: HttpResponse())


class Sender(NamedTuple):
    session: str
    draft: SentDraft


class DraftBatches:
    """The drafts that one process is saving."""

    def __init__(self, process: ServerProcess) -> None:
        self._process = process
        self._batches: Batches[str, Sender, HTTPStatus | None] = Batches(
            self._save, rests=RESTS, turns=Turns(), is_urgent=lambda _: False, longest_rest=LONGEST_REST_SECONDS
        )

    async def answer(self, slug: str, scope: Scope, receive: Receive) -> Answer:
        """Save the draft in a request with a short body. Raises Refusal, CallerGone."""
        process = self._process
        async with process.transfers.body_of(scope, receive, process.pools.pages) as body:
            if not body.whole:
                raise PayloadTooLarge
            if status := await self._save_in_batch(slug, environ_of(scope, body.file, length=body.length)):
                headers = [] if status is HTTPStatus.NO_CONTENT else [(b"content-length", b"0")]
                return Answer(status, headers, b"")
            body.file.seek(0)
            async with process.admission.turn(Rank.DRAFT):
                answer = await ask(process.app, process.pools.pages, environ_of(scope, body.file, length=body.length), line=None)
        assert isinstance(answer, Answer)
        return answer

    async def _save_in_batch(self, slug: str, environ: Environ) -> HTTPStatus | None:
        """Return None if the request is unlike those of a team's page. The application then answers it."""
        if environ.get("CONTENT_TYPE") != "text/plain":
            return None
        request = WSGIRequest(environ)
        session = request.COOKIES.get(settings.SESSION_COOKIE_NAME)
        is_forged = _csrf.process_view(request, save, (), {}) is not None
        if is_forged or not session:
            return None
        try:
            draft = SentDraft.of(request)
        except TooManyFieldsSent:
            return None
        # A page that is being closed sends its last draft and hangs up.
        return await self._batches.ask(slug, Sender(session, draft), is_gone=bool)

    async def _save(self, slug: str, senders: list[Sender]) -> Answers[HTTPStatus | None]:
        async with self._process.admission.turn(Rank.DRAFT):
            return await in_thread(self._process.pools.pages, partial(_save, slug, senders))


def _save(slug: str, senders: list[Sender]) -> Answers[HTTPStatus | None]:
    began = time.thread_time()
    with limited(settings.DATABASE_CALL_SECONDS), one_read():
        accounts = dict(logged_in([sender.session for sender in senders]))
        known = [(accounts[session], draft) for session, draft in senders if session in accounts]
        statuses = iter(save_drafts(slug, known))
    found = [next(statuses) if sender.session in accounts else None for sender in senders]
    return Answers(found, time.thread_time() - began)
