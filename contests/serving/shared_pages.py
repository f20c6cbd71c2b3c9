"""Pages that many readers see alike: rendered once for everybody who waits, and sent from memory.

The application is told nothing of a request but its `Variant`, so a shared page cannot contain anything of one reader. Nor is it
older than the request: what an operator hides is hidden from the next request on (contests/serving/batches.py). Only a process with
a crowd of open pages does what it allows any proxy to do, and gives a public page out again for two seconds.

Readers who have not logged in share every page. When a contest opens, all teams want the first problem in the same second. So
newcomers, the teams that have sent, asked and read nothing yet, share some pages too (config/shared/pages/blanks.py).
"""

import contextvars
import gzip
import io
import re
import time
from collections.abc import Callable
from concurrent.futures import Executor
from dataclasses import dataclass
from functools import partial
from http import HTTPStatus
from typing import NamedTuple, Self

from django.conf import settings
from django.http import HttpRequest, HttpResponse, parse_cookie
from django.middleware.csrf import CsrfViewMiddleware, get_token
from django.utils.translation import get_language_from_request

from config.operations.server.mass_writing import Updates
from config.operations.server.threads import in_thread
from config.operations.server.wsgi_request import Answer, Scope, Wsgi, declared_length, environ_of, headers_of
from config.operations.server.wsgi_stream import Stream, begin
from config.shared.pages.blanks import Blank, Pieces
from config.shared.pages.theme import THEMES
from contests.serving.batches import Answers, Batches, Turns

Caller = tuple[str, str]
"""A session, and the address of its client."""

PREFIX, ALONE = "/contests/", {"/", "/login"}
"""The pages that strangers can open."""
OF_NEWCOMERS = re.compile(r"/contests/(?P<contest>[^/]+)(/problems(/[^/]+(/statement\.pdf)?)?|/statements|/colors\.css)?")
"""The pages that are the same for all newcomers. On a scoreboard each team has a row of its own."""

RESTS = 9
"""Rendering shared pages takes at most a tenth of a processor, and so does finding out which sessions are of newcomers."""

KEPT_SECONDS = 2
"""From the beginning of a public page's rendering, as long as config/shared/pages/caching.py allows a proxy."""

COMPRESSED_FROM = 1024
"""The shortest page worth compressing, in bytes."""

OF_THE_BODY = (b"content-length", b"content-encoding")

_csrf = CsrfViewMiddleware(lambda _: HttpResponse())


@dataclass(frozen=True, slots=True)
class Variant:
    """Everything that a shared page depends on. `proto` is the scheme that a proxy names."""

    scheme: str
    host: str
    proto: str
    path: bytes
    query: bytes
    language: str
    theme: str
    for_newcomers: bool

    @classmethod
    def of(cls, scope: Scope, request: HttpRequest, *, for_newcomers: bool) -> Self:
        theme = request.COOKIES.get("theme", "")
        return cls(
            scheme=scope.get("scheme", "http"),
            host=request.META.get("HTTP_HOST", ""),
            proto=request.META.get("HTTP_X_FORWARDED_PROTO", ""),
            path=scope.get("raw_path") or scope["path"].encode(),
            query=scope["query_string"],
            language=get_language_from_request(request),
            theme=theme if theme in THEMES else "",
            for_newcomers=for_newcomers,
        )

    def scope(self, tag: str) -> Scope:
        """Return the request that the application answers. `tag` is that of the page which all readers have."""
        told = {"host": self.host, "x-forwarded-proto": self.proto, "accept-language": self.language, "if-none-match": tag}
        told["cookie"] = f"theme={self.theme}" if self.theme else ""
        headers = [(name.encode(), value.encode("latin-1")) for name, value in told.items() if value]
        named = {"method": "GET", "http_version": "1.1", "scheme": self.scheme, "path": "", "raw_path": self.path}
        return {**named, "query_string": self.query, "headers": headers, "assize.newcomer": self.for_newcomers}


@dataclass(frozen=True, slots=True)
class Reader:
    """One reader's browser: the tag of the page that it has, if any, and whether it can decompress."""

    tag: str = ""
    decompresses: bool = False


@dataclass(frozen=True, slots=True)
class Page:
    """A rendered page, as it is and compressed. One with blanks has `pieces`, and must be filled for each reader."""

    plain: Answer
    compressed: Answer
    pieces: Pieces | None = None

    @classmethod
    def of(cls, answer: Answer) -> Self:
        """Compress an answer that is long enough. A PDF is compressed already."""
        told = dict(answer.headers)
        media_type = told.get(b"content-type", b"")
        if media_type.startswith(b"text/html") and (pieces := Pieces.of(answer.body)).blanks:
            return cls(answer, answer, pieces)
        if len(answer.body) < COMPRESSED_FROM or not media_type.startswith(b"text/"):
            return cls(answer, answer)
        # A proxy must not give the compressed page to a browser that cannot decompress it.
        told[b"vary"] = b", ".join(filter(None, [told.get(b"vary"), b"Accept-Encoding"]))
        plain = Answer(answer.status, list(told.items()), answer.body)
        body = gzip.compress(answer.body, compresslevel=5, mtime=0)
        told |= {b"content-encoding": b"gzip", b"content-length": b"%d" % len(body)}
        if b"etag" in told:
            told[b"etag"] = b"W/" + told[b"etag"]  # the same page in other bytes
        return cls(plain, Answer(answer.status, list(told.items()), body))

    @property
    def is_public(self) -> bool:
        """Return True for a whole page that a proxy may keep."""
        policy = dict(self.plain.headers).get(b"cache-control", b"")
        return self.plain.status == HTTPStatus.OK and self.pieces is None and policy.startswith(b"public")

    def filled(self, request: HttpRequest, *, name: str = "") -> Answer:
        """Return the page with a team's name, and with the token and its cookie for the browser that sent this request."""
        if self.pieces is None:
            return self.plain
        _csrf.process_request(request)
        body = self.pieces.filled({Blank.NAME: name, Blank.TOKEN: get_token(request)})
        cookies = _csrf.process_response(request, HttpResponse()).cookies.values()
        headers = [(header, value) for header, value in self.plain.headers if header != b"content-length"]
        headers += [(b"set-cookie", cookie.OutputString().encode()) for cookie in cookies]
        return Answer(self.plain.status, [*headers, (b"content-length", b"%d" % len(body))], body)

    def for_reader(self, reader: Reader) -> Answer:
        """Return the page, or 304 when the reader has it already."""
        answer = self.compressed if reader.decompresses else self.plain
        if self.plain.status == HTTPStatus.OK and reader.tag and reader.tag.encode() == dict(self.plain.headers).get(b"etag"):
            return Answer(HTTPStatus.NOT_MODIFIED, [(name, value) for name, value in answer.headers if name not in OF_THE_BODY], b"")
        return answer


class KeptPage(NamedTuple):
    """A public page, and until when it is given out, by `time.monotonic`."""

    page: Page
    until: float


class SharedPages:
    """The shared pages of one server process."""

    def __init__(
        self,
        app: Wsgi,
        pool: Executor,
        *,
        newcomers: Callable[[str, list[Caller]], list[str | None]],
        is_crowded: Callable[[], bool] = lambda: False,
        updates: Updates | None = None,
    ) -> None:
        """`app` renders the pages, in threads of this pool. `newcomers` returns their names for a contest and some callers."""
        self._app = app
        self._pool = pool
        self._names = newcomers
        self._is_crowded = is_crowded
        self._updates = updates or Updates()
        self._kept: dict[Variant, KeptPage] = {}
        # One call at a time: a runner's request waits for each thread that is busy with Python.
        turns = Turns()
        self._pages: Batches[Variant, Reader, Page | None] = Batches(
            self._rendered, rests=RESTS, turns=turns, is_urgent=lambda variant: variant.for_newcomers
        )
        # Every team's request for a page begins with this.
        self._newcomers: Batches[str, Caller, str | None] = Batches(self._names_of, rests=RESTS, turns=turns, is_urgent=lambda _: True)

    async def answer(self, scope: Scope) -> Answer | None:
        """Return the answer to a request for a shared page; None for any other request."""
        is_open = scope["path"] in ALONE or scope["path"].startswith(PREFIX)
        if scope["method"] != "GET" or not is_open or declared_length(scope) != 0:
            return None
        request = HttpRequest()
        request.META = headers_of(scope)
        request.COOKIES = parse_cookie(request.META.get("HTTP_COOKIE", ""))
        if session := request.COOKIES.get(settings.SESSION_COOKIE_NAME):
            return await self._for_newcomer(scope, request, session)
        reader = Reader(
            request.META.get("HTTP_IF_NONE_MATCH", "").removeprefix("W/"), "gzip" in request.META.get("HTTP_ACCEPT_ENCODING", "")
        )
        variant = Variant.of(scope, request, for_newcomers=False)
        page = self._kept_page(variant) or await self._pages.ask(variant, reader, is_gone=_gone(scope))
        if page and page.pieces:
            return page.filled(request)
        return page.for_reader(reader) if page else None

    async def _for_newcomer(self, scope: Scope, request: HttpRequest, session: str) -> Answer | None:
        place, is_gone = OF_NEWCOMERS.fullmatch(scope["path"]), _gone(scope)
        address, _ = scope.get("client") or ("", 0)
        name = await self._newcomers.ask(place["contest"], (session, address), is_gone=is_gone) if place else None
        if name is None:
            return None
        page = await self._pages.ask(Variant.of(scope, request, for_newcomers=True), Reader(), is_gone=is_gone)
        return page.filled(request, name=name) if page else None

    async def _names_of(self, contest: str, callers: list[Caller]) -> Answers[str | None]:
        return Answers(*await self._in_thread(partial(self._names, contest, callers)))

    async def _rendered(self, variant: Variant, readers: list[Reader]) -> Answers[Page | None]:
        if page := self._kept_page(variant):
            return Answers([page] * len(readers), 0)
        await self._updates.let_pass()
        began, may_keep = time.monotonic(), self._is_crowded() and not variant.for_newcomers
        # When all have the same page, the application need not render it again to say that it has not changed.
        tags = {reader.tag for reader in readers}
        tag = tags.pop() if len(tags) == 1 and not may_keep else ""
        page, seconds = await self._in_thread(partial(_render, self._app, variant.scope(tag)))
        self._kept = {other: kept for other, kept in self._kept.items() if kept.until > began}
        if may_keep and page and page.is_public:
            self._kept[variant] = KeptPage(page, began + KEPT_SECONDS)
        return Answers([page] * len(readers), seconds)

    def _kept_page(self, variant: Variant) -> Page | None:
        kept = self._kept.get(variant)
        return kept.page if kept and time.monotonic() < kept.until else None

    async def _in_thread[T](self, act: Callable[[], T]) -> tuple[T, float]:
        return await in_thread(self._pool, partial(contextvars.copy_context().run, _timed, act))


def _gone(scope: Scope) -> Callable[[], bool]:
    """Return what tells whether the caller has hung up. Without the server's connection, `bool` says False."""
    return scope.get("assize.is_gone", bool)


def _timed[T](act: Callable[[], T]) -> tuple[T, float]:
    """Return what `act` returns, and how long it took a processor."""
    began = time.thread_time()
    return act(), time.thread_time() - began


def _render(app: Wsgi, scope: Scope) -> Page | None:
    """Return a page, or None if the answer is for one reader alone."""
    answer = begin(app, environ_of(scope, io.BytesIO(), length=0))
    if isinstance(answer, Stream):
        answer.closing.close()
        return None
    return None if any(name == b"set-cookie" for name, _ in answer.headers) else Page.of(answer)
