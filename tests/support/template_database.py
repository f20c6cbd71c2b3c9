"""A database with all tables, migrated once: test databases are copied from it, in a fraction of the time."""

import fcntl
import hashlib

from django.db import connection, connections

from config import launch


def template() -> str:
    """Return the name of a migrated database for the migrations of now; make it when there is none.

    `migrate` still runs on each copy: it installs the SQL functions in force and makes the permissions.
    """
    name = f"template_assize_{_digest()}"
    with (launch.data_folder() / "test-slots" / "template").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if name not in _databases():
            _make(name)
    return name


def drop_remains() -> None:
    """Drop the test database of a killed run, whatever is still connected to it. Our slot's lock says that it is nobody else's."""
    with connection._nodb_cursor() as cursor:
        cursor.execute(f'DROP DATABASE IF EXISTS "{connection.settings_dict["TEST"]["NAME"]}" WITH (FORCE)')


def _digest() -> str:
    """Return a short hash of all migrations, and of the versions of the packages that bring some of them."""
    ours = sorted(path for app in ("contests", "judging", "runners") for path in (launch.PROJECT / app).glob("migrations/*.py"))
    content = b"".join(path.read_bytes() for path in [*ours, launch.PROJECT / "requirements.txt"])
    return hashlib.sha256(content).hexdigest()[:12]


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
