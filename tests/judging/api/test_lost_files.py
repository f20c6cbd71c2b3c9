"""A lost file of a submission ends its job at once."""

from types import SimpleNamespace

import pytest

from contests.models import Assignment
from contests.submissions.sources import Source, store_sources
from contests.submissions.submit import submit
from judging import files
from judging.errors import SubmissionLimit
from judging.files import blob_name
from judging.health.current_alerts import current_alerts
from judging.ledger.audit import audit
from judging.ledger.replay.thread_rules import require_actor
from judging.models import AuditResult, Delivery, Job, LedgerRecord
from judging.queue import lost_files
from judging.queue.report import give_up
from judging.rules.job import Illegal
from judging.rules.states import RecordType
from tests import factories
from tests.support.protocol import refused

DAMAGES = {
    "deleted": lambda path: path.unlink(),
    "changed": lambda path: path.write_bytes(path.read_bytes().upper()),
    "cut": lambda path: path.write_bytes(b""),
    "replaced by a folder": lambda path: (path.unlink(), path.mkdir()),
}


@pytest.fixture
def work(transactional_db):
    package = files.store([b"PK package"], name="package.zip", most_bytes=100)
    return factories.work(package=package)


def fetch(api, job):
    return api.get(f"runner/files/{job['files'][0]['fileId']}")


def path_of(storage, job):
    return storage / blob_name(job["files"][0]["sha256"])


@pytest.mark.parametrize("damage", DAMAGES)
def test_the_server_gives_the_job_up_and_blames_no_runner(api, work, storage, damage):
    factories.submission(work)
    behind = factories.submission(work, source=factories.stored_file(b"print(2)"))
    job = api.claim()
    DAMAGES[damage](path_of(storage, job))

    refused(fetch(api, job), 404, "not_found")

    assert Job.objects.get(id=job["jobId"]).state == "failed"
    assert list(Delivery.objects.values_list("failure", flat=True)) == [""]
    following = api.claim()
    assert (following["jobId"], fetch(api, following).body) == (str(behind.job), b"print(2)")
    assert audit().result == AuditResult.EQUAL


def test_an_alert_names_the_file_and_offers_to_judge_again(api, work, storage):
    factories.submission(work)
    job = api.claim()
    path_of(storage, job).unlink()
    fetch(api, job)

    [alert] = [alert for alert in current_alerts() if alert.kind.name == "given-up"]

    assert alert.red
    assert blob_name(job["files"][0]["sha256"]) in alert.cause
    assert job["files"][0]["sha256"] not in Job.objects.get().reason
    operator = factories.logged_in(factories.UserFactory(superuser=True))
    assert operator.post(str(alert.dialog), {"reason": "restored"}).status_code == 302


def test_no_lost_file_uses_a_try(api, work, storage):
    team = factories.ParticipantFactory()
    part = factories.RoundFactory(activity=team.activity)
    problem = Assignment.objects.create(round=part, problem=work.problem, lane=work.lane, slug="A", position=1, submission_limit=1)

    def send(text):
        sources = store_sources([Source("a.py", text)], team=team.id)
        submit(team, problem, files=sources, props='{"language":"python3"}', key=None)

    for text in (b"print(1)", b"print(2)"):
        send(text)
        job = api.claim()
        path_of(storage, job).unlink()
        fetch(api, job)

    send(b"print(3)")
    with pytest.raises(SubmissionLimit):
        send(b"print(4)")


def test_the_ledger_names_the_system_and_still_accepts_the_runner_of_an_old_export(api, work, storage, monkeypatch):
    def lose_a_file(text):
        factories.submission(work, source=factories.stored_file(text))
        job = api.claim()
        path_of(storage, job).unlink()
        fetch(api, job)
        return LedgerRecord.objects.get(job=job["jobId"], type="reported")

    assert lose_a_file(b"print(1)").actor == "system"
    as_before = f"runner:{api.box.id}"
    monkeypatch.setattr(lost_files, "give_up", lambda *given, actor, **named: give_up(*given, actor=as_before, **named))
    assert lose_a_file(b"print(2)").actor == as_before
    assert audit().result == AuditResult.EQUAL


@pytest.mark.parametrize("data", [{"judged": True}, {"judged": True, "unjudgeable": True}, {"judged": False}])
def test_the_system_can_report_nothing_else(data):
    record = SimpleNamespace(type="reported", actor="system", data=data)

    with pytest.raises(Illegal, match="who does not hold it"):
        require_actor(record, RecordType.REPORTED, None)


@pytest.mark.parametrize("damage", DAMAGES)
def test_sending_a_file_again_repairs_it(transactional_db, storage, damage):
    row = files.store([b"print(1)"], name="a.py", most_bytes=10)
    DAMAGES[damage](storage / blob_name(row.sha256))

    files.store([b"print(1)"], name="a.py", most_bytes=10)

    assert (storage / blob_name(row.sha256)).read_bytes() == b"print(1)"
