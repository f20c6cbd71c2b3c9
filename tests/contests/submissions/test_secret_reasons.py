"""The ledger has the jury's reason for a verdict, and a judge's own settings, only as salted digests."""

import hashlib
import json

from django.db import connection

from contests.audited import TABLES
from contests.models import ManualVerdict
from judging.ledger.covered import CONFIGURATION
from judging.models import Lane, LedgerRecord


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


def test_a_judge_s_own_settings_are_recorded_and_audited_as_a_digest_that_only_they_change(cup):
    lane = Lane.objects.first()

    def recorded(config):
        Lane.objects.filter(id=lane.id).update(config=config)
        connection.check_constraints()
        record = LedgerRecord.objects.filter(thread=lane.id, data__table="configuration").latest("n")
        assert CONFIGURATION.read(lane.id) == record.data["now"]
        assert "piano" not in str(record.data)
        return json.loads(record.data["now"]["config"])

    first = recorded('{"word":"piano","scaleToPoints":true}')
    second = recorded('{"word":"piano","limits":{"timeMs":2000}}')

    assert first == {"rest": first["rest"], "scaleToPoints": True}
    assert second == {"rest": first["rest"], "limits": {"timeMs": 2000}}
    assert recorded('{"word":"piano\\u0000"}')["rest"] != first["rest"]
    assert recorded("piano").keys() == {"rest"}
    assert recorded('{"limits":{"timeMs":1000}}') == {"limits": {"timeMs": 1000}}
