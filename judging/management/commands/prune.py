"""`manage.py prune`: the daily work. For cron, once a night."""

from typing import Any

from django.core.management.base import BaseCommand
from django.db import connection

from config.shared.registry import Every, JobsRemoved
from judging.files import collect_unattached
from judging.models import ReaperStep
from judging.periodic.run import run_periodic
from runners.authentication import drop_expired


class Command(BaseCommand):
    """One pass of retention; any number may run at once."""

    help = "Remove expired secrets, unused uploads and whatever else is kept only for a time."

    def handle(self, **options: Any) -> None:
        """Prune, and say what was removed."""
        # A database that cannot be reached is then explained in a sentence, and not logged by the first verb.
        connection.ensure_connection()
        # First, so that the same holds for a database without tables.
        ReaperStep.objects.exists()
        runs = run_periodic(Every.DAY, may_wait=True)
        said = [run.result for run in runs]
        secrets = next((run.result for run in runs if run.step.work is drop_expired and not run.error), 0)
        jobs = self.prune_jobs(options)
        jobs += sum(removed.count for removed in said if isinstance(removed, JobsRemoved))
        # Last, because the work above leaves files that nothing refers to.
        files = collect_unattached()
        self.stdout.write(f"{jobs} jobs, {secrets} expired secrets and {files} unattached files removed")
        for sentence in said:
            if sentence and isinstance(sentence, str):
                self.stdout.write(sentence)
        if failures := [run.error for run in runs if run.error]:
            raise failures[0]

    def prune_jobs(self, options: dict[str, Any]) -> int:
        """Remove the jobs that the options ask for, and return their number. The queue by itself keeps all."""
        return 0
