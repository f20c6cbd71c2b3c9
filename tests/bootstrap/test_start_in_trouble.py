"""What `start` says and does when the disk fills up, or a periodic job fails."""

import os
import sys
import time
from types import SimpleNamespace

import pytest

from config import dev_postgres
from config.standalone import parts
from config.standalone.supervisor import Supervisor
from tests.support.patience import until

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


def test_a_disk_that_fills_up_is_named_once_before_and_once_when_it_is_full(disk, supervised):
    supervisor, said = supervised

    for megabytes in (1000, 199, 210, 190, 15, 0, 17, 0, 250, 250, 0):
        disk.f_bavail = megabytes
        supervisor._check()

    assert [words.split(" /")[0] for words in said] == [
        "Only 199 MB are free on the disk of",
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
    supervisor._parts.append(parts.PeriodicJobs(tmp_path / "logs", said.append))

    supervisor._check()

    assert len(said) == 1
    assert not (tmp_path / "logs").exists()


def test_a_database_that_does_not_start_is_said_without_suggesting_another(disk, supervised, monkeypatch):
    supervisor, said = supervised
    monkeypatch.setattr(dev_postgres, "revive", fail_to_start)

    supervisor._check()

    assert said == ["The embedded PostgreSQL did not start."]


class Jobs:
    """One periodic job that prints nothing, with a clock that the test moves."""

    def __init__(self, job, folder, monkeypatch):
        self.said, self.ahead, self._patch = [], 0, monkeypatch
        monkeypatch.setattr(parts, "JOBS", {job: parts.JOBS[job]})
        monkeypatch.setattr(parts, "time", SimpleNamespace(time=time.time, monotonic=lambda: time.monotonic() + self.ahead))
        self._jobs = parts.PeriodicJobs(folder, self.said.append)

    def runs(self, *, after_minutes, ending):
        """Return whether the job runs at that time."""
        self.ahead += after_minutes * 60
        self._patch.setattr(parts, "ASSIZE", [sys.executable, "-S", "-c", f"raise SystemExit({ending})"])
        self._jobs.check()
        began = self._jobs._child is not None
        until(lambda: self._jobs._child is None or self._jobs.check())
        return began


@pytest.mark.slow
@pytest.mark.parametrize(("job", "code"), [("prune", 1), ("audit", 2), ("audit", 120)])
def test_a_job_that_could_not_run_is_tried_again_after_some_minutes(tmp_path, monkeypatch, job, code):
    jobs = Jobs(job, tmp_path, monkeypatch)

    assert jobs.runs(after_minutes=0, ending=code)
    assert not jobs.runs(after_minutes=4, ending=code)
    assert jobs.runs(after_minutes=1, ending=code)
    assert jobs.runs(after_minutes=5, ending=0)
    assert not jobs.runs(after_minutes=60, ending=0)
    assert jobs.said == [f"`{job}` ended with {code}.", f"`{job}` works again."]


@pytest.mark.slow
def test_a_failed_job_is_due_at_the_next_start(tmp_path, monkeypatch):
    Jobs("prune", tmp_path, monkeypatch).runs(after_minutes=0, ending=1)

    assert Jobs("prune", tmp_path, monkeypatch).runs(after_minutes=0, ending=0)


@pytest.mark.slow
def test_an_audit_that_diverged_has_run(tmp_path, monkeypatch):
    jobs = Jobs("audit", tmp_path, monkeypatch)

    assert jobs.runs(after_minutes=0, ending=1)
    assert not jobs.runs(after_minutes=60, ending=1)
    assert jobs.said == ["`audit` ended with 1."]
