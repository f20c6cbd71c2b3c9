"""The promises of the settings: nothing is guessed in production, programs are never redirected."""

import os
import subprocess
import sys
from pathlib import Path

import pytest
from django.conf import settings
from django.test import Client

from config.launcher import launch
from tests.support.harness.levels import first_in_gate
from tests.support.harness.own_site import NO_ENV_FILE

PRODUCTION = {
    **NO_ENV_FILE,
    "PATH": os.environ["PATH"],
    "DATABASE_URL": "postgresql://assize@db.example/assize",
    "ASSIZE_SECRET_KEY": "k" * 20 + "0123456789-abcdefghijklmnopqrstuvwxyz",
    "ASSIZE_HOSTS": "judge.example",
}


def tell(expression: str, environment: dict[str, str]) -> str:
    """Load the settings in a process of their own; what the expression says about them, or the refusal."""
    code = f"from config import settings as s; print({expression})"
    asked = subprocess.run([sys.executable, "-c", code], cwd=launch.PROJECT, env=environment, capture_output=True, text=True, check=False)
    return (asked.stdout or asked.stderr.rpartition("ImproperlyConfigured: ")[2]).strip()


def without(name: str) -> dict[str, str]:
    return {key: value for key, value in PRODUCTION.items() if key != name}


def test_production_is_locked():
    locked = "s.PRODUCTION, s.DEBUG, s.SESSION_COOKIE_SECURE, s.CSRF_COOKIE_SECURE, s.SECURE_SSL_REDIRECT, s.OPERATOR_2FA"

    assert tell(locked, PRODUCTION) == "True False True True True True"


@pytest.mark.each_user
def test_the_demo_shows_the_sites_own_error_pages():
    assert tell("s.DEBUG, s.PRODUCTION", PRODUCTION | {"ASSIZE_DEMO": "1"}) == "False False"


@pytest.mark.each_user
def test_production_needs_a_secret():
    assert "ASSIZE_SECRET_KEY" in tell("s.SECRET_KEY", without("ASSIZE_SECRET_KEY"))


@pytest.mark.each_user
def test_the_secret_of_a_development_machine_is_kept_for_its_user_alone(tmp_path):
    environment = without("ASSIZE_SECRET_KEY") | {"ASSIZE_DEBUG": "1", "ASSIZE_DATA": str(tmp_path)}

    first, second = tell("s.SECRET_KEY", environment), tell("s.SECRET_KEY", environment)

    assert len(first) >= 50
    assert first == second
    assert [path.name for path in tmp_path.iterdir()] == ["secret"]
    assert (tmp_path / "secret").stat().st_mode & 0o777 == 0o600


@pytest.mark.exhaustive
def test_the_pool_is_there_in_production_and_its_size_a_variable():
    pool = "s.DATABASES['default']['OPTIONS']['pool']"

    assert tell(f"{pool}['max_size']", PRODUCTION | {"ASSIZE_DB_POOL_MAX": "7"}) == "7"
    assert tell(pool, PRODUCTION | {"ASSIZE_DB_POOL_MAX": "0"}) == "False"
    assert tell(f"{pool}['reconnect_timeout'] < {pool}['timeout']", PRODUCTION) == "True", "a request outlasts a pause of the pool"


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("name", "typed", "refusal"),
    [
        ("ASSIZE_PROXIES", "many", "must be a whole number, not 'many'."),
        ("ASSIZE_PROXIES", "-1", "must be a whole number, not '-1'."),
        ("ASSIZE_CHANNEL_MAX_BYTES", "4MB", "must be a whole number, not '4MB'."),
        ("ASSIZE_OPERATOR_2FA", "enabled", "must be 1, true, yes or on, or 0, false, no or off; not 'enabled'."),
        ("ASSIZE_LOG_LEVEL", "LOUD", "must be one of CRITICAL, FATAL, ERROR, WARN, WARNING, INFO, DEBUG, NOTSET; not 'LOUD'."),
    ],
)
def test_a_mistyped_value_is_refused_in_a_sentence(name, typed, refusal):
    command = [sys.executable, "manage.py", "check"]

    asked = subprocess.run(command, cwd=launch.PROJECT, env=PRODUCTION | {name: typed}, capture_output=True, text=True, check=False)

    assert (asked.returncode, asked.stdout, asked.stderr) == (1, "", f"{name} {refusal}\n")


@pytest.mark.exhaustive
@pytest.mark.each_user
def test_a_secret_may_begin_with_a_dollar_sign():
    assert tell("s.SECRET_KEY", PRODUCTION | {"ASSIZE_SECRET_KEY": "$HOME" + "x" * 50}) == "$HOME" + "x" * 50


@pytest.mark.each_user
def test_names_may_have_blanks_between_them():
    named = tell("s.ALLOWED_HOSTS", PRODUCTION | {"ASSIZE_HOSTS": "judge.example, www.judge.example"})

    assert named == "['judge.example', 'www.judge.example']"


@pytest.mark.exhaustive
@pytest.mark.each_user
def test_members_of_the_database_url_that_django_does_not_know_reach_libpq():
    url = "postgresql://a:p%40ss@h1:6000/contest?sslmode=require"

    said = tell("[s.DATABASES['default'][k] for k in ('NAME', 'USER', 'PASSWORD', 'HOST', 'PORT')]", PRODUCTION | {"DATABASE_URL": url})
    assert said == "['contest', 'a', 'p@ss', 'h1', '6000']"
    assert tell("s.DATABASES['default']['OPTIONS']['sslmode']", PRODUCTION | {"DATABASE_URL": url}) == "require"


@pytest.mark.quick
@pytest.mark.parametrize("path", ["/api/v1/health", "/api/v1/nowhere/", "/v0/runners/x/channel", "/v2/"])
def test_programs_are_never_redirected(path, settings):
    settings.SECURE_SSL_REDIRECT = True

    assert Client().get(path).status_code not in range(300, 400)


@pytest.mark.quick
def test_people_are_sent_to_https(settings):
    settings.SECURE_SSL_REDIRECT = True

    assert Client().get("/admin/login/")["Location"] == "https://testserver/admin/login/"


@pytest.mark.quick
def test_a_missing_slash_redirects_nobody(client):
    assert not settings.APPEND_SLASH
    assert client.get("/api/v1/health/").status_code not in range(300, 400)


@pytest.mark.quick
def test_the_demo_announces_itself_and_its_data_folder(monkeypatch, tmp_path):
    monkeypatch.setattr(os, "environ", {"DATABASE_URL": "postgresql:///ours", "ASSIZE_EMBEDDED": "1"})

    launch.prepare(["demo", "--exit", "--data", str(tmp_path / "there")])

    assert os.environ["ASSIZE_DEMO"] == "1"
    assert launch.data_folder() == tmp_path / "there"


@pytest.mark.quick
def test_the_demo_makes_no_accounts_in_a_database_that_others_may_use(monkeypatch, tmp_path):
    monkeypatch.setattr(os, "environ", {"DATABASE_URL": "postgresql:///somewhere", "ASSIZE_DATA": str(tmp_path)})
    (tmp_path / "files").mkdir()

    with pytest.raises(SystemExit, match="passwords are published"):
        launch.prepare(["demo", "--exit", "--reset"])

    assert (tmp_path / "files").exists()
    assert "ASSIZE_DEMO" not in os.environ


@first_in_gate(("word", "locked"), [("on", "True"), ("TRUE", "True"), ("", "True"), ("0", "False"), ("off", "False")])
def test_a_switch_takes_the_usual_words(word, locked):
    assert tell("s.OPERATOR_2FA", PRODUCTION | {"ASSIZE_OPERATOR_2FA": word}) == locked


@pytest.mark.each_user
def test_production_needs_the_names_it_is_reached_by():
    assert "ASSIZE_HOSTS" in tell("s.ALLOWED_HOSTS", without("ASSIZE_HOSTS"))


@pytest.mark.each_user
@first_in_gate("url", ["rubbish", "mysql://x/y"])
def test_what_is_no_address_of_a_database_is_named(url):
    assert "DATABASE_URL is no address of a PostgreSQL database" in tell("s.DATABASES", PRODUCTION | {"DATABASE_URL": url})


@pytest.mark.quick
def test_a_reset_deletes_the_files_of_that_data_folder_alone(monkeypatch, tmp_path):
    monkeypatch.setattr(os, "environ", {"DATABASE_URL": "postgresql:///ours", "ASSIZE_EMBEDDED": "1"})
    kept, gone = tmp_path / "kept" / "files", tmp_path / "demo" / "files"
    for folder in (kept, gone):
        folder.mkdir(parents=True)

    launch.prepare(["demo", "--reset", f"--data={gone.parent}"])

    assert kept.exists()
    assert not gone.exists()


@pytest.mark.quick
def test_help_starts_no_database(monkeypatch, tmp_path):
    monkeypatch.setattr(os, "environ", {"ASSIZE_DATA": str(tmp_path)})

    for argv in ([], ["help"], ["migrate", "--help"], ["check"]):
        launch.prepare(argv)

    assert list(Path(tmp_path).iterdir()) == []


@pytest.mark.exhaustive
@pytest.mark.parametrize(("address", "origins"), [("https://Judge.example:443/judge/", ["https://judge.example"]), ("judge.example", [])])
def test_forms_may_come_from_the_public_address(address, origins):
    assert tell("s.CSRF_TRUSTED_ORIGINS", PRODUCTION | {"ASSIZE_PUBLIC_URL": address}) == str(origins)


@pytest.mark.parametrize(("url", "warns"), [("judge.example.org", True), ("HTTPS://judge.example.org/", False), ("", False)])
def test_a_public_address_without_its_scheme_gets_a_warning(url, warns, monkeypatch, capsys):
    monkeypatch.setenv("ASSIZE_PUBLIC_URL", url)

    launch._warn_of_public_url("check")

    assert ("must begin with https://" in capsys.readouterr().err) is warns
