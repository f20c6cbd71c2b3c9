"""A database with all tables, migrated once a run: the workers copy theirs from it, in a fraction of the time."""

import fcntl

from django.db import connection, connections

from tests.support import own_site


def template() -> str:
    """Return the name of the run's migrated database; make it when there is none.

    `migrate` still runs on each copy: it installs the SQL functions in force and makes the permissions.
    """
    run = own_site.enter()
    name = f"{run.database}_template"
    with (run.folder / "template.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if name not in _databases():
            _make(name)
    return name


def _databases() -> set[str]:
    with connection._nodb_cursor() as cursor:
        cursor.execute("SELECT datname FROM pg_database")
        return {name for (name,) in cursor.fetchall()}


def _make(name: str) -> None:
    """Migrate a draft and give it its name at the end: one that was killed halfway is never copied."""
    tests, usual = connection.settings_dict["TEST"], connection.settings_dict["NAME"]
    own, tests["NAME"] = tests["NAME"], f"{name}_draft"
    try:
        connection.creation.create_test_db(verbosity=0, autoclobber=True, serialize=False)
    finally:
        connections.close_all()
        tests["NAME"], connection.settings_dict["NAME"] = own, usual
    with connection._nodb_cursor() as cursor:
        cursor.execute(f'ALTER DATABASE "{name}_draft" RENAME TO "{name}"')
