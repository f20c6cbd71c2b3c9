"""Restore a backup. Every refusal comes before the first change, and files are stored before the rows that name them."""

import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from itertools import chain
from pathlib import Path

from django.conf import settings
from django.core.files import File
from django.core.files.storage import default_storage
from django.core.management import CommandError
from django.db import connection

from config.launcher import folders
from config.operations.backup import postgres, stored, toolchains
from config.operations.backup.archive import DATABASE, FILES, Backup, Manifest, chunks, verified
from config.operations.backup.postgres import Session, column
from contests.models.webhooks import PAUSE_SQL
from contests.tasks.status import TABLES as TASK_TABLES
from judging.files.blobs import blob_name
from judging.schema import known_migrations

# `migrate` and the periodic jobs fill these in an installation that nobody has used.
_BOOKKEEPING = {
    *("django_migrations", "django_content_type", "auth_permission", "auth_group", "auth_group_permissions"),
    *("judging_installation", "judging_audit", "judging_feedepoch", "judging_incident", "judging_receiver", "judging_reaperstep"),
    *("judging_alertperiod", "judging_storagemarker", "runners_servercertificate"),
    *TASK_TABLES,
}
_TABLES = "SELECT quote_ident(tablename) FROM pg_tables WHERE schemaname = current_schema() ORDER BY 1"
_SERVERS = "SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'assize'"
DISCONNECT_SECONDS = 3.0


def restore_backup(file: Path, *, replace: bool) -> tuple[Manifest, list[str]]:
    """Return the manifest, and the names of files that are missing or damaged in the storage afterwards. Raises CommandError."""
    with verified(file) as (archive, manifest), postgres.session() as database:
        _refuse_unfit(database, manifest)
        present = {name: stored.digest(name) for name in manifest.files}
        needed = [name for name, digest in manifest.files.items() if present[name] != digest]
        if not replace:
            # Content that does not match its name is damaged, as an interrupted restore leaves it.
            _refuse_overwriting(database, [name for name in needed if present[name] and name != blob_name(manifest.files[name])])
        _refuse_in_use(database)
        with _removed_on_failure([name for name in needed if not present[name]]):
            for name in needed:
                _store(archive, name, manifest.files[name])
            with archive.open(DATABASE) as script:
                postgres.load(database, chain(chunks(script), [PAUSE_SQL]))
        # The toolchains' own step tells of those that are missing.
        toolchains.bring_back(manifest.beside, file.resolve().parent)
        known = manifest.files | manifest.beside
        others = {name: digest for name, digest in stored.blobs(database).items() if known.get(name) != digest}
    return manifest, sorted(name for name, digest in others.items() if stored.digest(name) != digest)


def storage_id() -> str:
    """Return the id that the present database wants in its storage's marker, if it has one."""
    with postgres.session() as database:
        has_table = "judging_storagemarker" in column(database, _TABLES)
        return "".join(column(database, "SELECT text FROM judging_storagemarker")) if has_table else ""


@contextmanager
def _removed_on_failure(new_files: list[str]) -> Iterator[None]:
    """No row names these files until the dump is loaded, so nothing else would remove them."""
    try:
        yield
    except postgres.OutcomeUnknown:
        raise
    except Exception:  # not after Ctrl-C, when psql may have committed
        # A storage that fails here too must not hide the first error.
        with suppress(Exception):
            for name in new_files:
                default_storage.delete(name)
        raise


def _store(archive: Backup, name: str, digest: str) -> None:
    with archive.open(FILES + name) as member:
        content = File(member)
        content.size = archive.entry(FILES + name).file_size
        stored.put(name, content)
    if stored.digest(name) != digest:
        raise CommandError(f"The storage did not keep {name} as it was written. The database was not changed.")


def _refuse_unfit(database: Session, manifest: Manifest) -> None:
    if set(manifest.migrations) - known_migrations():
        raise CommandError("A newer version of Assize made this backup. Restore it with that version.")
    if folders.kind_of(settings.DATA_DIR) == folders.DEMO:
        raise CommandError(f"{settings.DATA_DIR} is the demo's. Set ASSIZE_DATA to another folder.")
    if postgres.schema_of(database) != manifest.schema:
        raise CommandError(f"The backup is of the schema {manifest.schema}. Create it, and put it first in the role's search_path.")
    if not column(database, "SELECT has_schema_privilege(current_schema(), 'CREATE')")[0]:
        remedy = "Restore as the database's owner, as for `migrate`."
        if settings.DATABASE_LISTEN:
            remedy += " This command connects to DATABASE_LISTEN_URL, so name the owner there too."
        raise CommandError(f"The role {database.info.user} may not create tables. {remedy}")


def _refuse_overwriting(database: Session, files: list[str]) -> None:
    ours = connection.introspection.django_table_names()
    tables = [name for name in column(database, _TABLES) if name not in _BOOKKEEPING]
    if found := [name for name in tables if name not in ours or column(database, f"SELECT 1 FROM {name} LIMIT 1")] + files:
        raise CommandError(
            f"This installation holds data, for example in {found[0]}. Nothing was changed.\n"
            "Restore into an empty one (ASSIZE_DATA, DATABASE_URL), or add --replace to delete every table of this one."
        )


def _refuse_in_use(database: Session) -> None:
    """A server that has just stopped gets a moment to disconnect."""
    until = time.monotonic() + DISCONNECT_SECONDS
    while column(database, _SERVERS):
        if time.monotonic() > until:
            remedy = "Stop its servers and periodic jobs first."
            if settings.DATABASE_LISTEN:
                remedy += " A pooler keeps the connections of stopped servers, so restart it too."
            raise CommandError(f"Assize is running on this database. {remedy} Nothing was changed.")
        time.sleep(0.1)
