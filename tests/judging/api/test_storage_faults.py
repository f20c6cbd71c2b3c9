"""A folder and a bucket get the same faults. Only a storage that is away stops the work, and no fault ends a job."""

import errno
import io
import shutil
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager
from pathlib import Path
from unittest.mock import Mock

import pytest
from django.core.files.storage import FileSystemStorage
from django.core.management import CommandError
from django.db import connections

from config.launcher import folders
from config.operations.doctor.storage import check_storage
from config.shared.database import database_now
from contests.admin.submissions.waiting import why
from contests.importing.problems import State, drop
from contests.problems.statements import contents
from contests.visibility.access import Role
from judging import files, queue
from judging.alerts.checks.servers import STORAGE, of_servers
from judging.alerts.watch import check_storage as periodic_check
from judging.alerts.watch import note_alerts
from judging.api.errors import refusal_of
from judging.capacity.survey import Survey
from judging.errors import StorageUnavailable
from judging.files import blob_name, presence, run_outputs
from judging.files.presence import FOREIGN, MARKER, UNMARKED, UNREADABLE, why_away
from judging.models import Incident, Job, StorageMarker, StoredFile, present_version
from judging.transactions import joint_transaction
from tests import factories
from tests.support.problems import dropping
from tests.support.scenes.runs import FETCH
from tests.support.servers.operating import run, store_in
from tests.support.services.bucket import serving_bucket

FORBIDDEN, MISSING, BROKEN = 403, 404, 500


class Folder:
    """The storage of this process. `path` has its files."""

    def __init__(self, path, monkeypatch):
        self.path = path
        self.refuse = lambda name: None
        self.touches = []
        opened = FileSystemStorage._open

        def open_or_fail(storage, name, mode):
            self.touches.append(name)
            if status := self.refuse(name):
                code = {FORBIDDEN: errno.EPERM, MISSING: errno.ENOENT, BROKEN: errno.ESTALE}[status]
                raise OSError(code, "refused")
            return opened(storage, name, mode)

        monkeypatch.setattr(FileSystemStorage, "_open", open_or_fail)


class Bucket:
    def __init__(self, path, server):
        self.path = path
        self.refuse = lambda name: None
        self.touches = server.requests
        server.refuse = lambda method, key: self.refuse(key)


@pytest.fixture(params=["folder", "bucket"])
def place(request, storage, settings, monkeypatch, transactional_db):
    settings.DATA_DIR = storage.parent
    if request.param == "folder":
        yield Folder(storage, monkeypatch)
        return
    pytest.importorskip("storages")
    monkeypatch.setattr("botocore.retries.standard.ExponentialBackoff.delay_amount", lambda *_: 0)
    with serving_bucket(storage) as server:
        settings.STORAGES = settings.STORAGES | {"default": server.storage}
        yield Bucket(storage, server)


only_a_folder = pytest.mark.parametrize("place", ["folder"], indirect=True)


def store(content):
    return files.store([content], name="a.py", most_bytes=100)


def restart():
    presence._known = presence.Known()


def causes():
    return [alert.cause for alert in of_servers.find(Survey()) if alert.kind is STORAGE]


@contextmanager
def another_storage(place):
    """Put an empty storage in the place of the site's."""
    aside = place.path.with_name("aside")
    place.path.mkdir(exist_ok=True)
    place.path.rename(aside)
    place.path.mkdir()
    yield
    shutil.rmtree(place.path, ignore_errors=True)
    aside.rename(place.path)


@contextmanager
def refusing(place, refuse):
    place.refuse = refuse
    yield
    place.refuse = lambda name: None


def name_of(content):
    return blob_name(StoredFile.objects.filter(size_bytes=len(content)).first().sha256)


PACKAGE, SENT, WAITING = b"PK package", b"print(1)", b"print(22)"


def lose(place, _stack):
    (place.path / name_of(SENT)).unlink()


def damage(place, _stack):
    (place.path / name_of(SENT)).write_bytes(SENT.upper())


def forbid_sent(place, stack):
    sent = name_of(SENT)
    stack.enter_context(refusing(place, lambda name: name == sent and FORBIDDEN))


def forbid_marker(place, stack):
    stack.enter_context(refusing(place, lambda name: name == MARKER and FORBIDDEN))


def drop_marker(place, stack):
    marker = place.path / MARKER
    stack.callback(marker.write_bytes, marker.read_bytes())
    marker.unlink()


def take_away(place, stack):
    stack.enter_context(another_storage(place))


def mark_as_foreign(place, stack):
    if (place.path / MARKER).exists():
        drop_marker(place, stack)
    (place.path / MARKER).write_text("0123\n")


def answer_all(status):
    return lambda place, stack: stack.enter_context(refusing(place, lambda name: status))


def leave_drafts(place, _stack):
    (place.path / "incoming").mkdir()


# The answer to the download of a submitted file, the state of its job, and whether claims and uploads go on.
WORKS = ("200", "running", True)
ASIDE = ("404 not_found", "queued", True)
UNACCEPTED = ("200", "running", False)
AWAY = ("503 storage.busy", "running", False)
FAULTS = {
    # name: the faults, what happens, and the alert's cause
    "one file lost": ([lose], ASIDE, None),
    "one file damaged": ([damage], ASIDE, None),
    "one file unreadable": ([forbid_sent], ASIDE, None),
    "the marker unreadable": ([forbid_marker], UNACCEPTED, UNREADABLE),
    "only the marker lost": ([drop_marker], UNACCEPTED, UNMARKED),
    "only the marker foreign": ([mark_as_foreign], UNACCEPTED, FOREIGN),
    "everything away": ([take_away], AWAY, UNMARKED),
    "everything answers 403": ([answer_all(FORBIDDEN)], AWAY, UNREADABLE),
    "everything answers 404": ([answer_all(MISSING)], AWAY, UNMARKED),
    "everything answers 500": ([answer_all(BROKEN)], AWAY, UNREADABLE),
    "a second server with its own storage": ([take_away, leave_drafts], AWAY, UNMARKED),
    "the storage of another site": ([take_away, mark_as_foreign], AWAY, FOREIGN),
}


def download(api, file):
    answer = api.get(f"runner/files/{file}")
    return "200" if answer.status_code == 200 else f"{answer.status_code} {answer.json()['code']}"


def listing(place):
    return sorted(place.path.rglob("*"))


@only_a_folder
def test_a_new_process_whose_check_times_out_keeps_the_servers_alert(place, monkeypatch):
    store(SENT)
    with another_storage(place):
        note_alerts()
        restart()
        monkeypatch.setattr(presence, "in_time", Mock(side_effect=TimeoutError))

        assert causes() == [UNMARKED]


@pytest.mark.parametrize("name", FAULTS)
def test_what_a_fault_does_to_jobs_uploads_and_the_alert(place, api, api_2, name):
    faults, (answer, state, goes_on), cause = FAULTS[name]
    work = factories.work(package=store(PACKAGE))
    for content in (SENT, WAITING):
        factories.submission(work, source=store(content))
    job = api.claim()
    sent = job["files"][0]["fileId"]

    with ExitStack() as stack:
        for fault in faults:
            fault(place, stack)
        before = listing(place)

        assert download(api, sent) == answer
        assert Job.objects.get(id=job["jobId"]).state == state
        periodic_check()
        place.touches.clear()
        assert api_2.post("runner/jobs/claim", {}).status_code == (200 if goes_on else 204)
        assert place.touches == []
        assert api.upload().status_code == (201 if goes_on else 503)
        assert api.get("health").status_code == (200 if goes_on else 503)
        assert causes() == ([cause] if cause else [])
        assert bool(list(check_storage())) == (not goes_on)
        if not goes_on:
            assert download(api, job["packageFileId"]) == answer
            assert "hands out no job" in why(Job.objects.get(state="queued"), now=database_now()).cause
            assert queue.claim_on_channel(api_2.box.id) is queue.Nothing.PASSED_BY
            assert listing(place) == before

    periodic_check()
    assert causes() == []
    if not goes_on:
        assert download(api, sent) == "200"
        api_2.claim()
    store(SENT)
    assert (place.path / name_of(SENT)).read_bytes() == SENT


def test_on_a_new_site_only_the_server_of_the_first_file_has_the_storage(place):
    second = place.path.with_name("second")
    with another_storage(place):
        assert files.storage_trouble(within=30) is None
        shutil.copytree(place.path, second)
    store(PACKAGE)
    restart()

    with another_storage(place):
        shutil.copytree(second, place.path, dirs_exist_ok=True)
        for content in (SENT, PACKAGE):
            with pytest.raises(StorageUnavailable, match="nothing was stored"):
                store(content)
            periodic_check()
        assert causes() == [UNMARKED]
    assert causes() == []


@pytest.mark.parametrize("has_checked", [False, True])
def test_an_upload_that_began_before_the_first_file_of_another_server_is_refused(place, has_checked):
    with files.Draft(most_bytes=100) as draft:
        draft.write(SENT)
        with another_storage(place):
            store(PACKAGE)
        restart()
        if has_checked:
            assert why_away()

        with pytest.raises(StorageUnavailable):
            draft.keep(name="a.py")

    assert StoredFile.objects.count() == 1


@only_a_folder
def test_a_problem_whose_package_is_lost_can_be_dropped_again_in_another_zip(place):
    contest, content = factories.RoundFactory().activity, dropping.problem("Sum")

    def drop_zip(files):
        [outcome] = drop(contest, io.BytesIO(dropping.archive(files)), name="sum.zip", after_start=True)
        assert outcome.task, outcome.reason
        return outcome

    first = drop_zip(content)
    reordered = dict(reversed(content.items()))
    assert drop_zip(reordered).state is State.UNCHANGED
    (place.path / blob_name(present_version(first.task).package.sha256)).unlink()

    again = drop_zip(reordered)

    assert (place.path / blob_name(present_version(again.task).package.sha256)).exists()


def test_first_files_that_come_together_agree_on_one_id(place):
    start = threading.Barrier(4)

    def send(number):
        start.wait()
        store(b"%d" % number)
        connections.close_all()

    with ThreadPoolExecutor(4) as threads:
        list(threads.map(send, range(4)))

    assert (place.path / MARKER).read_text().strip() == StorageMarker.objects.get().text


def test_a_new_site_never_takes_the_storage_of_another(place):
    place.path.mkdir()
    (place.path / MARKER).write_text("0123\n")

    with pytest.raises(StorageUnavailable):
        store(PACKAGE)

    assert causes() == [FOREIGN]
    assert (place.path / MARKER).read_text() == "0123\n"


def test_a_first_file_that_is_rolled_back_leaves_a_storage_that_works(place):
    with pytest.raises(ZeroDivisionError), joint_transaction():
        store(PACKAGE).size_bytes / 0
    assert not StorageMarker.objects.exists()

    store(SENT)

    assert (place.path / MARKER).read_text().strip() == StorageMarker.objects.get().text


def test_on_an_upgrade_only_the_first_server_that_finds_a_file_gets_the_marker(place):
    lost, kept = factories.stored_file(b"lost"), factories.stored_file(b"kept")
    (place.path / blob_name(lost.sha256)).unlink()
    with another_storage(place):
        assert why_away() == UNMARKED
        assert not StorageMarker.objects.exists()

    assert why_away() is None
    assert (place.path / MARKER).read_text().strip() == StorageMarker.objects.get().text

    (place.path / MARKER).unlink()
    assert (place.path / blob_name(kept.sha256)).exists()
    assert why_away() == UNMARKED


def test_a_full_bucket_is_an_alert_until_it_takes_a_file_again(storage, settings, transactional_db):
    pytest.importorskip("storages")
    settings.DATA_DIR = storage.parent
    with serving_bucket(storage) as server:
        settings.STORAGES = settings.STORAGES | {"default": server.storage}
        store(PACKAGE)
        server.refuse = lambda method, key: method == "PUT" and FORBIDDEN
        with pytest.raises(StorageUnavailable):
            store(SENT)
        assert "quota" in causes()[0]

        server.refuse = lambda method, key: None

        assert causes() == []


def test_a_storage_that_is_too_full_for_its_marker_stops_no_claim(place, api, monkeypatch):
    def full(*_):
        raise OSError(errno.ENOSPC, "No space left on device")

    factories.submission()
    monkeypatch.setattr(presence, "overwrite", full)

    periodic_check()

    assert not StorageMarker.objects.exists()
    api.claim()


def test_a_slow_storage_stops_no_claim(place, api):
    factories.submission(factories.work(package=store(PACKAGE)))
    answer = threading.Event()
    place.refuse = lambda name: answer.wait(30) and None
    try:
        assert "is slow" in files.storage_trouble(within=0.05)
        api.claim()
    finally:
        answer.set()


def test_adopting_says_what_is_lacking_asks_and_makes_a_new_id(place, api, monkeypatch):
    factories.submission(source=store(SENT))
    job = api.claim()
    old_id = StorageMarker.objects.get().text
    shutil.rmtree(place.path)
    assert download(api, job["files"][0]["fileId"]) == "503 storage.busy"
    monkeypatch.setattr("builtins.input", lambda _: "")
    with pytest.raises(CommandError, match="Nothing was changed"):
        run("adopt_storage")
    assert not place.path.exists()

    monkeypatch.setattr("builtins.input", lambda _: "yes")
    said = run("adopt_storage")

    assert name_of(SENT) in said
    assert "1 job will wait" in said
    assert StorageMarker.objects.get().text != old_id
    assert download(api, job["files"][0]["fileId"]) == "404 not_found"
    assert api.upload().status_code == 201
    assert causes() == []


@only_a_folder
def test_an_empty_folder_is_not_made_again_while_the_alert_stands(place):
    store(PACKAGE)
    shutil.rmtree(place.path)
    periodic_check()

    assert files.storage_trouble(within=30)
    assert not place.path.exists()


@only_a_folder
def test_another_server_of_the_machine_shows_the_alert_and_does_not_end_it(place, settings):
    store(PACKAGE)
    own, settings.DATA_DIR = settings.DATA_DIR, Path("/srv/second")
    with another_storage(place):
        periodic_check()

    settings.DATA_DIR = own
    periodic_check()
    note_alerts()

    assert causes() == [UNMARKED]
    assert "(/srv/second), and it hands out no job" in Incident.objects.get(cause=UNMARKED).words


@only_a_folder
def test_without_periodic_work_a_claim_notices_that_the_storage_is_back(place, api, monkeypatch):
    factories.submission()
    with another_storage(place):
        assert why_away()
    assert api.post("runner/jobs/claim", {}).status_code == 204

    monkeypatch.setattr(presence, "monotonic", lambda: time.monotonic() + presence.OUTDATED_SECONDS)

    api.claim()


def test_a_server_without_the_storage_calls_nothing_missing_or_removed(place):
    row = store(PACKAGE)
    job = (row.id, row.id)
    run_outputs.keep(*job, b"{}")
    acts = [
        lambda: run_outputs.read(*job),
        lambda: run_outputs.keep(*job, b"[]"),
        lambda: run_outputs.remove(*job),
        lambda: files.remove_unattached(row.id),
    ]

    with another_storage(place):
        for act in acts:
            with pytest.raises(StorageUnavailable):
                act()
        assert listing(place) == []

    assert run_outputs.read(*job) == b"{}"
    assert StoredFile.objects.get() == row


@pytest.mark.parametrize("fault", [take_away, answer_all(BROKEN)], ids=["away", "failing"])
def test_a_team_gets_503_from_a_server_that_has_not_read_the_package_yet(place, cup, fault):
    cup.at("running")
    team = cup.browser(Role.TEAM)
    program = {"code": "print(17)", "problem": "A", "language": "python3", "key": "k"}
    contents._contents.cache_clear()

    with ExitStack() as stack:
        fault(place, stack)
        sent = team.post("/contests/cup/submit", program, headers=FETCH)
        page = team.get("/contests/cup/problems/A")

    assert (sent.status_code, sent["X-Not-Stored"], page.status_code) == (503, "1", 503)
    assert refusal_of(FileNotFoundError()).status == 500


def test_the_reset_of_a_demo_removes_its_marker(transactional_db, settings, tmp_path):
    store_in(settings, tmp_path / "demo" / "files")
    presence.adopt_storage()

    folders.reset_demo(tmp_path / "demo")

    assert not (tmp_path / "demo" / "files").exists()
