"""A job whose file is missing or damaged waits aside, until the file is back or an operator gives the job up."""

from pathlib import Path
from types import SimpleNamespace
from uuid import UUID

import pytest

from contests.models import Assignment
from contests.submissions.sources import Source, store_sources
from contests.submissions.submit import submit
from judging import files
from judging.alerts.current import current_alerts
from judging.alerts.watch import check_storage
from judging.errors import SubmissionLimit
from judging.files import blob_name
from judging.files.presence import this_server
from judging.ledger.audit import audit
from judging.ledger.replay.thread_rules import require_actor
from judging.models import AuditResult, Job, LeaseToken, LedgerRecord
from judging.queue.missing_files import give_up_missing
from judging.rules.job import Illegal
from judging.rules.states import RecordType
from tests import factories
from tests.support.jobs.protocol import refused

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


def is_idle(api):
    return api.post("runner/jobs/claim", {}).status_code == 204


def red_alerts():
    return [alert for alert in current_alerts() if alert.red and alert.kind.name != "reaper"]


@pytest.mark.parametrize("damage", DAMAGES)
def test_the_job_waits_aside_uses_no_lease_and_goes_on_by_itself(api, work, storage, damage):
    factories.submission(work, source=factories.stored_file(b"print(1)"))
    behind = factories.submission(work, source=factories.stored_file(b"print(2)"))
    job = api.claim()
    DAMAGES[damage](path_of(storage, job))

    refused(fetch(api, job), 404, "not_found")

    assert Job.objects.values_list("state", "deliveries").get(id=job["jobId"]) == ("queued", 0)
    assert list(LeaseToken.objects.values_list("failure", flat=True)) == [""]
    following = api.claim()
    assert (following["jobId"], fetch(api, following).body) == (str(behind.job), b"print(2)")
    check_storage()
    assert is_idle(api)

    files.store([b"print(1)"], name="a.py", most_bytes=10)
    check_storage()

    assert fetch(api, api.claim()).body == b"print(1)"
    assert audit().result == AuditResult.EQUAL


def test_the_server_that_misses_a_package_sets_the_job_aside_before_any_report(api, work, storage):
    factories.submission(work)
    job = api.claim()
    (storage / blob_name(job["packageSha256"])).unlink()

    assert api.get(f"runner/files/{job['packageFileId']}").status_code == 503

    assert Job.objects.values_list("state", "deliveries").get() == ("queued", 0)


@pytest.mark.parametrize("large_bytes", [0, 100])
@pytest.mark.parametrize("damage", ["deleted", "changed"])
def test_a_failure_that_the_package_explains_is_not_counted(api, work, storage, monkeypatch, *, damage, large_bytes):
    monkeypatch.setattr(files.blobs, "LARGE_BYTES", large_bytes)
    factories.submission(work)
    job = api.claim()
    DAMAGES[damage](storage / blob_name(job["packageSha256"]))

    said = {"leaseToken": job["leaseToken"], "infrastructureFailure": True, "failureReason": "no package"}
    assert api.post(f"runner/jobs/{job['jobId']}/report", said).status_code == 200

    assert Job.objects.values_list("state", "deliveries").get() == ("queued", 0)
    assert blob_name(job["packageSha256"]) in red_alerts()[0].cause


def test_another_server_resumes_a_job_only_after_the_one_that_missed_the_file_has_gone(api, work, storage, settings, clock):
    factories.submission(work, source=factories.stored_file(b"print(1)"))
    job = api.claim()
    path_of(storage, job).unlink()
    fetch(api, job)
    clock.forward(seconds=50)
    check_storage()

    settings.DATA_DIR = Path("/srv/second")
    path_of(storage, job).write_bytes(b"print(1)")
    clock.forward(seconds=50)
    check_storage()
    assert is_idle(api)

    clock.forward(seconds=11)
    check_storage()
    assert api.claim()["jobId"] == job["jobId"]


def test_one_alert_names_server_and_file_and_offers_to_give_up_what_the_operator_has_seen(api, work, storage):
    def lose(text):
        factories.submission(work, source=factories.stored_file(text))
        job = api.claim()
        path_of(storage, job).unlink()
        fetch(api, job)
        return job

    first, _ = lose(b"print(1)"), lose(b"print(2)")
    [alert] = red_alerts()
    assert alert.headline == "2 jobs waiting for a missing or damaged file."
    assert this_server() in alert.cause
    assert blob_name(first["files"][0]["sha256"]) in alert.cause

    operator = factories.logged_in(factories.UserFactory(superuser=True))
    seen = operator.get(str(alert.dialog)).context["form"].initial["seen"]
    later = lose(b"print(3)")
    assert operator.post(str(alert.dialog), {"seen": seen}).status_code == 302

    assert str(Job.objects.exclude(state="failed").get().id) == later["jobId"]
    assert LedgerRecord.objects.filter(job=first["jobId"]).latest("n").actor.startswith("user:")
    assert [alert.headline for alert in red_alerts()] == ["1 job waiting for a missing or damaged file."]
    assert audit().result == AuditResult.EQUAL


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
        give_up_missing([UUID(job["jobId"])], by="user:1")

    send(b"print(3)")
    with pytest.raises(SubmissionLimit):
        send(b"print(4)")


def test_the_ledger_accepts_a_job_that_the_server_of_an_earlier_release_gave_up():
    record = SimpleNamespace(type="reported", actor="system", data={"judged": False, "unjudgeable": True})

    assert require_actor(record, RecordType.REPORTED, None) is None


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


def test_a_missing_file_concerns_only_the_lanes_whose_jobs_wait(api, work, storage):
    factories.submission(work, source=factories.stored_file(b"print(1)"))
    job = api.claim()
    path_of(storage, job).unlink()
    fetch(api, job)

    assert [alert.concerns for alert in red_alerts()] == [{work.lane.id}]
