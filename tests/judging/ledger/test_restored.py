"""A dump keeps the transaction numbers of its old cluster. They must not decide what an audit on the new cluster has seen."""

from contextlib import closing

import pytest
from django.db import DatabaseError, connection, transaction

from judging import queue
from judging.ledger.audit import Scope, audit
from judging.ledger.audit.results import newest_mark, proof_of, shown
from judging.models import Audit, AuditScope, Submission
from judging.queue.exclude import exclude
from tests.support.jobs.ledger import damage

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.quick]


def next_transaction():
    with connection.cursor() as cursor:
        cursor.execute("SELECT pg_current_xact_id()::text::bigint")
        return cursor.fetchone()[0]


def restore_with(number):
    damage("UPDATE judging_ledgerrecord SET xid = %s::text::xid8", number)


def judge(one_problem, box):
    one_problem.submit()
    row = queue.claim(box).row
    queue.report(row.id, queue.Report(verdict="Accepted"), token=row.token, runner=box)


@pytest.mark.gate
@pytest.mark.parametrize("lead", [10**9, 100, -100], ids=["new cluster behind", "new cluster overtakes", "new cluster ahead"])
def test_an_audit_has_seen_the_restored_records_and_no_later_one(one_problem, box_1, lead):
    judge(one_problem, box_1)
    restore_with(next_transaction() + lead)
    audit()
    for _ in range(101):
        next_transaction()

    assert proof_of([one_problem.lane]) is not None
    assert not shown().behind
    assert audit(Scope(AuditScope.RECENT, since=newest_mark())).threads == 0

    judge(one_problem, box_1)

    assert proof_of([one_problem.lane]) is None
    assert shown().behind
    assert audit(Scope(AuditScope.RECENT, since=newest_mark())).threads == 1


def test_a_restored_audit_proves_nothing_even_where_the_server_has_the_same_name(one_problem, box_1):
    """All servers have the empty name for a role that cannot call the control functions."""
    judge(one_problem, box_1)
    audit()
    ahead = next_transaction() + 10**9
    Audit.objects.update(snapshot=f"{ahead}:{ahead}:")
    judge(one_problem, box_1)

    assert proof_of([one_problem.lane]) is None
    assert newest_mark() is None
    assert shown().behind


def test_an_audit_of_an_earlier_release_still_counts_on_its_server(one_problem, box_1):
    judge(one_problem, box_1)
    audit()
    Audit.objects.update(xid=None)

    assert proof_of([one_problem.lane]) == newest_mark() == Audit.objects.get()


def test_a_restored_record_with_the_number_of_this_transaction_does_not_excuse_a_change(one_problem):
    one_problem.submit()
    exclude(Submission.objects.get().id, by="user:1", reason="copied")
    with closing(connection.connect_beside_pool()) as restoring:
        restoring.execute("BEGIN; SET LOCAL session_replication_role = replica; SELECT pg_current_xact_id()")

        @transaction.atomic
        def include_without_record():
            restoring.execute(f"UPDATE judging_ledgerrecord SET xid = '{next_transaction()}'; COMMIT")
            Submission.objects.update(excluded_at=None, excluded_reason="")

        with pytest.raises(DatabaseError, match="changes without a ledger record"):
            include_without_record()
