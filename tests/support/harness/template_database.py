"""Databases that are costly to make, made once a run. The workers copy theirs from them, in a fraction of the time."""

import fcntl
import os
import re
import subprocess
import sys
from collections.abc import Callable, Iterator
from pathlib import Path

import psycopg
from django.db import connection, connections
from psycopg.conninfo import make_conninfo

from config.launcher.launch import PROJECT
from config.operations.backup import postgres
from tests.support.harness import own_site
from tests.support.harness.kept import kept

SOURCES = ("*/migrations/**/*.py", "*/migrations/**/*.sql", "*/sql/**/*.sql", "contests/**/migrations/*.py", "requirements.txt")
"""What `migrate` makes depends on these files. The libraries have migrations too."""
FOR_PSQL = re.compile(rb"^\\(un)?restrict .*", re.MULTILINE)


def template() -> str:
    """Return the name of the run's migrated database; make it when there is none."""
    return made_once("template", _load_or_migrate)


def made_once(purpose: str, make: Callable[[str], None]) -> str:
    """Return the name of the run's database for this purpose. The first worker that asks calls `make` with a name to create."""
    run = own_site.enter()
    name = f"{run.database}_{purpose}"
    with (run.folder / f"{purpose}.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if name not in _databases():
            # It gets its name at the end, so one that was killed halfway is never copied.
            make(f"{name}_draft")
            with connection._nodb_cursor() as cursor:
                cursor.execute(f'ALTER DATABASE "{name}_draft" RENAME TO "{name}"')
    return name


def _databases() -> set[str]:
    with connection._nodb_cursor() as cursor:
        cursor.execute("SELECT datname FROM pg_database")
        return {name for (name,) in cursor.fetchall()}


def _load_or_migrate(name: str) -> None:
    """Load the dump of an earlier run that had the same migrations and SQL files. Without one, migrate and keep a dump."""
    address = make_conninfo(os.environ["DATABASE_URL"], dbname=name)

    def migrate_and_dump(folder: Path) -> None:
        _migrate(name)
        with psycopg.connect(address) as database:
            pg_dump = postgres._program("pg_dump", database)
        options = ["--inserts", "--no-owner", "--no-privileges", f"--file={folder / 'database.sql'}"]
        subprocess.run([pg_dump, *options, f"--dbname={address}"], check=True)

    with connection._nodb_cursor() as cursor:
        cursor.execute(f'DROP DATABASE IF EXISTS "{name}" WITH (FORCE)')
        server = str(cursor.connection.info.server_version)
    folder = kept("database", [server.encode(), sys.version.encode(), *_sources()], migrate_and_dump)
    if name not in _databases():
        with connection._nodb_cursor() as cursor:
            cursor.execute(f'CREATE DATABASE "{name}"')
        with psycopg.connect(address) as database:
            database.execute(FOR_PSQL.sub(b"", (folder / "database.sql").read_bytes()))


def _sources() -> Iterator[bytes]:
    for pattern in SOURCES:
        for file in sorted(PROJECT.glob(pattern)):
            yield os.fsencode(file.relative_to(PROJECT))
            yield file.read_bytes()


def _migrate(name: str) -> None:
    tests, usual = connection.settings_dict["TEST"], connection.settings_dict["NAME"]
    own, tests["NAME"] = tests["NAME"], name
    try:
        connection.creation.create_test_db(verbosity=0, autoclobber=True)
    finally:
        connections.close_all()
        tests["NAME"], connection.settings_dict["NAME"] = own, usual
