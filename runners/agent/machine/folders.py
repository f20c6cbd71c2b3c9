"""Check that the runner's folders can be written, and that their disks have room."""

import shutil
import tempfile
from collections.abc import Iterable
from pathlib import Path

from runners.agent.programs.cache import Cache
from runners.agent.programs.disk import MIB, is_full


def fault_of_folders(cache: Cache, others: Iterable[Path]) -> str:
    """Return what is wrong, with its remedy, or an empty text. Missing folders are made again."""
    for folder in (*cache.folders, *others):
        try:
            folder.mkdir(parents=True, exist_ok=True, mode=0o700)
            if is_full(folder) and folder.stat().st_dev == cache.root.stat().st_dev:
                cache.remove_unused()
            if is_full(folder):
                free = shutil.disk_usage(folder).free // MIB
                return f"The disk of {folder} is full: {free} MB are free. Make room there."
            _write_in(folder)
        except OSError as error:
            remedy = "Repair the folder or its disk."
            return f"The folder {folder} cannot be written: {error.strerror}. {remedy}"
    return ""


def _write_in(folder: Path) -> None:
    with tempfile.TemporaryFile(dir=folder, buffering=0) as file:
        file.write(bytes(8192))
