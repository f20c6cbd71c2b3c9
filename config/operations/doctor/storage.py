"""Checks of the disk, the stored files and the last backup."""

import errno
from collections.abc import Iterator
from contextlib import suppress
from uuid import uuid4

from django.conf import settings
from django.core import checks
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.db import ProgrammingError
from django.template.defaultfilters import filesizeformat
from django.utils import timezone

from config.operations.backup import history, stored
from config.operations.disk import least_room
from config.operations.doctor.judging import finding_of
from judging.alerts import disk_alerts
from judging.capacity import Survey
from judging.errors import Refusal
from judging.files.blobs import blob_name, kept_files, local_path, start_of
from judging.files.presence import MARKER, REMEDY, UNREADABLE, why_away

LOW_BYTES = 2 * 1024**3
SAMPLE = 50


def check_disk() -> Iterator[checks.CheckMessage]:
    """Advise more room than the alert demands: a backup or an upgrade needs it."""
    free, folder = least_room(settings.DATA_DIR)
    if alerts := list(disk_alerts()):
        yield from (checks.Error(alert.words, alert.remedy, id="assize.disk") for alert in alerts)
    elif free < LOW_BYTES:
        yield checks.Warning(f"Only {filesizeformat(free)} are free in {folder}.", "Make room there.", id="assize.disk")


def check_storage() -> Iterator[checks.CheckMessage]:
    if local_path("") and not settings.DATA_DIR.is_dir():
        # The test below would make it.
        yield checks.Error(f"There is no folder {settings.DATA_DIR}.", "Correct ASSIZE_DATA, or mount the folder.", id="assize.storage")
        return
    # Other checks name a database that is away or not migrated.
    with suppress(Refusal, ProgrammingError):
        if cause := why_away():
            yield checks.Error(f"This server does not have the site's files. {cause}", REMEDY, id="assize.storage")
            if cause == UNREADABLE:
                yield from _read_marker()
            return
    name = f"doctor-{uuid4()}"
    try:
        stored.put(name, ContentFile(b"?"))
        with default_storage.open(name) as stream:
            stream.read()
        default_storage.delete(name)
    except Exception as error:  # each kind of storage has its own exceptions
        folder = local_path("")
        remedy = f"Let this user write to {folder}, or correct ASSIZE_DATA." if folder else "Check the bucket's name, address and keys."
        if folder and getattr(error, "errno", None) in {errno.ENOSPC, errno.EDQUOT}:
            remedy = f"The disk of {folder} is full. Make room there."
            with suppress(OSError):
                default_storage.delete(name)
        yield checks.Error(f"A file cannot be written, read and deleted: {error}", remedy, id="assize.storage")


def _read_marker() -> Iterator[checks.CheckMessage]:
    """Quote the storage's own error. The alert does not, because anybody can read `health`."""
    try:
        start_of(MARKER)
    except Exception as error:
        yield checks.Error(f"The file {MARKER} cannot be read: {error}", "Remove this cause.", id="assize.storage")


def check_files() -> Iterator[checks.CheckMessage]:
    """Look for the oldest and the newest files, which reveals an incomplete copy. `backup` reads all files."""
    rows = kept_files().order_by("created_at").values_list("sha256", flat=True)
    names = {blob_name(sha256) for sha256 in [*rows[:SAMPLE], *rows.reverse()[:SAMPLE]]}
    if missing := [name for name in names if not default_storage.exists(name)]:
        remedy = "Give every server the same storage (ASSIZE_DATA, or the bucket), or copy them from files/ of a backup."
        yield checks.Error(
            f"The storage lacks {len(missing)} of {len(names)} files tried, such as {min(missing)}.", remedy, id="assize.files"
        )


def check_backup() -> Iterator[checks.CheckMessage]:
    if alerts := list(history.alerts_of_backups.find(Survey(timezone.now()))):
        yield from map(finding_of, alerts)
    elif not settings.OTHER_BACKUPS and history.last_backup_at() is None:
        yield checks.Warning("No backup has been made.", history.REMEDY, id="assize.backup")
