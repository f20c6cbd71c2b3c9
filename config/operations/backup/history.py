"""When the last backup was made, why the latest one failed, and the alert about both. Every command imports this.

Both are kept in the storage, which all servers share. The database may be of an earlier version, or read-only.
"""

from collections.abc import Iterator
from contextlib import suppress
from datetime import datetime, timedelta

from django.conf import settings
from django.core.files.storage import default_storage
from django.db.migrations.recorder import MigrationRecorder
from django.utils.timesince import timesince

from judging.alerts import Alert, Kind, Link, known_alerts, shortened, source
from judging.capacity import Survey
from judging.files.blobs import storage
from judging.models import AlertFacts, Submission

LAST_BACKUP = "last-backup"
LAST_FAILURE = "last-backup-failure"
BACKUP_LATE = timedelta(days=2)
FIRST_MIGRATION_WITH_ALERT = "0035_missing_files"
REMEDY = f"Run “{settings.COMMAND} backup FOLDER” daily, to another disk. If you back up in another way, set ASSIZE_OTHER_BACKUPS=1."


def last_backup_at() -> datetime | None:
    with suppress(ValueError):
        return datetime.fromisoformat(_read(LAST_BACKUP))
    return None


def _read(name: str) -> str:
    with suppress(FileNotFoundError), default_storage.open(name) as stream:
        return stream.read().decode(errors="replace")
    return ""


def _still_no_backup(_ended: AlertFacts, _survey: Survey) -> str:
    return "" if last_backup_at() else "No backup has been made."


BACKUP = Kind("backup", Link("backups", route="backups"), "the-server-is-in-trouble", _still_no_backup, has_own_check=True)


@source("backups", BACKUP)
def alerts_of_backups(survey: Survey) -> Iterator[Alert]:
    if not survey.has_storage:
        # The storage has an alert of its own, and mends no backup by being away.
        yield from known_alerts(survey, BACKUP)
        return
    with storage():
        failure, last = _read(LAST_FAILURE), last_backup_at()
    if failure:
        remedy = f"Remove the cause, and run “{settings.COMMAND} backup” again."
        yield Alert(BACKUP, "The last backup failed.", remedy, cause=shortened(failure))
    elif settings.EXPECTS_BACKUPS and (since := last or _needed_since()) and survey.now - since > BACKUP_LATE:
        headline = f"The last backup is {timesince(last, survey.now, depth=1)} old." if last else "No backup has been made."
        yield Alert(BACKUP, headline, REMEDY, since=since + BACKUP_LATE)


def _needed_since() -> datetime | None:
    """Return the time of the first team's submission, or of the upgrade that brought this alert if that is later."""
    of_teams = Submission.objects.filter(lane__is_trial=False).exclude(author=None)
    first = of_teams.order_by("created_at").values_list("created_at", flat=True).first()
    if first is None:
        return None
    upgrade = MigrationRecorder.Migration.objects.filter(app="judging", name=FIRST_MIGRATION_WITH_ALERT)
    return max([first, *upgrade.values_list("applied", flat=True)])
