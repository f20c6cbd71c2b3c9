"""A deleted submission stays deleted, even if a runner holds its job."""

import pytest

from judging import queue
from judging.errors import LeaseStale, NotFound
from judging.models import Job, Result
from judging.queue import delete as delete_module
from runners.keys import new_id
from tests.support.jobs.queue import OPERATOR, claimed, renew, report, stored

pytestmark = pytest.mark.quick


def delete(submission, **fields):
    return queue.delete_submission(submission, by=OPERATOR, reason="withdrawn", **fields)


def test_a_waiting_job_of_a_deleted_submission_is_cancelled(one_problem, box_1):
    receipt = one_problem.submit()
    assert delete(receipt.submission)

    job = stored(receipt.job)
    assert (job.state, job.reason, job.was_deleted) == ("cancelled", "deleted", True)
    assert queue.claim(box_1) is queue.Nothing.WANT_OF_WORK


def test_the_holder_of_a_deleted_submissions_job_can_write_nothing_more(one_problem, box_1):
    receipt = one_problem.submit()
    job = claimed(box_1)
    delete(receipt.submission)

    for act in (lambda: renew(job), lambda: report(job), lambda: queue.release(job.row.id, token=job.row.token, runner=box_1)):
        with pytest.raises(LeaseStale):
            act()
    with pytest.raises(LeaseStale):
        queue.attach(job.row.id, token=job.row.token, runner=box_1, file=None, name="log")
    assert not Result.objects.exists()


def test_a_deleted_submission_is_not_judged_again(one_problem):
    receipt = one_problem.submit()
    delete(receipt.submission)

    with pytest.raises(NotFound):
        one_problem.rejudge(receipt.submission)


def test_deleting_twice_is_deleting_once(one_problem):
    receipt = one_problem.submit()

    assert [delete(receipt.submission), delete(receipt.submission)] == [True, False]
    with pytest.raises(NotFound):
        delete(new_id())


def test_another_submission_of_the_same_thread_is_clean(one_problem, box_1):
    first = one_problem.submit(thread_key="contestant:1")
    claimed(box_1)
    delete(first.submission)
    second = one_problem.submit(thread_key="contestant:1")

    assert not stored(second.job).was_deleted
    assert report(claimed(box_1)).state == "completed"


def test_a_submission_sent_after_a_wide_delete_is_not_deleted(one_problem):
    author = new_id()
    for _ in range(3):
        one_problem.submit(author=author)
    one_problem.submit(author=new_id())

    assert queue.delete_work_of(authors=[author], by=OPERATOR, reason="left") == 3
    assert queue.delete_work_of(authors=[author], by=OPERATOR, reason="left") == 0
    late = one_problem.submit(author=author)
    assert Job.objects.filter(state="queued").count() == 2
    assert stored(late.job).state == "queued"


def test_what_arrives_during_a_wide_delete_is_deleted_too(one_problem, monkeypatch):
    author = new_id()
    one_problem.submit(author=author)
    real = delete_module.in_batches

    def one_more_arrives(*arguments):
        yield from real(*arguments)
        one_problem.submit(author=author)

    monkeypatch.setattr(delete_module, "in_batches", one_more_arrives)

    assert queue.delete_work_of(authors=[author], by=OPERATOR, reason="left") == 2
    assert not Job.objects.filter(state="queued").exists()


def test_a_retry_after_the_delete_gets_the_old_receipt_unless_the_keys_were_forgotten(one_problem):
    first = one_problem.submit(key="k")
    delete(first.submission)
    assert one_problem.submit(key="k").submission == first.submission

    second = one_problem.submit(key="l")
    delete(second.submission, forget_keys=True)
    assert one_problem.submit(key="l").submission != second.submission
