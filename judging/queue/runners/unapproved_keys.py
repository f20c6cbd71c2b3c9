"""Delete pending runners that no longer call. Each of them can register again."""

from datetime import timedelta

from django.contrib.admin.models import LogEntry
from django.db.models import CharField, Exists, OuterRef
from django.db.models.functions import Cast, Coalesce

from config.shared.database import Clock
from judging.text import many
from judging.transactions import one_transaction
from runners.models import Runner, RunnerState

KEPT = timedelta(days=30)
BATCH = 500


def forget_unapproved() -> str:
    """Delete old pending runners, and return a sentence for `prune` if there were any.

    A runner stays if an operator has done anything with it.
    """
    history = LogEntry.objects.filter(
        content_type__app_label="runners",
        content_type__model="runner",
        object_id=Cast(OuterRef("id"), CharField()),
    )
    pending = Runner.objects.filter(~Exists(history), state=RunnerState.PENDING)
    old = pending.alias(called_at=Coalesce("last_seen_at", "registered_at")).filter(called_at__lt=Clock() - KEPT)
    forgotten = 0
    while True:
        with one_transaction():
            locked = list(old.select_for_update(skip_locked=True).values_list("id", flat=True)[:BATCH])
            # Check again, because only a statement after the lock is sure to see the whole history.
            _, deleted = old.filter(id__in=locked).delete()
        forgotten += deleted.get(Runner._meta.label, 0)
        if len(locked) < BATCH:
            return f"{many(forgotten, 'unapproved key')} forgotten" if forgotten else ""
