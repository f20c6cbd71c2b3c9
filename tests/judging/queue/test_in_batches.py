"""Operations on many submissions take a few statements for each batch, and miss no submission."""

import psycopg
import pytest
from django.db import connection
from django.test.utils import CaptureQueriesContext

from judging import queue
from judging.ledger.reasons import readable_data
from judging.models import LedgerRecord, Submission
from judging.queue import in_batches
from judging.queue.exclude import include_all
from judging.rules.states import RecordType
from runners.keys import new_id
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
    """Return a new author of so many late submissions. They have no files, which are removed one by one."""
    author = new_id()
    for _ in range(count):
        problem.submit(author=author, late=True, files=(), **fields)
    return author


@pytest.mark.parametrize("operation", OPERATIONS)
def test_eight_submissions_take_as_many_statements_as_two(one_problem, operation):
    costs = []
    for count in (2, 8):
        author = author_of_late(one_problem, count)
        with CaptureQueriesContext(connection) as statements:
            assert operation(author) == count
        costs.append(len(statements))

    assert costs[0] == costs[1]
    equal()


@pytest.mark.parametrize("operation", OPERATIONS)
def test_each_submission_of_a_shared_thread_gets_one_record(one_problem, operation, monkeypatch):
    monkeypatch.setattr(in_batches, "BATCH_SIZE", 2)
    author = author_of_late(one_problem, 5, thread_key="shared")

    assert [operation(author), operation(author)] == [5, 0]

    records = LedgerRecord.objects.filter(type=OPERATIONS[operation])
    assert sorted(record.job for record in records) == sorted(Submission.objects.values_list("id", flat=True))
    reasons = {readable_data(record)["reason"] for record in LedgerRecord.objects.filter(data__salted=True)}
    assert reasons == {"The network was down."}
    equal()


def test_a_submission_whose_thread_is_locked_follows_by_itself(one_problem):
    author_of_late(one_problem, 3)
    busy, *free = Submission.objects.order_by("id")
    batches = in_batches.in_batches(Submission.objects.all(), list)

    with psycopg.connect(**connection.get_connection_params()) as other:
        other.execute("SELECT FROM judging_thread WHERE id = %s FOR NO KEY UPDATE", [busy.thread_id])
        assert next(batches) == [submission.id for submission in free]

    assert list(batches) == [[busy.id]]
