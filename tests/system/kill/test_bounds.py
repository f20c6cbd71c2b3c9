"""No verb hangs: a call that waits too long answers 503 with Retry-After and changes nothing; claims and sweeps never wait."""

from __future__ import annotations

import os
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor, wait
from contextlib import contextmanager
from http import HTTPStatus

import httpx
import psycopg
import pytest
from django.db import connection, transaction
from psycopg.conninfo import make_conninfo

from judging import queue
from judging.errors import StorageBusy
from judging.models import Thread
from judging.queue import Nothing
from tests import factories
from tests.support.harness.database_limits import bounded
from tests.support.harness.patience import until
from tests.support.jobs.channel import serving
from tests.support.jobs.locks import until_waiting
from tests.support.jobs.queue import claimed
from tests.support.jobs.verb_scenes import Scene, stands

pytestmark = pytest.mark.quick

FOR_A_THREAD = [
    "rejudge", "undo", "renew", "progress", "attach", "release", "report", "report_again", "cancel", "give_back",
    "prioritise", "void", "delete", "revoke", "start", "finish", "lose",
]  # fmt: skip


@contextmanager
def threads_held() -> Iterator[None]:
    """Hold every thread's lock, like a transaction that works on all of them."""
    with transaction.atomic():
        list(Thread.objects.select_for_update(no_key=True))
        yield


@pytest.mark.gate
@pytest.mark.parametrize("verb", FOR_A_THREAD)
def test_a_verb_that_waits_too_long_for_its_thread_says_busy_and_changes_nothing(clock, verb):
    call = getattr(Scene(clock), f"{verb}_call")()
    before = stands(connection)
    with threads_held():
        met = bounded(call, "lock_timeout")

    assert isinstance(met, StorageBusy), met
    assert (met.status, met.code, met.retry_after) == (HTTPStatus.SERVICE_UNAVAILABLE, "storage.busy", 1)
    if verb != "revoke":  # whose key ends first, in a step of its own
        assert stands(connection) == before
    bounded(call, "lock_timeout")
    assert stands(connection) != before or verb == "report_again"


@pytest.mark.exhaustive
def test_a_call_that_meets_one_lock_after_the_other_is_answered_within_its_limit(movable_clock, transactional_db):
    """Each of two locks is held for two thirds of the limit. With a limit for each, the call would succeed."""
    two_thirds = 2
    factories.submission()
    machine = factories.box()
    row = factories.claimed(machine).row
    address = make_conninfo(os.environ["DATABASE_URL"], dbname=connection.settings_dict["NAME"])
    with (
        serving(ASSIZE_DB_CALL_MS="3000") as site,
        httpx.Client(headers=machine.bearer, timeout=40) as client,
        psycopg.connect(address) as other,
        ThreadPoolExecutor(1) as pool,
    ):
        until(lambda: client.post(site.http("/api/v1/runner/heartbeat")).status_code == HTTPStatus.NO_CONTENT)
        other.execute("UPDATE runners_runner SET last_seen_at = NULL")
        other.commit()
        other.execute("SELECT 1 FROM runners_runner FOR UPDATE")  # as for a call of the same runner that writes it down as seen
        with threads_held():
            asked = pool.submit(client.post, site.http(f"/api/v1/runner/jobs/{row.id}/lease"), json={"leaseToken": str(row.token)})
            until_waiting(1)
            wait([asked], two_thirds)
            other.rollback()
            wait([asked], two_thirds)
        answer = asked.result()

    assert (answer.status_code, answer.json()["code"], answer.headers["Retry-After"]) == (
        HTTPStatus.SERVICE_UNAVAILABLE,
        "storage.busy",
        "1",
    )
    assert answer.elapsed.total_seconds() > two_thirds


def test_a_statement_that_takes_too_long_says_busy_too(clock):
    call = Scene(clock).cancel_call()
    with threads_held():
        met = bounded(call, "statement_timeout")

    assert isinstance(met, StorageBusy), met


@pytest.mark.parametrize("scene", ["claim", "claim_expired"])
def test_a_claim_waits_for_nobody(clock, scene):
    call = getattr(Scene(clock), f"{scene}_call")()
    with threads_held():
        assert isinstance(bounded(call, "lock_timeout"), Nothing)


def test_a_sweep_passes_by_what_others_work_on_and_comes_back_to_it(clock):
    Scene(clock).sweep_call()
    with threads_held():
        swept = bounded(queue.sweep, "lock_timeout")
    assert (swept.expired, swept.orphaned, swept.bad) == (0, 0, 0)

    again = queue.sweep()
    assert (again.expired, again.orphaned, again.bad) == (2, 1, 0)


def test_reading_waits_for_nobody(clock):
    scene = Scene(clock)
    receipt = scene.submit(key="k")
    with threads_held():
        assert bounded(lambda: scene.submit(key="k"), "lock_timeout").job == receipt.job
        assert bounded(lambda: queue.known_key(None, "", "k"), "lock_timeout") is True


def test_a_revocation_that_meets_a_claim_under_way_says_busy_rather_than_hang(clock):
    """Its key's row is all they share; the claim holds it until it commits."""
    scene = Scene(clock)
    scene.submit()
    with transaction.atomic(), connection.cursor() as cursor:
        cursor.execute("SELECT answer FROM judge_pick(%s, '45 s', '2 min')", [scene.box])
        assert cursor.fetchone() == ("ready",)
        met = bounded(lambda: queue.revoke(scene.box, by="user:1", reason="lost"), "lock_timeout")
    assert isinstance(met, StorageBusy)

    assert claimed(scene.box)
