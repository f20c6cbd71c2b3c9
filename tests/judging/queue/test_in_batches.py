"""Operations on many submissions take a few statements for each batch, and miss no submission."""

import psycopg
import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from judging import queue
from judging.files.problem_versions import add_version
from judging.ledger.reasons import readable_data
from judging.models import Job, Lane, LedgerRecord, Submission
from judging.models.carried import WAS_HELD
from judging.queue import in_batches
from judging.queue.background.carry_over import carry_over_lane
from judging.queue.cancel import cancel_all
from judging.queue.exclude import include_all
from judging.rules.states import Priority, RecordType
from judging.transactions import one_transaction
from runners.keys import new_id
from tests import factories
from tests.support.jobs.ledger import equal
from tests.support.jobs.queue import OPERATOR


def count_again(author):
    ids = list(Submission.objects.filter(author=author).values_list("id", flat=True))
    return include_all(ids, by=OPERATOR, reason="The network was down.")


def withdraw(author):
    return queue.delete_work_of(authors=[author], by=OPERATOR, reason="The network was down.")


def erase(author):
    withdraw(author)
    return queue.erase_content(Submission.objects.filter(author=author), by=OPERATOR)


OPERATIONS = {count_again: RecordType.INCLUDED, withdraw: RecordType.WITHDRAWN, erase: RecordType.ERASED}


def author_of_late(problem, count, **fields):
    """Return a new author of so many late submissions. Each has a source of its own."""
    author = new_id()
    for number in range(count):
        source = factories.stored_file(f"{author} {number}".encode())
        files = (queue.SourceFile("source", "main.py", source.id, source.sha256),)
        problem.submit(author=author, late=True, files=files, **fields)
    return author


def jobs_of(author):
    return list(Job.objects.filter(submission__author=author).values_list("id", flat=True))


def cancel(author):
    return len(cancel_all(jobs_of(author), by=OPERATOR, reason="Over"))


def prioritise(author):
    return queue.prioritise_all(jobs_of(author), Priority.URGENT, by=OPERATOR, reason="A final")


def amend(author):
    submissions = Submission.objects.filter(author=author)
    queue.amend({row.id: '{"language":"c"}' for row in submissions}, reason="Another default")
    return submissions.filter(props='{"language":"c"}').count()


def give_new_version(author):
    lane = Lane.objects.get()
    with one_transaction():
        version = add_version(lane.problem_id, package=None)
    carry_over_lane(lane.id, reason=WAS_HELD)
    return Job.objects.filter(submission__author=author, version=version).count()


@pytest.mark.parametrize("operation", [*OPERATIONS, cancel, prioritise, amend, give_new_version])
def test_eight_submissions_take_as_many_statements_as_two(one_problem, operation, monkeypatch):
    # A busy machine would otherwise need several transactions to remove the sources.
    monkeypatch.setattr("judging.files.blobs.LOCKED_SECONDS", 60)
    costs = []
    for count in (2, 8):
        author = author_of_late(one_problem, count)
        with CaptureQueriesContext(connection) as statements:
            assert operation(author) == count
        costs.append(len(statements))

    assert costs[1] <= costs[0]
    equal()


@pytest.mark.parametrize("operation", OPERATIONS)
def test_each_submission_of_a_shared_thread_gets_one_record(one_problem, operation, monkeypatch):
    monkeypatch.setattr(in_batches, "SHARED_BATCH_SIZE", 2)
    author = author_of_late(one_problem, 5, thread_key="shared")

    assert [operation(author), operation(author)] == [5, 0]

    records = LedgerRecord.objects.filter(type=OPERATIONS[operation])
    assert sorted(record.job for record in records) == sorted(Submission.objects.values_list("id", flat=True))
    reasons = {readable_data(record)["reason"] for record in LedgerRecord.objects.filter(data__salted=True)}
    assert reasons == {"The network was down."}
    equal()


def test_threads_that_new_submissions_may_need_are_locked_a_few_at_a_time(one_problem):
    shared = author_of_late(one_problem, 6, thread_key="shared")
    alone = author_of_late(one_problem, 6)

    def sizes(author):
        return list(in_batches.in_batches(Submission.objects.filter(author=author), len))

    assert (sizes(shared), sizes(alone)) == ([5, 1], [6])


def test_a_submission_whose_thread_is_locked_follows_by_itself(one_problem):
    author_of_late(one_problem, 3)
    busy, *free = Submission.objects.order_by("id")
    batches = in_batches.in_batches(Submission.objects.all(), list)

    with psycopg.connect(**connection.get_connection_params()) as other:
        other.execute("SELECT FROM judging_thread WHERE id = %s FOR NO KEY UPDATE", [busy.thread_id])
        assert next(batches) == [submission.id for submission in free]

    assert list(batches) == [[busy.id]]
