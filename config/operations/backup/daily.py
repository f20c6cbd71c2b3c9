"""The daily backups that are kept in the data folder."""

import re
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from django.conf import settings
from django.contrib.auth.models import User

from config.operations.backup import toolchains
from judging.models import Problem

KEPT = 3
INCOMPLETE = "INCOMPLETE.zip"
NAME_FORMAT = "assize-%Y%m%dT%H%M%SZ.zip"
_NAME = re.compile(r"assize-\d{8}T\d{6}Z\.zip")


@dataclass(frozen=True, slots=True)
class DailyBackup:
    path: Path
    made_at: datetime
    size: int


def folder() -> Path:
    return settings.DATA_DIR / "backups"


def kept() -> list[DailyBackup]:
    """Return the daily backups, the newest first. Files with other names are left alone."""
    paths = sorted(folder().glob("*.zip"), reverse=True)
    return [_described(path) for path in paths if _NAME.fullmatch(path.name)]


def is_worth_making() -> bool:
    """Return False for a site that was only just set up. A backup of it would end Health's warning, and hold nothing."""
    return Problem.objects.exists() or User.objects.count() > 1


def prepare_folder() -> Path:
    folder().mkdir(mode=0o700, exist_ok=True)
    return folder()


def delete_old(newest: Path) -> None:
    """Keep this one in any case: after the clock was put back, its name is not the last."""
    others = [backup for backup in kept() if backup.path != newest]
    for backup in others[KEPT - 1 :]:
        backup.path.unlink()
    (folder() / INCOMPLETE).unlink(missing_ok=True)
    toolchains.delete_unneeded(folder(), since=min(backup.made_at for backup in kept()))


def _described(path: Path) -> DailyBackup:
    made_at = datetime.strptime(path.name, NAME_FORMAT).replace(tzinfo=UTC)
    return DailyBackup(path, made_at, path.stat().st_size)
