"""Tell how much room a data folder has left. Standard library only, for use before Django starts."""

import os
import sys
from pathlib import Path

MIB = 1024**2
FULL_BYTES = 16 * MIB
"""PostgreSQL ends when it cannot make its next WAL file, which has this size."""
NEARLY_FULL_BYTES = 200 * MIB
RELIEF = 2
"""A disk's alert ends only at this many times its limit, because free space fluctuates."""


def least_room(data: Path) -> tuple[int, Path]:
    """Return the free bytes and the folder with the fewest: the data folder, or a part of it that is on another disk."""
    existing = nearest_folder(data)
    parts = [folder for folder in (data / "postgres", data / "files") if os.path.isdir(folder)]  # noqa: PTH112
    return min(((free_bytes(folder), folder) for folder in (existing, *parts)), key=lambda found: found[0])


def nearest_folder(path: Path) -> Path:
    """Return this folder, or the one in which it would be made."""
    return next(folder for folder in (path, *path.parents) if os.path.isdir(folder))  # noqa: PTH112 - never raises


def free_bytes(folder: Path) -> int:
    disk = os.statvfs(nearest_folder(folder))
    if not disk.f_blocks:
        return sys.maxsize  # this kind of file system does not count
    if disk.f_files and not disk.f_favail:
        return 0  # no new file can be made, whatever its size
    return disk.f_bavail * disk.f_frsize


def why_full(data: Path) -> str | None:
    """Return a message if the data folder's disk is full, else None."""
    free, folder = least_room(data)
    return f"The disk of {folder} is full. Make room there." if free < FULL_BYTES else None
