"""The folder of ZIPs that were made in the background. They are copies, and can be made again."""

from contextlib import suppress
from datetime import timedelta

from django.core.files.storage import default_storage
from django.utils import timezone

from judging.files.blobs import storage

FOLDER = "exports"
KEPT_FOR = timedelta(hours=6)


def remove_old_exports() -> None:
    remove_exports(older_than=KEPT_FOR)


def remove_exports(*, older_than: timedelta | None = None) -> None:
    """Remove the old ones, or else all. Raises StorageUnavailable."""
    with storage(), suppress(FileNotFoundError):
        for name in default_storage.listdir(FOLDER)[1]:
            path = f"{FOLDER}/{name}"
            if older_than is None or default_storage.get_modified_time(path) < timezone.now() - older_than:
                default_storage.delete(path)
