"""`backup` and `restore`."""

import json
import os
import zipfile
from contextlib import contextmanager, nullcontext

import psycopg
import pytest
from django.core.files.base import ContentFile
from django.core.files.storage import default_storage
from django.core.management import CommandError
from django.db import connection

from config.operations.backup import history, postgres, restore, stored
from config.operations.backup.archive import verified
from config.operations.doctor.storage import check_files
from contests.features.webhooks.sending import send_due
from contests.features.webhooks.upkeep import alerts_of_webhooks
from contests.models import Webhook
from judging import files, queue
from judging.alerts import incidents
from judging.alerts.checks.queue import REAPER
from judging.alerts.kinds import Alert
from judging.capacity.survey import Survey
from judging.files import presence, run_outputs, uploads
from judging.files.blobs import blob_name, local_path, remove_unless_referred_to, start_of
from judging.files.garbage import remove_unattached
from judging.models import Job, StoredFile, Submission, ToolchainArchive
from runners.models import Runner
from tests import factories
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.ledger import damage, equal, role_of_application
from tests.support.jobs.queue import report
from tests.support.runner import toolchains
from tests.support.servers.operating import run, store_in
from tests.support.servers.releases import new_database, rows, schema, using
from tests.support.services.webhooks import some_message

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def file(tmp_path):
    """The name for a backup of one judged submission."""
    factories.submission()
    report(factories.claimed(factories.box()))
    return tmp_path / "contest backup.zip"


@pytest.fixture
def elsewhere(settings, tmp_path):
    """Switches to an empty database, and to a storage that is not a folder."""

    @contextmanager
    def switched():
        store_in(settings, tmp_path / "new", "InMemoryStorage")
        with new_database() as name, using(name):
            yield

    return switched


def restored(file, *options):
    connection.close()
    return run("restore", file, *options)


def members(file):
    with zipfile.ZipFile(file) as archive:
        return {name: archive.read(name) for name in archive.namelist()}


def write(file, content):
    with zipfile.ZipFile(file, "w") as archive:
        for name, data in content.items():
            archive.writestr(name, data)


@pytest.mark.quick
def test_a_backup_by_the_sites_role_brings_back_every_row_and_file(file, elsewhere, monkeypatch):
    factories.UserFactory(first_name="Żółć\\.\n\\q\n", last_name="\nCREATE SCHEMA public;\n")
    job = Job.objects.get()
    run_outputs.keep(job.lane.problem_id, job.id, b"{}")
    rows_before, schema_before = rows(), schema()
    with role_of_application() as role, monkeypatch.context() as patch:
        patch.setitem(connection.settings_dict["OPTIONS"], "options", "-c role=" + role.strip('"').replace(" ", r"\ "))
        assert "2 files" in run("backup", file)
    assert file.stat().st_mode & 0o077 == 0

    with elsewhere():
        assert "equal" in restored(file)
        assert {row for row in rows() if row[0] != "judging_audit"} == rows_before
        assert schema() == schema_before
        assert run_outputs.read(job.lane.problem_id, job.id) == b"{}"
        assert default_storage.open(blob_name(StoredFile.objects.get().sha256)).read() == b"print(input())\n"
        factories.submission()
        first, second = Submission.objects.order_by("created_at")
        assert second.number > first.number
        equal()


def test_the_dump_keeps_the_value_of_a_sequence_that_was_used_once():
    with postgres.session() as database:
        # The values of the site's own sequences depend on earlier tests.
        database.execute("CREATE SEQUENCE used_once")
        try:
            database.execute("SELECT nextval('used_once')")
            with database.transaction():
                dump = b"".join(postgres.dump(database))
        finally:
            database.execute("DROP SEQUENCE used_once")

    assert b"SELECT pg_catalog.setval('public.used_once', 1);" in dump


def test_a_file_whose_removal_was_cut_short_is_not_missing(file, monkeypatch):
    def die(digests):
        remove_unless_referred_to(digests)
        raise SystemExit

    unused = factories.stored_file(b"unused")
    monkeypatch.setattr("judging.files.garbage.remove_unless_referred_to", die)
    with pytest.raises(SystemExit):
        remove_unattached(unused.id)

    run("backup", file)

    assert unused.sha256.encode() not in file.read_bytes()
    assert list(check_files()) == []


@pytest.mark.exhaustive
def test_files_that_come_and_go_during_a_backup_leave_it_consistent(file, elsewhere, monkeypatch):
    unused, listed = factories.stored_file(b"unused"), stored.blobs
    sources = iter([b"before the last snapshot", b"after it"])

    def list_while_the_site_works(database):
        found = listed(database)
        remove_unattached(unused.id)
        factories.submission(source=factories.stored_file(next(sources)))
        return found

    with monkeypatch.context() as patch:
        patch.setattr(stored, "blobs", list_while_the_site_works)
        run("backup", file)

    with elsewhere():
        assert "Every file matches" in restored(file)
        assert Submission.objects.count() == StoredFile.objects.count() == 2
        assert not default_storage.exists(blob_name(unused.sha256))


@pytest.mark.exhaustive
def test_a_new_site_that_has_raised_an_alert_is_still_empty(file, elsewhere):
    run("backup", file)
    with elsewhere():
        run("migrate")
        incidents.record([Alert(REAPER, "The reaper has stopped.", "Start it.")])

        assert "Every file matches" in restored(file)


@pytest.mark.exhaustive
def test_data_is_replaced_only_when_asked_and_not_under_a_running_site(file, elsewhere, monkeypatch):
    run("backup", file)
    with elsewhere():
        restored(file)
        factories.submission()
        with pytest.raises(CommandError, match="holds data"):
            restored(file)
        with psycopg.connect(**connection.get_connection_params()), monkeypatch.context() as patch:
            patch.setattr(restore, "DISCONNECT_SECONDS", 0)
            with pytest.raises(CommandError, match="is running"):
                restored(file, "--replace")
        assert Submission.objects.count() == 2

        restored(file, "--replace")

        assert Submission.objects.count() == 1


def test_behind_a_pooler_the_refusals_name_its_connections_and_the_variable_that_leads_past_it(file, settings, monkeypatch):
    run("backup", file)
    monkeypatch.setattr(restore, "DISCONNECT_SECONDS", 0)
    settings.DATABASE_LISTEN = direct = connection.get_connection_params()
    with psycopg.connect(**direct), pytest.raises(CommandError, match="A pooler keeps the connections"):
        restored(file, "--replace")

    with role_of_application() as role:
        settings.DATABASE_LISTEN = direct | {"options": "-c role=" + role.strip('"').replace(" ", r"\ ")}
        with pytest.raises(CommandError, match="connects to DATABASE_LISTEN_URL"):
            restored(file, "--replace")


def test_a_stray_file_in_the_storage_does_not_spoil_the_backup(file):
    job = Job.objects.get()
    output = run_outputs.name_of(job.lane.problem_id, job.id)
    for name in (output, f"{output}.bak"):
        default_storage.save(name, ContentFile(b"{}"))

    run("backup", file)

    with verified(file) as (_, manifest):
        assert set(manifest.files) == {output, blob_name(StoredFile.objects.get().sha256)}


def test_a_restored_file_is_closed_to_other_users():
    stored.put("ab/tests", ContentFile(b"secret"))

    assert local_path("ab/tests").stat().st_mode & 0o077 == 0


def test_the_names_of_uploads_outputs_and_backups_reach_the_disk(file, monkeypatch):
    job, synced = Job.objects.get(), set()
    monkeypatch.setattr(os, "fsync", lambda descriptor: synced.add(os.fstat(descriptor).st_ino))

    with uploads.Draft(most_bytes=10) as draft:
        draft.write(b"source")
        upload = local_path(blob_name(draft.keep(name="a.py").sha256))
    run_outputs.keep(job.lane.problem_id, job.id, b"{}")
    run("backup", file)

    output = local_path(run_outputs.name_of(job.lane.problem_id, job.id))
    assert {path.parent.stat().st_ino for path in (upload, output, file)} <= synced


@pytest.mark.each_user
def test_a_load_that_fails_or_is_interrupted_changes_nothing(elsewhere):
    def interrupted():
        yield b"CREATE TABLE half ();\n"
        raise InterruptedError

    with elsewhere(), postgres.session() as database:
        database.execute("CREATE TABLE kept ()")
        with pytest.raises(InterruptedError):
            postgres.load(database, interrupted())
        with pytest.raises(CommandError, match="division by zero"):
            postgres.load(database, [b"SELECT 1/0;\n" * 100_000])
        assert connection.introspection.table_names() == ["kept"]


@pytest.mark.each_user
def test_a_damaged_or_newer_backup_is_refused_before_any_change(file, elsewhere):
    run("backup", file)
    whole, source = members(file), f"files/{blob_name(StoredFile.objects.get().sha256)}"

    def manifest(**changes):
        return whole | {"manifest.json": json.dumps(json.loads(whole["manifest.json"]) | changes)}

    with elsewhere():
        for content, cause in [
            ({name: data for name, data in whole.items() if name != source}, source),
            (whole | {source: b"other"}, "does not match"),
            (whole | {"database.sql": whole["database.sql"][:5000]}, "does not match"),
            (whole | {"manifest.json": "[]"}, "not a backup"),
            (manifest(files={"../outside": ""}), "not the name of a stored file"),
            (manifest(format=3), "newer version"),
            (manifest(migrations=[["judging", "9999_future"]]), "newer version"),
        ]:
            write(file, content)
            with pytest.raises(CommandError, match=cause):
                restored(file)
        os.truncate(file, 1000)
        with pytest.raises(CommandError, match="is damaged"):
            restored(file)
        assert connection.introspection.table_names() == []
        assert default_storage.listdir("") == ([], [])


@pytest.mark.exhaustive
def test_lost_files_fail_both_commands_but_the_rest_is_saved(file, elsewhere):
    missing, damaged = sorted(blob_name(factories.stored_file(content).sha256) for content in (b"one", b"two"))
    default_storage.delete(missing)
    stored.put(damaged, ContentFile(b"other"))

    with pytest.raises(CommandError, match=f"{missing}\n{damaged}"):
        run("backup", file)

    assert history.last_backup_at() is None
    with elsewhere():
        with pytest.raises(CommandError, match=f"{missing}\n{damaged}"):
            restored(file)
        assert Submission.objects.count() == 1


@pytest.mark.exhaustive
@pytest.mark.parametrize("marker", [None, b"0123"])
def test_a_restore_writes_the_id_of_its_backup_but_replaces_no_other_sites(elsewhere, tmp_path, marker):
    files.store([b"1"], name="a.py", most_bytes=2)
    own = start_of(presence.MARKER)
    run("backup", tmp_path / "backup.zip")

    with elsewhere():
        if marker:
            default_storage.save(presence.MARKER, ContentFile(marker))
        with pytest.raises(CommandError, match="does not accept") if marker else nullcontext():
            restored(tmp_path / "backup.zip")
        assert start_of(presence.MARKER) == (marker or own)
        assert presence.why_away() == (marker and presence.FOREIGN)


def test_a_restore_that_fails_takes_back_only_the_files_that_it_added(file, elsewhere, monkeypatch):
    added = blob_name(StoredFile.objects.get().sha256)
    present = blob_name(factories.stored_file(b"there before").sha256)
    run("backup", file)
    monkeypatch.setattr(restore, "chunks", lambda _script: [b"SELECT 1/0;\n"])

    with elsewhere():
        stored.put(present, ContentFile(b"there before"))
        with pytest.raises(CommandError, match="division by zero"):
            restored(file)

        assert default_storage.exists(present)
        assert not default_storage.exists(added)


def test_a_restore_that_may_have_committed_keeps_its_files(file, elsewhere, monkeypatch):
    added = blob_name(StoredFile.objects.get().sha256)
    run("backup", file)
    cut_off = b"COMMIT; SELECT pg_terminate_backend(pg_backend_pid());\n"
    monkeypatch.setattr(restore, "chunks", lambda _script: [cut_off])

    with elsewhere():
        with pytest.raises(CommandError, match="Restore again"):
            restored(file)

        assert default_storage.exists(added)


def test_a_restore_fails_when_the_audit_diverges(file, elsewhere):
    damage("UPDATE judging_result SET verdict = 'Forged'")
    run("backup", file)

    with elsewhere(), pytest.raises(SystemExit, match="1"):
        restored(file)


def test_a_backup_neither_overwrites_a_file_nor_leaves_half_of_one(tmp_path, elsewhere):
    (tmp_path / "old.zip").touch()
    with elsewhere():
        for target, cause in [("old.zip", "exists"), ("unmounted/", "no folder"), ("", "no tables")]:
            with pytest.raises(CommandError, match=cause):
                run("backup", f"{tmp_path}/{target}")
    assert list(tmp_path.iterdir()) == [tmp_path / "old.zip"]


@pytest.mark.exhaustive
def test_a_restored_fleet_admits_with_its_token_and_forgets_its_old_members(file, elsewhere):
    fleet = Fleet.add(tags=["exam"])
    fleet.join()
    run("backup", file)

    with elsewhere():
        restored(file)
        Runner.objects.update(last_seen_at="2020-01-01T00:00Z")
        assert queue.forget_gone() == 0
        Runner.objects.exclude(fleet=None).update(member_due_at="2020-01-02T00:00Z")
        assert queue.forget_gone() == 1
        assert fleet.join().box.runner.tags == ["exam"]
        equal()


@pytest.mark.exhaustive
def test_daily_backups_share_one_copy_of_a_toolchain_which_a_restore_brings_back(file, elsewhere, settings, tmp_path):
    settings.DATA_DIR, content = tmp_path, toolchains.archive()
    (tmp_path / "python.tgz").write_bytes(content)
    run("toolchain", "add", "python3", "--x86_64", tmp_path / "python.tgz", "--release", "3.99")
    name = blob_name(ToolchainArchive.objects.get().file.sha256)
    run("backup", file)
    run("backup", "--daily")
    [daily] = (tmp_path / "backups").glob("*.zip")

    assert (f"files/{name}" in members(file), f"files/{name}" in members(daily)) == (True, False)
    with elsewhere():
        assert "lacks the archive" not in restored(daily)
        assert default_storage.open(name).read() == content
        default_storage.delete(name)
        assert "upload the same file" in restored(daily.rename(tmp_path / "alone.zip"), "--replace")


@pytest.mark.exhaustive
def test_a_restored_webhook_sends_nothing_and_says_so(file, elsewhere, monkeypatch):
    monkeypatch.setattr("contests.features.webhooks.sending.post_all", lambda *_: pytest.fail("It sent."))
    some_message(factories.ParticipantFactory())
    run("backup", file)

    with elsewhere():
        assert "Paused 1 webhook." in restored(file)
        assert send_due(Webhook.objects.get()) == 0
        [alert] = alerts_of_webhooks.find(Survey())
        assert "restored from a backup" in alert.words
    assert Webhook.objects.get().paused_because == ""


def test_a_webhook_is_paused_even_if_the_restore_ends_after_the_load(file, elsewhere):
    some_message(factories.ParticipantFactory())
    run("backup", file)

    with elsewhere():
        connection.close()
        restore.restore_backup(file, replace=False)
        assert Webhook.objects.get().paused_because == "restored"
