"""Stored bytes for an operator's eyes: shown as text that cannot act, or saved as a file that no browser opens."""

from dataclasses import dataclass
from typing import TypeVar
from urllib.parse import quote

from django.http import FileResponse, HttpResponse
from django.http.response import HttpResponseBase

from judging.errors import StorageUnavailable
from judging.files import open_file
from judging.files.source_text import Legible, legible
from judging.files.uploads import OCTETS
from judging.models import StoredFile

MOST_SHOWN = 256 * 1024
R = TypeVar("R", bound=HttpResponseBase)


@dataclass(frozen=True, slots=True)
class Shown:
    """A file as a page shows it. `text` is None when the storage has lost it; `cut` when more is stored than shown."""

    file: StoredFile
    text: Legible | None
    cut: bool


def shown(file: StoredFile) -> Shown:
    cut = file.size_bytes > MOST_SHOWN
    try:
        with open_file(file) as stored:
            raw = stored.read(MOST_SHOWN)
    except StorageUnavailable:
        return Shown(file, None, cut)
    return Shown(file, legible(raw, whole=not cut), cut)


def saved(file: StoredFile, *, name: str) -> FileResponse:
    """The whole file as a download under its author's name, which only the browser's file dialog ever reads."""
    return _saved(FileResponse(open_file(file), content_type=OCTETS), name)


def saved_text(text: str, *, name: str) -> HttpResponse:
    return _saved(HttpResponse(text.encode(errors="replace"), content_type=OCTETS), name)


def _saved(response: R, name: str) -> R:
    response.headers["Content-Disposition"] = f"attachment; filename*=UTF-8''{quote(name, safe='')}"
    response.headers["Content-Security-Policy"] = "sandbox; default-src 'none'"
    response.headers["X-Content-Type-Options"] = "nosniff"
    return response
