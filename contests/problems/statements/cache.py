"""Files derived from packages, in the file storage. No row refers to them: a lost file is made again.

Each folder is named after the digest of what it was made of. Its index is written last.
"""

import hashlib
import io
import os
import shutil
from contextlib import suppress
from dataclasses import dataclass
from functools import cache
from pathlib import Path
from typing import IO

import msgspec
from django.conf import settings
from django.core.files import File
from django.core.files.storage import default_storage
from django.utils import timezone

from contests.problems import functions, wrong_programs
from judging.files.blobs import local_path
from judging.files.uploads import draft_file
from runners.agent import packages

ROOT = "statements"


@dataclass(frozen=True, slots=True)
class Download:
    """A file's name for people, and its path in the storage."""

    name: str
    path: str
    size: int


def folder_of(digest: str) -> str:
    return f"{ROOT}/{_revision()}-{digest}"


@cache
def _revision() -> str:
    """Return a digest of the code that reads packages, so that a release which reads them differently shows no stale limit."""
    beside = (__file__, packages.__file__, functions.__file__, wrong_programs.__file__)
    code = [path for file in beside for path in sorted(Path(file).parent.rglob("*"))]
    return hashlib.sha256(b"".join(path.read_bytes() for path in code if path.suffix in (".py", ".tex"))).hexdigest()[:8]


def keep(folder: str, file: Path, name: str = "") -> Download:
    """Store a file under its digest."""
    with file.open("rb") as content:
        path = f"{folder}/{hashlib.file_digest(content, 'sha256').hexdigest()}"
        content.seek(0)
        _write(path, content)
    return Download(name or file.name, path, file.stat().st_size)


def read_index[T](folder: str, kind: type[T]) -> T | None:
    with suppress(FileNotFoundError, msgspec.DecodeError):
        if default_storage.exists(f"{folder}/index.json"):
            with default_storage.open(f"{folder}/index.json") as index:
                return msgspec.json.decode(index.read(), type=kind)
    return None


def write_index(folder: str, index: object) -> None:
    remove_index(folder)
    _write(f"{folder}/index.json", io.BytesIO(msgspec.json.encode(index)))


def remove_index(folder: str) -> None:
    default_storage.delete(f"{folder}/index.json")


def folders() -> set[str]:
    try:
        return {f"{ROOT}/{name}" for name in default_storage.listdir(ROOT)[0]}
    except FileNotFoundError:
        return set()


def remove_if_old(folder: str) -> None:
    """Remove a folder unless it was written lately: a process may be at work in it."""
    before = timezone.now() - settings.LIMITS.unattached
    with suppress(FileNotFoundError):
        paths = [f"{folder}/{name}" for name in default_storage.listdir(folder)[1]]
        if paths and all(default_storage.get_modified_time(path) < before for path in paths):
            remove_index(folder)
            for path in (*paths, folder):
                default_storage.delete(path)


def _write(path: str, content: IO[bytes]) -> None:
    """Write a file so that no reader sees a part of it."""
    if default_storage.exists(path):
        return
    local = local_path(path)
    if local is None:
        default_storage.save(path, File(content))
        return
    with draft_file() as draft:
        try:
            local.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfileobj(content, draft)
            draft.flush()
            os.fsync(draft.fileno())
            Path(draft.name).replace(local)
        finally:
            Path(draft.name).unlink(missing_ok=True)
