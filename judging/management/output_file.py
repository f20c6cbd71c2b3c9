"""Write a file whose name the user gave to a command, without destroying what else that name may be."""

import errno
import fcntl
import glob
import os
import secrets
import stat
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import BinaryIO

from config.shared.scratch_folders import remove_abandoned
from judging.files.blobs import sync_folder

_STANDARD_OUTPUTS = (1, 2)
_OPEN_FILES = Path("/proc/self/fd")
_MARK_BYTES = 4


def output_file(name: Path, *, mode: int = 0o666) -> AbstractContextManager[BinaryIO]:
    """Open the file that this name leads to. `mode` is for a new file, less the umask. Raises OSError.

    A regular file is replaced when the new one is whole and on the disk. A pipe or device is written to directly.
    """
    try:
        found = name.stat()
    except FileNotFoundError:
        return _replacing(name.resolve(), mode)
    if _is_own_output(found):
        raise OSError(f"{name} also gets this command's messages, which would damage it. Name another file or pipe.")
    if stat.S_ISREG(found.st_mode):
        return _replacing(name.resolve(), stat.S_IMODE(found.st_mode))
    return _opened(name, found)


def _is_own_output(found: os.stat_result) -> bool:
    if stat.S_ISCHR(found.st_mode):
        return False  # a terminal keeps nothing that could be damaged
    for descriptor in _STANDARD_OUTPUTS:
        with suppress(OSError):  # it is closed
            if os.path.samestat(found, os.fstat(descriptor)):
                return True
    return False


def _opened(name: Path, found: os.stat_result) -> BinaryIO:
    try:
        # A pipe without a reader would otherwise keep a cron job waiting for ever.
        descriptor = os.open(name, os.O_WRONLY | os.O_NONBLOCK | os.O_NOCTTY)
    except OSError as error:
        if error.errno == errno.ENXIO and stat.S_ISFIFO(found.st_mode):
            raise OSError(f"No program reads the pipe {name}. Start its reader first.") from error
        raise
    os.set_blocking(descriptor, True)
    return os.fdopen(descriptor, "wb")


def remove_drafts(folder: Path, pattern: str) -> None:
    """Remove what killed commands left of the files whose names fit this pattern."""
    mark = "[0-9a-f]" * (2 * _MARK_BYTES)
    remove_abandoned(folder.glob(f"{pattern}.{mark}.part"))


@contextmanager
def _replacing(file: Path, mode: int) -> Iterator[BinaryIO]:
    remove_drafts(file.parent, glob.escape(file.name))
    draft = file.with_name(f"{file.name}.{secrets.token_hex(_MARK_BYTES)}.part")
    descriptor = _open_draft(draft, mode)
    try:
        with os.fdopen(descriptor, "wb") as stream:
            # A file system without locks refuses one to `remove_drafts` too.
            with suppress(OSError):
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
            yield stream
            stream.flush()
            os.fsync(descriptor)
            if not draft.exists():
                # The path is absolute. `src_dir_fd` only makes Python call linkat, which follows it.
                os.link(_OPEN_FILES / str(descriptor), draft, src_dir_fd=descriptor)
            draft.replace(file)
        with suppress(PermissionError):  # a folder for backups or anchors may be write-only
            sync_folder(file.parent)
    finally:
        draft.unlink(missing_ok=True)


def _open_draft(draft: Path, mode: int) -> int:
    """Open a file that has no name yet, so that a kill leaves nothing. NFS and FAT need the name."""
    if hasattr(os, "O_TMPFILE") and _OPEN_FILES.is_dir():
        with suppress(OSError):
            return os.open(draft.parent, os.O_WRONLY | os.O_TMPFILE, mode)
    try:
        return os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode)
    except OSError as error:
        raise OSError(f"Cannot write in {draft.parent}: {error.strerror}.") from error
