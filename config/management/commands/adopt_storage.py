"""`assize adopt_storage`: make this server's file storage the site's."""

from argparse import ArgumentParser
from contextlib import suppress
from typing import Any

from django.core.management.base import BaseCommand, CommandError
from django.db.models import Q

from config.operations.backup.stored import give_to_site
from judging.files.blobs import blob_name, has_content, kept_files, local_path
from judging.files.presence import FOREIGN, adopt_storage, why_away
from judging.models import Job
from judging.rules.states import OPEN
from judging.text import many

MOST_NAMED = 10


class Command(BaseCommand):
    help = "Make this server's file storage the site's. It first says which files the storage lacks, and asks."
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--yes", action="store_true", dest="is_confirmed", help="do not ask")

    def handle(self, *, is_confirmed: bool, **_: Any) -> None:
        self._say_what_is_lacking()
        if why_away() == FOREIGN:
            self.stdout.write("Its marker has another id. If another site uses this storage, that site will stop.")
        self.stdout.write("The site gets a new id. Its servers will no longer accept any other folder or bucket.")
        if not (is_confirmed or _says_yes()):
            raise CommandError("Nothing was changed. To go on without the question, add --yes.")
        adopt_storage()
        if folder := local_path(""):
            give_to_site([folder])
        if cause := why_away():
            raise CommandError(f"This server still cannot go on. {cause}")
        self.stdout.write("This storage is now the site's. Upload the problems again whose packages it lacks.")

    def _say_what_is_lacking(self) -> None:
        files = kept_files().order_by("sha256").distinct("sha256")
        lacking = [file.sha256 for file in files.iterator() if not has_content(file)]
        self.stdout.write(f"This storage lacks {len(lacking)} of the site's {many(files.count(), 'file')}.")
        for sha256 in lacking[:MOST_NAMED]:
            self.stdout.write(f"  {blob_name(sha256)}")
        needs_one = Q(submission__files__file__sha256__in=lacking) | Q(version__package__sha256__in=lacking)
        if jobs := Job.objects.filter(needs_one, state__in=OPEN).distinct().count():
            self.stdout.write(f"{many(jobs, 'job')} will wait until the files are back, or until you give up on them.")


def _says_yes() -> bool:
    with suppress(EOFError):
        return input("Adopt this storage? Type yes: ").strip().lower() == "yes"
    return False
