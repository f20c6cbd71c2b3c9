"""Search everything that a site keeps for marked texts, and for the digests that would confirm a guess at them."""

import hashlib
import io
import json
import zipfile
from collections.abc import Iterator
from pathlib import Path

from django.contrib.sessions.models import Session
from django.db import connection

Place = tuple[str, bytes]


def in_database() -> Iterator[Place]:
    """Yield every column of every table as text. Sessions are compressed, so they come decoded too."""
    with connection.cursor() as cursor:
        for table in connection.introspection.table_names():
            cursor.execute(
                f'SELECT c.key, string_agg(c.value, chr(10)) FROM "{table}" r, jsonb_each_text(to_jsonb(r)) c GROUP BY 1 ORDER BY 1'
            )
            for column, text in cursor.fetchall():
                yield f"{table}.{column}", (text or "").encode()
    for session in Session.objects.all():
        yield "a session", json.dumps(session.get_decoded()).encode()


def in_file(name: str, content: bytes) -> Iterator[Place]:
    """Yield a file with its name, and the members of a ZIP."""
    yield name, name.encode() + content
    if zipfile.is_zipfile(io.BytesIO(content)):
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            for member in archive.namelist():
                yield from in_file(f"{name}/{member}", archive.read(member))


def in_folder(folder: Path) -> Iterator[Place]:
    for path in folder.rglob("*"):
        if path.is_file():
            yield from in_file(str(path.relative_to(folder)), path.read_bytes())


def found(marks: list[str], *places: Iterator[Place]) -> dict[str, list[str]]:
    """Return for each mark the places that have it, in any case, or its plain SHA-256, in hexadecimal or raw."""
    hits = {}
    for name, content in (place for some in places for place in some):
        lowered = content.lower()
        for mark in marks:
            digest = hashlib.sha256(mark.encode())
            if mark.strip().lower().encode() in lowered or digest.hexdigest().encode() in lowered or digest.digest() in content:
                hits.setdefault(mark, []).append(name)
    return hits
