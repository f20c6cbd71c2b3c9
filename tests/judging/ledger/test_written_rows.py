"""The rows and records in the database are exactly what the rules in Python make of each move."""

from datetime import UTC, datetime
from uuid import UUID

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from judging import queue
from judging.ledger.records import Record, row_digest
from judging.ledger.replay.replay import sealed_otherwise
from judging.models import Job, LedgerRecord, Thread
from judging.queue import ClaimedJob, Report
from judging.rules.job import JobRow, Move
from judging.rules.limits import Head, head_of
from judging.rules.states import JobState, RecordType
from judging.rules.transitions import apply
from tests.support.jobs.ledger import equal, past_the_triggers
from tests.support.jobs.queue import claimed, release, report, token_of

pytestmark = pytest.mark.django_db(transaction=True)

BEGIN, END = datetime.fromisoformat("1970-01-01"), datetime.fromisoformat("9999-12-31")
MOMENTS = st.datetimes(BEGIN, END, timezones=st.just(UTC))
TEXTS = st.text(st.characters(exclude_characters="\0", exclude_categories=["Cs"]))


def told(job) -> list[Record]:
    """The records of a job's thread, in order."""
    fields = ("thread", "n", "at", "v", "type", "job", "actor", "data", "after", "hash")
    thread = Job.objects.values_list("thread_id").get(id=job)
    rows = LedgerRecord.objects.filter(thread=thread[0]).order_by("n").values_list(*fields)
    return [Record._make([*row[:8], bytes(row[8]), bytes(row[9])]) for row in rows]


def by_the_rules(records: list[Record]) -> None:
    """Each record's digest and hash are what the rules in Python make of the records before it."""
    rows: dict[UUID, JobRow] = {}
    tail = b""
    for record in records:
        before = rows.get(record.job)
        row = rows[record.job] = apply(before, Move(RecordType(record.type), record.job, record.at, record.data, record.n))
        if record.after != row_digest(row, record.v):
            pytest.fail(f"{record.type}, record {record.n}: {sealed_otherwise(record, before, row)}")
        assert record.hash == record.chained(tail), f"{record.type}, record {record.n}"
        tail = record.hash
    [thread] = Thread.objects.filter(id=records[0].thread)
    head = head_of(rows.values())
    assert (thread.n, bytes(thread.tail), thread.last_at) == (records[-1].n, tail, records[-1].at)
    assert (thread.head, thread.head_priority, thread.head_created_at, thread.head_place, thread.running) == vars_of(head)
    assert thread.claimable == head.claimable


def vars_of(head: Head) -> tuple[object, ...]:
    """A head's values as its thread's columns hold them."""
    return (head.job, head.priority, head.created_at, head.place, head.running)


NUMBERS = st.integers(0, 32767)
QUEUED = st.fixed_dictionaries(
    dict.fromkeys(("priority", "releases", "refunds", "timeout"), NUMBERS)
    | dict.fromkeys(("urgent", "admitted", "marked"), st.booleans())
    | {"attempt": st.integers(1, 32767), "created_at": MOMENTS, "outside_id": st.none() | TEXTS.map(lambda text: text[:200])}
    | {"place": st.integers(0, 2**63 - 1), "reason": st.none() | TEXTS, "closed_at_seq": st.none() | NUMBERS}
)
"""Possible columns of a waiting job, besides its deliveries."""


def row_of_job(job: UUID) -> JobRow:
    """The row as the table holds it now."""
    found = Job.objects.get(id=job)
    values = {name: found.serializable_value(name) for name in JobRow._fields}
    return JobRow(**values | {"state": JobState(found.state)})


@pytest.mark.exhaustive
@settings(max_examples=40, derandomize=True, suppress_health_check=[HealthCheck.function_scoped_fixture, HealthCheck.too_slow])
@given(QUEUED, st.tuples(st.integers(0, 9), st.integers(1, 9), st.integers(0, 9)))
def test_whatever_a_job_holds_its_lease_and_its_report_are_written_by_the_rules(one_problem, box_1, columns, counts):
    receipt, (handed, left, lost) = one_problem.submit(), counts
    columns |= {"deliveries": handed, "cap": handed + left, "fence": handed + lost}
    edits = ", ".join(f"{name} = %s" for name in columns)
    with past_the_triggers() as cursor:
        cursor.execute(f"UPDATE judging_job SET {edits} WHERE id = %s", [*columns.values(), receipt.job])
    before = row_of_job(receipt.job)

    job = claimed(box_1)
    held = row_of_job(receipt.job)
    report(job)

    leased, reported = told(receipt.job)[-2:]
    for record, was, left_behind in ((leased, before, held), (reported, held, row_of_job(receipt.job))):
        row = apply(was, Move(RecordType(record.type), record.job, record.at, record.data, record.n))
        assert (row, row_digest(row, record.v)) == (left_behind, record.after), record.type
    assert leased.hash == leased.chained(told(receipt.job)[-3].hash)
    assert reported.hash == reported.chained(leased.hash)


def test_a_lease_is_written_by_the_rules(one_problem, box_1):
    one_problem.submit()
    row = claimed(box_1, lease_seconds=77.5).row

    by_the_rules(told(row.id))
    assert row.granted == 77
    assert (row.state, row.runner, row.deliveries, row.fence, row.heard, row.channel) == ("running", box_1, 1, 1, False, False)


def test_a_lease_on_the_channel_is_written_by_the_rules(one_problem, box_1):
    one_problem.submit()
    job = queue.claim_on_channel(box_1)
    assert isinstance(job, ClaimedJob)

    by_the_rules(told(job.row.id))
    assert job.row.channel


def test_a_lease_of_a_job_that_came_back_is_written_by_the_rules(one_problem, box_1, box_2):
    one_problem.submit()
    odd = Report(infrastructure_failure=True, failure_reason='the checker said "né\\"\n\t\x07\x7f\u2028 😀')
    report(claimed(box_1), odd)
    release(claimed(box_2))
    row = claimed(box_1).row

    by_the_rules(told(row.id))
    assert (row.deliveries, row.fence, row.reason) == (2, 3, None)


def test_a_lease_leaves_the_next_in_its_thread_at_the_head(one_problem, box_1):
    first = one_problem.submit()
    one_problem.rejudge(first.submission)
    urgent = one_problem.rejudge(first.submission, urgent=True)
    row = claimed(box_1).row
    ordinary = one_problem.rejudge(first.submission)

    assert row.id == urgent
    by_the_rules(told(row.id))
    assert Thread.objects.get(id=row.thread).head == ordinary


def test_what_a_claim_answers_is_what_the_table_holds(one_problem, box_1):
    one_problem.submit()
    row = claimed(box_1).row

    found = Job.objects.get(id=row.id)
    assert row == JobRow(**{name: found.serializable_value(name) for name in JobRow._fields})


def test_a_report_is_written_by_the_rules(one_problem, box_1):
    one_problem.submit()
    job = claimed(box_1)
    report(job, Report(verdict='Accepted "\\ né\x07 😀', score=1e22, max_score=-0.0, runner_version="v\x7f", extra='{"a":1}', props="{}"))

    by_the_rules(told(job.row.id))
    equal()


def test_a_report_on_the_channel_is_written_by_the_rules(one_problem, box_1):
    one_problem.submit()
    job = queue.claim_on_channel(box_1)
    assert isinstance(job, ClaimedJob)
    queue.start(job.row.id, token=token_of(job))
    report(job, Report(verdict="Accepted", failure_reason="x" * 9000))

    by_the_rules(told(job.row.id))
    equal()


def test_a_report_leaves_the_next_in_its_thread_claimable(one_problem, box_1):
    first = one_problem.submit()
    job = claimed(box_1)
    again = one_problem.rejudge(first.submission)
    report(job)

    by_the_rules(told(job.row.id))
    assert claimed(box_1).row.id == again
    equal()


def test_a_report_has_the_same_record_version_with_and_without_files(one_problem, box_1):
    for files in ((), (("log", None),)):
        one_problem.submit()
        report(claimed(box_1), Report(verdict="Accepted", files=files))

    assert set(LedgerRecord.objects.filter(type__in=["leased", "reported"]).values_list("v", flat=True)) == {2}
