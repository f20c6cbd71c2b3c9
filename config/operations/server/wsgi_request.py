"""An ASGI request as a WSGI environ, and a WSGI application's answer as ASGI messages."""

import io
import sys
from collections.abc import Awaitable, Callable, Iterable, MutableMapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import IO, Any, Self
from urllib.parse import unquote_to_bytes

import msgspec

from judging.errors import Refusal

Message = MutableMapping[str, Any]
Scope = MutableMapping[str, Any]
Receive = Callable[[], Awaitable[Message]]
Send = Callable[[Message], Awaitable[None]]
Environ = dict[str, Any]


class CallerGone(ConnectionResetError):
    """The caller hung up in the middle of a request."""


def environ_of(scope: Scope, body: IO[bytes] | io.IOBase, *, length: int) -> Environ:
    """The WSGI environ of a request; `length` is what its body is said to have where the caller does not say.

    The scope itself is `asgi.scope`: that is how a view reaches the server's `Poll`.
    """
    environ: Environ = {
        "asgi.scope": scope,
        "REQUEST_METHOD": scope["method"],
        "QUERY_STRING": scope["query_string"].decode("latin-1"),
        "SERVER_PROTOCOL": f"HTTP/{scope['http_version']}",
        "wsgi.version": (1, 0),
        "wsgi.url_scheme": scope.get("scheme", "http"),
        "wsgi.input": body,
        "wsgi.errors": sys.stderr,
        "wsgi.file_wrapper": Blocks,
        "wsgi.multithread": True,
        "wsgi.multiprocess": True,
        "wsgi.run_once": False,
        **_names(scope),
        **_addresses(scope),
        **headers_of(scope),
    }
    environ.setdefault("CONTENT_LENGTH", str(length))
    return environ


def _names(scope: Scope) -> Environ:
    root = scope.get("root_path", "")
    # The raw path, because the decoded one has already lost the bytes that are no UTF-8.
    path = unquote_to_bytes(scope.get("raw_path") or scope["path"].encode()).decode("latin-1")
    return {"SCRIPT_NAME": root, "PATH_INFO": path.removeprefix(root) if root else path}


def _addresses(scope: Scope) -> Environ:
    host, port = scope.get("server") or ("localhost", 80)
    names = {"SERVER_NAME": host, "SERVER_PORT": str(port or 0)}
    if client := scope.get("client"):
        names |= {"REMOTE_ADDR": client[0], "REMOTE_PORT": str(client[1])}
    return names


def headers_of(scope: Scope) -> Environ:
    """Return the headers of a request as WSGI names them."""
    headers: Environ = {}
    for raw_name, raw_value in scope["headers"]:
        name, value = raw_name.decode("latin-1"), raw_value.decode("latin-1")
        # X_Forwarded_For must not pass for X-Forwarded-For.
        if "_" in name:
            continue
        key = name.upper().replace("-", "_")
        if key not in ("CONTENT_LENGTH", "CONTENT_TYPE"):
            key = f"HTTP_{key}"
        joint = "; " if key == "HTTP_COOKIE" else ","
        headers[key] = f"{headers[key]}{joint}{value}" if key in headers else value
    return headers


def declared_length(scope: Scope) -> int | None:
    """The body's length in bytes; None when it comes in chunks, 0 when there is none."""
    headers = dict(scope["headers"])
    if b"transfer-encoding" in headers:
        return None
    length = headers.get(b"content-length", b"0")
    return int(length) if length.isdigit() else 0


class Blocks:
    """A file as an iterable of 64 KiB blocks: each crosses from the thread to the loop, so Django's 4 KiB are few."""

    def __init__(self, file: Any, block_size: int = 0) -> None:
        self.file = file
        self.close = getattr(file, "close", lambda: None)

    def __iter__(self) -> Any:
        return iter(lambda: self.file.read(2**16), b"")


Wsgi = Callable[[Environ, Callable[..., Any]], Iterable[bytes]]
Headers = list[tuple[bytes, bytes]]


@dataclass(frozen=True, slots=True)
class Answer:
    """A whole answer, not yet sent."""

    status: int
    headers: Headers
    body: bytes

    @classmethod
    def refusing(cls, refusal: Refusal) -> Self:
        """The problem document of a refusal, after which the connection ends."""
        body = msgspec.json.encode(refusal.document())
        told = {"content-type": "application/problem+json", "content-length": len(body), "connection": "close"}
        if refusal.retry_after is not None:
            told["retry-after"] = refusal.retry_after
        return cls(refusal.status, [(name.encode(), str(value).encode()) for name, value in told.items()], body)

    def written(self) -> bytes:
        """The bytes of the answer in HTTP/1.1, for where no application answers."""
        head = b"".join(b"%s: %s\r\n" % header for header in self.headers)
        return b"HTTP/1.1 %d %s\r\n%s\r\n%s" % (self.status, HTTPStatus(self.status).phrase.encode(), head, self.body)

    def start(self, *extra: tuple[bytes, bytes]) -> Message:
        """The message that begins it, with `extra` headers."""
        return {"type": "http.response.start", "status": self.status, "headers": [*self.headers, *extra]}

    def rest(self) -> Message:
        """The message that ends it."""
        return {"type": "http.response.body", "body": self.body}


class Head:
    """The status and headers of an answer: pass it as WSGI's start_response."""

    status: int
    headers: Headers

    def __call__(self, status: str, headers: list[tuple[str, str]], exc_info: Any = None) -> Callable[[bytes], Any]:
        """Keep it. Django has no use for the old `write` this returns."""
        self.status = int(status[:3])
        self.headers = [(name.lower().encode("latin-1"), value.encode("latin-1")) for name, value in headers]
        return _no_write

    def whole(self, response: Iterable[bytes]) -> Answer:
        """The answer with this body, its length declared."""
        if self.status in (204, 304):
            return Answer(self.status, self.headers, b"")
        body = b"".join(response)
        if not any(name == b"content-length" for name, _ in self.headers):
            self.headers.append((b"content-length", b"%d" % len(body)))
        return Answer(self.status, self.headers, body)


def is_stream(response: Iterable[bytes]) -> bool:
    """Return whether the answer comes in blocks; Django says so, a wrapped file does not."""
    return bool(getattr(response, "streaming", True))


def close(response: Iterable[bytes]) -> None:
    """End the request for Django: it gives its database connection back."""
    getattr(response, "close", lambda: None)()


def _no_write(_: bytes) -> None:
    raise NotImplementedError("return the body, do not write it")
