"""`manage.py reap`: the cron job that gives lost work back."""

from datetime import timedelta
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db import DatabaseError, InterfaceError

from config.shared.registry import Every
from judging import queue
from judging.errors import Refusal
from judging.files import collect_unattached
from judging.health import lost_database
from judging.health.watch import watch
from judging.queue.batches import collected_failures, note_failure
from judging.queue.periodic import run_periodic, run_step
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
        """One sweep, one line. Every step runs, and the command fails if any of them did."""
        done: list[str] = []
        with collected_failures() as failed:
            try:
                self._sweep(done)
            except (Refusal, DatabaseError, InterfaceError) as error:
                lost_database.tell_if_lasting()
                raise CommandError(f"The reaper could not run: {error}") from error
            run_step("removing unused uploads", lambda: _collect(done))
            run_periodic(Every.MINUTE)
            # Last, because a receiver can take some seconds to fail.
            run_step("alerts", watch)
        if done or not failed:
            self.stdout.write(", ".join(done) or "Nothing to do")
        if failed:
            raise CommandError(f"The reaper failed at {', '.join(failed)}; the log says why.")

    def _sweep(self, done: list[str]) -> None:
        swept = queue.sweep()
        note_reap_command()
        if str(swept):
            done.append(str(swept))
        if swept.bad:
            note_failure(many(swept.bad, "row"))


def _collect(done: list[str]) -> None:
    if collected := collect_unattached(looking_back=COLLECTED_WITHIN):
        done.append(f"{many(collected, 'unused upload')} removed")
