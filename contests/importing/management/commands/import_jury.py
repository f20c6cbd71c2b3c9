"""`manage.py import_jury SLUG FILE`: make accounts for the judges and admins of a contest package."""

from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.conf import settings
from django.core.management.base import BaseCommand, CommandError

from contests.importing.contest_package import MAX_FILE_MB
from contests.importing.jury_accounts import import_jury
from contests.models import Activity
from judging.errors import Refusal


class Command(BaseCommand):
    """Importing a package on the pages does not do this: a contest operator may not give out roles."""

    help = "Make accounts for judges and admins, limited to the contest's organizer. Existing accounts stay as they are."

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("slug", help="the contest's short name, as in its address")
        parser.add_argument("file", type=Path, help="accounts.json, accounts.yaml or accounts.tsv")

    def handle(self, *, slug: str, file: Path, **_: Any) -> None:
        contest = Activity.objects.filter(slug=slug).first()
        if contest is None:
            raise CommandError(f"There is no contest {slug!r}.")
        try:
            if file.stat().st_size > MAX_FILE_MB << 20:
                raise CommandError(f"{file} has more than the limit of {MAX_FILE_MB} MB.")
            self.stdout.write("\n".join(import_jury(contest, file.read_bytes(), file.name)))
        except OSError as error:
            raise CommandError(f"{file}: {error.strerror}.") from error
        except Refusal as refusal:
            raise CommandError(refusal.detail) from refusal
        if settings.OPERATOR_2FA:
            self.stdout.write(f"Each new account needs a second factor before it can log in: {settings.COMMAND} operator_otp NAME")
