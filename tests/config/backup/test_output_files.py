"""A name that the user gives to `audit` or `backup` may be a link or a pipe."""

import io
import os
import stat
import zipfile
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.core.management import CommandError, call_command

from judging.ledger.replay.__main__ import main as replay
from tests import factories
from tests.support.jobs.ledger import damage
from tests.support.servers.operating import run

pytestmark = pytest.mark.quick


@pytest.fixture(autouse=True)
def ledger(transactional_db):
    factories.submission()


def audit(*arguments, stdout=None):
    said = io.StringIO()
    try:
        call_command("audit", *map(str, arguments), stdout=stdout or said, stderr=said)
    except SystemExit as end:
        return end.code, said.getvalue()
    return 0, said.getvalue()


@pytest.mark.parametrize("option", ["--export", "--write-anchor"])
@pytest.mark.parametrize("exists", [True, False])
def test_a_link_is_followed(tmp_path, option, exists):
    (tmp_path / "safe").mkdir()
    file, link = tmp_path / "safe" / "kept", tmp_path / "link"
    link.symlink_to("safe/kept")
    if exists:
        file.write_text("old")

    assert audit(option, link)[0] == 0

    assert link.is_symlink()
    assert '"sha256"' in file.read_text()
    assert list(file.parent.iterdir()) == [file]


def test_a_private_file_stays_private(tmp_path):
    (tmp_path / "ledger").touch(mode=0o600)

    audit("--export", tmp_path / "ledger")

    assert stat.S_IMODE((tmp_path / "ledger").stat().st_mode) == 0o600


def test_a_pipe_gets_the_export(tmp_path):
    pipe = tmp_path / "pipe"
    os.mkfifo(pipe)
    with os.fdopen(os.open(pipe, os.O_RDONLY | os.O_NONBLOCK), "rb") as reader, ThreadPoolExecutor(1) as thread:
        with pipe.open("wb"):  # the reader must not see an end before the command has begun
            os.set_blocking(reader.fileno(), True)
            read = thread.submit(reader.read)
            code, _ = audit("--export", pipe)
        (tmp_path / "ledger").write_bytes(read.result())

    assert (code, pipe.is_fifo()) == (0, True)
    assert replay([str(tmp_path / "ledger")]) == 0


@pytest.mark.parametrize("option", ["--export", "--write-anchor"])
def test_what_cannot_be_written_is_refused_and_stays(tmp_path, option):
    pipe, folder, circle = tmp_path / "pipe", tmp_path / "folder", tmp_path / "circle"
    os.mkfifo(pipe)
    folder.mkdir()
    circle.symlink_to("circle")

    for name, cause in [(pipe, "No program reads the pipe"), (folder, "Is a directory"), (circle, "symbolic links")]:
        code, said = audit(option, name)
        assert (code, cause in said) == (2, True), said
    assert (pipe.is_fifo(), folder.is_dir(), circle.is_symlink()) == (True, True, True)


def test_the_file_that_gets_the_commands_messages_is_refused(tmp_path):
    log, usual = tmp_path / "log", os.dup(1)
    log.write_text("earlier lines")
    try:
        with log.open("a") as output:
            os.dup2(output.fileno(), 1)
            code, said = audit("--export", log)
    finally:
        os.dup2(usual, 1)
        os.close(usual)

    assert (code, "this command's messages" in said, log.read_text()) == (2, True, "earlier lines")


def test_an_export_does_not_replace_the_anchor(tmp_path):
    anchor = tmp_path / "anchor"
    audit("--write-anchor", anchor)

    assert audit("--anchor", anchor, "--export", anchor)[0] == 2
    assert audit("--anchor", anchor, "--write-anchor", anchor)[0] == 0


def test_an_unforeseen_failure_is_no_divergence_and_keeps_the_old_export(tmp_path, monkeypatch):
    (tmp_path / "ledger").write_text("old")
    monkeypatch.setattr("judging.ledger.audit.run._remember", lambda _: 1 / 0)

    code, said = audit("--export", tmp_path / "ledger")

    assert (code, "ZeroDivisionError" in said) == (2, True)
    assert [file.read_text() for file in tmp_path.glob("ledger*")] == ["old"]


def test_a_divergence_exits_with_1_even_if_it_cannot_be_printed():
    class Full(io.StringIO):
        def write(self, text):
            raise OSError("No space left on device")

    damage("UPDATE judging_ledgerrecord SET actor = 'another'")

    assert audit(stdout=Full())[0] == 1


@pytest.mark.gate
def test_a_backup_follows_a_link_and_leaves_a_pipe_alone(tmp_path):
    (tmp_path / "link").symlink_to("kept.zip")
    os.mkfifo(tmp_path / "pipe")

    run("backup", tmp_path / "link")
    with pytest.raises(CommandError, match="exists"):
        run("backup", tmp_path / "pipe")

    assert ((tmp_path / "link").is_symlink(), (tmp_path / "pipe").is_fifo()) == (True, True)
    assert zipfile.is_zipfile(tmp_path / "kept.zip")
    assert stat.S_IMODE((tmp_path / "kept.zip").stat().st_mode) == 0o600
