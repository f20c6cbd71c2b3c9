"""A lost file of a submission ends its job at once. A storage that is away ends none."""

import pytest

from config import folders
from config.doctor.storage import check_storage
from contests.models import Assignment
from contests.submissions.sources import Source, store_sources
from contests.submissions.submit import submit
from judging import files, queue
from judging.errors import StorageUnavailable, SubmissionLimit
from judging.files import blob_name, presence
from judging.files.uploads import draft_file
from judging.health.current_alerts import current_alerts
from judging.ledger.audit import audit
from judging.models import AuditResult, Delivery, Job, StoredFile
from tests import factories
from tests.support.operating import store_in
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


@pytest.mark.parametrize("leaves_mount_point", [True, False])
def test_a_folder_that_is_away_is_waited_out(api, api_2, work, storage, leaves_mount_point):
    factories.submission(work)
    waiting = factories.submission(work)
    job = api.claim()
    elsewhere = storage.rename(storage.with_name("elsewhere"))
    if leaves_mount_point:
        storage.mkdir()

    refused(fetch(api, job), 503, "storage.busy")
    assert api_2.post("runner/jobs/claim", {}).status_code == 204
    assert queue.claim_on_channel(Job.objects.get(id=job["jobId"]).runner_id) is queue.Nothing.PASSED_BY
    refused(api.upload(), 503, "storage.unavailable")
    assert [alert.cause for alert in current_alerts() if alert.kind.name == "storage"] == [presence.AWAY]

    elsewhere.replace(storage)
    assert fetch(api, job).status_code == 200
    assert api_2.claim()["jobId"] == str(waiting.job)


def test_a_server_that_starts_without_its_folder_writes_nothing_there(work, storage, monkeypatch):
    storage.rename(storage.with_name("elsewhere"))
    monkeypatch.setattr(presence, "_used", set())

    with pytest.raises(StorageUnavailable):
        files.store([b"new"], name="a.py", most_bytes=10)

    assert not storage.exists()


def test_after_the_loss_of_all_files_the_site_goes_on_once_it_is_told(api, work, storage):
    factories.submission(work)
    job = api.claim()
    storage.rename(storage.with_name("lost"))
    (storage / "incoming").mkdir(parents=True)

    refused(fetch(api, job), 503, "storage.busy")
    files.store([b"new"], name="a.py", most_bytes=10)

    refused(fetch(api, job), 404, "not_found")
    assert StoredFile.objects.filter(name="a.py").exists()


def test_the_doctor_tells_the_remedy_for_a_folder_that_is_away(work, storage, settings):
    settings.DATA_DIR = storage.parent
    storage.rename(storage.with_name("elsewhere"))

    assert [finding.hint for finding in check_storage()] == [presence.AWAY]
    assert not storage.exists()


def test_a_demo_takes_files_after_its_reset(settings, tmp_path, monkeypatch):
    store_in(settings, tmp_path / "demo" / "files")
    draft_file().close()
    monkeypatch.setattr(presence, "_used", set())

    folders.reset_demo(tmp_path / "demo")

    assert not (tmp_path / "demo" / "files").exists()
    assert not presence.is_folder_away()
