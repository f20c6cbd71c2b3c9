"""Read a feed from a token on.

A reader catches up in passes. Each sends what changed between two versions, in the order of positions. A token names the pass
and the position in it, so it is valid in every server process. Its versions are encrypted: they grow with hidden results too,
and would tell how long a submission in the freeze was judged.
"""

import os
import re
import struct
from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple
from uuid import UUID

import msgspec
from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from django.db.models import Q
from django.utils.crypto import salted_hmac

from contests.features.contest_api.feed.store import DELETED, LAST, UNREFERENCED
from contests.features.contest_api.feed.update import Head
from contests.features.contest_api.formats import digest
from contests.features.contest_api.versions import CURRENT, Version
from contests.features.contest_api.view import is_for
from contests.models import EventFeed, FeedObject
from judging.errors import MalformedRequest

PAGE = 1000
_TOKEN = re.compile(r"([0-9a-f]{8})-([\w-]{64})-([\w.-]{0,80})", re.ASCII)
_VERSIONS = struct.Struct("!QIII")
_NONCE_BYTES = 12
_KEY_SALT = "contests.api.icpc.feed.pages"
"""Tools hold tokens that were made with this text, so it must never change."""


class UnknownToken(MalformedRequest):
    """This token is from another feed, or from before a backup was restored. Read the feed from its beginning."""


class Cursor(NamedTuple):
    """The reader has all of version `since`, and of version `until` what lies up to `position`. `seen` is the newest that it has met."""

    epoch: int = 0
    seen: int = 0
    since: int = 0
    until: int = 0
    position: str = ""

    def is_behind(self, head: Head) -> bool:
        """Return True if the reader has more to read.

        Nothing follows `end_of_updates`. What changes later waits, and is sent only if a correction takes that state back.
        """
        has_all_of = self.until if self.position == LAST else self.since
        if head.ended is not None and has_all_of >= head.ended:
            return False
        return self.since < head.version


class Event(NamedTuple):
    """An object as JSON, and the cursor after it as text."""

    type: str
    id: str
    data: str
    cursor: str
    owner: UUID | None
    is_private: bool

    def line(self, tag: str, version: Version) -> str:
        data = self.data
        if self.type in version.translations and data != DELETED:
            translated = version.translated(self.type, msgspec.json.decode(data))
            data = msgspec.json.encode(translated).decode()
        code = f'"{self.id}"' if self.id else "null"
        return f'{{"type":"{self.type}","id":{code},"data":{data},"token":"{tag}-{self.cursor}"}}\n'


@dataclass(frozen=True, slots=True)
class Page:
    """Events for a whole audience, and the cursor after them."""

    feed: UUID
    events: list[Event]
    cursor: Cursor

    def lines(self, team: UUID | None, version: Version = CURRENT) -> bytes:
        """Return what one reader gets of them."""
        tag = _tag(self.feed, team)
        shown = (one for one in self.events if is_for(team, owner=one.owner, is_private=one.is_private))
        return "".join(one.line(tag, version) for one in shown).encode()


def cursor_of(token: str, feed: EventFeed, team: UUID | None) -> Cursor:
    """Raises UnknownToken."""
    parts = _TOKEN.fullmatch(token)
    if parts is None or parts[1] != _tag(feed.id, team):
        raise UnknownToken
    cursor = _decrypted(parts[2], feed.id)._replace(position=parts[3])
    if not cursor.since <= cursor.until <= cursor.seen <= feed.epochs.get(str(cursor.epoch), -1):
        raise UnknownToken
    return cursor


def _tag(feed: UUID, team: UUID | None) -> str:
    return digest(str(feed), str(team))[:8]


def _cipher(feed: UUID) -> AESGCM:
    return AESGCM(salted_hmac(_KEY_SALT, feed.bytes, algorithm="sha256").digest())


def _encrypted(cursor: Cursor, feed: UUID) -> str:
    """Return the cursor without its position. The text differs in every call, so two tokens do not show whether anything changed."""
    nonce = os.urandom(_NONCE_BYTES)
    return urlsafe_b64encode(nonce + _cipher(feed).encrypt(nonce, _VERSIONS.pack(*cursor[:4]), None)).decode()


def _decrypted(text: str, feed: UUID) -> Cursor:
    raw = urlsafe_b64decode(text)
    try:
        return Cursor(*_VERSIONS.unpack(_cipher(feed).decrypt(raw[:_NONCE_BYTES], raw[_NONCE_BYTES:], None)))
    except InvalidTag:
        raise UnknownToken from None


def read_page(head: Head, after: Cursor) -> Page:
    since, until = after.since, after.until if after.position else head.version
    # An object that has changed again since `until` belongs to the next pass, unless others in this pass may refer to it.
    due = Q(changed__lte=until) | Q(created__gt=since, created__lte=until, position__lt=UNREFERENCED)
    if head.ended is not None and head.ended <= until:
        # This pass ends the feed, so no object can wait for the next one.
        due = Q(created__lte=until)
    found = FeedObject.objects.filter(due, feed=head.feed, changed__gt=since, position__gt=after.position)
    found = found.exclude(data=DELETED, created__gt=since).exclude(data="").order_by("position")
    rows = list(found.values_list("type", "object_id", "data", "position", "changed", "owner", "is_private", named=True)[:PAGE])
    seen = max(after.seen, until, *(row.changed for row in rows))
    versions, events = _encrypted(Cursor(head.epoch, seen, since, until), head.feed), []
    for row in rows:
        cursor = f"{versions}-{row.position}"
        events.append(Event(row.type, row.object_id, row.data, cursor, row.owner, row.is_private))
    reached = (since, until, rows[-1].position) if len(rows) == PAGE else (until, until, "")
    return Page(head.feed, events, Cursor(head.epoch, seen, *reached))


def read_all(head: Head, cursor: Cursor, team: UUID | None, version: Version = CURRENT) -> Iterator[bytes]:
    """Yield the lines up to the head."""
    while cursor.is_behind(head):
        page = read_page(head, cursor)
        cursor = page.cursor
        yield page.lines(team, version)
