"""The ASGI application of the runner channel. It authenticates a runner before the upgrade."""

import asyncio
import re
from collections.abc import Callable
from concurrent.futures import Executor
from contextlib import suppress
from datetime import datetime
from http import HTTPStatus

import msgspec
import structlog
from django.conf import settings
from django.db import DatabaseError, connections

from config.db_backend.sqlstate import cause_of
from judging.channel.database import Database
from judging.channel.session import Closing, Connection
from judging.channel.socket import Gone, Message, Receive, Send
from judging.errors import RateLimited, Refusal, StorageUnavailable, Unauthenticated
from judging.notify import Hub
from runners import channel_keys
from runners.channel_keys import Caller

Scope = Message
PATH = re.compile(r"/v0/runners/([0-9A-Za-z_-]{1,64})/channel")
log = structlog.get_logger()


class Channel:
    """Serves websocket scopes; others than the channel's address go to `elsewhere`."""

    def __init__(self, elsewhere: Callable[[Scope, Receive, Send], object]) -> None:
        self._elsewhere = elsewhere

    async def __call__(self, scope: Scope, receive: Receive, send: Send) -> None:
        named = PATH.fullmatch(scope["path"])
        if named is None:
            await self._elsewhere(scope, receive, send)  # type: ignore[misc]
            return
        hub: Hub = scope["assize.hub"]
        pool: Executor = scope["assize.calls"]
        since = hub.index.heard
        await receive()
        try:
            who, connected_since = await _in_thread(pool, lambda: _admit(scope, named[1]))
        except Refusal as refused:
            await refuse(scope, send, refused)
            return
        try:
            await send({"type": "websocket.accept"})
            database = Database(who, pool, again=scope["assize.again"], registry=registry_of(scope))
            connection = Connection(database, hub, receive, send, since=since)
            await _served(connection, send)
        finally:
            with suppress(Exception):
                await _in_thread(pool, lambda: channel_keys.disconnected(who, since=connected_since))


async def _served(connection: Connection, send: Send) -> None:
    try:
        await connection.serve()
    except Closing as closing:
        with suppress(OSError, TimeoutError):
            async with asyncio.timeout(1):
                await send({"type": "websocket.close", "code": closing.code, "reason": closing.reason})
    except Gone:
        return
    except OSError:
        return


async def _in_thread[T](pool: Executor, act: Callable[[], T]) -> T:
    """Ask the database about no connection in particular. Raises StorageUnavailable when it is away."""

    def run() -> T:
        try:
            return act()
        except DatabaseError as error:
            raise StorageUnavailable(f"{cause_of(error)}; try again.") from error
        finally:
            connections.close_all()

    return await asyncio.wrap_future(pool.submit(run))


def _admit(scope: Scope, named: str) -> tuple[Caller, datetime | None]:
    """Return who connects, noted as connected. Raises Unauthenticated, RateLimited."""
    headers = {name: value.decode("latin-1") for name, value in scope["headers"]}
    scheme, _, text = headers.get(b"authorization", "").strip().partition(" ")
    if scheme.lower() != "bearer":
        raise Unauthenticated
    who = channel_keys.caller(text.strip(), named)
    if not channel_keys.count_attempt(who):
        raise RateLimited("Too many connections in a minute.")
    address, _ = scope.get("client") or (None, 0)
    return who, channel_keys.connected(who, address=address)


async def refuse(scope: Scope, send: Send, refused: Refusal) -> None:
    """Refuse before the upgrade: in the refusal's own words where the server can say them, else by a plain 403."""
    if "websocket.http.response" not in scope.get("extensions", {}):
        await send({"type": "websocket.close", "code": 1008})
        return
    body = msgspec.json.encode(refused.document())
    headers = [(b"content-type", b"application/problem+json"), (b"content-length", b"%d" % len(body))]
    if refused.status == HTTPStatus.UNAUTHORIZED:
        headers.append((b"www-authenticate", b"Bearer"))
    if refused.retry_after is not None:
        headers.append((b"retry-after", b"%d" % refused.retry_after))
    await send({"type": "websocket.http.response.start", "status": int(refused.status), "headers": headers})
    await send({"type": "websocket.http.response.body", "body": body})


def registry_of(scope: Scope) -> str:
    """The URL the runner reaches this server by: configured, or as its own request says."""
    if settings.PUBLIC_URL:
        return str(settings.PUBLIC_URL)
    headers = dict(scope["headers"])
    host = headers.get(b"host", b"localhost").decode("latin-1")
    forwarded = headers.get(b"x-forwarded-proto", b"").decode("latin-1") if settings.PROXIES else ""
    secure = forwarded == "https" or scope.get("scheme") == "wss"
    return f"{'https' if secure else 'http'}://{host}"
