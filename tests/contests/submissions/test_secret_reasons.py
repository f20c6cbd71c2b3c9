"""The ledger has the jury's reason for a verdict only as a salted digest."""

import hashlib

from django.db import connection

from contests.audited import TABLES
from contests.models import ManualVerdict
from judging.models import LedgerRecord


def test_the_reason_of_a_verdict_by_hand_is_recorded_and_audited_as_its_digest(cup):
    cup.at("running")
    sent = cup.sent(cup.ravens)
    fields = {"verdict": "Wrong answer", "score": 0, "by": "user:1", "at": cup.activity.created_at}

    row = ManualVerdict.objects.create(activity=cup.activity, submission_id=sent.id, reason="Copied from Ada", **fields)
    connection.check_constraints()

    row.refresh_from_db()
    record = LedgerRecord.objects.get(job=row.id)
    [table] = [table for table in TABLES if table.name == "manual_verdict"]
    assert (record.v, record.data["now"]["reason"]) == (2, hashlib.sha256(f"{row.salts['reason']}Copied from Ada".encode()).hexdigest())
    assert table.read(row.id) == record.data["now"]
