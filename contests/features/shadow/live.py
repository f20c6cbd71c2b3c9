"""A primary that serves the Contest API. All requests go to the host that the operator named, so the login reaches no other."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from http import HTTPStatus
from urllib.parse import quote

import httpx

from contests.features.shadow.errors import CannotFollow, Disconnected, Unusable
from contests.features.shadow.events import MAX_DOCUMENT_MB, Event, batches_of, objects_in, read_json, records_of
from contests.importing.documents import Record, text_of

FEED_TIMEOUT = 150
"""The standard asks for a sign of life every 120 seconds."""
TIMEOUT = 20
HEADERS = {"Accept-Encoding": "gzip, deflate"}
"""httpx unpacks each piece from the network at once. These make it at most about 1,000 times as large, if only one is used."""
COMPRESSIONS_WITHOUT_BOUND = frozenset({"br", "zstd"})


class PositionRefused(Exception):
    """The primary no longer knows the token: the feed must be read from its start."""


class LivePrimary:
    def __init__(self, address: str, client: httpx.Client) -> None:
        """Raises CannotFollow for a wrong address."""
        try:
            url = httpx.URL(address)
        except httpx.InvalidURL as error:
            raise CannotFollow("The address cannot be read.") from error
        if url.userinfo or url.query or url.fragment or not url.host:
            raise CannotFollow("Give the contest's address without a login or a query, and the login's name with --user.")
        self.address = str(url).rstrip("/").removesuffix("/event-feed")
        self.client = client

    def batches(self, position: Mapping[str, str], *, once: bool) -> Iterator[list[Event]]:
        """Yield the events after a position. Raises PositionRefused, Disconnected, CannotFollow."""
        query = {**position, **({"stream": "false"} if once else {})}
        timeout = httpx.Timeout(TIMEOUT, read=FEED_TIMEOUT)
        try:
            with self.client.stream("GET", f"{self.address}/event-feed", params=query, headers=HEADERS, timeout=timeout) as response:
                if position and response.status_code == HTTPStatus.BAD_REQUEST:
                    raise PositionRefused
                _check(response)
                yield from batches_of(response.iter_bytes())
        except httpx.HTTPError as error:
            raise Disconnected(f"The connection to the primary failed: {_cause(error)}.") from error

    def documents(self, *kinds: str) -> Iterator[Event]:
        """Yield the present state of those of these endpoints that the primary serves."""
        for kind in kinds:
            with suppress(Unusable):
                yield Event(
                    kind,
                    objects_in(kind, read_json(self._get(self.address if kind == "contest" else f"{self.address}/{kind}"))),
                    is_whole=True,
                )

    def files_of(self, submission: Record) -> bytes:
        """Return a submission's ZIP. Raises Unusable, Disconnected."""
        usual = f"{self.address}/submissions/{quote(text_of(submission, 'id'), safe='')}/files"
        base = httpx.URL(self.address).join("../")
        for reference in records_of(submission, "files")[:1]:
            with suppress(Unusable, httpx.InvalidURL, ValueError):
                url = base.join(text_of(reference, "href") or usual)
                if (url.scheme, url.netloc) == (base.scheme, base.netloc) and url != usual:
                    return self._get(url)
        return self._get(usual)

    def _get(self, url: httpx.URL | str) -> bytes:
        content = bytearray()
        try:
            with self.client.stream("GET", url, headers=HEADERS, timeout=TIMEOUT) as response:
                if response.status_code != HTTPStatus.OK:
                    raise Unusable(f"The primary answers {response.status_code} for the files. The login must be allowed to read them.")
                if fault := _encoding_fault(response):
                    raise Unusable(fault)
                for chunk in response.iter_bytes():
                    if len(content) + len(chunk) > MAX_DOCUMENT_MB << 20:
                        raise Unusable(f"The files have more than the limit of {MAX_DOCUMENT_MB} MB.")
                    content += chunk
        except (httpx.ConnectError, httpx.ConnectTimeout) as error:
            raise Disconnected(f"The connection to the primary failed: {_cause(error)}.") from error
        except httpx.HTTPError as error:
            raise Unusable(f"The files did not arrive: {_cause(error)}.") from error
        return bytes(content)


def _check(response: httpx.Response) -> None:
    status = response.status_code
    if response.is_server_error or status in {HTTPStatus.REQUEST_TIMEOUT, HTTPStatus.TOO_MANY_REQUESTS}:
        raise Disconnected(f"The primary answers {status}.")
    if status in {HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN}:
        raise CannotFollow(f"The primary refuses the login ({status}). Check --user and the password.")
    if response.has_redirect_location:
        raise CannotFollow(f"The primary redirects to {response.headers['Location'][:200]!r}. If that is its feed, give that address.")
    if status != HTTPStatus.OK or response.headers.get("Content-Type", "").startswith("text/html"):
        raise CannotFollow(f"There is no event feed at this address for this login ({status}). It must end in /contests/ID.")
    if fault := _encoding_fault(response):
        raise CannotFollow(fault)


def _encoding_fault(response: httpx.Response) -> str:
    """Return a sentence unless the answer is plain, or compressed once in a way that was asked for."""
    stated = response.headers.get_list("Content-Encoding", split_commas=True)
    used = [name for name in map(str.lower, stated) if name not in {"", "identity"}]
    if len(used) > 1 or not COMPRESSIONS_WITHOUT_BOUND.isdisjoint(used):
        return f"The primary compresses its answer with {', '.join(used)[:100]!r}. Assize accepts gzip or deflate, and only once."
    return ""


def _cause(error: httpx.HTTPError) -> str:
    return str(error).rstrip(".") or type(error).__name__
