"""Dump and load the database with PostgreSQL's own programs. The dump is plain SQL, which an older server can load too."""

import os
import re
import shutil
import subprocess
import tempfile
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from itertools import chain
from pathlib import Path
from typing import IO, Any, cast

import psycopg
from django.conf import settings
from django.core.management import CommandError
from django.db import connection
from psycopg.conninfo import make_conninfo
from psycopg.sql import SQL

from config.dev_postgres.binaries import DOWNLOADS, obtain
from runners import conda_forge

Session = psycopg.Connection[Any]

# Since these minor releases, pg_dump begins with the command \restrict. Earlier releases of psql do not know it.
_KNOWS_RESTRICT = {15: 14, 16: 10, 17: 6}
_HEAD_BYTES = 1024
_NO_TIME_LIMITS = b"SET statement_timeout = 0; SET idle_in_transaction_session_timeout = 0;"
_LOCAL_TO_A_SERVER = ("--no-owner", "--no-privileges", "--no-comments", "--no-tablespaces", "--no-publications", "--no-security-labels")
# The target has its schema, with the default privileges. Servers before 17 do not know the setting.
_LEFT_OUT = re.compile(rb"(CREATE SCHEMA [^\t]+|SET transaction_timeout = 0);\n")
# pg_dump needs SELECT on a sequence, but the site's role has only USAGE. That is enough for this view.
_SEQUENCES = """
SELECT name, last_value, has_sequence_privilege(name, 'USAGE, SELECT')
FROM (SELECT format('%I.%I', schemaname, sequencename), last_value FROM pg_sequences WHERE schemaname = current_schema()) found (name)
"""
_TABLE_BYTES = """
SELECT coalesce(sum(pg_table_size(oid)), 0)::bigint FROM pg_class
WHERE relkind = 'r' AND relnamespace = quote_ident(current_schema())::regnamespace
"""
_DROPS = """
SELECT format('DROP %s IF EXISTS %s CASCADE;', o.type, o.identity)
FROM pg_depend d, pg_identify_object(d.classid, d.objid, 0) o
WHERE d.refclassid = 'pg_namespace'::regclass AND d.refobjid = quote_ident(current_schema())::regnamespace
    AND d.classid IN ('pg_class'::regclass, 'pg_proc'::regclass, 'pg_type'::regclass)
    AND NOT EXISTS (SELECT FROM pg_depend e WHERE (e.classid, e.objid) = (d.classid, d.objid) AND e.deptype IN ('e', 'i'))
"""
_NOT_COMMITTED = {1, 3}
"""psql's exit codes after an error of its own, and after one in the script."""


class OutcomeUnknown(CommandError):
    """psql was killed or lost its connection, which can happen just after the commit."""


@contextmanager
def session() -> Iterator[Session]:
    """Yield a connection outside the pool, without time limits."""
    with psycopg.connect(make_conninfo(**_address()), autocommit=True) as opened:
        opened.execute(_NO_TIME_LIMITS)
        yield opened


def column(database: Session, query: str) -> list[Any]:
    return [row[0] for row in database.execute(query)]


def schema_of(database: Session) -> str:
    return column(database, "SELECT quote_ident(current_schema())")[0]


def table_bytes(database: Session) -> int:
    """Return the size of the tables without their indexes. A compressed dump is usually smaller."""
    return column(database, _TABLE_BYTES)[0]


def dump(database: Session) -> Iterator[bytes]:
    """Yield SQL that rebuilds what the open transaction sees, except logins and API tokens. Raises CommandError."""
    [snapshot], sequences = column(database, "SELECT pg_export_snapshot()"), database.execute(_SEQUENCES).fetchall()
    options = [f"--snapshot={snapshot}", f"--schema={schema_of(database)}", "--encoding=UTF8", *_LOCAL_TO_A_SERVER]
    options += [f"--exclude-table-data={name}" for name, _, _ in sequences]
    # The key of such a row is the cookie that logs a browser in.
    options.append(f"--exclude-table-data={schema_of(database)}.django_session")
    # A token that is revoked after this moment must not come back with the backup.
    options.append(f"--exclude-table-data={schema_of(database)}.judging_apitoken")
    # These answers can have passwords, and the names of teams that are erased later.
    options.append(f"--exclude-table-data={schema_of(database)}.judging_keptanswer")
    with _running(_program("pg_dump", database), options, stdout=subprocess.PIPE) as process:
        yield from (line for line in cast("IO[bytes]", process.stdout) if not _LEFT_OUT.fullmatch(line))
    for name, value, readable in sequences:
        if not readable:
            raise CommandError(f"This role may not read the sequence {name}. Grant it USAGE.")
        if value is not None:
            yield SQL("SELECT pg_catalog.setval({}, {});\n").format(name, value).as_bytes()


def load(database: Session, script: Iterable[bytes]) -> None:
    """Replace all tables, types and functions by those of a dump, completely or not at all. Raises CommandError."""
    rest = iter(script)
    head = _head_of(rest)
    program = _program("psql", database, restricted=b"\n\\restrict " in head)
    drops = "\n".join(column(database, _DROPS)).encode()
    options = ["--no-psqlrc", "--quiet", "--set=ON_ERROR_STOP=1"]
    with (
        _running(program, options, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as process,
        suppress(BrokenPipeError),  # psql has ended, and says why
        cast("IO[bytes]", process.stdin) as pipe,
    ):
        # Not --single-transaction: that commits half a dump when this process is killed.
        pipe.write(b"%b SET client_min_messages = error; BEGIN;\n%b\n" % (_NO_TIME_LIMITS, drops))
        pipe.writelines(chain([head], rest))
        pipe.write(b"\nANALYZE; COMMIT;\n")


def _head_of(script: Iterator[bytes]) -> bytes:
    """Take at least the opening comment and the first commands from a dump."""
    head = b""
    for piece in script:
        head += piece
        if len(head) >= _HEAD_BYTES:
            break
    return head


def _address() -> dict[str, Any]:
    """Return libpq's parameters for the server itself: a snapshot cannot be shared through a pooler."""
    # A server that builds an index reads nothing for a long time, which the site's TCP timeout would take for its end.
    known = {option.keyword.decode() for option in psycopg.pq.Conninfo.get_defaults()} - {"tcp_user_timeout"}
    given = settings.DATABASE_LISTEN or connection.get_connection_params()
    return {name: value for name, value in given.items() if name in known} | {"application_name": "assize backup", "connect_timeout": 10}


@contextmanager
def _running(program: Path, options: list[str], **pipes: Any) -> Iterator[subprocess.Popen[bytes]]:
    """Run a client program. Its password is in the environment, since every user can read a command line."""
    address = _address()
    env = os.environ | ({"PGPASSWORD": address.pop("password")} if "password" in address else {})
    command = [str(program), *options, "--no-password", f"--dbname={make_conninfo(**address)}"]
    with tempfile.TemporaryFile() as errors:
        with subprocess.Popen(command, env=env, stderr=errors, **pipes) as process:
            yield process
        if process.returncode:
            errors.seek(0)
            words = errors.read(2000).decode(errors="replace").strip()
            if program.name == "psql" and process.returncode not in _NOT_COMMITTED:
                raise OutcomeUnknown(
                    f"psql was cut off, so the database has either its earlier data or the backup's. Restore again, with --replace. {words}"
                )
            raise CommandError(f"{program.name} failed, and the database was not changed: {words}")


def _program(name: str, database: Session, *, restricted: bool = False) -> Path:
    """Return a client of at least the server's major version, downloaded if the machine has none.

    `restricted` asks for one that knows `\\restrict`.
    """
    major = database.info.server_version // 10_000
    least_minor = _KNOWS_RESTRICT if restricted else {}
    for folder in (os.environ.get("ASSIZE_PG_BIN"), f"/usr/lib/postgresql/{major}/bin", f"/usr/pgsql-{major}/bin", None):
        if found := shutil.which(name, path=folder):
            its_major, its_minor = _version_of(found)
            if its_major >= major and its_minor >= least_minor.get(its_major, 0):
                return Path(found)
    needed = f"{major}.{least_minor[major]}" if major in least_minor else major
    remedy = (
        f"This needs {name} {needed} or newer. Install the latest release (Debian: postgresql-client-{major}),"
        " or set ASSIZE_PG_BIN to its folder."
    )
    if major not in DOWNLOADS:
        raise CommandError(remedy)
    try:
        return obtain(major) / name
    except conda_forge.Unavailable as error:
        raise CommandError(f"{error}\n{remedy}") from error


def _version_of(program: str) -> tuple[int, int]:
    with suppress(OSError):
        answer = subprocess.run([program, "--version"], capture_output=True, text=True, check=False).stdout
        if version := re.search(r"\(PostgreSQL\) (\d+)(?:\.(\d+))?", answer):
            return int(version[1]), int(version[2] or 0)
    return 0, 0
