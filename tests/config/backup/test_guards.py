"""A backup holds no login, fills no disk, and leaves nothing behind."""

import io
import json
import os
import time
import zipfile
from importlib import import_module
from pathlib import Path

import pytest
from django.apps import apps
from django.contrib.admin.models import LogEntry
from django.contrib.auth.models import Group
from django.contrib.sessions.models import Session
from django.core.files.uploadedfile import SimpleUploadedFile, TemporaryUploadedFile
from django.core.management import CommandError
from django.utils import timezone

from config.admin_site import first_administrator
from config.operations import disk
from config.operations.backup import daily, handover, leftovers, postgres, room
from config.operations.server.refused import refused_answer
from config.shared import scratch_folders
from judging.errors import PayloadTooLarge
from judging.management.output_file import output_file
from tests import factories
from tests.support.pages.reading import words
from tests.support.servers.operating import run

pytestmark = pytest.mark.quick

PAGE = "/admin/backups/"
PASSWORD = "chalk and blackboard"
NAME = "assize-20200101T000000Z.zip"


@pytest.fixture
def leave_room(monkeypatch):
    """Lets every disk report so many bytes beyond what the site keeps for itself."""

    def report(size):
        monkeypatch.setattr(disk, "free_bytes", lambda _folder: disk.NEARLY_FULL_BYTES + size)

    return report


@pytest.fixture
def administrator(db, client):
    """An account with that role, logged in at `client`."""
    account = factories.UserFactory(username="head", password=PASSWORD, is_staff=True)
    account.groups.add(Group.objects.get(name="administrator"))
    client.force_login(account)
    return account


def files_in(folder):
    return {path for path in folder.rglob("*") if path.is_file()}


def left_yesterday(file):
    file.parent.mkdir(exist_ok=True)
    file.touch()
    yesterday = time.time() - 86_400
    for path in (file, file.parent):
        os.utime(path, (yesterday, yesterday))
    return file


def backup_stating(*, dump, file):
    """Return a backup with wrong digests, so that reading it gives another refusal than its size."""
    manifest = {
        "format": 1,
        "made_at": "2020-01-01T00:00:00Z",
        "schema": "public",
        "migrations": [],
        "database": "",
        "files": {"ab/cd": ""},
    }
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("database.sql", bytes(dump))
        archive.writestr("files/ab/cd", bytes(file))
        archive.writestr("manifest.json", json.dumps(manifest))
    return content.getvalue()


def test_the_dump_has_the_tables_of_sessions_and_tokens_without_their_rows(db):
    with postgres.session() as database, database.transaction():
        dump = b"".join(postgres.dump(database))

    assert b"COPY public.auth_user " in dump
    assert b"CREATE TABLE public.django_session " in dump
    assert b"COPY public.django_session " not in dump
    assert b"CREATE TABLE public.judging_apitoken " in dump
    assert b"COPY public.judging_apitoken " not in dump
    assert b"CREATE TABLE public.judging_keptanswer " in dump
    assert b"COPY public.judging_keptanswer " not in dump


def test_the_upgrade_ends_only_operators_sessions_even_with_another_key(administrator, settings):
    team = factories.logged_in(factories.UserFactory()).session.session_key
    factories.logged_in(factories.UserFactory(is_staff=True))
    Session.objects.create(pk="damaged", session_data=".abcd:", expire_date=timezone.now())
    settings.SECRET_KEY = "not the site's"

    import_module("contests.migrations.0044_end_operators_sessions").end_sessions(apps, None)

    assert set(Session.objects.values_list("pk", flat=True)) == {team, "damaged"}


def test_the_role_administrator_downloads_and_that_is_on_record(administrator, client):
    (daily.prepare_folder() / NAME).write_bytes(b"a backup")

    assert client.post(PAGE, {"backup": NAME, "password": PASSWORD}).getvalue() == b"a backup"

    entry = LogEntry.objects.get(user=administrator)
    assert entry.change_message == f"Downloaded the backup {NAME}."
    assert "head downloaded a backup" in words(client.get(PAGE, HTTP_HX_TARGET="div#last-backup"))


def test_the_administrator_of_one_organizer_gets_no_backup(administrator, client):
    factories.OperatorFactory(user=administrator, organization=factories.OrganizationFactory())

    assert client.post(PAGE, {"backup": "new", "password": PASSWORD}).status_code == 403


def test_no_way_of_backing_up_begins_without_room(administrator, client, leave_room, tmp_path):
    factories.UserFactory()
    leave_room(1000)

    for target in (tmp_path, "--daily"):
        with pytest.raises(CommandError, match="No backup was written: it needs about"):
            run("backup", target)
    page = client.post(PAGE, {"backup": "new", "password": PASSWORD})

    assert "No backup was written: it needs about" in words(page)
    assert files_in(tmp_path) == set()
    assert not LogEntry.objects.exists()


@pytest.mark.gate
def test_the_estimate_counts_each_stored_content_once(transactional_db, leave_room, tmp_path):
    for _ in range(2):
        factories.stored_file(bytes(4 * disk.MIB))
    with postgres.session() as database:
        tables = postgres.table_bytes(database)

    leave_room(tables + disk.MIB)
    with pytest.raises(CommandError, match="it needs about"):
        run("backup", tmp_path)
    leave_room(tables + 7 * disk.MIB)
    assert "Wrote" in run("backup", tmp_path)


def test_a_backup_stops_when_something_else_has_taken_its_room(leave_room, tmp_path):
    content = room.while_it_lasts(tmp_path, [b"first", bytes(disk.MIB)])
    leave_room(2 * disk.MIB)
    assert next(content) == b"first"

    leave_room(0)

    with pytest.raises(CommandError, match="nearly full"):
        next(content)


@pytest.mark.django_db
@pytest.mark.parametrize(("spare", "refusal"), [(3499, "does not fit"), (3500, "is damaged")])
def test_a_restore_compares_sizes_first(client, settings, leave_room, spare, refusal):
    settings.EMBEDDED = True
    file = settings.DATA_DIR / NAME
    backup = backup_stating(dump=1000, file=500)
    file.write_bytes(backup)
    page = first_administrator.new_link().replace("/?", "/restore/?")
    leave_room(spare)

    with pytest.raises(CommandError, match=refusal):
        run("restore", file)
    assert refusal in words(client.post(page, {"file": SimpleUploadedFile(NAME, backup)}))
    assert not handover.is_waiting()


@pytest.mark.parametrize("kind", [b"text/html", b"application/problem+json"])
def test_too_large_a_form_gives_a_browser_a_page_and_a_program_a_document(kind):
    scope = {"path": "/admin/setup/restore/", "headers": [(b"accept", kind)]}

    answer = refused_answer(scope, PayloadTooLarge(handover.TOO_LARGE))

    assert answer.status == 413
    assert dict(answer.headers)[b"content-type"].startswith(kind)
    assert b"restore FILE" in answer.body


def test_an_unfinished_file_has_no_name_that_a_kill_could_leave(tmp_path):
    try:
        os.close(os.open(tmp_path, os.O_WRONLY | os.O_TMPFILE))
    except AttributeError, OSError:
        pytest.skip("this file system has no files without a name")

    with output_file(tmp_path / NAME) as stream:
        stream.write(b"whole")
        assert files_in(tmp_path) == set()

    assert (tmp_path / NAME).read_bytes() == b"whole"


def test_where_a_draft_needs_a_name_only_a_dead_commands_is_removed(tmp_path, monkeypatch):
    monkeypatch.delattr(os, "O_TMPFILE", raising=False)
    monkeypatch.setattr(scratch_folders, "YOUNG_SECONDS", -1)
    dead = left_yesterday(tmp_path / f"{NAME}.0123abcd.part")

    with output_file(tmp_path / NAME):
        [draft] = files_in(tmp_path)
        assert draft != dead
        leftovers.remove_from(tmp_path)
        assert draft.exists()

    assert files_in(tmp_path) == {tmp_path / NAME}


def test_prune_removes_what_killed_processes_left_and_nothing_else(db, settings, tmp_path):
    settings.FILE_UPLOAD_TEMP_DIR = tmp_path
    for folder in ("backups", "assize-scratch-a1b2c3d4"):
        left_yesterday(tmp_path / folder / f"{NAME}.0123abcd.part")
    names = (f"backups/{NAME}", f"tmp-of-mine/{NAME}", "tmp-of-mine/notes", "scratch-notes.txt")
    names += (f"tmp-backups/{NAME}", "scratch-projects/cat.sb3")
    others = {left_yesterday(tmp_path / name) for name in names}

    with (
        TemporaryUploadedFile(NAME, "application/zip", 0, None) as old,
        TemporaryUploadedFile(NAME, "application/zip", 0, None) as arriving,
    ):
        left_yesterday(Path(old.temporary_file_path()))
        run("prune")

        assert files_in(tmp_path) == others | {Path(arriving.temporary_file_path())}
