"""`migrate` names the cause where it cannot go on, and changes nothing."""

import io
import os

import psycopg
import pytest
from django.core.management import CommandError, call_command
from django.db import connection
from django.db.migrations.recorder import MigrationRecorder

from config.operations.doctor.database import check_migrations
from judging.schema import why_migrate
from judging.sql import functions
from runners.agent.versions import oldest_first
from tests.support.harness.template_database import template
from tests.support.servers.releases import new_database, using

NEWER_FUNCTION = "CREATE OR REPLACE FUNCTION judge_is_fault(p_failure text) RETURNS boolean LANGUAGE sql AS 'SELECT true'"


@pytest.fixture
def database(transactional_db):
    """A database in which one function differs from this version's."""
    with new_database(template()) as name, using(name):
        with connection.cursor() as cursor:
            cursor.execute(NEWER_FUNCTION)
        yield name


def altered_functions():
    return [name for _, name, _ in functions.altered()]


@pytest.mark.parametrize("app", ["judging", "runners", "contests"])
def test_a_newer_versions_database_is_refused_and_running_servers_go_on(database, app):
    MigrationRecorder(connection).record_applied(app, "9999_later")

    with pytest.raises(CommandError, match="A newer version of Assize has migrated"):
        call_command("migrate", verbosity=0)

    assert altered_functions() == ["judge_is_fault"]
    assert why_migrate(connection.cursor()) is None
    assert [finding.id for finding in check_migrations()] == ["assize.outdated"]


@pytest.mark.parametrize("app", ["left_out_feature", "auth"])
def test_unknown_migrations_of_other_apps_are_no_reason_to_refuse(database, app):
    MigrationRecorder(connection).record_applied(app, "9999_later")

    call_command("migrate", verbosity=0)

    assert altered_functions() == []
    assert list(check_migrations()) == []


@pytest.mark.exhaustive
def test_a_lock_that_a_backup_holds_is_named(database):
    with connection.cursor() as cursor:
        cursor.execute("SET lock_timeout = '100ms'")

    with psycopg.connect(os.environ["DATABASE_URL"], dbname=database) as backup:
        # A busy machine can take longer to plan the migrations than the server lets a transaction be idle.
        backup.execute("SET idle_in_transaction_session_timeout = 0")
        backup.execute("LOCK TABLE judging_delivery IN ACCESS SHARE MODE")
        with pytest.raises(CommandError, match="usually a backup or pg_dump"):
            call_command("migrate", "judging", "0025", verbosity=0, stderr=io.StringIO())

    assert altered_functions() == ["judge_is_fault"]


def test_versions_are_sorted_by_number():
    assert oldest_first(["0.10.0", "0.9.0", "other", "0.9.0"]) == ["other", "0.9.0", "0.10.0"]
