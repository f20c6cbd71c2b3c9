"""`manage.py migrate`, which also says where an upgrade has changed points."""

from typing import Any

from contests.management.commands import migrate
from contests.publishing.corrections import compare_points


class Command(migrate.Command):
    def after_migrating(self, options: dict[str, Any]) -> None:
        super().after_migrating(options)
        for contest in compare_points():
            if options["verbosity"]:
                self.stdout.write(f"Points changed in {contest.slug}: its overview names them")
