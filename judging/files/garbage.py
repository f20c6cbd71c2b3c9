"""Remove files without a reference, and unfinished drafts.

Content always has a row, because only a row leads a collection to it. And a row that can be
attached always has its content. So a file's row is first replaced by a *reminder*, which is a row
without a name and with an id that nobody knows. Then the content goes, and the reminder goes last.
A reminder that a crash has left is collected like any other unattached file.
"""

import time
from collections.abc import Sequence
from contextlib import suppress
from datetime import timedelta
from itertools import batched
from typing import Any
from uuid import UUID

from django.conf import settings
from django.db.models import Exists, ForeignObjectRel, OuterRef, QuerySet

from config.shared.database import Clock, prepared_cursor
from judging.files.blobs import AT_ONCE, remove_unless_referred_to
from judging.files.presence import require_storage
from judging.files.uploads import drafts_folder
from judging.models import ImageBlob, StoredFile
from judging.transactions import one_transaction

_FORGET = "DELETE FROM judging_storedfile WHERE id = ANY (%s::uuid[])"
_LEAVE_REMINDERS = f"""
WITH forgotten AS ({_FORGET} RETURNING sha256, created_at)
INSERT INTO judging_storedfile (id, sha256, created_at, size_bytes, name, mime_type)
SELECT gen_random_uuid(), sha256, created_at, 0, '', '' FROM forgotten
RETURNING id, sha256
"""


def collect_unattached(*, looking_back: timedelta | None = None) -> int:
    """Remove files that nothing refers to and that are older than LIMITS.unattached by the database's clock; how many.

    `looking_back` bounds the look at what became due that lately, for callers who come often; None looks at all.
    """
    due = Clock() - settings.LIMITS.unattached
    ImageBlob.objects.filter(image=None, file__created_at__lt=due).delete()
    unattached = _unreferred_to().filter(created_at__lt=due)
    if looking_back is not None:
        unattached = unattached.filter(created_at__gt=due - looking_back)
    collected = remove_unattached(*unattached.values_list("id", flat=True))
    _remove_old_drafts()
    return collected


def _unreferred_to() -> QuerySet[StoredFile]:
    """Files that no row of any table refers to: a table that comes to refer to files later counts too."""
    found = StoredFile.objects.all()
    for relation in StoredFile._meta.get_fields(include_hidden=True):
        if isinstance(relation, ForeignObjectRel):
            rows: Any = relation.related_model
            found = found.exclude(Exists(rows.objects.filter(**{relation.field.name: OuterRef("pk")})))
    return found


def remove_unattached(*files: UUID) -> int:
    """Remove these files, except those that are attached or about to be. Return their number."""
    return sum(map(_remove_some, batched(files, AT_ONCE, strict=False)))


def _remove_some(files: Sequence[UUID]) -> int:
    # Otherwise the rows would go, and the content would stay in the site's storage for ever.
    require_storage()
    with one_transaction(), prepared_cursor() as cursor:
        # A transaction that attaches a file locks it. So lock first, and check afterwards.
        free = StoredFile.objects.select_for_update(skip_locked=True).filter(id__in=files)
        locked = list(free.values_list("id", flat=True))
        unattached = list(_unreferred_to().filter(id__in=locked).values_list("id", flat=True))
        cursor.execute(_LEAVE_REMINDERS, [unattached])
        reminders = dict(cursor.fetchall())
    remove_unless_referred_to(reminders.values())
    with one_transaction(), prepared_cursor() as cursor:
        cursor.execute(_FORGET, [list(reminders)])
    return len(reminders)


def _remove_old_drafts() -> None:
    """Remove what killed processes left behind, by the clock of the machine whose files they are."""
    folder = drafts_folder()
    if not folder.is_dir():
        return
    before = time.time() - settings.LIMITS.unattached.total_seconds()
    for draft in folder.iterdir():
        with suppress(FileNotFoundError):
            if draft.stat().st_mtime < before:
                draft.unlink()
