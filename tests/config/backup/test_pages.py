"""Backups without a shell: the daily ones, the download, and the page of an empty site."""

import io
import zipfile
from datetime import timedelta
from uuid import uuid4

import pytest
from django.contrib.auth.models import Group, Permission, User
from django.core.files.storage import default_storage
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError
from django.db.migrations.recorder import MigrationRecorder
from django.utils import timezone

from config.admin_site import first_administrator
from config.operations.backup import daily, handover, history, stored
from config.operations.backup.archive import verified
from config.operations.standalone.restoring import restore_handed_over
from contests.features.colleagues.invitations import invite
from contests.features.contest_api.keys import create_key
from judging import queue
from judging.capacity.survey import Survey
from judging.files.blobs import blob_name
from judging.models import StoredFile
from tests import factories
from tests.support.pages.reading import words
from tests.support.servers.operating import run

pytestmark = pytest.mark.django_db(transaction=True)
PAGE = "/admin/backups/"
PASSWORD = "chalk and blackboard"


@pytest.fixture(autouse=True)
def _data_folder(settings, tmp_path):
    settings.DATA_DIR = tmp_path
    default_storage.delete(history.LAST_BACKUP)


@pytest.fixture
def teacher(client):
    client.force_login(User.objects.create_superuser("teacher", password=PASSWORD))
    return client


def download(client, backup="new", password=PASSWORD):
    return client.post(PAGE, {"backup": backup, "password": password})


def earlier_backups(*days):
    folder = daily.prepare_folder()
    for day in days:
        (folder / f"assize-202001{day:02}T000000Z.zip").write_bytes(f"day {day}".encode())


def lose_a_file():
    factories.submission()
    default_storage.delete(blob_name(StoredFile.objects.first().sha256))


def test_a_download_is_a_whole_backup_and_ends_the_warning(teacher, tmp_path, settings):
    settings.EXPECTS_BACKUPS = True
    factories.submission()
    assert "No backup has been made. Open Backups" in words(teacher.get("/admin/health/"))

    (tmp_path / "got.zip").write_bytes(download(teacher).getvalue())

    with verified(tmp_path / "got.zip") as (_, manifest):
        assert manifest.files
    assert "Open Backups" not in words(teacher.get("/admin/health/"))
    stored.note_backup(timezone.now() - timedelta(days=3))
    assert "The last backup is 3 days old" in " ".join(words(teacher.get("/admin/health/")).split())


def test_a_download_holds_no_secret_that_opens_the_site(teacher, settings):
    team = factories.ParticipantFactory()
    secrets = {
        "operator's session": teacher.session.session_key,
        "team's session": factories.logged_in(team.user).session.session_key,
        "password": PASSWORD,
        "secret key": settings.SECRET_KEY,
        "invitation": invite(team.activity, name="Second", by=User.objects.get(username="teacher")),
        "key of the Contest API": create_key(team.activity, name="resolver", role="analyst"),
        "runner's token": factories.box().token,
        "fleet's token": queue.add_fleet("cloud")[1],
        "channel key": queue.add_channel_runner("pod", problem_types=["standard-io@1"], tags=[])[1],
    }

    with zipfile.ZipFile(io.BytesIO(download(teacher).getvalue())) as archive:
        content = b"".join(map(archive.read, archive.namelist()))

    assert team.user.username.encode() in content
    assert [name for name, secret in secrets.items() if secret.encode() in content] == []


def test_only_an_administrator_with_the_password_gets_one(teacher):
    assert "This is not your password" in words(download(teacher, password="a guess"))
    assert "Choose another" not in words(teacher.get(PAGE))
    assert not download(teacher, backup="../secret").streaming

    operator = User.objects.create_user("operator", password=PASSWORD, is_staff=True)
    operator.user_permissions.set(Permission.objects.exclude(codename="change_user"))
    operator.groups.set(Group.objects.exclude(name="administrator"))
    teacher.force_login(operator)
    assert teacher.get(PAGE).status_code == download(teacher).status_code == 403
    assert "Open Backups" not in words(teacher.get("/admin/health/"))


def test_a_download_that_lacks_a_file_says_so(teacher):
    lose_a_file()

    answer = download(teacher)

    assert "INCOMPLETE" in answer["Content-Disposition"]
    assert zipfile.is_zipfile(io.BytesIO(answer.getvalue()))
    assert "Missing or damaged in the storage: 1 file" in words(teacher.get(PAGE))
    assert history.last_backup_at() is None


def test_three_daily_ones_are_kept_and_offered(teacher):
    factories.submission()
    earlier_backups(1, 2, 3)
    (daily.folder() / "mine.zip").touch()
    (daily.folder() / daily.INCOMPLETE).touch()

    run("backup", "--daily")

    newest, *older = daily.kept()
    assert [backup.made_at.day for backup in older] == [3, 2]
    assert zipfile.is_zipfile(newest.path)
    assert (daily.folder() / "mine.zip").exists()
    assert not (daily.folder() / daily.INCOMPLETE).exists()
    assert download(teacher, backup=older[0].path.name).getvalue() == b"day 3"


def test_an_incomplete_daily_one_pushes_no_whole_one_out():
    earlier_backups(1, 2, 3)
    lose_a_file()

    with pytest.raises(CommandError, match="Missing or damaged"):
        run("backup", "--daily")

    assert [backup.made_at.day for backup in daily.kept()] == [3, 2, 1]


@pytest.mark.usefixtures("teacher")
def test_a_new_site_makes_no_daily_one():
    run("backup", "--daily")

    assert daily.kept() == []
    assert history.last_backup_at() is None


def send(client, page, content):
    return client.post(page, {"file": SimpleUploadedFile("chosen.zip", content)}, follow=True)


def test_the_page_of_an_empty_site_hands_over_only_a_whole_backup(client, tmp_path):
    run("backup", tmp_path / "whole.zip")
    whole = (tmp_path / "whole.zip").read_bytes()
    other = io.BytesIO()
    zipfile.ZipFile(other, "w").close()
    link = first_administrator.new_link()
    page = link.replace("/?", "/restore/?")
    assert "Restore a backup" in words(client.get(link))

    assert send(client, f"{page}x", whole).status_code == 404
    for wrong in (whole[:-100], other.getvalue(), b"a text"):
        assert "chosen.zip is damaged, or is not a backup" in words(send(client, page, wrong))
    assert not handover.is_waiting()

    assert "Assize restores the backup" in words(send(client, page, whole))
    assert handover.take().read_bytes() == whole


def test_a_site_that_is_no_longer_empty_is_not_replaced(client, tmp_path):
    link = first_administrator.new_link()
    handover.hand_over([b"never read"])
    User.objects.create_user("pupil")
    said = []

    restore_handed_over(tmp_path / "restore.log", said.append)

    assert said == ["The site is no longer empty. Nothing was changed."]
    assert "Restore a backup" not in words(client.get(link))
    send(client, link.replace("/?", "/restore/?"), b"never read")
    assert not handover.is_under_way()


def test_two_days_without_a_backup_are_red_counted_from_the_first_submission_or_the_upgrade(settings):
    def alerts(days):
        return [alert.headline for alert in history.alerts_of_backups.find(Survey(timezone.now() + timedelta(days=days))) if alert.red]

    settings.EXPECTS_BACKUPS = True
    assert alerts(9) == []
    factories.submission(author=uuid4())
    assert (alerts(1.9), alerts(2.1)) == ([], ["No backup has been made."])

    upgrade = MigrationRecorder.Migration.objects.filter(name=history.FIRST_MIGRATION_WITH_ALERT)
    applied = upgrade.get().applied
    upgrade.update(applied=timezone.now() + timedelta(days=1))
    after_upgrade = (alerts(2.9), alerts(3.1))
    upgrade.update(applied=applied)
    assert after_upgrade == ([], ["No backup has been made."])

    settings.EXPECTS_BACKUPS = False
    assert alerts(9) == []
