"""Stored bytes for an operator's eyes: shown as text that cannot act, or saved as a file that no browser opens."""

from dataclasses import dataclass
from urllib.parse import quote

from django.http import FileResponse, HttpResponse
from django.http.response import HttpResponseBase

from judging.errors import StorageUnavailable
from judging.files import open_file
from judging.files.source_text import MOST_PIECES, Legible, is_binary, legible
from judging.files.uploads import OCTETS
from judging.models import StoredFile

MOST_SHOWN = 256 * 1024


@dataclass(frozen=True, slots=True)
class Shown:
    """A file as a page shows it. `text` is None when the storage has lost it; `cut` when more is stored than shown."""

    file: StoredFile
    text: Legible | None
    cut: bool
    is_binary: bool = False


def shown(file: StoredFile, among: int = 1) -> Shown:
    """Return the beginning of a file. It is shorter when the page shows it `among` several."""
    cut = file.size_bytes > MOST_SHOWN
    try:
        with open_file(file) as stored:
            raw = stored.read(MOST_SHOWN)
    except StorageUnavailable:
        return Shown(file, None, cut)
    if is_binary(raw):
        return Shown(file, Legible((), "", ("This file is not text. Download it to look at it.",)), cut=False, is_binary=True)
    text = legible(raw, whole=not cut, most=MOST_PIECES // among)
    return Shown(file, text, cut or text.is_cut)


def saved(file: StoredFile, *, name: str) -> FileResponse:
    """The whole file as a download under its author's name, which only the browser's file dialog ever reads."""
    return _saved(FileResponse(open_file(file), content_type=OCTETS), name)


def saved_text(text: str, *, name: str) -> HttpResponse:
    return _saved(HttpResponse(text.encode(errors="replace"), content_type=OCTETS), name)


def _saved[R: HttpResponseBase](response: R, name: str) -> R:
    response.headers["Content-Disposition"] = f"attachment; filename*=UTF-8''{quote(name, safe='')}"
    response.headers["Content-Security-Policy"] = "sandbox; default-src 'none'"
    response.headers["X-Content-Type-Options"] = "nosniff"
    return response
