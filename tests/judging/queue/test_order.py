"""The order of jobs does not depend on clocks."""

import importlib
from functools import partial
from uuid import UUID

import pytest

from judging.rules.states import Priority
from runners.keys import new_id
from tests.support.jobs.ledger import equal
from tests.support.jobs.meeting import in_threads
from tests.support.jobs.queue import claimed, report

pytestmark = pytest.mark.quick

submit = importlib.import_module("judging.queue.submit")


@pytest.mark.parametrize("thread", [None, "contestant:1"])
def test_what_was_accepted_before_the_clock_stepped_back_is_judged_first(one_problem, box_1, clock, monkeypatch, thread):
    """The ids of jobs sort by the clock of a web server, which may step back with the database's."""
    ids = sorted((new_id() for _ in range(3)), reverse=True)
    monkeypatch.setattr(submit, "new_id", iter(ids).__next__)
    jobs = []
    for _ in ids:
        jobs.append(one_problem.submit(thread_key=thread).job)
        clock.forward(hours=-1)

    assert judged(box_1, 3) == jobs == ids
    equal()


def judged(box, count: int) -> list[UUID]:
    """Judge so many jobs one after the other; their ids in that order."""
    handed = []
    for _ in range(count):
        job = claimed(box)
        handed.append(job.row.id)
        report(job)
    return handed


def test_who_sends_many_at_once_lets_one_of_everybody_else_pass_between_two(one_problem, box_1):
    """Each job has a number of its own, at the same distance, if they come one after the other or together."""
    busy, rivals = new_id(), 4
    many = {receipt.job for receipt in in_threads(*[partial(one_problem.submit, author=busy, rivals=rivals)] * 8)}
    once, twice = ([one_problem.submit(author=new_id(), rivals=rivals).job for _ in range(3)] for _ in range(2))

    order = judged(box_1, 14)
    assert [order.index(job) for job in (*once, *twice)] == [1, 2, 3, 5, 6, 7]
    assert set(order[8:]) < many
    equal()


def test_who_waits_for_nothing_is_served_as_everybody_else(one_problem, box_1):
    """Earlier submissions that are judged cost a team no place."""
    often, other = new_id(), new_id()
    for _ in range(5):
        one_problem.submit(author=often, rivals=4)
        judged(box_1, 1)
    jobs = [one_problem.submit(author=who, rivals=4).job for who in (often, other)]

    assert judged(box_1, 2) == jobs


def test_a_rejudge_goes_behind_what_waits_in_its_thread(one_problem, box_1):
    author = new_id()
    tries = [one_problem.submit(author=author, rivals=4, thread_key="contestant:1") for _ in range(3)]
    judged(box_1, 1)
    again = one_problem.rejudge(tries[0].submission, priority=Priority.CONTEST)

    assert judged(box_1, 3) == [tries[1].job, tries[2].job, again]
    equal()


@pytest.mark.parametrize("is_judged_first", [False, True])
def test_a_team_that_sends_one_at_a_time_passes_each_waiting_job_once(one_problem, box_1, is_judged_first):
    ada, bob = new_id(), new_id()
    of_ada = [one_problem.submit(author=ada, rivals=12).job for _ in range(3)]
    one_problem.submit(author=bob, rivals=12)

    order = ""
    for _ in range(6):
        job = claimed(box_1)
        order += "A" if job.row.id in of_ada else "B"
        if is_judged_first:
            report(job)
        if order.endswith("B"):
            one_problem.submit(author=bob, rivals=12)
        if not is_judged_first:
            report(job)

    assert order == "ABABAB"
    equal()
