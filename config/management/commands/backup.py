"""`assize backup`: the database and the files in one ZIP file."""

import sys
from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.template.defaultfilters import filesizeformat
from django.utils import timezone

from config.launcher.launch import add_data_option
from config.operations.backup import daily, leftovers
from config.operations.backup.failures import explained, lost_files
from config.operations.backup.stored import note_backup, note_failure
from config.operations.backup.write import write_backup
from judging.management.output_file import output_file
from judging.text import many


class Command(BaseCommand):
    help = "Write the database and all files into one ZIP file. A contest may go on meanwhile."
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("target", nargs="?", default=".", help="a new file, or a folder for a file named by the time (this folder)")
        parser.add_argument(
            "--daily",
            action="store_true",
            dest="is_daily",
            help=f"write into backups/ of the data folder and keep the last {daily.KEPT} there, as `start` does",
        )
        add_data_option(parser)

    def handle(self, *, target: str, is_daily: bool, **_: Any) -> None:
        if is_daily and target != ".":
            raise CommandError("--daily chooses the folder itself. Leave out either it or the target.")
        try:
            self._back_up(target, is_daily=is_daily)
        except CommandError as failure:
            # A person at a terminal has read it.
            if not sys.stderr.isatty():
                note_failure(str(failure))
            raise

    def _back_up(self, target: str, *, is_daily: bool) -> None:
        with explained("No backup was written"):
            if is_daily and not daily.is_worth_making():
                self.stdout.write("The site has no problem and no second account yet, so there is nothing to back up.")
                return
            file = _new_file(str(daily.prepare_folder()) if is_daily else target)
            # The name can be a link to another disk.
            folder = file.resolve().parent
            leftovers.remove_from(folder)
            with output_file(file, mode=0o600) as stream:
                manifest, lost = write_backup(stream, folder=folder, is_daily=is_daily)
        if lost and is_daily:
            # `start` tries again every few minutes, which must neither fill the disk nor push out the whole ones.
            file = file.replace(file.with_name(daily.INCOMPLETE))
        self.stdout.write(f"Wrote {file}: the database and {many(len(manifest.files), 'file')}, {filesizeformat(file.stat().st_size)}.")
        if lost:
            raise lost_files(lost, "The backup holds everything else. Check ASSIZE_DATA, and keep your earlier backups.")
        with explained("The backup is whole, but its time could not be noted for `doctor`"):
            note_backup(manifest.made_at)
        if is_daily:
            daily.delete_old(file)


def _new_file(target: str) -> Path:
    file = Path(target).absolute()
    if file.is_dir() or target.endswith("/"):
        file /= timezone.now().strftime(daily.NAME_FORMAT)
    if not file.parent.is_dir():
        raise CommandError(f"There is no folder {file.parent}. Create or mount it first.")
    if file.exists():
        raise CommandError(f"{file} exists. Choose another name, or name a folder.")
    return file
