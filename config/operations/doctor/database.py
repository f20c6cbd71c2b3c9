"""Checks that ask the database."""

from collections.abc import Iterator
from datetime import timedelta
from typing import Any

import psycopg
from django.conf import settings
from django.core import checks
from django.db import connection
from django.utils import timezone

from config.dev_postgres.binaries import OLDEST
from config.operations.disk import why_full
from contests.accounts.ownership import openid_accounts_with_password
from judging import schema
from runners.agent.rules.validation import first_names

Findings = Iterator[checks.CheckMessage]
CLOCK_TOLERANCE = timedelta(seconds=2)

_LACKING = """
SELECT c.relname, needed FROM pg_class c,
    unnest(CASE c.relkind WHEN 'S' THEN ARRAY['USAGE'] ELSE ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE'] END) needed
WHERE c.relnamespace = quote_ident(current_schema())::regnamespace
    AND CASE c.relkind WHEN 'S' THEN NOT has_sequence_privilege(c.oid, needed) WHEN 'r' THEN NOT has_table_privilege(c.oid, needed) END
ORDER BY 1, 2 LIMIT 1
"""
_POWERS = """
SELECT quote_ident(current_user), quote_ident(current_database()), quote_ident(current_schema()),
    (SELECT pg_has_role(relowner, 'MEMBER') FROM pg_class WHERE oid = to_regclass('judging_ledgerrecord')),
    has_database_privilege(current_database(), 'TEMPORARY')
"""


def check_server() -> Findings:
    try:
        # Outside the pool, which would report a timeout in place of the cause.
        with psycopg.connect(**connection.get_connection_params()) as direct:
            server: dict[str, str] = dict(direct.execute("SELECT name, setting FROM pg_settings").fetchall())
    except psycopg.Error as error:
        remedy = "Start PostgreSQL, or correct DATABASE_URL."
        if settings.EMBEDDED:
            remedy = why_full(settings.DATA_DIR) or remedy
        yield checks.Error(f"Cannot connect: {error}", remedy, id="assize.unreachable")
        return
    if int(server["server_version_num"]) < OLDEST * 10_000:
        yield checks.Error(f"PostgreSQL {server['server_version']} is too old.", f"Use {OLDEST} or newer.", id="assize.version")
    if server["transaction_read_only"] == "on":
        yield checks.Error("The database is read-only.", "Name the primary server in DATABASE_URL.", id="assize.read_only")
    if server["server_encoding"] != "UTF8":
        remedy = "Back up, and restore into a database created with ENCODING 'UTF8'."
        yield checks.Warning(f"The database's encoding is {server['server_encoding']}.", remedy, id="assize.encoding")
    if off := ", ".join(name for name in ("fsync", "synchronous_commit", "full_page_writes") if server[name] == "off"):
        yield checks.Warning("A power cut can lose accepted submissions.", f"Turn on {off} in PostgreSQL.", id="assize.durability")
    yield from _check_session(server)


def _check_session(server: dict[str, str]) -> Findings:
    """A pooler passes no session options on, so the role must have them."""
    remedy = "As the site's role, run: ALTER ROLE CURRENT_USER SET {} = '{}'; Then restart the pooler."
    name, level = "default_transaction_isolation", "read committed"
    if server[name] != level:
        finding = f"Transactions are {server[name]}, so calls at the same time can fail."
        yield checks.Error(finding, remedy.format(name, level), id="assize.isolation")
    if server["jit"] == "on":
        finding = "The database compiles queries (JIT), which can make pages slower."
        yield checks.Info(finding, remedy.format("jit", "off"), id="assize.jit")
    for name, limit in settings.DATABASE_TIMEOUTS_MS.items():
        if server[name] != str(limit):
            finding = f"The database's {name} is {server[name]} ms, not the site's {limit}."
            gravity = checks.WARNING if server[name] == "0" else checks.INFO
            yield checks.CheckMessage(gravity, finding, remedy.format(name, limit), id="assize.timeouts")


def check_grants() -> Findings:
    role, database, namespace, owns, temporary = _row(_POWERS)
    if lacking := _row(_LACKING):
        name, right = lacking
        rights = "USAGE ON ALL SEQUENCES" if right == "USAGE" else "SELECT, INSERT, UPDATE, DELETE ON ALL TABLES"
        remedy = f"As the database's owner: GRANT {rights} IN SCHEMA {namespace} TO {role};"
        yield checks.Error(f"The role {role} lacks {right} on {name}.", remedy, id="assize.grants")
    if settings.EMBEDDED:
        return
    if owns:
        remedy = "Use the owner only for `migrate` and `restore`. Give the site a role that only reads and writes rows."
        yield checks.Warning(f"The role {role} can switch off the triggers that guard the audit log.", remedy, id="assize.owner")
    elif temporary:
        remedy = f"As the database's owner: REVOKE TEMPORARY ON DATABASE {database} FROM PUBLIC, {role};"
        yield checks.Warning(f"The role {role} can hide real tables behind temporary ones.", remedy, id="assize.temporary")


def check_migrations() -> Findings:
    with connection.cursor() as cursor:
        if reason := schema.why_migrate(cursor):
            yield checks.Error(reason, f"Run `{settings.COMMAND} migrate` as the database's owner.", id="assize.migrate")
        elif schema.is_from_newer_version(cursor):
            yield checks.Error("A newer version has migrated the database.", "Upgrade Assize on this machine.", id="assize.outdated")


def check_clock() -> Findings:
    before, (theirs,), after = timezone.now(), _row("SELECT clock_timestamp()"), timezone.now()
    if (apart := max(before - theirs, theirs - after)) > CLOCK_TOLERANCE:
        finding = f"The clocks of this machine and the database differ by {apart.total_seconds():.0f} seconds."
        yield checks.Warning(finding, "Synchronize both: timedatectl set-ntp true", id="assize.clock")


def check_accounts() -> Findings:
    if logins := list(openid_accounts_with_password().values_list("username", flat=True)):
        remedy = "Unless you gave it yourself, reset each one's password under Users, with password-based authentication disabled."
        yield checks.Warning(f"A password opens these OpenID accounts too: {first_names(logins)}.", remedy, id="assize.openid")


def _row(query: str) -> Any:
    with connection.cursor() as cursor:
        cursor.execute(query)
        return cursor.fetchone()
