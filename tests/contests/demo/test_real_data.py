"""The demo leaves real data alone, and its passwords open nothing from another machine."""

import contextlib
import os

import pytest
from django.contrib.auth.models import User
from django.db import connection
from django.test import Client
from psycopg.conninfo import make_conninfo

from config.launcher import folders, launch
from config.shared.accounts import demo_passwords
from contests.demo import lakes, seed
from judging.models import StoredFile
from tests.factories import ActivityFactory, UserFactory

ELSEWHERE = [
    {"REMOTE_ADDR": "192.0.2.7"},
    {"REMOTE_ADDR": ""},
    {"HTTP_X_FORWARDED_FOR": "127.0.0.1"},
    {"HTTP_X_FORWARDED_PROTO": "https"},
    {"HTTP_FORWARDED": "for=192.0.2.7"},
    {"HTTP_X_REAL_IP": "192.0.2.7"},
    {"HTTP_VIA": "1.1 proxy"},
    {"HTTP_HOST": "localhost.example"},
    {"SERVER_PROTOCOL": "HTTP/1.0"},
]


@pytest.fixture
def usual(tmp_path, monkeypatch):
    """The usual data folder of a checkout in which no database is started."""
    monkeypatch.setattr(os, "environ", {})
    monkeypatch.setattr(launch, "PROJECT", tmp_path)
    monkeypatch.setattr(launch, "start_database", lambda: (launch.data_folder() / "postgres/pg16").mkdir(parents=True, exist_ok=True))
    return tmp_path / ".data"


@pytest.fixture
def released(transactional_db, monkeypatch, request):
    """That folder as a release's demo left it, with the tests' database as its own."""
    url = make_conninfo(os.environ["DATABASE_URL"], dbname=connection.settings_dict["NAME"])
    usual = request.getfixturevalue("usual")
    monkeypatch.setattr(folders, "_database", lambda folder: contextlib.nullcontext(url if folder == usual else None))
    touch(usual / "postgres" / "log")
    touch(usual / "demo" / "lock")
    return usual


def touch(path):
    path.parent.mkdir(parents=True, exist_ok=True)
    path.touch()
    return path


def folder_of(*argv):
    os.environ.clear()
    launch.prepare(argv)
    return launch.data_folder()


def assert_refused(folder, words):
    before = sorted(folder.rglob("*"))
    for more in ([], ["--reset"]):
        with pytest.raises(SystemExit, match=words):
            folder_of("demo", "--data", str(folder), *more)
    assert sorted(folder.rglob("*")) == before


def test_commands_use_the_demos_folder_only_until_there_is_a_real_one(usual):
    demo = folder_of("demo")

    assert demo != usual
    assert [folder_of(command) for command in ("audit", "migrate", "audit", "demo")] == [demo, usual, usual, demo]


def test_the_command_that_leaves_the_demos_folder_says_where_its_data_stays(usual, capsys):
    demo = folder_of("demo")

    folder_of("migrate")
    folder_of("migrate")

    assert capsys.readouterr().err.count(f"ASSIZE_DATA={demo}") == 1


@pytest.mark.exhaustive
def test_a_releases_demo_opens_where_it_is(seeded, released):
    lakes.seed()

    assert folder_of("demo") == released
    assert folders.kind_of(released) == folders.DEMO


def test_a_folder_that_a_release_mixed_is_real(seeded, released):
    UserFactory(username="teacher")
    assert_refused(released, "the account teacher")
    ActivityFactory(slug="rehearsal", demo=True)
    assert_refused(released, "the contest rehearsal")

    assert folder_of("demo", "--reset") != released
    assert (released / "postgres" / "log").exists()


def test_a_real_administrator_named_admin_is_not_the_demos(released):
    UserFactory(username="admin", superuser=True)

    assert_refused(released, "the account admin")


@pytest.mark.parametrize("name", ["files/ab/report", "demo/slides.pdf", "kind"])
def test_a_folder_with_somebodys_files_is_refused(usual, name):
    touch(usual / name)

    assert_refused(usual, "not the demo's")


def test_a_reset_keeps_a_contest_that_somebody_made_in_the_demo(seeded, released):
    folder_of("demo")
    ActivityFactory(slug="finals")

    with pytest.raises(SystemExit, match="the contest finals"):
        folder_of("demo", "--reset")
    assert (released / "postgres" / "log").exists()


def test_a_reset_keeps_the_files_of_another_database(seeded, released):
    ours, theirs = (touch(released / "files" / digest) for digest in (StoredFile.objects.first().sha256, "0" * 64))

    folder_of("demo", "--reset")

    assert (ours.exists(), theirs.exists(), (released / "postgres" / "log").exists()) == (False, True, False)


def log_in(client, name, password, **origin):
    body = {"email": name, "password": password}
    return client.post("/api/v1/identity/login?useSessionCookies=true", body, content_type="application/json", **origin).status_code


@pytest.mark.parametrize("origin", ELSEWHERE, ids=str)
def test_published_passwords_and_their_sessions_work_on_this_machine_only(db, client, origin):
    name, password = seed.OPERATOR
    UserFactory(username=name, password=password, superuser=True)

    assert log_in(client, name, password, **origin) == 401
    assert client.post("/admin/login/", {"username": name, "password": password}, **origin).status_code == 422
    assert log_in(client, name, password, HTTP_HOST="127.0.0.1:8000") == 200
    assert client.get("/api/v1/runners", **origin).status_code == 401
    assert client.get("/admin/", **origin)["Location"].startswith("/admin/login/")
    assert client.get("/api/v1/runners").status_code == 200


def test_an_admin_with_another_password_works_from_anywhere(db, client):
    UserFactory(username="admin", password="nobody knows this", superuser=True)

    assert demo_passwords.lock_accounts() == []
    assert log_in(client, "admin", "nobody knows this", **ELSEWHERE[0]) == 200
    assert client.get("/api/v1/runners", **ELSEWHERE[0]).status_code == 200


@pytest.mark.exhaustive
def test_locking_ends_every_password_and_session_of_the_demo(seeded, client):
    lakes.seed()
    assert log_in(client, *seed.OPERATOR) == 200
    User.objects.filter(username="admin").update(username="director")

    assert len(demo_passwords.lock_accounts()) == User.objects.count()
    assert client.get("/api/v1/runners").status_code == 401
    assert log_in(Client(), lakes.account_of(3), lakes.PASSWORD) == 401


@pytest.mark.parametrize("command", ["backup", "doctor"])
def test_a_folder_is_named_as_for_start_and_only_a_restore_creates_it(usual, command):
    school = usual.parent / "school"

    with pytest.raises(SystemExit, match="holds no database"):
        folder_of(command, "--data", str(school))

    assert not school.exists()
    assert folder_of("restore", "old.zip", "--replace", "--data", str(school)) == folder_of(command, f"--data={school}") == school
    assert not usual.exists()
