"""Tell when the runner calls a disk full. Its caches stop growing before that."""

import shutil
from pathlib import Path

MIB = 1 << 20
ENOUGH_BYTES = 100 * MIB
ENOUGH_SHARE = 0.1
"""A disk that is smaller than a gigabyte needs only this share free."""


def is_full(folder: Path, *, after: int = 0) -> bool:
    """Return True if too little is free on the folder's disk, `after` so many more bytes."""
    usage = shutil.disk_usage(folder)
    return usage.free - after < min(ENOUGH_BYTES, usage.total * ENOUGH_SHARE)
