"""`manage.py reap`: the cron job that gives lost work back."""

from datetime import timedelta
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import DatabaseError, InterfaceError

from config.shared.registry import Every
from judging import queue
from judging.errors import Refusal
from judging.files import collect_unattached
from judging.queue.periodic import run_periodic
from judging.queue.reap import note_reap_command
from judging.text import many

# An upload that was left is due a day after it came. Older ones were collected before, or are `prune`'s.
COLLECTED_WITHIN = timedelta(days=7)


class Command(BaseCommand):
    """Ends lapsed leases, takes back what revoked runners hold, removes forgotten uploads. Any number may run."""

    help = "Run the reaper once: end expired leases and return their jobs to the queue. For cron, every minute."
    # Once a minute; the checks are for deployments.
    requires_system_checks = []

    def handle(self, *_: Any, **__: Any) -> None:
        """One sweep, one line. Fails when the database cannot be asked, and when rows could not be swept."""
        try:
            swept = queue.sweep()
            note_reap_command()
            collected = collect_unattached(looking_back=COLLECTED_WITHIN)
            run_periodic(Every.MINUTE)
        except (Refusal, DatabaseError, InterfaceError) as error:
            raise CommandError(f"The reaper could not run: {error}") from error
        removed = f"{many(collected, 'unused upload')} removed" if collected else ""
        self.stdout.write(", ".join(filter(None, [str(swept), removed])) or "Nothing to do")
        if swept.bad:
            raise CommandError(f"The reaper failed at {many(swept.bad, 'row')}; the log says why.")
