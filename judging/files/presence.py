"""Tell a file that is lost from a storage that is away, such as a folder that is not mounted."""

import errno
import hashlib
import re
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import IO

from django.core.files.storage import default_storage

from judging.errors import StorageBusy
from judging.files.blobs import blob_name, local_path, storage
from judging.models import StoredFile

FOLDER = "incoming"
"""The folder of drafts in the storage."""
AWAY = f"The folder of files is empty or gone. Mount it again. If its files are lost for good, make the folder {FOLDER} in it."
WITNESSES = 5
"""So many of the oldest files, and of the newest, are tried to see that the storage is there."""

_OF_A_STORAGE = re.compile(rf"[0-9a-f]{{2}}|{FOLDER}")
_OF_ONE_FILE = {errno.EIO, errno.EACCES, errno.EISDIR, errno.ENOTDIR}
_used: set[Path] = set()
_found_away: set[Path] = set()


def note_use() -> None:
    """Note beside the folder of files that it was used. Only then does an empty one mean trouble."""
    root = local_path("")
    if root is None or root in _used:
        return
    _used.add(root)
    with suppress(OSError):
        _note_of(root).touch()


def _note_of(root: Path) -> Path:
    return root.with_name(f".{root.name}-used")


def is_folder_away() -> bool:
    """Return True if the folder of files was used, and has nothing of ours now. What went there would vanish at the next mount."""
    root = local_path("")
    if root is None:
        return False
    try:
        # In this order, because the very first upload makes its folder before its note.
        is_away = (root in _used or _note_of(root).exists()) and _is_empty(root)
    except OSError:
        return False  # Each write then fails by itself.
    if is_away:
        _found_away.add(root)
    else:
        _found_away.discard(root)
    return is_away


def is_folder_still_away() -> bool:
    """As `is_folder_away`, but touch no disk unless this process has found it so."""
    return bool(_found_away) and local_path("") in _found_away and is_folder_away()


def _is_empty(root: Path) -> bool:
    if (root / FOLDER).exists():
        return False
    return not root.exists() or not any(_OF_A_STORAGE.fullmatch(path.name) for path in root.iterdir())


def open_whole(stored: StoredFile) -> IO[bytes] | None:
    """Return the checked content, which the caller closes, or None if it is missing or damaged in a storage that works.

    Raises StorageBusy while the storage is away, because runners wait for a busy server without a limit. Raises StorageUnavailable.
    """
    with suppress(Exception):
        if content := _open_checked(stored):
            return content
    if is_folder_away() or not _has_other_files(stored):
        raise StorageBusy("The file storage is away; try again.")
    # It may have come back between the two looks.
    with storage():
        return _open_checked(stored)


def _open_checked(stored: StoredFile) -> IO[bytes] | None:
    with ExitStack() as stack:
        try:
            content = stack.enter_context(default_storage.open(blob_name(stored.sha256)))
            digest = hashlib.sha256()
            for chunk in content.chunks():
                digest.update(chunk)
        except OSError as error:
            if isinstance(error, FileNotFoundError) or error.errno in _OF_ONE_FILE:
                return None
            raise
        if digest.hexdigest() != stored.sha256:
            return None
        content.seek(0)
        stack.pop_all()
        return content


def _has_other_files(stored: StoredFile) -> bool:
    others = StoredFile.objects.exclude(sha256=stored.sha256).order_by("created_at").values_list("sha256", flat=True)
    for sha256 in dict.fromkeys([*others[:WITNESSES], *others.reverse()[:WITNESSES]]):
        try:
            with default_storage.open(blob_name(sha256)) as content:
                content.read(1)
        except FileNotFoundError:
            continue
        except Exception:  # Each kind of storage has its own, and a bucket takes seconds for each.
            return False
        return True
    return False
