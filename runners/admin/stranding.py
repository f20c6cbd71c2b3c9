"""Let a dialog take the turn of runners, and ask first if its change would leave work without a runner."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from datetime import timedelta

from config.shared.admin.confirmation import ConfirmWarningsMixin
from config.shared.admin.forms import ActionForm
from judging.errors import Refusal, StorageBusy, StorageUnavailable
from judging.health.coverage import SOON
from judging.health.stranding import stranded_by
from judging.queue.runner_locks import runners_lock


class RunnersLockMixin(ActionForm):
    """For a form about runners or pools. What it reads, its change and the entry in the history are one transaction."""

    @classmethod
    def lock(cls) -> AbstractContextManager[object]:
        return runners_lock()


class StrandingMixin(RunnersLockMixin, ConfirmWarningsMixin):
    """For a form whose `get_consequences` calls `get_stranded`."""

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
