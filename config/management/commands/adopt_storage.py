"""`assize adopt_storage`: go on after the stored files were lost for good."""

from typing import Any

from django.core.management.base import BaseCommand, CommandError

from config.backup.stored import give_to_site
from judging.files.blobs import local_path
from judging.files.presence import adopt_storage, why_away


class Command(BaseCommand):
    help = "Make this server's file storage the site's, after its files were lost for good. Jobs whose files it lacks are given up."
    requires_system_checks = ()

    def handle(self, **_: Any) -> None:
        if not why_away():
            self.stdout.write("This server has the site's storage already. Nothing was changed.")
            return
        adopt_storage()
        if folder := local_path(""):
            give_to_site([folder])
        if cause := why_away():
            raise CommandError(f"This server still cannot go on. {cause}")
        self.stdout.write("This storage is now the site's. Upload the problems again whose packages it lacks.")
