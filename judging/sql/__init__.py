"""The SQL functions and triggers in force, one file each.

To change a rule, edit its file, and the Python rule that it repeats. After every migration `manage.py migrate` installs all
files if any differs, and drops functions that have no file any more, so a change needs no migration of its own. Every audit compares the
database with the files.
"""

import hashlib
import re
from collections.abc import Iterator
from pathlib import Path

from django.db import connection, connections, transaction
from django.db.backends.utils import CursorWrapper
from psycopg import Cursor
from psycopg.errors import InvalidFunctionDefinition

FOLDER = Path(__file__).parent
FOLDERS = [FOLDER]
"""Other applications add theirs when they are loaded."""
CLOCK = "judge_now"
_NAME = re.compile(r"CREATE OR REPLACE FUNCTION (\w+)")
_TRIGGER = re.compile(r"CREATE (?:OR REPLACE|CONSTRAINT) TRIGGER (\w+)[^;]*? ON (\w+)")
_VIEW = re.compile(r"CREATE OR REPLACE VIEW (\w+) AS SELECT \* FROM (\w+)\(\)")
_IN_FORCE = """
SELECT 'function', p.proname, p.prosrc FROM pg_proc p WHERE p.pronamespace = current_schema()::regnamespace
UNION ALL
SELECT 'trigger', t.tgname || ' on ' || c.relname, CASE WHEN t.tgenabled IN ('O', 'A') THEN '' ELSE 'switched off' END
FROM pg_trigger t JOIN pg_class c ON c.oid = t.tgrelid WHERE c.relnamespace = current_schema()::regnamespace AND NOT t.tgisinternal
UNION ALL
SELECT 'view', c.relname, pg_get_viewdef(c.oid) FROM pg_class c WHERE c.relnamespace = current_schema()::regnamespace AND c.relkind = 'v'
"""
_DEFINITIONS = """
SELECT pg_get_functiondef(p.oid), ARRAY(SELECT pg_get_triggerdef(t.oid) FROM pg_trigger t WHERE t.tgfoid = p.oid ORDER BY 1)
FROM pg_proc p WHERE p.pronamespace = current_schema()::regnamespace AND starts_with(p.proname, %s) ORDER BY 1
"""


def files_in(folder: Path) -> list[Path]:
    """Return the SQL files below a folder, in the order of their names. Subfolders do not change the order."""
    return sorted(folder.rglob("*.sql"), key=lambda file: file.name)


def install(folder: Path = FOLDER, *, using: str = "default") -> None:
    """Create every function and trigger of a folder, or replace it.

    The functions that guard the ledger keep the search path of this moment: PostgreSQL's own names first, then the schema
    that is migrated. A session's own tables and operators cannot take their place.
    """
    with transaction.atomic(using=using), connections[using].cursor() as cursor:
        cursor.execute(
            "SELECT current_setting('search_path'), set_config('search_path', quote_ident(current_schema()) || ', pg_temp', true)"
        )
        path = cursor.fetchone()[0]
        # The first migration installs them too, before some of the columns that they read exist.
        cursor.execute("SET LOCAL check_function_bodies = off")
        texts = [file.read_text() for file in files_in(folder)]
        for text in texts:
            _create(cursor, text, using=using)
        _drop_others(cursor, texts)
        cursor.execute("SELECT set_config('search_path', %s, true)", [path])


def follow_tables(folder: Path, *, table: str, using: str, sequences: tuple[str, ...] = (), **_: object) -> None:
    """Install an app's functions after `migrate`. Without its first table, drop what its migrations leave behind."""
    if table in connections[using].introspection.table_names():
        _install_if_changed(folder, using=using)
        return
    with connections[using].cursor() as cursor:
        for file in files_in(folder):
            for name in _NAME.findall(file.read_text()):
                cursor.execute(f"DROP FUNCTION IF EXISTS {name} CASCADE")
        for name in sequences:
            cursor.execute(f"DROP SEQUENCE IF EXISTS {name}")


def _install_if_changed(folder: Path, *, using: str) -> None:
    """Making a trigger locks its table, which can deadlock with a process that is at work.

    So a comment on the first function says which files were installed, and what they made.
    """
    files = "".join(file.read_text() for file in files_in(folder))
    first = _NAME.findall(files)[0]
    with connections[using].cursor() as cursor:

        def digest() -> str:
            cursor.execute(_DEFINITIONS, [f"{first.partition('_')[0]}_"])
            return hashlib.sha256(repr((files, cursor.fetchall())).encode()).hexdigest()

        cursor.execute("SELECT obj_description(to_regproc(%s), 'pg_proc')", [first])
        [installed] = cursor.fetchone()
        if installed != digest() or any(altered_in(cursor)):
            install(folder, using=using)
            cursor.execute(f"COMMENT ON FUNCTION {first} IS '{digest()}'")


def _create(cursor: CursorWrapper, text: str, *, using: str) -> None:
    """Run one file. A function whose answer got other columns is dropped first: PostgreSQL cannot replace it."""
    try:
        with transaction.atomic(using=using):
            cursor.execute(text)
    except Exception as error:
        if not isinstance(error.__cause__, InvalidFunctionDefinition):
            raise
        for name in _NAME.findall(text):
            cursor.execute(f"DROP FUNCTION {name} CASCADE")  # The same file makes its view again.
        cursor.execute(text)


def _drop_others(cursor: CursorWrapper, texts: list[str]) -> None:
    """Drop the functions of an earlier version that no file has now. Their names begin with the same word as ours."""
    files = {name: text for text in texts for name in _NAME.findall(text)}
    word = next(iter(files)).partition("_")[0]
    cursor.execute(
        "SELECT p.oid::regprocedure::text, p.proname, p.prosrc FROM pg_proc p"
        " WHERE p.pronamespace = current_schema()::regnamespace AND starts_with(p.proname, %s)",
        [f"{word}_"],
    )
    for signature, name, body in cursor.fetchall():
        # A function that got other arguments was not replaced: its earlier form stands beside it, under the same name.
        if name not in files or body not in files[name]:
            cursor.execute(f"DROP FUNCTION {signature}")


def altered() -> Iterator[tuple[str, str, str]]:
    """Yield every function, trigger and view of the files that the database has otherwise: its kind, its name and what was found.

    All but the clock: the ledger's records say what it showed.
    """
    with connection.cursor() as cursor:
        yield from altered_in(cursor)


def altered_in(cursor: CursorWrapper | Cursor) -> Iterator[tuple[str, str, str]]:
    """As `altered`, on any connection."""
    cursor.execute(_IN_FORCE)
    found = {(kind, name): text for kind, name, text in cursor.fetchall()}
    for text in [file.read_text() for folder in FOLDERS for file in files_in(folder)]:
        for name in set(_NAME.findall(text)) - {CLOCK}:
            if (body := found.get(("function", name))) is None or body not in text:
                yield "function", name, "missing" if body is None else "another text"
        for name in map(" on ".join, _TRIGGER.findall(text)):
            if state := found.get(("trigger", name), "missing"):
                yield "trigger", name, state
        for name, function in _VIEW.findall(text):
            # PostgreSQL spells out the columns, and before version 16 puts the function's name before each.
            words = re.sub(rf"\s|{function}\.", "", found.get(("view", name), ""))
            if not re.fullmatch(rf"SELECT([\w,]+)FROM{function}\(\){function}\(\1\);", words):
                yield "view", name, "another text" if words else "missing"
