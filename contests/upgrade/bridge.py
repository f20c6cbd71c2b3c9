"""Upgrade a database of data format 1 (release 03d1a3d) to format 2 (release db2938c).

Format 2 began its migrations anew under the same names, so Django takes format 1 for migrated. The bridge uses the models of
format 2's migrations and its own SQL, never today's models. judging/ledger/replay/format_1.py reads the old ledger records.
"""

from collections.abc import Iterator
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from typing import Any

from django.apps.registry import Apps
from django.conf import settings
from django.contrib.auth import BACKEND_SESSION_KEY
from django.contrib.sessions.backends.db import SessionStore
from django.core.files.storage import default_storage
from django.core.management import CommandError
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from django.db.migrations.recorder import MigrationRecorder
from django.db.models.functions import Now

from contests.apps import SQL
from judging import sql
from judging.files.blobs import blob_name
from runners.agent.packages.standard_io.interactor_arguments import MAX_SOURCE_BYTES, TAKES_THREE
from runners.agent.packages.zip_reader import BadArchive, open_archive

LAST_OF_FORMAT_1 = {("contests", "0013_publication"), ("judging", "0023_held_tokens"), ("runners", "0004_channel")}
FORMAT_2 = [
    ("runners", "0001_initial"),
    ("judging", "0001_initial"),
    ("judging", "0002_tests_done"),
    ("judging", "0003_record_configurations"),
    ("contests", "0001_initial"),
    ("contests", "0002_penalty_reason"),
]
APPS = ("runners", "judging", "contests")
MIB = 2**20


def is_needed() -> bool:
    """Return True for format 1, also after format 2's own `migrate` stopped halfway through it."""
    tables = connection.introspection.table_names()
    return "judging_job" in tables and "judging_threadtail" not in tables


def upgrade() -> list[str]:
    """Upgrade in the caller's transaction, and return notes for the operator. Raises CommandError."""
    loader = MigrationLoader(connection)
    if not set(loader.applied_migrations) >= LAST_OF_FORMAT_1:
        raise CommandError("This database is older than release 03d1a3d. Run `manage.py migrate` of that release first.")
    others = [key for key in loader.applied_migrations if key[0] not in APPS and key in loader.graph.nodes]
    apps = loader.project_state([*FORMAT_2, *others]).apps
    notes = [*_check_pools(), *_check_interactors(apps)]
    _run("tables.sql")
    _complete_tables(apps)
    sql.install()
    sql.install(SQL)
    _run("ledger.sql")
    _extend_roles(apps)
    _keep_sessions(apps)
    _record_migrations()
    connection.check_constraints()
    return notes


def _run(name: str) -> None:
    with connection.cursor() as cursor:
        cursor.execute(Path(__file__).with_name(name).read_text())


def _check_pools() -> Iterator[str]:
    """Yield what format 2 cannot keep of a pool's hardware. Raises CommandError where the operator must choose."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT name, architecture, cpu, os, sandbox, memory_bytes, disk_bytes FROM runners_pool ORDER BY name")
        pools = cursor.fetchall()
    for name, architecture, cpu, system, sandbox, *sizes in pools:
        if architecture not in {"x86_64", "aarch64"} or not 1 <= cpu <= 256 or not all(0 < size <= 2**50 for size in sizes):
            raise CommandError(
                f"The pool {name} must have the architecture x86_64 or aarch64, 1 to 256 processors, and at most 1 PiB of memory"
                f" and of disk. Change it with the release that you had, then run `{settings.COMMAND} migrate` again."
            )
        if (system, sandbox) != ("linux", "firecracker"):
            yield f"The pool {name} no longer names a system ({system}) and a sandbox ({sandbox})."
        if any(size % MIB for size in sizes):
            yield f"Memory and disk of the pool {name} are rounded up to whole MiB."


def _check_interactors(apps: Apps) -> Iterator[str]:
    """Yield a warning for each interactor that the runner takes for a later release's, and so calls with other arguments."""
    versions = apps.get_model("judging", "ProblemVersion").objects.filter(problem__problem_type="standard-io@1", package__isnull=False)
    for slug, number, sha256 in versions.values_list("problem__slug", "number", "package__sha256"):
        with suppress(BadArchive, OSError), default_storage.open(blob_name(sha256)) as file, open_archive(file) as package:
            sources = (entry for entry in package.entries if "interactor" in entry.filename.split("/"))
            if any(TAKES_THREE.search(package.open(entry).read(MAX_SOURCE_BYTES)) for entry in sources):
                yield f"Check the interactor of {slug}, version {number}: the answer file is now its third argument, not its second."


def _complete_tables(apps: Apps) -> None:
    """Create every table of format 2 that is missing, and complete the others."""
    tables = connection.introspection.table_names()
    models = [model for model in apps.get_models() if model._meta.app_label in APPS]
    with connection.schema_editor() as editor:
        for model in models:
            if model._meta.db_table not in tables:
                editor.create_model(model)
        for model in models:
            if model._meta.db_table in tables:
                _complete_table(editor, model)


def _complete_table(editor: Any, model: Any) -> None:
    """Add the missing columns with their defaults, and the missing indexes and constraints."""
    meta = model._meta
    with connection.cursor() as cursor:
        columns = {column.name for column in connection.introspection.get_table_description(cursor, meta.db_table)}
        names = connection.introspection.get_constraints(cursor, meta.db_table)
    for field in meta.local_fields:
        if field.column not in columns:
            editor.add_field(model, field)
    for index in meta.indexes:
        if index.name not in names:
            editor.add_index(model, index)
    for constraint in meta.constraints:
        if constraint.name not in names:
            editor.add_constraint(model, constraint)


def _extend_roles(apps: Apps) -> None:
    """Give the roles format 2's new permissions. What an administrator took from a lesser role is not given back."""
    apps.get_model("contenttypes", "ContentType").objects.filter(app_label="axes").delete()
    grants = apps.get_model("auth", "Group").permissions.through.objects
    old_permissions = list(apps.get_model("auth", "Permission").objects.values_list("id", flat=True))
    old_grants = list(grants.values_list("id", flat=True))
    import_module("contests.migrations.0001_initial").make_roles(apps, None)
    grants.filter(permission__in=old_permissions).exclude(id__in=old_grants).exclude(group__name="administrator").delete()


def _keep_sessions(apps: Apps) -> None:
    """Keep people logged in: a session names the backend that opened it, and format 1's is gone."""
    store = SessionStore()
    for session in apps.get_model("sessions", "Session").objects.filter(expire_date__gt=Now()):
        content = store.decode(session.session_data)
        if BACKEND_SESSION_KEY in content:
            session.session_data = store.encode(content | {BACKEND_SESSION_KEY: settings.AUTHENTICATION_BACKENDS[0]})
            session.save()


def _record_migrations() -> None:
    recorder = MigrationRecorder(connection)
    recorder.migration_qs.filter(app__in=[*APPS, "axes"]).delete()
    for app, name in FORMAT_2:
        recorder.record_applied(app, name)
