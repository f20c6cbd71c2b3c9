"""Databases that are costly to make, made once a run. The workers copy theirs from them, in a fraction of the time."""

import fcntl
from collections.abc import Callable

from django.db import connection, connections

from tests.support import own_site


def template() -> str:
    """Return the name of the run's migrated database; make it when there is none.

    `migrate` still runs on each copy: it installs the SQL functions in force and makes the permissions.
    """
    return made_once("template", _migrate)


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


def _migrate(name: str) -> None:
    tests, usual = connection.settings_dict["TEST"], connection.settings_dict["NAME"]
    own, tests["NAME"] = tests["NAME"], name
    try:
        connection.creation.create_test_db(verbosity=0, autoclobber=True, serialize=False)
    finally:
        connections.close_all()
        tests["NAME"], connection.settings_dict["NAME"] = own, usual
