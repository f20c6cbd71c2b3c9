"""The ASGI application: holds requests that wait, and gives everything else to Django's WSGI handler in pool threads."""

import asyncio
import time
from collections.abc import Awaitable, Callable
from concurrent.futures import Executor
from contextlib import AbstractAsyncContextManager, nullcontext, suppress
from typing import Any

from django.conf import settings

from config.operations.server.admission import Rank
from config.operations.server.busy import busy_answer
from config.operations.server.client_address import with_client_address
from config.operations.server.https_cookies import with_own_names, with_usual_names
from config.operations.server.long_poll import Streamed
from config.operations.server.process import ServerProcess
from config.operations.server.refused import refused_answer
from config.operations.server.threads import RUNNER_PREFIXES
from config.operations.server.transfers import SHORT_BYTES, Body, NotAccepted, is_short
from config.operations.server.wsgi_request import Answer, CallerGone, Receive, Scope, Send, Wsgi, environ_of
from config.operations.server.wsgi_stream import Stream, ask, send_stream, send_whole, watched
from config.shared.registry import HELD_ANSWER
from judging.errors import Refusal, ServerBusy, ServerStopping

Asgi = Callable[[Scope, Receive, Send], Awaitable[None]]

CLAIM = "/api/v1/runner/jobs/claim"

LOGIN_SECONDS = 0.25
"""A login waits so long before its password is hashed: a caller that hangs up by then costs the server nothing."""


async def refuse(scope: Scope, receive: Receive, send: Send) -> None:
    """Refuse an unknown channel: 404 before the upgrade where the server can say so, else close the connection."""
    await receive()
    if "websocket.http.response" in scope.get("extensions", {}):
        await send({"type": "websocket.http.response.start", "status": 404, "headers": [(b"content-length", b"0")]})
        await send({"type": "websocket.http.response.body", "body": b""})
    else:
        await send({"type": "websocket.close", "code": 4404})


class Application:
    """The ASGI application around a WSGI one. Parks only where the server speaks lifespan."""

    def __init__(
        self,
        app: Wsgi,
        *,
        websocket: Asgi = refuse,
        client_of: str = "config.operations.server.clients.client_of",
        sweep: str = "judging.queue.sweep_if_due",
        undo: str = "judging.queue.undo_delivery",
    ) -> None:
        """`websocket` serves the channel: it finds where to wait in scope["assize.hub"], and the threads for its database
        work in scope["assize.calls"], for polls that the server repeats by itself in scope["assize.again"].

        `client_of`, `sweep` and `undo` are dotted paths: whose credentials a request has, and the verbs called outside requests."""
        self._app = app
        self._client_of = client_of
        self._websocket = websocket
        self._sweep = sweep
        self._undo = undo
        self._process: ServerProcess | None = None

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        if scope["type"] == "lifespan":
            await self._lifespan(receive, send)
            return
        serve = self._http if scope["type"] == "http" else self._channel
        # An upload may take long, and then wait for a thread: what was sent counts from here (contests.submissions.submit.arrival).
        scope["assize.arrived"] = time.monotonic()
        if settings.HTTPS_PORT and scope.get("scheme") == "https":
            scope, send = with_usual_names(scope), with_own_names(send)
        await serve(with_client_address(scope, proxies=settings.PROXIES), receive, send)

    def stop_waiting(self) -> None:
        """Answer the requests that wait, as a signal does. Any thread can call it."""
        if self._process is not None:
            self._process.hub.loop.call_soon_threadsafe(self._process.hub.stop)

    async def _http(self, scope: Scope, receive: Receive, send: Send) -> None:
        try:
            await self._serve(scope, receive, send)
        except CallerGone:
            pass
        except ServerBusy:
            await send_whole(busy_answer(scope), send)
        except Refusal as refusal:
            await send_whole(refused_answer(scope, refusal), send)
        except asyncio.CancelledError:
            # The process ends, and so has the time that uvicorn gives to requests under way.
            with suppress(RuntimeError):  # the answer had begun
                await send_whole(Answer.refusing(ServerStopping()), send)

    async def _serve(self, scope: Scope, receive: Receive, send: Send) -> None:
        assert self._process is not None, "the server must speak lifespan"
        await _wait_if_reader(scope, self._process.warming_up)
        for service in self._process.services:
            if await service(scope, receive, send):
                return
        if self._process.admission.refuses_at_once(scope):
            raise ServerBusy
        pool, transfers = self._process.pools.of(scope["method"], scope["path"]), self._process.transfers
        if scope["method"] == "GET" and pool is self._process.pools.pages:
            await self._process.updates.let_pass()
        async with transfers.body_of(scope, receive, pool) as body:
            if not body.whole:
                answer = await self._answer_without(body, scope, receive, pool)
                if answer is not None:
                    await self._send(answer, scope, send, pool=pool, line=None)
                    return
            if may_wait(scope):
                with suppress(Streamed):
                    await self._process.long_poll.serve(scope, receive, send, body=body.file.read(), pool=pool)
                    return
            with watched(receive) as line:
                if pool is self._process.pools.logins and (await asyncio.wait({line}, timeout=LOGIN_SECONDS))[0]:
                    return
                subscriptions: list[Any] = []
                scope[HELD_ANSWER] = subscriptions
                async with self._turn(scope, pool, line):
                    answer = await ask(self._app, pool, environ_of(scope, body.file, length=body.length), line=line)
                if subscriptions and isinstance(answer, Answer):
                    (wanted,) = subscriptions
                    await self._process.holder_of(wanted).serve(wanted, answer.start(), send, line=line)
                else:
                    await self._send(answer, scope, send, pool=pool, line=line)

    def _turn(self, scope: Scope, pool: Executor, line: asyncio.Task[None]) -> AbstractAsyncContextManager[None]:
        assert self._process is not None
        if pool is not self._process.pools.pages:
            return nullcontext()
        return self._process.admission.turn(Rank.of(scope), line=line)

    async def _answer_without(self, body: Body, scope: Scope, receive: Receive, pool: Executor) -> Answer | Stream | None:
        """Let the application refuse a request whose body was not accepted. None: it needs the body, which is whole now."""
        assert self._process is not None
        left = NotAccepted()
        answer = await ask(self._app, pool, environ_of(scope, left, length=SHORT_BYTES + 1), line=None)
        if left.wanted and is_short(scope):
            # The address is for everybody, and the caller waits to be asked for the body.
            await self._process.transfers.take(body, receive, most=SHORT_BYTES)
        return None if body.whole else answer

    async def _send(self, answer: Answer | Stream, scope: Scope, send: Send, *, pool: Executor, line: asyncio.Task[None] | None) -> None:
        if isinstance(answer, Answer):
            await send_whole(answer, send)
            return
        assert self._process is not None
        try:
            async with self._process.transfers.place_of(await self._process.transfers.client_of(scope, pool)):
                await send_stream(answer, pool, send, line=line)
        finally:
            pool.submit(answer.context.run, answer.closing.close)

    async def _channel(self, scope: Scope, receive: Receive, send: Send) -> None:
        assert self._process is not None, "the server must speak lifespan"
        pools = self._process.pools
        ours = {"assize.hub": self._process.hub, "assize.calls": pools.calls, "assize.again": pools.again}
        await self._websocket({**scope, **ours}, receive, send)

    async def _lifespan(self, receive: Receive, send: Send) -> None:
        while True:
            message = await receive()
            if message["type"] == "lifespan.startup":
                self._process = ServerProcess(self._app, client_of=self._client_of, sweep=self._sweep, undo=self._undo)
                self._process.begin()
                await send({"type": "lifespan.startup.complete"})
            else:
                if self._process is not None:
                    await self._process.end()
                await send({"type": "lifespan.shutdown.complete"})
                return


async def _wait_if_reader(scope: Scope, warming_up: asyncio.Task[None]) -> None:
    """The check of readiness waits too, so a load balancer sends no readers yet. A submission never waits: it could become late."""
    is_reader = scope["method"] == "GET" and not scope["path"].startswith(RUNNER_PREFIXES)
    if is_reader and not warming_up.done():
        await asyncio.wait({warming_up})


def may_wait(scope: Scope) -> bool:
    """Return whether this is a claim, or a GET that asks to be told later. Their answers are documents, kept whole."""
    if scope["method"] == "GET":
        return b"waitSeconds=" in scope["query_string"]
    return scope["method"] == "POST" and scope["path"] == CLAIM and is_short(scope)
