"""Temporary folders in the data folder, and the removal of what killed processes leave there.

The system's own temporary folder is often in memory. For a single file, use `TemporaryFile`:
it has no name, so it ends with its process.
"""

import fcntl
import os
import shutil
import tempfile
import time
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from django.conf import settings

PREFIX = "assize-scratch-"
YOUNG_SECONDS = 10
"""The maker of a folder or draft locks it within this time."""
UPLOADS = "tmp????????.upload*"
UPLOAD_SECONDS = 3600
"""Django does not lock its copy of an upload, so only the age tells that its request is over."""


@contextmanager
def scratch() -> Iterator[Path]:
    """Provide an empty folder, and remove it afterwards. After a kill, a worker or `prune` does."""
    root = Path(settings.FILE_UPLOAD_TEMP_DIR)
    root.mkdir(parents=True, exist_ok=True)
    with (
        tempfile.TemporaryDirectory(prefix=PREFIX, dir=root) as name,
        _locked(Path(name), fcntl.LOCK_EX),
    ):
        yield Path(name).resolve()


def tidy_data_folder() -> None:
    """Remove the scratch folders and uploads of processes that were killed."""
    root = Path(settings.FILE_UPLOAD_TEMP_DIR)
    remove_abandoned(root.glob(f"{PREFIX}*/"))
    for upload in root.glob(UPLOADS):
        with suppress(OSError):
            if _age(upload) > UPLOAD_SECONDS:
                upload.unlink()


def remove_abandoned(paths: Iterable[Path]) -> None:
    """Remove those of these files and folders that no process has locked."""
    for path in paths:
        # One that is in use cannot be locked. Another may just have gone, or belong to root.
        with suppress(OSError):
            if _age(path) > YOUNG_SECONDS:
                _remove_unless_locked(path)


def _remove_unless_locked(path: Path) -> None:
    # Shared, because NFS gives an exclusive lock only to a writer.
    with _locked(path, fcntl.LOCK_SH):
        if path.is_dir():
            shutil.rmtree(path)
        else:
            path.unlink()


def _age(path: Path) -> float:
    return time.time() - path.stat().st_mtime


@contextmanager
def _locked(path: Path, kind: int) -> Iterator[None]:
    # Without O_NONBLOCK, opening a pipe of that name would wait for ever.
    descriptor = os.open(path, os.O_RDONLY | os.O_NONBLOCK)
    try:
        fcntl.flock(descriptor, kind | fcntl.LOCK_NB)
        yield
    finally:
        os.close(descriptor)
