"""Temporary folders for tasks. They are in the data folder, because the system's own is often in memory."""

import fcntl
import os
import shutil
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from django.conf import settings

PREFIX = "scratch-"
YOUNG_SECONDS = 10
"""A folder's maker locks it within this time."""


@contextmanager
def scratch() -> Iterator[Path]:
    """Provide an empty folder, and remove it afterwards. If this process is killed, a worker removes it."""
    root = Path(settings.FILE_UPLOAD_TEMP_DIR)
    root.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix=PREFIX, dir=root) as name, _locked(Path(name)):
        yield Path(name).resolve()


def remove_abandoned_folders() -> None:
    for folder in Path(settings.FILE_UPLOAD_TEMP_DIR).glob(f"{PREFIX}*"):
        # A folder that is in use cannot be locked. Another may just have been removed, or belong to root.
        with suppress(OSError):
            if time.time() - folder.stat().st_mtime > YOUNG_SECONDS:
                with _locked(folder):
                    shutil.rmtree(folder)


@contextmanager
def _locked(folder: Path) -> Iterator[None]:
    descriptor = os.open(folder, os.O_RDONLY)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        yield
    finally:
        os.close(descriptor)
