"""An operator's word on what goes first."""

import pytest

from judging import queue
from judging.errors import JobStateWrong
from judging.queue.exclude import include, include_all
from judging.rules.states import Priority
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import OPERATOR, claimed, report


@pytest.mark.quick
def test_a_job_moved_to_another_class_goes_by_it_at_once(one_problem, box_1):
    first, second = one_problem.submit(), one_problem.submit()
    queue.prioritise(first.job, Priority.JURY, by=OPERATOR, reason="not now")

    assert [claimed(box_1).row.id for _ in range(2)] == [second.job, first.job]


def test_a_finished_job_has_no_class_to_change(one_problem, box_1):
    receipt = one_problem.submit()
    report(claimed(box_1))

    with pytest.raises(JobStateWrong):
        queue.prioritise(receipt.job, Priority.URGENT, by=OPERATOR, reason="late")


def include_as_batch(submission, **signed):
    include_all([submission], **signed)


@pytest.mark.parametrize("count", [include, include_as_batch])
def test_a_late_submission_that_counts_goes_before_newer_ones(one_problem, box_1, count):
    still_late = one_problem.submit(late=True)
    in_its_way, counted = (one_problem.submit(late=True, thread_key="team") for _ in range(2))
    newer = one_problem.submit()

    count(counted.submission, by=OPERATOR, reason="The network was down.")

    for receipt in (in_its_way, counted, newer, still_late):
        job = claimed(box_1)
        assert job.row.id == receipt.job
        report(job)
    equal()


def test_a_counted_submission_keeps_its_place_when_a_rejudge_is_cancelled(one_problem, box_1):
    one_problem.submit(late=True)
    counted = one_problem.submit(late=True)
    rejudge = queue.rejudge(counted.submission, by=OPERATOR, reason="By mistake")
    include(counted.submission, by=OPERATOR, reason="The network was down.")

    queue.cancel(rejudge, by=OPERATOR, note="It was a mistake.")

    row = claimed(box_1).row
    assert (row.submission, row.priority) == (counted.submission, Priority.CONTEST)
    equal()
