"""`manage.py serve`: run the site."""

import gc
from argparse import ArgumentParser
from contextlib import suppress
from pathlib import Path
from typing import Any

import psycopg
from django.conf import settings
from django.core.management.base import BaseCommand, CommandError
from django.db import connection
from gunicorn.app.wsgiapp import WSGIApplication  # type: ignore[import-untyped]

from judging.files.blobs import local_path
from judging.schema import why_migrate


class Command(BaseCommand):
    """Serves pages, programs and waiting runners from one command, as config/gunicorn.py says."""

    help = "Run the site (gunicorn with the configuration in config/gunicorn.py)."
    # Some checks query: the master's connection would then be shared by all the processes it forks.
    requires_system_checks = ()

    def add_arguments(self, parser: ArgumentParser) -> None:
        parser.add_argument("--port", type=int, help="port on 127.0.0.1")
        parser.add_argument("--bind", help="address:port, or unix:PATH")
        parser.add_argument("--workers", type=int, help="number of processes")

    def handle(self, *, port: int | None, bind: str | None, workers: int | None, **_: Any) -> None:
        """Become gunicorn's master process, which holds the embedded database for as long as it lives."""
        _require_site()
        given: dict[str, Any] = {"bind": bind or (f"127.0.0.1:{port}" if port else None), "workers": workers}
        if settings.HTTPS_PORT and bind:
            host = bind.rpartition(":")[0]
            given["bind"] = [bind, f"{host}:{settings.HTTPS_PORT}"]
        # A worker's garbage collector would otherwise write to all inherited objects, and so copy them.
        gc.freeze()
        Site({name: value for name, value in given.items() if value is not None}).run()


def _require_site() -> None:
    """Ask outside the pool, which must not be forked. If the database is down, the site starts and waits for it."""
    with suppress(psycopg.Error), psycopg.connect(**connection.get_connection_params()) as database:
        if reason := why_migrate(database.cursor()):
            raise CommandError(f"{reason} Run `{settings.COMMAND} migrate` as the database's owner, then start again.")
        if _lacks_folder() and database.execute("SELECT 1 FROM judging_storedfile LIMIT 1").fetchone():
            raise CommandError(f"There is no folder {settings.DATA_DIR}, but this site has files. Correct ASSIZE_DATA, or mount it.")


def _lacks_folder() -> bool:
    """Return True if the first upload would make a new data folder."""
    return local_path("") is not None and not settings.DATA_DIR.is_dir()


class Site(WSGIApplication):
    """gunicorn, told by a dictionary instead of by its own command line."""

    def __init__(self, given: dict[str, Any]) -> None:
        self.given = given
        super().__init__()

    def load_config(self) -> None:
        """Read the configuration file, then what was given."""
        self.load_config_from_file(str(Path(settings.BASE_DIR) / "config" / "gunicorn.py"))
        for name, value in self.given.items():
            self.cfg.set(name, value)
        self.app_uri = self.cfg.wsgi_app
        self.chdir()
