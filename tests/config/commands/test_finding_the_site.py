"""A command finds the site by --data or ASSIZE_DATA, or says that there is none. It makes no site by accident."""

import json
import os
import shlex
import shutil
import subprocess
import sys

import pytest
from django.core.management import get_commands

from config import dev_postgres
from config.launcher import launch
from tests.support.harness import needs
from tests.support.servers.standalone import standalone


def assize(site, *arguments, feed="", before=(), **variables):
    """Run a command as cron would: in another folder, and without the variable that names the site."""
    environment = {name: value for name, value in site.env.items() if name != "ASSIZE_DATA"} | variables
    command = [*before, sys.executable, launch.PROJECT / "manage.py", *arguments]
    return subprocess.run(command, cwd=site.data.parent, env=environment, input=feed, capture_output=True, text=True, check=False)


@pytest.fixture
def nowhere():
    """The place of a site that was never made."""
    with standalone() as place:
        yield place


@pytest.fixture(scope="module")
def site():
    with standalone() as made:
        done = assize(made, "migrate", "--data", "data")
        assert done.returncode == 0, done.stderr
        dev_postgres.ensure(made.data / "postgres")
        yield made
        dev_postgres.release(made.data / "postgres")


def made_beside(place):
    return list(place.data.parent.iterdir())


@pytest.mark.exhaustive
@pytest.mark.parametrize("line", ["reap", "shell", "createsuperuser", "serve", "migrate --plan", "migrate --check"])
def test_a_mistyped_variable_makes_no_site(nowhere, line):
    done = nowhere.run(*line.split())

    assert done.returncode == 1
    assert done.stderr.startswith(f"No Assize site here: {nowhere.data} holds no database.")
    assert "--data DIR" in done.stderr
    assert made_beside(nowhere) == []


def test_the_usual_folder_is_not_made_either(monkeypatch, tmp_path):
    monkeypatch.setattr(os, "environ", {})
    monkeypatch.setattr(launch, "PROJECT", tmp_path)

    with pytest.raises(SystemExit, match="No Assize site here"):
        launch.prepare(["reap"])
    assert list(tmp_path.iterdir()) == []


@pytest.mark.exhaustive
def test_a_folder_named_postgres_is_not_a_site(nowhere):
    (nowhere.data / "postgres").mkdir(parents=True)

    assert "No Assize site here" in nowhere.run("reap").stderr
    assert list(nowhere.data.rglob("*")) == [nowhere.data / "postgres"]


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("line", "code", "words"),
    [
        ("raep", 1, "Did you mean reap?"),
        ("reap --all", 2, "unrecognized arguments: --all"),
        ("start --dta elsewhere", 2, "unrecognized arguments: --dta"),
        ("start --port 70000", 1, "no port 70000"),
        ("start --data=", 1, "--data needs the name of a folder"),
        ("demo --exti", 2, "unrecognized arguments: --exti"),
        ("migrate --plna", 2, "unrecognized arguments: --plna"),
        ("restore", 2, "required: file"),
        ("restore missing.zip", 1, "missing.zip"),
        (f"restore {shlex.quote(__file__)}", 1, "is not a backup of Assize"),
        ("migrate folder", 1, "use --data DIR"),
        ("", 0, "Get started:"),
        ("--help", 0, "Get started:"),
        ("start --help", 0, "--data DIR"),
        ("help changepassword", 0, "--data DIR"),
        ("check", 0, "no issues"),
        ("makemigrations --check --dry-run", 0, "No changes detected"),
    ],
)
def test_a_mistake_or_a_question_makes_no_folder(nowhere, line, code, words):
    done = nowhere.run(*shlex.split(line))

    assert (done.returncode, words in done.stdout + done.stderr) == (code, True), done.stderr
    assert "Traceback" not in done.stderr
    assert made_beside(nowhere) == []


@pytest.mark.exhaustive
def test_a_mistyped_flag_does_not_reset_the_demo(nowhere):
    (nowhere.data / "files").mkdir(parents=True)
    (nowhere.data / "kind").write_text("demo\n")

    assert nowhere.run("demo", "--reset", "--exti").returncode == 2
    assert (nowhere.data / "files").is_dir()


def test_the_help_of_every_command_names_the_option():
    from config.launcher.command_line import CommandLine

    for name in get_commands():
        assert "--data DIR" in CommandLine(["assize"]).fetch_command(name).create_parser("assize", name).format_help(), name


@pytest.mark.exhaustive
def test_the_option_leads_our_commands_and_djangos_to_the_site(site):
    wrong = {"ASSIZE_DATA": str(site.data / "mistyped"), "DJANGO_SUPERUSER_PASSWORD": "chalk and blackboard"}
    count = "print(User.objects.filter(is_superuser=True).count())"

    assert assize(site, "reap", "--data", "data", **wrong).stdout == "Nothing to do\n"
    assert assize(site, "createsuperuser", "--no-input", "--username=ada", "--email=", "--data=data", **wrong).returncode == 0
    assert assize(site, "shell", "--data", "data", "-v0", "-c", count, **wrong).stdout == "1\n"
    assert "Secret:" in assize(site, "operator_otp", "--data", "data", "ada", **wrong).stdout
    assert json.loads(assize(site, "audit", "--json", "--data", "data", **wrong).stdout)["result"] == "equal"
    assert not (site.data / "mistyped").exists()


@pytest.mark.exhaustive
def test_dbshell_needs_no_psql_on_the_path(site, tmp_path):
    done = assize(site, "dbshell", "--data", "data", "--", "-Atc", "SELECT count(*) FROM judging_job", PATH=str(tmp_path))

    assert done.stdout == "0\n", done.stderr


@pytest.mark.exhaustive
@pytest.mark.parametrize("command", ["reap", "rejudge"])
def test_a_database_without_tables_gets_a_sentence_and_no_sql(nowhere, command):
    dev_postgres.ensure(nowhere.data / "postgres", durable=False)
    done = nowhere.run(command)
    dev_postgres.release(nowhere.data / "postgres")

    assert (done.returncode, done.stderr.splitlines()[1:]) == (1, [launch.NO_TABLES])
    assert "does not exist" in done.stderr


@pytest.mark.exhaustive
@pytest.mark.parametrize("variables", [{}, {"DATABASE_URL": "rubbish"}], ids=["no site", "wrong settings"])
def test_an_audit_that_cannot_begin_exits_with_2(nowhere, variables):
    nowhere.env |= variables

    plain, for_programs = nowhere.run("audit"), nowhere.run("audit", "--json")

    assert (plain.returncode, plain.stderr.startswith("could not run: ")) == (2, True)
    assert (for_programs.returncode, json.loads(for_programs.stdout)["result"]) == (2, "could not run")


@pytest.mark.exhaustive
def test_an_audit_whose_database_cannot_start_exits_with_2(nowhere):
    (nowhere.data / "postgres" / "pg16").mkdir(parents=True)
    nowhere.env["ASSIZE_PG_BIN"] = str(nowhere.data)

    done = nowhere.run("audit")

    assert (done.returncode, "ASSIZE_PG_BIN" in done.stderr) == (2, True)


@pytest.mark.exhaustive
@pytest.mark.parametrize("unbuffered", ["", "1"])
def test_a_check_whose_output_cannot_be_written_exits_with_2(site, tmp_path, unbuffered):
    assert site.run("audit", "--export", tmp_path / "ledger").returncode == 0
    reading, writing = os.pipe()
    os.close(reading)
    closed = {"stdout": writing, "stderr": writing, "env": site.env | {"PYTHONUNBUFFERED": unbuffered}, "cwd": launch.PROJECT}

    lines = (["manage.py", "audit"], ["-m", "judging.ledger.replay", tmp_path / "ledger"])
    codes = [subprocess.call([sys.executable, *line], **closed) for line in lines]

    os.close(writing)
    assert codes == [2, 2]


@pytest.mark.exhaustive
def test_start_names_a_full_disk_and_no_other_database(nowhere):
    needs.programs("unshare", "mount", install="util-linux")
    nowhere.data.mkdir()
    # The mount exists only for this command.
    on_small_disk = [shutil.which("unshare"), "--mount", "sh", "-c", 'mount -t tmpfs -o size=2m,mode=755 none data && exec "$@"', "sh"]
    if subprocess.run([*on_small_disk, "true"], cwd=nowhere.data.parent, capture_output=True, check=False).returncode:
        pytest.skip("needs the right to mount a tmpfs: run it as root")

    done = assize(nowhere, "start", "--data", "data", before=on_small_disk)

    assert (done.returncode, done.stderr) == (1, f"The disk of {nowhere.data} is full. Make room there.\n")


@pytest.mark.exhaustive
def test_start_never_suggests_another_database(nowhere):
    nowhere.env["ASSIZE_PG_BIN"] = str(nowhere.data)

    said = nowhere.run("start").stderr

    assert "ASSIZE_PG_BIN" in said
    assert "DATABASE_URL" not in said
