"""`manage.py prune`: what retention removes. For cron, once a night."""

from argparse import ArgumentParser
from datetime import timedelta
from typing import Any

from django.core.management import call_command
from django.core.management.base import BaseCommand, CommandError
from django.db import connection

from contests.importing.drops.states import forget_old_drops
from contests.problems.statements.upkeep import remove_unused_statements
from contests.runs.upkeep import prune_runs
from contests.submissions import retention
from contests.submissions.erase import finish_erasing
from contests.submissions.export_files import remove_old_exports
from contests.writing.drafts import forget_ended_drafts
from judging.files import collect_unattached
from judging.text import many
from runners.authentication import drop_expired

MOST_DAYS = 500_000
"""A longer time would reach back past the first date that Python knows."""


class Command(BaseCommand):
    """One pass of retention; any number may run at once."""

    help = "Remove expired secrets, unused uploads and expired runs. Contests stay whole unless you ask to delete their evidence."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument(
            "--delete-evidence",
            action="store_true",
            help="also delete logs, compiler output and test details of old contests and verifications; verdicts and sources stay",
        )
        parser.add_argument(
            "--keep-days",
            type=float,
            help="days after a contest's end that --delete-evidence spares it (default: ASSIZE_TICKET_SECONDS, which is 30 days)",
        )

    def handle(self, *, keep_days: float | None, delete_evidence: bool, **_: Any) -> None:
        """Prune, and say what was removed."""
        if keep_days is not None and not abs(keep_days) <= MOST_DAYS:
            raise CommandError(f"--keep-days must be a number of at most {MOST_DAYS}.")
        keep = None if keep_days is None else timedelta(days=keep_days)
        # A database that cannot be reached is then explained in a sentence, and not logged by the first verb.
        connection.ensure_connection()
        jobs = retention.prune_verifications(keep=keep) if delete_evidence else 0
        evidence = retention.delete_evidence(keep=keep) if delete_evidence else 0
        jobs += prune_runs()
        erased = finish_erasing()
        forget_old_drops()
        forget_ended_drafts()
        remove_unused_statements()
        remove_old_exports()
        call_command("clearsessions")
        self.stdout.write(f"{jobs} jobs, {drop_expired()} expired secrets and {collect_unattached()} unattached files removed")
        if delete_evidence:
            self.stdout.write(f"{evidence} files of evidence deleted")
        elif keep is not None:
            self.stdout.write("All evidence was kept: --keep-days applies only with --delete-evidence.")
        if erased:
            self.stdout.write(f"The files of {many(erased, 'submission')} of erased teams were deleted")
        if restored := retention.restore_pruned():
            self.stdout.write(f"{restored} pruned jobs restored from the audit log")
