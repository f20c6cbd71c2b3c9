"""`.env` is read as people save it, and only for the site that it describes."""

import os
from pathlib import Path

import pytest
from django.core.exceptions import ImproperlyConfigured

from config.launcher import launch
from config.settings_parts import env_file

pytestmark = pytest.mark.quick

URL = "postgresql://ada:p#ss=w0rd@localhost/assize"
CLEAN = f"# Größe\nDATABASE_URL={URL}\nASSIZE_DEBUG=1\n"
VARIABLES = {"DATABASE_URL": URL, "ASSIZE_DEBUG": "1"}
FOR_COMPOSE = "ASSIZE_HOST=judge.example\nASSIZE_SECRET_KEY=other\nPOSTGRES_PASSWORD=${SECRET}\n"


@pytest.fixture
def checkout(monkeypatch, tmp_path):
    monkeypatch.setattr(os, "environ", {})
    return tmp_path


def load(checkout, content):
    (checkout / ".env").write_bytes(content.encode() if isinstance(content, str) else content)
    env_file.load(checkout, checkout / ".data")
    return variables_set()


def variables_set():
    return {name: value for name, value in os.environ.items() if name != "PYTEST_CURRENT_TEST"}


def make_site(folder, kind=None):
    (folder / "postgres" / "pg15").mkdir(parents=True)
    if kind:
        (folder / "kind").write_text(kind)


@pytest.mark.parametrize(
    "content",
    [
        CLEAN,
        CLEAN.rstrip(),
        CLEAN.replace("\n", "\r\n"),
        CLEAN.replace("\n", "\r"),
        CLEAN.replace("\n", " \t\n\n  "),
        CLEAN.encode("utf-16"),
        CLEAN.encode("cp1252"),
        f"\ufeffDATABASE_URL={URL}\n\ufeffASSIZE_DEBUG=1",
        f"export DATABASE_URL='{URL}'\nexport  ASSIZE_DEBUG=\"1\"",
        f"DATABASE_URL = {URL}\nASSIZE_DEBUG\u00a0= '1'",
        f'DATABASE_URL="{URL}" # Ada\'s "own"\nASSIZE_DEBUG=1\t# for now',
        f"DATABASE_URL=postgresql:///earlier\n{CLEAN}",
    ],
)
def test_a_file_as_people_save_it_gives_the_same_variables(checkout, content):
    assert load(checkout, content) == VARIABLES


@pytest.mark.parametrize(
    ("typed", "value"),
    [
        ("", ""),
        (" # none", ""),
        ("#a$b%c", "#a$b%c"),
        ("'a # ${b} \\c'", "a # ${b} \\c"),
        ('"say \\"a\\\\b\\""', 'say "a\\b"'),
        ("'a\\\\b\\'", "a\\\\b\\"),
        ("host=/run dbname=assize", "host=/run dbname=assize"),
        ('{"a": "b"}', '{"a": "b"}'),
    ],
)
def test_a_value_arrives_whole(checkout, typed, value):
    assert load(checkout, f"NAME={typed}") == {"NAME": value}


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ("DATABASE_URL: secret", "must have the form NAME=VALUE"),
        ("set DATABASE_URL=secret", "must have the form NAME=VALUE"),
        ("database_url=secret", "must spell the name in capitals: DATABASE_URL"),
        ("DATABASE_URL='secret", "has quotes that cannot be read"),
        ("DATABASE_URL=“secret”", "has quotes that cannot be read"),
        ('DATABASE_URL="secret\\n"', "has an invisible character"),
        ("DATABASE_URL=secret\u200b", "has an invisible character"),
        ("DATABASE_URL=secret\udce9", "is not UTF-8"),
        ("DATABASE_URL=${secret}@host", "has a $ that only a shell fills in"),
        ('DATABASE_URL="$(cat secret)"', "has a $ that only a shell fills in"),
        ("ASSIZE_DATA=$HOME/secret", "has a $ that only a shell fills in"),
        ("DATABASE_URL=$secret", "has a $ that only a shell fills in"),
    ],
)
def test_every_wrong_line_is_named_without_its_value(checkout, line, cause):
    with pytest.raises(ImproperlyConfigured) as refusal:
        load(checkout, f"{line}\nASSIZE_DEBUG=1\n{line}".encode(errors="surrogateescape"))

    assert f"Line 1 {cause}" in str(refusal.value)
    assert f"Line 3 {cause}" in str(refusal.value)
    assert "secret" not in str(refusal.value)
    assert variables_set() == {}


def test_a_huge_file_is_refused(checkout):
    with pytest.raises(ImproperlyConfigured, match="more than 64 KiB"):
        load(checkout, "A=1\n" * 20_000)


def test_the_example_names_a_database_for_development():
    variables = {"DATABASE_URL": "postgresql:///assize", "ASSIZE_DEBUG": "1"}

    assert env_file.read(launch.PROJECT / ".env.example") == (variables, [])


def test_real_variables_go_first(checkout, capsys):
    os.environ["DATABASE_URL"] = "postgresql:///real"

    assert load(checkout, CLEAN) == {"DATABASE_URL": "postgresql:///real", "ASSIZE_DEBUG": "1"}
    assert "That file still sets ASSIZE_DEBUG." in capsys.readouterr().err


def test_paths_do_not_depend_on_the_current_folder(checkout):
    assert load(checkout, "ASSIZE_DATA=data\nASSIZE_LANGUAGES=~/languages.yaml") == {
        "ASSIZE_DATA": str(checkout / "data"),
        "ASSIZE_LANGUAGES": str(Path.home() / "languages.yaml"),
    }


@pytest.mark.parametrize(
    ("kind", "content", "reason"),
    [
        (None, FOR_COMPOSE, "it is for Compose"),
        (None, FOR_COMPOSE + CLEAN, "keeps its database"),
        ("real", CLEAN, "than the one that `start` runs"),
        ("real", f"{CLEAN}ASSIZE_DATA=", "than the one that `start` runs"),
        ("real", f"{CLEAN}ASSIZE_DATA=.data", "than the one that `start` runs"),
        ("real", "set -a\nEDITOR=vi", "Line 1 must have the form"),
        ("demo", CLEAN, "is the demo's"),
    ],
)
def test_a_site_keeps_its_database_and_says_why(checkout, capsys, kind, content, reason):
    make_site(checkout / ".data", kind)

    assert load(checkout, content) == {}
    assert reason in capsys.readouterr().err


def test_a_site_whose_shell_has_read_the_file_keeps_running(checkout, capsys):
    os.environ["DATABASE_URL"] = URL

    assert load(checkout, "DATABASE_URL=$(cat url)") == {"DATABASE_URL": URL}
    assert "ASSIZE_ENV_FILE=''" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("kind", "content"),
    [
        (None, CLEAN),
        ("real", "ASSIZE_DEBUG=1"),
        ("real", f"{CLEAN}ASSIZE_DATA=other"),
    ],
)
def test_beside_an_embedded_database_the_file_is_read_otherwise(checkout, kind, content):
    make_site(checkout / ".data", kind)

    assert load(checkout, content)["ASSIZE_DEBUG"] == "1"


def test_a_database_in_a_container_is_used_by_a_new_site(checkout):
    assert load(checkout, f"POSTGRES_PASSWORD=secret\n{CLEAN}")["DATABASE_URL"] == URL


def test_the_demos_folder_gets_nothing_from_it(checkout):
    make_site(checkout / ".data", "demo")
    os.environ["ASSIZE_DATA"] = str(checkout / ".data")

    assert load(checkout, CLEAN).keys() == {"ASSIZE_DATA"}


@pytest.mark.parametrize(("has_site", "database"), [(True, CLEAN), (True, ""), (False, "")])
def test_a_site_in_another_folder_does_not_get_the_files_bucket(checkout, capsys, has_site, database):
    if has_site:
        make_site(checkout / ".data")
    os.environ["ASSIZE_DATA"] = str(checkout / ".data")

    assert load(checkout, f"{database}ASSIZE_DATA=other\nASSIZE_S3_BUCKET=b").keys() == {"ASSIZE_DATA"}
    assert f"it is for the site in {checkout / 'other'}" in capsys.readouterr().err


def test_a_wrong_line_sends_no_command_to_the_site_of_start(checkout):
    make_site(checkout / ".data", "real")

    with pytest.raises(ImproperlyConfigured, match="Line 5"):
        load(checkout, f"{CLEAN}ASSIZE_DATA=other\nwrong")


def test_a_virtual_environment_of_that_name_is_left_alone(checkout):
    (checkout / ".env").mkdir()

    assert env_file.load(checkout, checkout / ".data") == set()


def test_an_installed_assize_reads_only_the_file_that_it_is_given(checkout, monkeypatch, capsys):
    monkeypatch.chdir(checkout)
    (checkout / ".env").write_text(CLEAN)

    assert env_file.load(None, checkout / "data") == set()
    assert "set ASSIZE_ENV_FILE=.env" in capsys.readouterr().err

    os.environ["ASSIZE_ENV_FILE"] = ".env"
    assert env_file.load(None, checkout / "data") == set(VARIABLES)


def test_a_named_file_must_exist(checkout):
    os.environ["ASSIZE_ENV_FILE"] = str(checkout / "mistyped")

    with pytest.raises(ImproperlyConfigured, match="No such file"):
        env_file.load(checkout, checkout / ".data")


@pytest.mark.parametrize("name", ["DATABSE_URL", "DATABASE_URI", "DATABASE_NAME", "ASSIZE_DATABASE_URL"])
def test_a_name_that_is_nearly_the_databases_is_pointed_out(checkout, capsys, name):
    load(checkout, f"ASSIZE_DATA=data\n{name}=assize")

    assert f"sets {name}, but only DATABASE_URL names a database" in capsys.readouterr().err


def test_settings_for_the_embedded_database_get_no_warning(checkout, capsys):
    load(checkout, "ASSIZE_DATA=data\nASSIZE_ALERT_URLS=\nASSIZE_PUBLIC_URL=\nASSIZE_MAIL_URL=")

    assert capsys.readouterr().err == ""


def test_start_leaves_the_folder_of_a_site_with_its_own_database(checkout):
    (checkout / "files").mkdir()
    (checkout / "files" / "stored").touch()

    with pytest.raises(SystemExit, match="holds the files of another database"):
        launch.prepare(["start", "--data", str(checkout)])
    assert not (checkout / "kind").exists()


def test_another_programs_variable_may_have_small_letters(checkout):
    assert load(checkout, "no_proxy=localhost") == {"no_proxy": "localhost"}
