"""A submission's content, author and time, and if it counts: the ledger seals them, and every audit compares them."""

import pytest
from django.core.management import call_command
from django.db import DatabaseError

from judging import queue
from judging.errors import NotFound
from judging.ledger.audit import audit
from judging.ledger.reasons import readable_data
from judging.models import LedgerRecord, Submission, Ticket
from judging.queue import SourceFile
from judging.queue.exclude import ExclusionUnchanged, exclude, include
from runners.keys import new_id
from tests.factories import stored_file
from tests.support.jobs.ledger import altered, another, columns_of, damage, diverged, equal
from tests.support.jobs.queue import claimed

pytestmark = pytest.mark.quick


@pytest.fixture
def sent(one_problem):
    """A participant's submission, with a file and an idempotency key."""
    file = stored_file()
    sources = (SourceFile("source", "main.py", file.id, file.sha256),)
    return one_problem.submit(author=new_id(), organization=new_id(), files=sources, props='{"a":1}', key="k", scope="s")


NOT_COVERED = {"judging_ticket.id", "judging_submissionfile.id", "judging_submissionfile.position"}


@pytest.mark.gate
def test_every_column_of_what_was_sent_is_compared(sent, subtests):
    tables = ("judging_submission", "judging_ticket", "judging_submissionfile")
    columns = [(table, column) for table in tables for column in columns_of(table) if f"{table}.{column}" not in NOT_COVERED]
    for table, column in [*columns, ("judging_storedfile", "sha256")]:
        with subtests.test(f"{table}.{column}"), altered(table, column, another(table, column), "true"):
            named = [str(divergence) for divergence in audit().divergences]
            assert any(str(sent.submission) in words for words in named), named
    equal()


def test_an_audit_names_the_author_that_was_replaced(sent):
    submission = Submission.objects.get()
    with altered("judging_submission", "author", another("judging_submission", "author"), "true") as (_, now):
        difference = diverged().difference

    assert (difference.column, difference.logged, difference.found) == ("submission.author", str(submission.author), str(now))


def test_an_exclusion_and_its_end_are_on_record_with_who_and_why(sent, capsys):
    exclude(sent.submission, by="user:7", reason="copied")
    excluded = Submission.objects.get()
    equal()
    include(sent.submission, by="user:8", reason="it was the other one")
    equal()

    records = LedgerRecord.objects.filter(job=sent.submission).order_by("n")
    told = [(record.type, record.actor, readable_data(record)["reason"]) for record in records]
    assert told == [("excluded", "user:7", "copied"), ("included", "user:8", "it was the other one")]
    assert (excluded.excluded_at, excluded.excluded_reason) == (records[0].at, "copied")
    call_command("audit", "--explain", str(sent.submission))
    assert "user:7: The submission was taken out of the count. Reason given: copied" in capsys.readouterr().out


def test_an_exclusion_without_its_record_is_named(sent):
    with pytest.raises(DatabaseError, match="changes without a ledger record"):
        Submission.objects.update(excluded_at="2026-03-01T09:00Z")
    damage("UPDATE judging_submission SET excluded_at = '2026-03-01T09:00Z'")

    assert diverged().difference.column == "submission.excluded_at"


def test_only_what_changes_something_is_recorded(sent):
    with pytest.raises(ExclusionUnchanged):
        include(sent.submission, by="user:7", reason="x")
    exclude(sent.submission, by="user:7", reason="x")
    with pytest.raises(ExclusionUnchanged):
        exclude(sent.submission, by="user:7", reason="x")
    queue.delete_submission(sent.submission, by="user:7", reason="x")
    for change in (exclude, include):
        with pytest.raises(NotFound):
            change(sent.submission, by="user:7", reason="x")

    assert list(LedgerRecord.objects.order_by("n").values_list("type", flat=True)) == [
        "submitted",
        "excluded",
        "withdrawn",
        "delete_marked",
    ]
    equal()


@pytest.mark.parametrize("forget_keys", [False, True])
def test_a_withdrawal_is_on_record_though_nothing_was_open(sent, box_1, forget_keys):
    queue.cancel(claimed(box_1).row.id, by="user:1", reason="x")
    queue.delete_submission(sent.submission, by="user:7", reason="asked for it", forget_keys=forget_keys)

    record = LedgerRecord.objects.latest("n")
    assert (record.type, record.actor, readable_data(record)["reason"]) == ("withdrawn", "user:7", "asked for it")
    assert Ticket.objects.exists() is not forget_keys
    equal()


def test_a_ticket_goes_with_its_job(sent, one_problem, box_1, clock):
    queue.cancel(claimed(box_1).row.id, by="user:1", reason="x")
    clock.forward(days=1)
    queue.prune(before=clock.now(), lanes=[one_problem.lane])

    assert not Ticket.objects.exists()
    equal()
