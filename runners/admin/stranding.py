"""Ask first if a change would leave work without a runner. Dialogs and the API share this."""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, contextmanager
from datetime import timedelta
from uuid import UUID

from django.db import connection

from config.shared.admin.confirmation import ConfirmWarningsMixin
from judging import queue
from judging.errors import Refusal, StorageBusy, StorageUnavailable
from judging.health.coverage import SOON
from judging.health.stranding import stranded_by
from judging.queue.runners import end_key
from judging.transactions import joint_transaction


@contextmanager
def runners_lock() -> Iterator[None]:
    """Provide one transaction for a trial and its change. Such changes take turns, so each sees what the one before has left."""
    with joint_transaction():
        with connection.cursor() as cursor:
            cursor.execute("SELECT pg_advisory_xact_lock(hashtextextended('change runners', 0))")
        yield


def revoke_after(check: Callable[[], object], runner: UUID, *, by: str, reason: str) -> list[UUID]:
    """Revoke a key unless `check` raises, and return the jobs that went back. Those are taken after the key's own commit."""
    with runners_lock():
        check()
        end_key(runner, reason=reason)
    return queue.revoke(runner, by=by, reason=reason)


class StrandingMixin(ConfirmWarningsMixin):
    """For a form whose `get_consequences` calls `get_stranded`."""

    @classmethod
    def lock(cls) -> AbstractContextManager[object]:
        return runners_lock()

    def get_stranded(self, change: Callable[[], object], *, within: timedelta | None = None) -> list[str]:
        """Try the change, and roll it back. Without `within`, a program hears only of waiting jobs."""
        if within is None and self.is_from_person:
            within = SOON
        try:
            return stranded_by(change, within=within, only_unmatched=not self.is_from_person)
        except (StorageBusy, StorageUnavailable):
            raise
        except Refusal:
            # The action itself will tell of that.
            return []
