"""The promises of a submit."""

import pytest
from django.db import connection

from judging import queue
from judging.errors import KeyReused, NotFound, SubmissionBusy
from judging.models import Job, Submission, SubmissionFile, Thread
from judging.queue import SourceFile
from runners.keys import new_id
from tests.support.jobs.queue import claimed, report

pytestmark = pytest.mark.quick


def test_a_retry_under_the_same_key_gets_the_first_receipt(one_problem):
    first = one_problem.submit(key="k", scope="participant:1")
    again = one_problem.submit(key="k", scope="participant:1")

    assert (again.submission, again.job, again.existing) == (first.submission, first.job, True)
    assert Job.objects.count() == 1


def test_the_answer_to_a_retry_waits_for_the_standby_as_the_first_one_did(one_problem):
    """Only a transaction that writes waits for it, so the retry locks the ticket that it repeats."""
    one_problem.submit(key="k")
    assert _locker() == "0"

    one_problem.submit(key="k")

    assert _locker() != "0"


def _locker() -> str:
    """The transaction that last locked the ticket; 0 when none has."""
    with connection.cursor() as cursor:
        cursor.execute("SELECT xmax::text FROM judging_ticket")
        return cursor.fetchone()[0]


def test_a_retry_after_it_was_judged_gets_the_old_receipt(one_problem, box_1):
    first = one_problem.submit(key="k")
    report(claimed(box_1))

    assert one_problem.submit(key="k").job == first.job


@pytest.mark.parametrize(
    "changed",
    [
        {"props": '{"language":"c"}'},
        {"files": (SourceFile("source", "b.py", new_id(), "00" * 32),)},
        {"urgent": True},
        {"only_if_idle": True},
        {"thread_key": "contestant:1"},
    ],
)
def test_another_content_under_a_used_key_is_refused_and_leaves_nothing(one_problem, changed):
    one_problem.submit(key="k")

    with pytest.raises(KeyReused):
        one_problem.submit(key="k", **changed)
    assert (Job.objects.count(), Submission.objects.count(), Thread.objects.count()) == (1, 1, 1)
    assert not SubmissionFile.objects.exists()


@pytest.mark.parametrize("other", [{"scope": "participant:2"}, {"organization": new_id()}])
def test_the_same_key_elsewhere_is_another_key(one_problem, other):
    first = one_problem.submit(key="k", scope="participant:1")

    assert one_problem.submit(**{"key": "k", "scope": "participant:1"} | other).job != first.job


def test_only_if_idle_is_refused_while_anything_of_the_thread_is_open(one_problem, box_1):
    one_problem.submit(thread_key="contestant:1")
    with pytest.raises(SubmissionBusy):
        one_problem.submit(thread_key="contestant:1", only_if_idle=True)
    report(claimed(box_1))

    assert one_problem.submit(thread_key="contestant:1", only_if_idle=True)


def test_a_coarse_thread_is_judged_in_order_one_at_a_time(one_problem, box_1, box_2):
    tries = [one_problem.submit(thread_key="contestant:1") for _ in range(3)]
    first = claimed(box_1)

    assert first.row.id == tries[0].job
    assert queue.claim(box_2) is queue.Nothing.WANT_OF_WORK
    report(first)
    assert claimed(box_2).row.id == tries[1].job


def test_an_urgent_rejudge_of_one_try_ends_no_other_try_of_its_contestant(one_problem, box_1):
    first, second, third = (one_problem.submit(thread_key="contestant:1") for _ in range(3))
    held = claimed(box_1)
    again = one_problem.rejudge(first.submission, urgent=True)
    urgent = one_problem.submit(thread_key="contestant:1", urgent=True)
    report(held)

    assert [report(claimed(box_1)).state for _ in range(4)] == ["completed"] * 4
    judged = Job.objects.order_by("finished_at").values_list("id", flat=True)
    assert list(judged) == [first.job, again, urgent.job, second.job, third.job]


def test_a_rejudge_of_an_unknown_submission_is_not_found(one_problem):
    with pytest.raises(NotFound):
        one_problem.rejudge(new_id())
