"""The stored data of each release, and databases of their own to upgrade it in."""

import os
import re
import zipfile
from contextlib import contextmanager
from pathlib import Path
from uuid import uuid4

import psycopg
import pytest
from django.contrib.contenttypes.models import ContentType
from django.db import connection

FOLDER = Path(__file__).parents[2] / "system" / "upgrade" / "releases"
FIRST = "03d1a3d"
SECOND = "db2938c"
THIRD = "7b254ac5"
FOURTH = "d5d9b8d5"
FIFTH = "b79bd7fa"
SIXTH = "ffbbcd21"
SEVENTH = "a4013d84"
EIGHTH = "f46a984a"
NINTH = "1f8fde0b"
TENTH = "3ec95886"
ELEVENTH = "ebdb0e14"
TWELFTH = "e7eae217"
RELEASES = [FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH, NINTH, TENTH, ELEVENTH, TWELFTH]
THIRD_BACKUP = f"{THIRD}-backup"
BACKUPS = [f"{release}-backup" for release in RELEASES[RELEASES.index(THIRD) :]]

SCHEMA = """
SELECT concat_ws(' ', c.relname, a.attname, format_type(a.atttypid, a.atttypmod), pg_get_expr(d.adbin, d.adrelid), a.attnotnull,
    a.attidentity)
FROM pg_class c JOIN pg_attribute a ON a.attrelid = c.oid LEFT JOIN pg_attrdef d ON (d.adrelid, d.adnum) = (c.oid, a.attnum)
WHERE c.relnamespace = 'public'::regnamespace AND c.relkind = 'r' AND a.attnum > 0 AND NOT a.attisdropped
UNION SELECT concat_ws(' ', relname, relkind, reloptions) FROM pg_class WHERE relnamespace = 'public'::regnamespace
UNION SELECT regexp_replace(definition, '::text(\\[\\])?|[()]', '', 'g') FROM (  -- a restored dump spells casts of arrays otherwise
    SELECT concat_ws(' ', conrelid::regclass, conname, pg_get_constraintdef(oid)) FROM pg_constraint
    WHERE connamespace = 'public'::regnamespace AND contype <> 'n'
    UNION SELECT indexdef FROM pg_indexes WHERE schemaname = 'public') found (definition)
UNION SELECT pg_get_functiondef(oid) FROM pg_proc WHERE pronamespace = 'public'::regnamespace
    AND proname <> 'judge_now'  -- an earlier test may have put the movable clock in its place
UNION SELECT concat_ws(' ', pg_get_triggerdef(oid), tgenabled) FROM pg_trigger WHERE NOT tgisinternal
UNION SELECT concat_ws(' ', 'migration', app, name) FROM django_migrations
UNION SELECT concat_ws(' ', 'permission', p.codename, g.name)
FROM auth_permission p LEFT JOIN auth_group_permissions x ON x.permission_id = p.id LEFT JOIN auth_group g ON g.id = x.group_id
"""


def every_release_and_backup():
    """The gate restores the oldest and the newest backup, and upgrades every database."""
    in_between = BACKUPS[1:-1]
    return [pytest.param(one, marks=[pytest.mark.exhaustive] * (one in in_between)) for one in (*RELEASES, *BACKUPS)]


def oldest_and_newest_in_gate(*releases):
    """Run a test on these releases. Of the databases in between, the gate checks the schema and the audit."""
    ends = (RELEASES[0], RELEASES[-1], BACKUPS[-1])
    cases = [pytest.param(one, marks=() if one in ends else pytest.mark.exhaustive) for one in releases]
    return pytest.mark.parametrize("release", cases, indirect=True)


def only(name):
    """Run a test on this release, which alone has such data. Its backup is an exhaustive case."""
    return pytest.mark.parametrize("release", [name, pytest.param(f"{name}-backup", marks=pytest.mark.exhaustive)], indirect=True)


def since(first):
    """Run a test on this release and all later ones, and on their backups."""
    names = RELEASES[RELEASES.index(first) :]
    return oldest_and_newest_in_gate(*names, *(f"{name}-backup" for name in names))


@contextmanager
def new_database(template="template0"):
    """Yield the name of a copy of this database."""
    name = f"{os.environ['ASSIZE_TEST_DATABASE']}_{uuid4().hex[:8]}"
    copy_database(template, to=name)
    try:
        yield name
    finally:
        _on_the_server(f'DROP DATABASE "{name}" WITH (FORCE)')


def copy_database(template, *, to):
    _on_the_server(f'CREATE DATABASE "{to}" TEMPLATE "{template}"')


def _on_the_server(statement):
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
        server.execute(statement)


@contextmanager
def restored(release):
    """Yield the name of a database as this release left it."""
    with new_database() as name, zipfile.ZipFile(FOLDER / f"{release}.zip") as archive:
        with psycopg.connect(os.environ["DATABASE_URL"], dbname=name) as inside:
            inside.execute(archive.read("database.sql"))
        yield name


@contextmanager
def using(name):
    """Let Django work on this database."""
    usual = connection.settings_dict["NAME"]
    _switch(name)
    try:
        yield
    finally:
        _switch(usual)


def _switch(name):
    connection.close()
    connection.settings_dict["NAME"] = name
    ContentType.objects.clear_cache()


def schema():
    """Return all that `migrate` makes, but for the order of columns."""
    with connection.cursor() as cursor:
        cursor.execute(SCHEMA)
        # `login_key` lists the letters that Python knew when the database was made, and each Python knows more.
        return {re.sub(r"decode\('[0-9a-f]+', 'hex'\)", "LETTERS", line) for (line,) in cursor.fetchall()}


def rows():
    """Return every row of every table."""
    tables = connection.introspection.table_names()
    with connection.cursor() as cursor:
        cursor.execute(" UNION ALL ".join(f"SELECT '{table}', t::text FROM {table} t" for table in tables))
        return set(cursor.fetchall())
