"""When the last backup was made, why the latest one failed, and the alert about both. Every command imports this.

Both are kept in the storage, which all servers share. The database may be of an earlier version, or read-only.
"""

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta

from django.conf import settings
from django.core.files.storage import default_storage
from django.urls import reverse_lazy
from django.utils.timesince import timesince

from judging.errors import StorageUnavailable
from judging.files.blobs import storage
from judging.health.alerts import Alert, Mend, shortened
from judging.models import Incident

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


def alerts_of_backups(now: datetime) -> Iterator[Alert]:
    """A site that has never made a backup is only reminded, on Health and by `doctor`."""
    page = reverse_lazy("backups")
    try:
        with storage():
            failure, last = _read(LAST_FAILURE), last_backup_at()
    except StorageUnavailable:
        # The storage has an alert of its own, and mends no backup by being away.
        for known in Incident.objects.filter(key="backup"):
            yield Alert(known.key, known.headline, known.remedy, Mend.BACKUPS, address=page, cause=known.cause)
        return
    if failure:
        remedy = f"Remove the cause, and run “{settings.COMMAND} backup” again."
        yield Alert("backup", "The last backup failed.", remedy, Mend.BACKUPS, address=page, cause=shortened(failure))
    elif last is not None and now - last > BACKUP_LATE:
        headline = f"The last backup is {timesince(last, now, depth=1)} old."
        yield Alert("backup", headline, REMEDY, Mend.BACKUPS, since=last + BACKUP_LATE, address=page)
