"""The commands that keep a contest's tables small, and start its rehearsal over."""

import io
from datetime import timedelta

import pytest
from django.contrib.sessions.models import Session
from django.core.management import call_command
from django.core.management.base import CommandError
from django.utils import timezone

from config.shared.registry import Every, JobsRemoved, Periodic
from contests.models import Activity
from contests.pools.routing import assign
from contests.submissions.erase import reset_rehearsal
from judging import queue
from judging.errors import LeaseStale, NotFound
from judging.models import Job, Submission
from runners import authentication
from runners.keys import new_id
from runners.models import Nonce
from tests import factories
from tests.factories import ActivityFactory, ProblemFactory, ProblemVersionFactory, RoundFactory, Work

pytestmark = pytest.mark.quick


@pytest.fixture
def activity(transactional_db) -> Activity:
    return ActivityFactory(slug="rehearsal", demo=True)


@pytest.fixture
def lane(activity) -> Work:
    """An assignment's lane in the activity, as the factories take work."""
    problem = ProblemFactory()
    version = ProblemVersionFactory(problem=problem)
    return Work(problem, version, assign(RoundFactory(activity=activity), problem, slug="A").lane)


def test_prune_removes_expired_sessions_only(transactional_db):
    for key, days in (("expired", -1), ("valid", 1)):
        Session.objects.create(session_key=key, expire_date=timezone.now() + timedelta(days=days))

    call_command("prune")

    assert [one.session_key for one in Session.objects.all()] == ["valid"]


def test_prune_says_what_it_removed(transactional_db, clock, capsys):
    box = factories.box()
    authentication.challenge(box.fingerprint)
    clock.forward(seconds=121)
    call_command("prune")

    assert not Nonce.objects.exists()
    assert capsys.readouterr().out == "0 jobs, 1 expired secrets and 0 unattached files removed\n"


def test_a_reset_rehearsal_starts_clean_and_fences_off_who_still_judges(activity, lane):
    box = factories.box()
    factories.submission(lane)
    job = factories.claimed(box)
    waiting = factories.submission(lane)

    assert reset_rehearsal(activity.id, by="user:1", reason="over again") == 2
    assert reset_rehearsal(activity.id, by="user:1", reason="over again") == 0
    assert Job.objects.get(id=waiting.job).state == "cancelled"
    with pytest.raises(LeaseStale):
        queue.report(job.row.id, queue.Report(verdict="Accepted"), token=job.row.token, runner=box.id)
    assert not Submission.objects.filter(deleted_at=None).exists()


def test_a_rehearsal_nobody_knows_is_not_found(transactional_db):
    with pytest.raises(NotFound):
        reset_rehearsal(new_id(), by="user:1", reason="over again")


def test_a_contest_that_is_no_rehearsal_is_not_reset(activity, lane):
    factories.submission(lane)
    Activity.objects.update(demo=False)

    with pytest.raises(CommandError, match="Rehearsal is not a trial run: its submissions stay"):
        call_command("reset_rehearsal", "rehearsal", yes=True)

    assert Submission.objects.filter(deleted_at=None).exists()


def test_a_rehearsal_is_not_reset_where_nobody_can_be_asked(activity, lane, monkeypatch):
    factories.submission(lane)
    monkeypatch.setattr("sys.stdin", io.StringIO(""))

    with pytest.raises(CommandError, match="Nothing was changed"):
        call_command("reset_rehearsal", "rehearsal")

    assert Submission.objects.filter(deleted_at=None).exists()


def test_daily_work_that_fails_stops_no_other_and_removed_jobs_are_counted(db, capsys, monkeypatch):
    def failing():
        raise OSError("The storage is away.")

    table = [Periodic(Every.DAY, work) for work in (failing, lambda: JobsRemoved(3), lambda: "Two drafts removed")]
    monkeypatch.setattr("judging.periodic.run.PERIODIC", table)

    with pytest.raises(OSError, match="The storage is away"):
        call_command("prune")

    assert capsys.readouterr().out == "3 jobs, 0 expired secrets and 0 unattached files removed\nTwo drafts removed\n"
