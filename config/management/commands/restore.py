"""`assize restore`: bring a backup back, and prove that it is whole."""

from argparse import ArgumentParser
from datetime import UTC
from pathlib import Path
from typing import Any

from django.core.management import call_command
from django.core.management.base import BaseCommand, CommandError

from config.launcher.launch import add_data_option
from config.operations.backup.archive import verified
from config.operations.backup.failures import explained, lost_files
from config.operations.backup.restore import restore_backup, storage_id
from config.operations.backup.stored import note_backup
from config.shared.registry import AFTER_RESTORE
from judging.files.presence import REMEDY, mark_restored, why_away
from judging.text import many


class Command(BaseCommand):
    help = "Restore a backup into an empty installation, check every file's digest, migrate and audit."
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("file", type=Path, help="the file that `backup` wrote; its SQL is run, so use only your own")
        parser.add_argument("--replace", action="store_true", help="delete every table that the database has now")
        add_data_option(parser)

    def check_arguments(self, *, file: Path, **_: Any) -> None:
        """Raise CommandError, before a data folder is made for a file that is not a whole backup."""
        with verified(file):
            pass

    def handle(self, *, file: Path, replace: bool, **_: Any) -> None:
        """An audit that is not equal ends the process with its own exit code."""
        with explained("The restore did not finish"):
            replaced_id = storage_id()
            manifest, lost = restore_backup(file, replace=replace)
        made = f"{manifest.made_at.astimezone(UTC):%Y-%m-%d %H:%M} UTC"
        self.stdout.write(f"Loaded the database of {made} and {many(len(manifest.files), 'file')}.")
        call_command("migrate", verbosity=0, stdout=self.stdout, stderr=self.stderr)
        mark_restored(replaced_id=replaced_id)
        # Before the audit, which can end the process.
        for work in AFTER_RESTORE:
            if words := work():
                self.stdout.write(words)
        try:
            call_command("audit", stdout=self.stdout, stderr=self.stderr)
        finally:
            if lost:
                raise lost_files(lost, "Everything else is restored. Copy them from files/ of an earlier backup.")
        note_backup(manifest.made_at)
        if cause := why_away():
            raise CommandError(f"Everything is restored, but the site does not accept this server's storage yet. {cause} {REMEDY}")
        self.stdout.write("Every file matches its digest. You can start Assize.")
