"""Checks of the disk, the stored files and the last backup."""

import shutil
from collections.abc import Iterator
from uuid import uuid4

from django.conf import settings
from django.core import checks
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.template.defaultfilters import filesizeformat
from django.utils.timesince import timesince

from config.backup import stored
from config.disk import NEARLY_FULL_BYTES
from judging.files.blobs import blob_name, local_path
from judging.models import StoredFile

LOW_BYTES = 2 * 1024**3
SAMPLE = 50


def check_disk() -> Iterator[checks.CheckMessage]:
    folders = [local_path(""), settings.DATA_DIR / "postgres", settings.DATA_DIR]
    for folder in {folder.stat().st_dev: folder for folder in folders if folder and folder.exists()}.values():
        if (free := shutil.disk_usage(folder).free) < LOW_BYTES:
            level = checks.ERROR if free < NEARLY_FULL_BYTES else checks.WARNING
            remedy = f"Make room there. `{settings.COMMAND} prune` removes unused uploads."
            yield checks.CheckMessage(level, f"Only {filesizeformat(free)} are free in {folder}.", remedy, id="assize.disk")


def check_storage() -> Iterator[checks.CheckMessage]:
    if local_path("") and not settings.DATA_DIR.is_dir():
        # The test below would make it.
        yield checks.Error(f"There is no folder {settings.DATA_DIR}.", "Correct ASSIZE_DATA, or mount the folder.", id="assize.storage")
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
        yield checks.Error(f"A file cannot be written, read and deleted: {error}", remedy, id="assize.storage")


def check_files() -> Iterator[checks.CheckMessage]:
    """Look for the oldest and the newest files, which reveals a wrong folder or bucket. `backup` reads all files."""
    rows = StoredFile.objects.order_by("created_at").values_list("sha256", flat=True)
    names = {blob_name(sha256) for sha256 in [*rows[:SAMPLE], *rows.reverse()[:SAMPLE]]}
    if missing := [name for name in names if not default_storage.exists(name)]:
        remedy = "Give every server the same storage (ASSIZE_DATA, or the bucket), or copy them from files/ of a backup."
        yield checks.Error(
            f"The storage lacks {len(missing)} of {len(names)} files tried, such as {min(missing)}.", remedy, id="assize.files"
        )


def check_backup() -> Iterator[checks.CheckMessage]:
    last = stored.last_backup_at()
    if stored.is_late(last):
        finding = f"The last backup is {timesince(last)} old." if last else "No backup has been made."
        yield checks.Warning(finding, f"Run `{settings.COMMAND} backup FOLDER` daily, to another disk.", id="assize.backup")
