"""Refuse a backup or a restore for which a disk has no room. A full disk ends PostgreSQL."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path

from django.conf import settings
from django.core.management import CommandError
from django.template.defaultfilters import filesizeformat

from config.operations import disk
from judging.files.blobs import local_path

DATABASE_TIMES_DUMP = 3
"""A loaded dump is on the disk as tables, as indexes and in the write-ahead log."""


def spare_bytes(folder: Path) -> int:
    """Return how much can be written into this folder."""
    return max(0, disk.free_bytes(folder) - _reserve(folder))


def require_for_backup(folder: Path, size: int) -> None:
    """Raise CommandError unless a backup of this size fits into the folder."""
    if size > spare_bytes(folder):
        shortage = _shortage(folder, size)
        remedy = f'Make room, or run "{settings.COMMAND} backup FOLDER" for another disk.'
        raise CommandError(f"No backup was written: {shortage}. {remedy}")


def while_it_lasts(folder: Path, content: Iterable[bytes]) -> Iterator[bytes]:
    """Pass the content on, and raise CommandError when the folder's room is used up.

    The first look is not enough: two backups at once both count on the same room.
    """
    unchecked = disk.MIB
    for piece in content:
        unchecked += len(piece)
        if unchecked >= disk.MIB:
            unchecked = 0
            if not spare_bytes(folder):
                raise CommandError(f"No backup was written: the disk of {folder} is nearly full.")
        yield piece


def require_for_restore(*, dump: int, files: Mapping[str, int]) -> None:
    """Raise CommandError unless a dump and stored files of these sizes fit.

    A bucket and an external database do not tell how much room they have.
    """
    needs: dict[Path, int] = {}
    if storage := local_path(""):
        needs[storage] = sum(_growth(storage / name, size) for name, size in files.items())
    if settings.EMBEDDED:
        needs[settings.DATA_DIR / "postgres"] = dump * DATABASE_TIMES_DUMP

    by_device = Counter[int]()
    for folder, size in needs.items():
        by_device[_device(folder)] += size
    for folder in needs:
        size = by_device[_device(folder)]
        if size > spare_bytes(folder):
            shortage = _shortage(folder, size)
            raise CommandError(f"The backup does not fit: {shortage}. Nothing was changed.")


def _growth(file: Path, size: int) -> int:
    """A restore over the same site finds most of its files there already."""
    try:
        return max(0, size - file.stat().st_size)
    except OSError:
        return size


def _reserve(folder: Path) -> int:
    """Return what must stay free for the site. A disk that has no part of it can be filled."""
    of_the_site = {_device(settings.DATA_DIR / part) for part in ("", "postgres", "files")}
    return disk.NEARLY_FULL_BYTES if _device(folder) in of_the_site else 0


def _device(folder: Path) -> int:
    return disk.nearest_folder(folder).stat().st_dev


def _shortage(folder: Path, size: int) -> str:
    free = filesizeformat(disk.free_bytes(folder))
    words = f"it needs about {filesizeformat(size)}, and the disk of {folder} has {free} free"
    if reserve := _reserve(folder):
        words += f". The site keeps {filesizeformat(reserve)} free for itself"
    return words
