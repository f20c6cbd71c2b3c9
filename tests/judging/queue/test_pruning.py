"""The rows that retention removes, and those that it never touches."""

from datetime import timedelta

import pytest

from judging import queue
from judging.models import Job, LeaseToken, LedgerRecord, Result, Submission, Ticket
from tests.support.jobs.queue import claimed, release, report

pytestmark = pytest.mark.quick


def prune(one_problem, clock) -> int:
    return queue.prune(before=clock.now() - timedelta(days=30), lanes=[one_problem.lane])


def test_a_finished_job_leaves_after_its_time_and_its_result_and_source_stay(one_problem, box_1, clock):
    receipt = one_problem.submit(key="k")
    report(claimed(box_1))
    clock.forward(days=31)

    assert prune(one_problem, clock) == 1
    assert not Job.objects.exists()
    assert not LeaseToken.objects.exists()
    assert not Ticket.objects.exists()
    result = Result.objects.get()
    assert (result.submission_id, result.attempt, result.verdict) == (receipt.submission, 1, "Accepted")
    assert Submission.objects.filter(id=receipt.submission).exists()
    assert list(LedgerRecord.objects.order_by("n").values_list("type", flat=True)) == ["submitted", "leased", "reported", "reclaimed"]


def test_a_job_finished_a_moment_inside_its_time_stays(one_problem, box_1, clock):
    one_problem.submit()
    report(claimed(box_1))
    clock.forward(days=30, seconds=-5)

    assert prune(one_problem, clock) == 0


def test_an_open_job_and_its_evidence_are_never_pruned(one_problem, box_1, clock):
    one_problem.submit()
    release(claimed(box_1))
    clock.forward(days=400)

    assert prune(one_problem, clock) == 0
    assert LeaseToken.objects.count() == 1


def test_the_finished_attempt_goes_and_the_open_one_of_the_same_submission_stays(one_problem, box_1, clock):
    receipt = one_problem.submit()
    report(claimed(box_1))
    clock.forward(days=31)
    again = one_problem.rejudge(receipt.submission)

    assert prune(one_problem, clock) == 1
    job = claimed(box_1)
    assert (job.row.id, job.row.attempt) == (again, 2)


def test_a_rejudge_after_pruning_goes_on_counting_attempts(one_problem, box_1, clock):
    receipt = one_problem.submit()
    report(claimed(box_1))
    clock.forward(days=31)
    prune(one_problem, clock)

    assert Job.objects.get(id=one_problem.rejudge(receipt.submission)).attempt == 2


def test_another_lane_is_left_alone(one_problem, box_1, clock):
    one_problem.submit(lane=one_problem.other_lane())
    report(claimed(box_1))
    clock.forward(days=31)

    assert prune(one_problem, clock) == 0
