"""An error names its own cause."""

import json
from base64 import b64encode
from unittest.mock import Mock

import pytest
from django.core.management import CommandError, call_command
from django.db import DatabaseError, IntegrityError, connection, transaction
from django.test import Client

from config.launcher import launch
from config.launcher.command_line import CommandLine
from config.shared.errors import NotStored
from judging import queue
from judging.errors import Refusal, StorageBusy, StorageUnavailable
from judging.transactions import other_cause, storage_refusal
from runners.registration import Introduction, register
from tests import factories
from tests.support.pages.reading import words

pytestmark = [pytest.mark.quick, pytest.mark.django_db]


def error_of(condition):
    with pytest.raises(DatabaseError) as raised, transaction.atomic(), connection.cursor() as cursor:
        cursor.execute(f"DO $$ BEGIN RAISE {condition} USING MESSAGE = 'private'; END $$")
    return raised.value


@pytest.mark.parametrize(
    ("condition", "kind", "cause"),
    [
        ("lock_not_available", StorageBusy, "held a lock"),
        ("deadlock_detected", StorageBusy, "waited for each other"),
        ("disk_full", NotStored, "no room, so this was not stored"),
        ("out_of_memory", StorageUnavailable, "OutOfMemory"),
        ("admin_shutdown", StorageUnavailable, "does not answer"),
    ],
)
def test_a_refusal_names_the_cause_and_only_a_command_quotes_the_database(condition, kind, cause):
    error = error_of(condition)

    refusal = storage_refusal(error)

    assert type(refusal) is kind
    assert cause in refusal.detail
    assert "private" not in refusal.detail
    assert "private" in launch.unreachable(error)
    assert ("could not be asked" in launch.unreachable(error)) == (condition == "admin_shutdown")


@pytest.mark.parametrize(
    ("headers", "reason"),
    [
        ({"Origin": "https://<b>.example"}, "Origin checking failed - https://<b>.example"),
        ({"Referer": "https://other.example/"}, "came from another origin"),
        ({"Origin": "https://testserver"}, "sent no cookie"),
        ({"Origin": "https://testserver", "Cookie": f"csrftoken={'t' * 32}"}, "open too long"),
    ],
)
def test_a_refused_form_is_told_why(headers, reason):
    answer = Client(enforce_csrf_checks=True).post("/login", headers=headers, secure=True)

    assert answer.status_code == 403
    assert reason in words(answer)


@pytest.mark.parametrize(
    ("condition", "sentence"),
    [
        ("unique_violation", "There is a fleet called lab already."),
        ("check_violation", "The database reports the error CheckViolation; nothing was changed."),
    ],
)
def test_only_a_duplicate_is_called_one(monkeypatch, condition, sentence):
    monkeypatch.setattr("judging.queue.runners.fleets.note_pools", Mock(side_effect=error_of(condition)))

    with pytest.raises(Refusal) as refused:
        queue.add_fleet("lab")

    assert refused.value.detail == sentence


def test_a_new_key_that_cannot_be_stored_is_not_asked_to_sign(monkeypatch):
    error = error_of("check_violation")
    monkeypatch.setattr("runners.registration.note_pools", Mock(side_effect=error))
    introduction = Introduction(public_key=b64encode(b"k" * 32).decode(), name="lab")

    with pytest.raises(IntegrityError) as raised:
        register(introduction)

    assert raised.value is error


def test_a_duplicate_that_our_own_check_finds_has_no_other_cause():
    assert other_cause(IntegrityError("another account has this login")) == ""


def test_loaddata_does_not_blame_the_ledger_for_a_fixtures_own_fault(tmp_path):
    twins = [{"model": "auth.group", "pk": key, "fields": {"name": "twin"}} for key in (9001, 9002)]
    fixture = tmp_path / "twins.json"
    fixture.write_text(json.dumps(twins))

    with pytest.raises(CommandError, match="duplicate key") as refused:
        call_command(CommandLine(["assize"]).fetch_command("loaddata"), fixture)

    assert "The ledger" not in str(refused.value)


@pytest.mark.exhaustive
@pytest.mark.django_db(transaction=True)
def test_loaddata_and_flush_name_the_ledger_when_it_refuses(tmp_path):
    factories.submission()
    dump = str(tmp_path / "all.json")
    call_command("dumpdata", output=dump)

    for name, argument in (("loaddata", dump), ("flush", "--no-input")):
        with pytest.raises(CommandError, match="The ledger guards"):
            call_command(CommandLine(["assize"]).fetch_command(name), argument)
