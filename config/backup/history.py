"""When the last backup was made, why the latest one failed, and the alert about both. Every command imports this.

Both are kept in the storage, which all servers share. The database may be of an earlier version, or read-only.
"""

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta

from django.conf import settings
from django.core.files.storage import default_storage
from django.utils.timesince import timesince

from judging.files.blobs import storage
from judging.health.alerts import Alert, Kind, Link, known_alerts, shortened, source
from judging.health.survey import Survey

LAST_BACKUP = "last-backup"
LAST_FAILURE = "last-backup-failure"
BACKUP_LATE = timedelta(days=2)
REMEDY = f"Run “{settings.COMMAND} backup FOLDER” daily, to another disk."


def last_backup_at() -> datetime | None:
    with suppress(ValueError):
        return datetime.fromisoformat(_read(LAST_BACKUP))
    return None


def _read(name: str) -> str:
    with suppress(FileNotFoundError), default_storage.open(name) as stream:
        return stream.read().decode(errors="replace")
    return ""


def _still_no_backup(_subject: str, _survey: Survey) -> str:
    return "" if last_backup_at() else "No backup has been made."


BACKUP = Kind("backup", Link("backups", route="backups"), "the-server-is-in-trouble", _still_no_backup, has_own_check=True)


@source("backups", BACKUP)
def alerts_of_backups(survey: Survey) -> Iterator[Alert]:
    """A site that has never made a backup is only reminded, on Health and by `doctor`."""
    if not survey.has_storage:
        # The storage has an alert of its own, and mends no backup by being away.
        yield from known_alerts(survey, BACKUP)
        return
    with storage():
        failure, last = _read(LAST_FAILURE), last_backup_at()
    if failure:
        remedy = f"Remove the cause, and run “{settings.COMMAND} backup” again."
        yield Alert(BACKUP, "The last backup failed.", remedy, cause=shortened(failure))
    elif last is not None and survey.now - last > BACKUP_LATE:
        headline = f"The last backup is {timesince(last, survey.now, depth=1)} old."
        yield Alert(BACKUP, headline, REMEDY, since=last + BACKUP_LATE)
