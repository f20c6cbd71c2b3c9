"""Waiting, as a runner sees it: through a real server."""

import socket
import time
from uuid import uuid4

import pytest

from tests.support.harness.patience import SOON, until


@pytest.fixture
def submission(site):
    pk = uuid4()
    site.sql("INSERT INTO fake_submission VALUES (%s, false)", pk)
    return pk


def awaiting(site, pk, seconds):
    return site.telling(site.get, f"/api/v1/submissions/{pk}", waitSeconds=seconds)


def hang_up_when(site, condition, *, body):
    """Claim, and leave when this has come true; returns when the server knows."""
    with socket.create_connection(("127.0.0.1", site.port)) as line:
        head = f"POST /api/v1/runner/jobs/claim HTTP/1.1\r\nHost: x\r\nContent-Length: {len(body)}\r\n\r\n"
        line.sendall(head.encode() + body)
        until(condition)
    until(lambda: site.waiting() == 0)


def test_one_announcement_wakes_exactly_one_of_two_like_waiters(site):
    both = [site.claiming(), site.claiming()]

    site.enqueue()

    # Two first polls, the one that was woken, and the next, whom a success wakes in case there is more.
    until(lambda: site.count("polls") == 4 and sum(told.pending for told in both) == 1, SOON)
    time.sleep(0.2)
    assert sorted(told.pending for told in both) == [False, True]
    assert site.count("polls") == 4
    site.enqueue()
    assert [told.status for told in both] == [200, 200]


def test_jobs_announced_as_one_reach_as_many_waiters(site):
    waiting = [site.claiming() for _ in range(4)]

    site.enqueue(n=3)

    until(lambda: sum(told.pending for told in waiting) == 1, SOON)
    site.enqueue()
    assert [told.status for told in waiting] == [200] * 4


def test_work_of_another_kind_wakes_nobody(site):
    told = site.claiming(kinds=["a"])

    site.enqueue("b")
    time.sleep(0.2)

    assert told.pending
    assert site.count("polls") == 1
    site.enqueue("a")
    assert told.status == 200


def test_a_waiter_that_is_woken_for_nothing_keeps_waiting(site):
    told = site.claiming()

    site.enqueue(n=0)
    until(lambda: site.count("polls") == 2)
    time.sleep(0.1)
    assert told.pending

    site.enqueue()
    assert told.status == 200


def test_an_empty_wait_ends_within_its_last_sixteenth(site):
    told = [site.telling(site.claim, waitSeconds=1.6) for _ in range(8)]

    assert [each.status for each in told] == [204] * 8
    assert all(each.seconds >= 1.5 for each in told)


@pytest.mark.parametrize("wait", [None, 0, -5])
def test_without_a_wait_the_answer_comes_at_once(site, wait):
    assert site.telling(site.claim, waitSeconds=wait).status == 204


def test_a_caller_who_hangs_up_is_not_woken(site):
    hang_up_when(site, lambda: site.waiting() == 1, body=b'{"waitSeconds": 60}')

    site.enqueue()
    time.sleep(0.2)

    assert site.count("polls") == 1
    assert site.claim().status_code == 200


def test_a_job_handed_to_a_caller_who_hung_up_goes_to_the_next(site):
    site.enqueue()
    hang_up_when(site, lambda: site.count("polls") == 1, body=b'{"waitSeconds": 60, "held": true}')
    site.let_go()
    told = site.telling(site.claim, waitSeconds=60)

    assert told.status == 200
    assert site.count("undone") == 1


def test_a_job_that_was_delivered_is_not_taken_back(site):
    site.enqueue()

    assert site.claim().status_code == 200
    time.sleep(0.2)

    assert site.count("undone") == 0


def test_the_verdict_wakes_all_who_await_it(site, submission):
    told = [awaiting(site, submission, 60) for _ in range(3)]
    until(lambda: site.waiting() == 3)

    site.post(f"/api/v1/submissions/{submission}/judge")

    assert [each.response.json()["judged"] for each in told if each.status == 200] == [True] * 3


def test_an_unjudged_submission_is_answered_as_it_is_when_the_time_is_up(site, submission):
    began = time.time()
    told = awaiting(site, submission, 1.6)

    assert told.status == 200
    assert told.seconds >= 1.5
    assert told.response.json()["judged"] is False
    assert told.response.json()["at"] - began > 1.4


def test_a_broad_change_is_obeyed_at_once(site):
    waiting = [site.claiming() for _ in range(3)]

    site.post("/close")

    assert [told.status for told in waiting] == [403] * 3


def test_a_token_that_expires_during_the_wait_is_refused_then(site):
    assert site.telling(site.claim, waitSeconds=60, ends_at=time.time() + 1).status == 401


def test_each_look_is_the_whole_request_again(site):
    told = site.claiming(note="kept")

    site.enqueue()

    assert told.status == 200
    assert told.response.json()["note"] == "kept"


def test_when_the_listening_connection_comes_back_everybody_looks(site):
    told = site.claiming()
    site.sql("INSERT INTO fake_job (id, kind) VALUES (%s, 'a')", uuid4())

    site.sql(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'assize listener'"
    )

    assert told.status == 200


def test_notifications_of_other_programs_wake(site):
    told = site.claiming()
    site.sql("INSERT INTO fake_job (id, kind) VALUES (%s, 'a')", uuid4())

    site.sql("SELECT pg_notify('assize', %s)", '["",[["w","a",0,["default"]]]]')

    assert told.status == 200


def test_a_notification_that_makes_no_sense_makes_everybody_look(site):
    told = site.claiming()
    site.sql("INSERT INTO fake_job (id, kind) VALUES (%s, 'a')", uuid4())

    site.sql("SELECT pg_notify('assize', '{')")

    assert told.status == 200
