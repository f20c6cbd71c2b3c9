"""What `start` says and does when the computer is slow, a log grows, the disk fills up, or a periodic job fails."""

import os
import sys
import time
from types import SimpleNamespace

import pytest

from config import dev_postgres
from config.operations.standalone import logs, parts, waiting
from config.operations.standalone.network import Listener
from config.operations.standalone.processes import Died
from config.operations.standalone.supervisor import Supervisor
from tests.support.harness.patience import until

pytestmark = pytest.mark.quick

MIB = 1024**2


@pytest.fixture
def disk(monkeypatch):
    state = SimpleNamespace(f_blocks=1, f_bavail=1000, f_frsize=MIB, f_files=100, f_favail=100)
    monkeypatch.setattr(os, "statvfs", lambda _: state)
    return state


@pytest.fixture
def supervised(tmp_path, monkeypatch):
    monkeypatch.setattr(dev_postgres, "revive", lambda _: False)
    said = []
    return Supervisor(tmp_path, None, said.append), said


def fail_to_start(_):
    raise dev_postgres.Impossible("The embedded PostgreSQL did not start.")


def test_a_disk_that_fills_up_is_named_once_when_it_is_full(disk, supervised):
    supervisor, said = supervised

    for megabytes in (1000, 199, 210, 190, 15, 0, 17, 0, 250, 250, 0):
        disk.f_bavail = megabytes
        supervisor._check()

    assert [words.split(" /")[0] for words in said] == [
        "THE DISK OF",
        "The disk has room again: 250 MB.",
        "THE DISK OF",
    ]


def test_a_disk_without_inodes_is_full(disk, supervised):
    supervisor, said = supervised
    disk.f_favail = 0

    supervisor._check()

    assert "IS FULL" in said[0]


def test_on_a_full_disk_no_job_begins_and_only_the_cause_is_said(disk, supervised, monkeypatch, tmp_path):
    supervisor, said = supervised
    disk.f_bavail = 0
    supervisor._check()
    monkeypatch.setattr(dev_postgres, "revive", fail_to_start)
    monkeypatch.setattr(parts, "ASSIZE", ["true"])
    supervisor._parts.append(parts.PeriodicJobs(tmp_path / "logs", said.append, list(parts.JOBS)))

    supervisor._check()

    assert len(said) == 1
    assert not (tmp_path / "logs").exists()


def test_a_database_that_does_not_start_is_said_without_suggesting_another(disk, supervised, monkeypatch):
    supervisor, said = supervised
    monkeypatch.setattr(dev_postgres, "revive", fail_to_start)

    supervisor._check()

    assert said == ["The embedded PostgreSQL did not start."]


@pytest.fixture
def slow_site(tmp_path, monkeypatch):
    """A supervisor whose site lives, and answers at the minute `answers_at`. Each wait for it takes ten seconds."""
    site = SimpleNamespace(seconds=0, answers_at=None, said=[])

    def sleep(_):
        site.seconds += 10

    monkeypatch.setattr(waiting, "time", SimpleNamespace(sleep=sleep, monotonic=lambda: site.seconds))
    monkeypatch.setattr("config.operations.standalone.supervisor.ASSIZE", ["sh", "-c", "exec sleep 60"])
    monkeypatch.setattr("config.operations.standalone.supervisor.answers", lambda _: site.seconds >= site.answers_at * 60)
    listener = Listener("127.0.0.1", 1)
    supervisor = Supervisor(tmp_path, listener, site.said.append)
    site.serve = lambda: supervisor._serve(listener.local_url)
    yield site
    supervisor._parts[0].stop()


def test_a_slow_site_is_waited_for_with_a_word_about_it(slow_site, tmp_path):
    slow_site.answers_at = 4.5

    slow_site.serve()

    assert len(slow_site.said) == 4
    assert all("the site to answer" in words and str(tmp_path / "logs/site.log") in words for words in slow_site.said)


def test_a_site_that_hangs_is_given_up_with_its_log_and_a_remedy(slow_site, tmp_path):
    slow_site.answers_at = 60

    with pytest.raises(Died, match=r"after 30 minutes.*start again") as gave_up:
        slow_site.serve()

    assert str(tmp_path / "logs/site.log") in str(gave_up.value)


def test_a_log_is_cut_while_its_part_runs_and_writes_on(tmp_path, monkeypatch):
    monkeypatch.setattr(logs, "LOG_BYTES", 10)
    log, go_on = tmp_path / "site.log", tmp_path / "go-on"
    script = f"echo the long first line; until [ -e {go_on} ]; do sleep 0.01; done; echo second; exec sleep 60"
    part = parts.Part("The site", ["sh", "-c", script], log=log, say=pytest.fail)

    try:
        until(lambda: part.check() or (tmp_path / "site.old").exists())
        go_on.touch()
        until(log.read_text)
    finally:
        part.stop()

    assert (tmp_path / "site.old").read_text() == "the long first line\n"
    assert log.read_text() == "second\n"


def test_the_log_of_the_database_is_cut_too(disk, supervised, tmp_path, monkeypatch):
    monkeypatch.setattr(logs, "LOG_BYTES", 10)
    log = tmp_path / "postgres/log"
    log.parent.mkdir()
    log.write_text("a line of eleven and more")

    supervised[0]._check()

    assert (log.read_text(), log.with_suffix(".old").read_text()) == ("", "a line of eleven and more")


class Jobs:
    """One periodic job that prints nothing, with a clock that the test moves."""

    def __init__(self, job, folder, monkeypatch):
        self.said, self.ahead, self._patch = [], 0, monkeypatch
        monkeypatch.setattr(parts, "JOBS", {job: parts.JOBS[job]})
        monkeypatch.setattr(parts, "time", SimpleNamespace(time=time.time, monotonic=lambda: time.monotonic() + self.ahead))
        self._jobs = parts.PeriodicJobs(folder, self.said.append, list(parts.JOBS))

    def runs(self, *, after_minutes, ending):
        """Return whether the job runs at that time."""
        self.ahead += after_minutes * 60
        self._patch.setattr(parts, "ASSIZE", [sys.executable, "-S", "-c", f"raise SystemExit({ending})"])
        self._jobs.check()
        began = self._jobs._child is not None
        until(lambda: self._jobs._child is None or self._jobs.check())
        return began


@pytest.mark.gate
@pytest.mark.parametrize(("job", "code"), [("prune", 1), ("audit", 2), ("audit", 120)])
def test_a_job_that_could_not_run_is_tried_again_after_some_minutes(tmp_path, monkeypatch, job, code):
    jobs = Jobs(job, tmp_path, monkeypatch)

    assert jobs.runs(after_minutes=0, ending=code)
    assert not jobs.runs(after_minutes=4, ending=code)
    assert jobs.runs(after_minutes=1, ending=code)
    assert jobs.runs(after_minutes=5, ending=0)
    assert not jobs.runs(after_minutes=60, ending=0)
    assert jobs.said == [f"`{job}` ended with {code}.", f"`{job}` works again."]


@pytest.mark.gate
def test_a_failed_job_is_due_at_the_next_start(tmp_path, monkeypatch):
    Jobs("prune", tmp_path, monkeypatch).runs(after_minutes=0, ending=1)

    assert Jobs("prune", tmp_path, monkeypatch).runs(after_minutes=0, ending=0)


@pytest.mark.gate
def test_an_audit_that_diverged_has_run(tmp_path, monkeypatch):
    jobs = Jobs("audit", tmp_path, monkeypatch)

    assert jobs.runs(after_minutes=0, ending=1)
    assert not jobs.runs(after_minutes=60, ending=1)
    assert jobs.said == ["`audit` ended with 1."]
