"""The ledger has the jury's reasons, and a judge's own settings, only as salted digests."""

import hashlib
import json

import pytest
from django.core.management import CommandError, call_command
from django.db import connection

from contests.audited import TABLES
from contests.models import ManualVerdict
from contests.visibility.access import Role
from judging import queue
from judging.ledger.covered import CONFIGURATION
from judging.models import Job, Lane, LedgerRecord
from judging.queue.exclude import exclude, include
from tests import factories
from tests.support.jobs.ledger import damage
from tests.support.pages.reading import words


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


def test_no_reason_about_a_submission_is_in_the_ledger_and_operators_still_read_them(cup):
    cup.at("running")
    sent, deleted = cup.judged(cup.ravens, "Accepted"), cup.sent(cup.otters)
    first = Job.objects.get(submission=sent)

    exclude(sent.id, by="user:1", reason="Ada copied")
    include(sent.id, by="user:1", reason="Ada did not")
    exclude(sent.id, by="user:1", reason="Ada copied")
    queue.void(first.id, by="user:1", reason="Ada broke out")
    queue.rejudge(sent.id, by="user:1", reason="Ada complained")
    queue.delete_submission(deleted.id, by="user:1", reason="Ada sent it")

    records = LedgerRecord.objects.filter(data__salted=True)
    assert "Ada " not in str(list(LedgerRecord.objects.values_list("data")))
    assert [record.v for record in records] == [3] * 7
    jury = cup.browser(Role.JURY)
    assert "Ada broke out" in words(jury.get(f"/admin/judging/job/{first.id}/change/"))
    assert "Ada did not" in words(jury.get(f"/admin/judging/ledgerrecord/{records[1].id}/change/"))
    call_command("audit")

    damage("UPDATE judging_ledgerreason SET text = 'Ben copied'")
    damage("UPDATE judging_submission SET excluded_reason = 'Ben copied' WHERE id = %s", sent.id)
    with pytest.raises((CommandError, SystemExit)):
        call_command("audit")


def test_the_reason_for_cancelling_a_job_is_not_in_the_ledger_and_operators_still_read_it(cup):
    cup.at("running")
    job = Job.objects.get(submission=cup.sent(cup.otters))
    jury = factories.logged_in(factories.UserFactory(superuser=True))

    assert jury.post(f"/admin/judging/job/{job.id}/cancel/", {"reason": "Ada copied"}).status_code < 400

    assert Job.objects.get(id=job.id).state == "cancelled"
    assert "Ada " not in str(list(LedgerRecord.objects.values_list("data")))
    assert "Ada copied" in words(jury.get(f"/admin/judging/job/{job.id}/change/"))
    call_command("audit")
