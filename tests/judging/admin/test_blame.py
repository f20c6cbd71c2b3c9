"""The dashboard names a runner or a problem only where the facts blame it, with the way to its page."""

from uuid import UUID, uuid4

import pytest

from judging import queue
from judging.queue.runners.blame import blamed_problems, blamed_runners, recent_leases
from judging.rules.blame import EndedLease
from tests import factories
from tests.support.pages.reading import attributes, words

pytestmark = pytest.mark.django_db

A, B, C, D = (UUID(int=n) for n in (1, 2, 3, 4))
SUM, SORT = UUID(int=11), UUID(int=12)


@pytest.mark.parametrize(
    ("told", "blamed"),
    [
        ([(A, SUM, 0, 10), (B, SUM, 10, 0)], [A]),
        ([(A, SUM, 0, 50), (B, SUM, 49, 1), (C, SUM, 9, 0), (D, SUM, 9, 0)], [A]),
        ([(A, SUM, 0, 10), (B, SUM, 0, 10)], [SUM]),
        ([(A, SUM, 5, 5), (B, SUM, 6, 5), (C, SUM, 4, 5)], [SUM]),
        ([(A, SUM, 0, 10), (A, SORT, 10, 0)], [SUM]),
        ([(A, SUM, 0, 10), (A, SORT, 0, 10)], [A]),
        ([(A, SUM, 0, 3), (B, SUM, 10, 1)], [A]),
        ([(A, SUM, 0, 3), (B, SUM, 10, 3)], [SUM]),
        ([(A, SUM, 0, 3), (A, SORT, 100, 0), (B, SUM, 5, 0)], [A]),
        ([(A, SUM, 0, 10)], []),
        ([(A, SUM, 0, 2), (B, SUM, 10, 0)], []),
        ([(A, SUM, 100, 3), (B, SUM, 100, 0)], []),
        ([(A, SUM, 0, 10), (B, SUM, 0, 9), (C, SUM, 0, 9), (A, SORT, 0, 5), (B, SORT, 5, 0)], [SUM, A]),
        ([], []),
    ],
)
def test_the_facts_decide_who_is_to_blame(told, blamed):
    leases = []
    for runner, problem, judged, failed in told:
        leases += [EndedLease(runner, problem, problem, uuid4(), uuid4(), 1, "broken") for _ in range(failed)]
        leases += [EndedLease(runner, problem, problem, uuid4(), None, 2, "") for _ in range(judged)]

    assert {*blamed_runners(leases), *blamed_problems(leases)} == set(blamed)


def fail(box, claimed, reason="no disk"):
    failure = queue.Report(infrastructure_failure=True, failure_reason=reason)
    queue.report(claimed.row.id, failure, token=claimed.row.token, runner=box.id)


def end(box, *, failed, into=None):
    factories.submission(into or factories.work(cap=100))
    claimed = factories.claimed(box)
    if failed:
        fail(box, claimed)
        queue.cancel(claimed.row.id, by="user:1", reason="make room")
    else:
        queue.report(claimed.row.id, queue.Report(verdict="Accepted"), token=claimed.row.token, runner=box.id)


@pytest.fixture
def dusty(db):
    """A machine that fails, beside one that does not."""
    dusty, clean = factories.box(name="dusty"), factories.box(name="clean")
    work = factories.work(cap=100)
    for _ in range(10):
        end(dusty, failed=True, into=work)
        end(clean, failed=False, into=work)
    return dusty


@pytest.mark.exhaustive
def test_a_runner_that_fails_where_others_do_not_is_named_with_the_way_to_it(client, dusty):
    page = client.get("/admin/live/")

    assert "dusty failed to deliver a verdict for 10 jobs, and others do better. The last reason it gave: no disk. Look at it" in words(
        page
    )
    assert f"/admin/runners/runner/{dusty.id}/change/" in page.content.decode()
    assert "Within an hour, this runner failed to give a verdict for 10 jobs" in words(
        client.get(f"/admin/runners/runner/{dusty.id}/change/")
    )


def test_one_bad_checker_blames_its_problem_and_no_runner(client, db):
    """Each of its submissions fails on every runner; these judge everything else."""
    boxes = [factories.box(name=name) for name in ("one", "two")]
    bad, good = factories.work(slug="knapsack", cap=2), factories.work(slug="sum")
    for _ in range(3):
        factories.submission(bad)
        for box in boxes:
            fail(box, factories.claimed(box), "the checker ended with 139")
        for box in boxes:
            end(box, failed=False, into=good)

    page = client.get("/admin/live/")

    assert "Submissions to knapsack get no verdict, whichever runner tries." in words(page)
    assert "The last reason: the checker ended with 139" in words(page)
    assert f"/admin/judging/problem/{bad.problem.id}/change/" in page.content.decode()
    assert "others do better" not in words(page)


@pytest.mark.exhaustive
def test_a_paused_runner_is_named_with_its_reason_and_the_way_to_resume_it(client, dusty):
    client.post(f"/admin/runners/runner/{dusty.id}/pause/", {"reason": "It needs a new disk."})

    page = client.get("/admin/live/")
    own = client.get(f"/admin/runners/runner/{dusty.id}/change/")

    assert "dusty: paused. It needs a new disk." in attributes(page, ".az-machines a", "title")
    assert "dusty brought" not in words(page)
    assert "It needs a new disk." in words(own)
    assert f"/admin/runners/runner/{dusty.id}/resume/" in own.content.decode()


@pytest.mark.exhaustive
def test_a_machine_that_is_out_of_the_fleet_is_named_no_more(client, dusty):
    queue.revoke(dusty.id, by="user:1", reason="dust")

    assert "dusty brought" not in words(client.get("/admin/live/"))


@pytest.mark.exhaustive
def test_what_was_long_ago_is_not_counted(client, dusty, clock):
    clock.forward(seconds=7200)

    assert recent_leases() == []


def test_work_for_outside_judges_behind_the_switch_is_red(client):
    factories.box(external=True)
    factories.submission(factories.work(external=True))

    page = client.get("/admin/live/").content.decode()

    assert "External judging is switched off" in page
    assert "az-red" in page
