"""Django's command line, with what all of Assize's commands share: `--data`, the refusal of a newer database, and plain messages."""

import gc
import sys
from argparse import ArgumentError
from contextlib import suppress
from typing import Any

import django
import psycopg
from django.core.management import BaseCommand, CommandError, CommandParser, ManagementUtility
from django.db import DatabaseError, connection

from config.db_backend.sqlstate import GUARDED, UNDEFINED, is_unreachable, sqlstate_of
from config.launcher import command_list, launch
from config.shared.apps import only_a_command_runs
from judging.schema import refuse_newer_database
from runners.agent import VERSION

USE_BACKUP = f"To copy a site, use `{launch.COMMAND} backup` and `restore`. To begin anew, use a new database."
LEDGER_GUARDS = f"The ledger guards jobs and results, so `loaddata` cannot load them and `flush` cannot delete them. {USE_BACKUP}"
FOR_ANY_VERSION = {"doctor", "dbshell", "showmigrations", *launch.WITH_ANY_DATABASE}
"""These run on a newer version's database too, because they do none of the site's work."""


class CommandLine(ManagementUtility):
    """Adds `Shared` to every command, including those of Django and of libraries."""

    def __init__(self, argv: list[str]) -> None:
        super().__init__(argv)
        # The shell runs other people's code.
        if argv[1:2] != ["shell"]:
            only_a_command_runs.set()

    def execute(self) -> None:
        if self.argv[1:] in (["version"], ["--version"]):
            # Django would print its own.
            sys.stdout.write(f"{VERSION}\n")
        else:
            super().execute()

    def main_help_text(self, commands_only: bool = False) -> str:  # noqa: FBT001, FBT002 - Django's signature
        """List Assize's own commands, and all others on request. `help --commands` stays Django's, for scripts."""
        if commands_only:
            return super().main_help_text(commands_only=True)
        if "--all" in self.argv:
            return f"{command_list.overview()}\n{super().main_help_text()}"
        if self.settings_exception:
            return f"{command_list.overview()}\n\nThe settings cannot be loaded: {self.settings_exception}"
        return command_list.overview()

    def fetch_command(self, subcommand: str) -> BaseCommand:
        own = type(super().fetch_command(subcommand))
        command: BaseCommand = type(own.__name__, (Shared, own), {"called_as": subcommand})()
        return command

    def check_arguments(self) -> None:
        """Exit with the usual message if the command or its arguments are wrong. Runs nothing, and needs no database.

        A command can define `check_arguments(**options)` for what a parser cannot see. That raises CommandError.
        """
        django.setup()
        name, *arguments = self.argv[1:]
        command = self.fetch_command(name)
        parser = command.create_parser(self.prog_name, name)
        parser.called_from_command_line = True
        options = parser.parse_args(arguments)
        if hasattr(command, "check_arguments"):
            command.check_arguments(**vars(options))


class Shared(BaseCommand):
    called_as = ""

    def create_parser(self, prog_name: str, subcommand: str, **kwargs: Any) -> CommandParser:
        parser = super().create_parser(prog_name, subcommand, **kwargs)
        with suppress(ArgumentError):  # some commands add it themselves
            launch.add_data_option(parser)
        return parser

    def execute(self, *args: Any, **options: Any) -> Any:
        if not gc.isenabled():
            # Or the first collection would search all that was imported.
            gc.freeze()
            gc.enable()
        if self.called_as == "dumpdata" and options["verbosity"]:
            self.stderr.write(f"A dump is not a backup. {LEDGER_GUARDS}")
        try:
            return super().execute(*args, **options)
        except (CommandError, DatabaseError) as error:
            cause = error.__cause__ if isinstance(error, CommandError) else error
            if cause and (advice := self._advice_for(cause)):
                raise CommandError(f"{str(cause).splitlines()[0]}\n{advice}") from error
            raise

    def handle(self, *args: Any, **options: Any) -> Any:
        """Refuse a newer version's database before the command can leave a trace in it."""
        goes_back = self.called_as == "restore" and options["replace"]
        if launch.needs_database(self.called_as) and self.called_as not in FOR_ANY_VERSION and not goes_back:
            # Outside the pool, which a server must not fork. Each command has its own answer to a database that is away.
            with suppress(psycopg.Error), psycopg.connect(**connection.get_connection_params()) as database:
                refuse_newer_database(database.cursor())
        return super().handle(*args, **options)

    def _advice_for(self, error: BaseException) -> str:
        if sqlstate_of(error) in UNDEFINED and self.called_as != "migrate":
            return launch.NO_TABLES
        if self.called_as in {"loaddata", "flush"} and not is_unreachable(error):
            return LEDGER_GUARDS if sqlstate_of(error) in GUARDED else USE_BACKUP
        return ""
