"""Write a file whose name the user gave to a command, without destroying what else that name may be."""

import errno
import os
import secrets
import stat
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, suppress
from pathlib import Path
from typing import BinaryIO

from judging.files.blobs import sync_folder

_STANDARD_OUTPUTS = (1, 2)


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


@contextmanager
def _replacing(file: Path, mode: int) -> Iterator[BinaryIO]:
    draft = file.with_name(f"{file.name}.{secrets.token_hex(4)}.part")
    try:
        descriptor = os.open(draft, os.O_WRONLY | os.O_CREAT | os.O_EXCL, mode)
    except OSError as error:
        raise OSError(f"Cannot write in {file.parent}: {error.strerror}.") from error
    try:
        with os.fdopen(descriptor, "wb") as stream:
            yield stream
            stream.flush()
            os.fsync(descriptor)
        draft.replace(file)
        with suppress(PermissionError):  # a folder for backups or anchors may be write-only
            sync_folder(file.parent)
    finally:
        draft.unlink(missing_ok=True)
