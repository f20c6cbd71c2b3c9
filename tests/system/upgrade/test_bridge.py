"""`migrate` upgrades a database of the first release completely, or changes nothing."""

import zipfile

import pytest
from django.contrib.auth.models import Group
from django.core.management import CommandError, call_command
from django.db import connection, transaction

from contests.upgrade import bridge
from judging.files.blobs import blob_name
from judging.models import ProblemVersion
from tests.support.jobs.ledger import equal
from tests.support.servers.releases import FIRST, restored, rows, schema, using

pytestmark = pytest.mark.django_db(transaction=True)

HALFWAY = """
ALTER TABLE contests_participant ADD COLUMN penalty_reason varchar(200) DEFAULT '' NOT NULL;
ALTER TABLE judging_delivery ADD COLUMN tests integer, ADD COLUMN tests_done integer;
INSERT INTO django_migrations (app, name, applied) VALUES ('contests', '0002_penalty_reason', now()), ('judging', '0002_tests_done', now());
"""


@pytest.fixture(autouse=True)
def _first_release(transactional_db):
    with restored(FIRST) as name, using(name):
        yield


def execute(statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)


@pytest.mark.exhaustive
def test_a_database_that_the_second_release_left_halfway_is_upgraded(fresh_schema):
    execute(HALFWAY)

    call_command("migrate", verbosity=0)

    assert schema() == fresh_schema
    equal()


@pytest.mark.exhaustive
def test_a_failure_at_the_last_step_changes_nothing(monkeypatch, capsys):
    def fail(*_, **__):
        raise OSError("the disk is full")

    monkeypatch.setattr("django.core.management.commands.migrate.emit_post_migrate_signal", fail)
    before = schema(), rows()

    with pytest.raises(OSError, match="the disk is full"):
        call_command("migrate", verbosity=0)

    assert (schema(), rows()) == before
    assert "The database was not changed." in capsys.readouterr().err


def test_an_audit_before_the_upgrade_says_what_to_do(capsys):
    with pytest.raises(SystemExit, match="2"):
        call_command("audit")

    assert "run `manage.py migrate`" in capsys.readouterr().err


def test_questions_change_nothing():
    before = schema(), rows()

    call_command("migrate", "--plan")
    with pytest.raises(SystemExit, match="1"):
        call_command("migrate", "--check")
    with pytest.raises(CommandError, match="without options"):
        call_command("migrate", "--fake")

    assert (schema(), rows()) == before


@pytest.mark.parametrize(
    ("change", "words"),
    [
        ("UPDATE runners_pool SET architecture = 'riscv64' WHERE name = 'large'", "The pool large must have the architecture"),
        ("DELETE FROM django_migrations WHERE name = '0023_held_tokens'", "older than release"),
    ],
)
def test_what_cannot_be_upgraded_is_named(change, words):
    execute(change)

    with pytest.raises(CommandError, match=words):
        call_command("migrate", verbosity=0)


@pytest.mark.exhaustive
def test_the_choices_of_operators_are_kept_or_named(capsys):
    judge = Group.objects.get(name="judge").permissions
    judge.remove(judge.get(codename="rejudge_submission"))
    execute("UPDATE runners_pool SET memory_bytes = 1000000000, sandbox = 'gvisor' WHERE name = 'large'")

    call_command("migrate", verbosity=0)

    assert not judge.filter(codename="rejudge_submission").exists()
    assert capsys.readouterr().out.splitlines() == [
        "The pool large no longer names a system (linux) and a sandbox (gvisor).",
        "Memory and disk of the pool large are rounded up to whole MiB.",
    ]


@pytest.mark.parametrize(("source", "is_named"), [("open(argv[2])", False), ("open(argv[2]); open('log', 'w')", True)])
def test_only_an_interactor_that_the_runner_would_misread_is_named(settings, tmp_path, source, is_named):
    settings.STORAGES = settings.STORAGES | {"default": settings.STORAGES["default"] | {"OPTIONS": {"location": tmp_path}}}
    stored = tmp_path / blob_name(ProblemVersion.objects.values_list("package__sha256", flat=True).get(problem__slug="final"))
    stored.parent.mkdir(parents=True)
    with zipfile.ZipFile(stored, "w") as package:
        package.writestr("interactor/guess.py", source)

    with transaction.atomic():
        notes = "\n".join(bridge.upgrade())

    assert ("Check the interactor of final, version 1" in notes) is is_named
