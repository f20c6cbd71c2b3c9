"""One request, one answer, read whole and bounded. Knows nothing of runners."""

from __future__ import annotations

import contextlib
import hashlib
import math
import shlex
import threading
import time
from collections.abc import Callable, Iterator, Mapping
from pathlib import Path
from typing import Any

import httpcore
import httpx

from runners.agent import PRODUCT, VERSION
from runners.agent.client import tls
from runners.agent.client.proxies import route_to
from runners.agent.client.responses import Answer, Unreachable
from runners.agent.errors import Interrupted
from runners.agent.watchdog import waiting, working

Cancelled = Callable[[], bool]
ASK_EVERY_S = 0.2
"""How often a request that can be cancelled asks, while it waits."""


class Deadline(threading.local):
    """When the request of this thread must be over, by the monotonic clock. A request is made by one thread."""

    at = math.inf
    cancelled: Cancelled | None = None

    @contextlib.contextmanager
    def of(self, at: float, cancelled: Cancelled | None = None) -> Iterator[None]:
        """Let every read and write of this thread in the block end by then."""
        self.at, self.cancelled = at, cancelled
        try:
            yield
        finally:
            self.at, self.cancelled = math.inf, None

    def left(self, timeout: float | None) -> float:
        """Return how long the next step may take, in seconds; not positive when the request's time is over."""
        return min(math.inf if timeout is None else timeout, self.at - time.monotonic())


class PunctualStream(httpcore.NetworkStream):
    """A connection whose reads and writes end by the deadline."""

    def __init__(self, stream: httpcore.NetworkStream, deadline: Deadline) -> None:
        self._stream = stream
        self._deadline = deadline

    def read(self, max_bytes: int, timeout: float | None = None) -> bytes:
        left = self._deadline.left(timeout)
        if left <= 0:
            raise httpcore.ReadTimeout("an answer without end")
        while (cancelled := self._deadline.cancelled) and left > ASK_EVERY_S:
            try:
                return self._stream.read(max_bytes, ASK_EVERY_S)
            except httpcore.ReadTimeout:
                left -= ASK_EVERY_S
            if cancelled():
                raise Interrupted
        return self._stream.read(max_bytes, _or_none(left))

    def write(self, buffer: bytes, timeout: float | None = None) -> None:
        left = self._deadline.left(timeout)
        if left <= 0:
            raise httpcore.WriteTimeout("a question that nobody takes")
        self._stream.write(buffer, _or_none(left))

    def close(self) -> None:
        self._stream.close()

    def start_tls(self, ssl_context: Any, server_hostname: str | None = None, timeout: float | None = None) -> PunctualStream:
        return PunctualStream(self._stream.start_tls(ssl_context, server_hostname, timeout), self._deadline)

    def get_extra_info(self, info: str) -> Any:
        return self._stream.get_extra_info(info)


class PunctualBackend(httpcore.NetworkBackend):
    """Opens connections that are punctual."""

    def __init__(self, backend: httpcore.NetworkBackend, deadline: Deadline) -> None:
        self._backend = backend
        self._deadline = deadline

    def connect_tcp(self, host: str, port: int, *given: Any, **how: Any) -> PunctualStream:
        return PunctualStream(self._backend.connect_tcp(host, port, *given, **how), self._deadline)

    def sleep(self, seconds: float) -> None:
        self._backend.sleep(seconds)


def make_punctual(transport: httpx.HTTPTransport) -> Deadline:
    """Have all of a transport's connections keep to the deadline that is given back.

    httpx offers no public way to do this; its version is pinned.
    """
    deadline = Deadline()
    pool: Any = transport._pool
    pool._network_backend = PunctualBackend(pool._network_backend, deadline)
    return deadline


def _or_none(seconds: float) -> float | None:
    return None if math.isinf(seconds) else seconds


SILENCE_S = 60.0
CONNECT_S = 10.0
MAX_ANSWER_BYTES = 16 << 20
DRIP_S = 60.0
"""How much longer than its silence an answer may take to come, byte by byte, its headers included."""

DOWNLOAD_S = 1800.0


class Http:
    """A pool of connections to one server, safe for several threads."""

    def __init__(self, server: str) -> None:
        """Raises Unavailable if the environment's proxy for this server cannot be used."""
        self._route = route_to(server)
        transport = httpx.HTTPTransport(
            # Reading the certificates of the world takes longer than a start has to, and plain HTTP has no use for them.
            verify=tls.server_context() if server.startswith("https:") else False,
            proxy=self._route.proxy,
        )
        self._deadline = make_punctual(transport)
        self._client = httpx.Client(
            base_url=f"{server.rstrip('/')}/api/v1/",
            headers={"User-Agent": f"{PRODUCT}/{VERSION}", "Accept-Encoding": "identity"},
            follow_redirects=False,
            transport=transport,
            trust_env=False,
        )

    def close(self) -> None:
        self._client.close()

    def post(
        self, path: str, *, body: Mapping[str, Any] | None, token: str | None, silence_s: float = SILENCE_S, files: Any = None
    ) -> Answer:
        """POST JSON, nothing, or with `files` a multipart form whose text fields are `body`. Raises Unreachable."""
        sent: dict[str, Any] = {"data": body, "files": files} if files else {"json": body} if body is not None else {}
        return self._answer("POST", path, token, silence_s, **sent)

    def wait_for(
        self,
        path: str,
        *,
        body: Mapping[str, Any],
        token: str,
        silence_s: float,
        cancelled: Cancelled,
    ) -> Answer:
        """POST a long poll. Raises Unreachable, and Interrupted after hanging up once cancelled."""
        return self._answer("POST", path, token, silence_s, cancelled, json=body)

    def get(self, path: str, *, token: str | None) -> Answer:
        """GET a document. Raises Unreachable."""
        return self._answer("GET", path, token, SILENCE_S)

    def _answer(
        self,
        method: str,
        path: str,
        token: str | None,
        silence_s: float,
        cancelled: Cancelled | None = None,
        **sent: Any,
    ) -> Answer:
        until = time.monotonic() + silence_s + DRIP_S
        with (
            self._reached(),
            self._deadline.of(until, cancelled),
            self._client.stream(method, path, headers=_bearer(token), timeout=_patience(silence_s), **sent) as response,
        ):
            return _whole(response, until)

    def download(self, path: str, target: Path, *, token: str | None, max_bytes: int, cancelled: Cancelled) -> Answer:
        """GET into a file. Raises Unreachable, Interrupted once cancelled, OSError for a full disk."""
        until = time.monotonic() + DOWNLOAD_S
        with (
            waiting(),
            self._reached(),
            self._deadline.of(until),
            self._client.stream("GET", path, headers=_bearer(token), timeout=_patience(SILENCE_S)) as response,
        ):
            if response.status_code != 200:
                return _whole(response, until)
            return _into(target, _pieces(response, until, cancelled), max_bytes)

    @contextlib.contextmanager
    def _reached(self) -> Iterator[None]:
        """Whatever a request raises that no answer came of: a text that cannot be sent, which a server has made up, too."""
        try:
            yield
        except (httpx.HTTPError, httpx.InvalidURL, ValueError) as error:
            raise Unreachable(self._route.explain(tls.describe(error))) from error


def _patience(silence_s: float) -> httpx.Timeout:
    return httpx.Timeout(silence_s, connect=CONNECT_S)


def _pieces(response: httpx.Response, until: float, cancelled: Cancelled) -> Iterator[bytes]:
    for piece in response.iter_raw():
        if cancelled():
            raise Interrupted
        if time.monotonic() > until:
            raise Unreachable("a file that does not come to its end")
        yield piece


def _into(target: Path, pieces: Iterator[bytes], max_bytes: int) -> Answer:
    digest, written = hashlib.sha256(), 0
    with target.open("wb") as file:
        for piece in pieces:
            written += len(piece)
            if written > max_bytes:
                raise Unreachable(f"a file of more than {max_bytes} bytes")
            digest.update(piece)
            with working():
                file.write(piece)
    return Answer(200, b"", sha256=digest.hexdigest())


def _bearer(token: str | None) -> dict[str, str]:
    return {"Authorization": f"Bearer {token}"} if token else {}


def _whole(response: httpx.Response, until: float) -> Answer:
    body = bytearray()
    for piece in response.iter_bytes():
        body += piece
        if len(body) > MAX_ANSWER_BYTES or time.monotonic() > until:
            raise Unreachable("an answer without end")
    if response.next_request is not None:
        # It is not followed, so that the token reaches no other host. A captive portal's redirect ends by itself.
        target = response.next_request.url.copy_with(query=None, fragment=None)
        server = shlex.quote(str(target).partition("/api/v1/")[0][:200])
        raise Unreachable(f"it redirects to {server}. Remedy: if that is the server, give --server {server}")
    headers = response.headers
    return Answer(response.status_code, bytes(body), headers.get("retry-after"), headers.get("date"), headers.get("content-type", ""))
