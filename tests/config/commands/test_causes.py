"""An error names its own cause."""

import pytest
from django.db import DatabaseError, connection, transaction
from django.test import Client

from config import launch
from judging.errors import StorageBusy, StorageUnavailable
from judging.transactions import storage_refusal
from tests.support.reading import words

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
        ("disk_full", StorageUnavailable, "DiskFull"),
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
