"""A dialog saves all or nothing, and holds up runners and senders only briefly."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import timedelta

import pytest
from django.contrib.admin.models import LogEntry
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext
from django.urls import reverse

from config.shared.confirmation import Question, Unconfirmed
from config.shared.database import database_now
from contests.admin.shared.consequences import warn_of
from contests.changes.path import find_effects, make_change
from contests.models import Activity, Assignment
from contests.pools.routing import pin
from contests.schedule.contest_changes import EndNow, SetTimes
from contests.schedule.store import change_times, count_late, preview
from judging import queue
from judging.errors import Refusal
from judging.models import Job, Lane, present_version
from judging.senders import after_senders
from judging.transactions import joint_transaction
from runners.models import Pool, Runner
from tests import factories
from tests.support.harness.holds import leave_out_trials
from tests.support.jobs.locks import in_own_session, until_waiting
from tests.support.jobs.meeting import thread_locked
from tests.support.pages.open_forms import OpenForm, form_with, posted, values_in
from tests.support.pages.reading import words

pytestmark = pytest.mark.django_db(transaction=True)
PASSWORD = "a long password of the tests"
LIST = "/admin/runners/runner/"


@pytest.fixture
def desk():
    return factories.logged_in(factories.UserFactory(superuser=True, password=PASSWORD))


@pytest.fixture
def cup(cup):
    now = database_now()
    Activity.objects.update(opens_at=now - timedelta(hours=1), closes_at=now + timedelta(hours=1))
    cup.activity.refresh_from_db()
    return cup


def approved(count):
    return factories.RunnerFactory.create_batch(count, state="approved", tags=["hall"])


def tick(desk, action, runners, **typed):
    chosen = {"action": f"{action}_many", "_selected_action": [runner.id for runner in runners]}
    values = values_in(form_with(desk.post(LIST, chosen).content.decode(), "form_token"))
    return desk.post(LIST, posted(values | chosen | typed))


def elsewhere(work, *arguments):
    with ThreadPoolExecutor(1) as pool:
        return pool.submit(in_own_session, work, *arguments).result()


def impatient(work):
    with connection.cursor() as cursor:
        cursor.execute("SET lock_timeout = '50ms'")
    return work()


@contextmanager
def row_locked(runner):
    with transaction.atomic():
        Runner.objects.select_for_update().get(id=runner.id)
        yield


def test_a_dialog_on_a_contest_that_is_refused_after_its_first_verb_saves_nothing(desk, cup, monkeypatch):
    def refuse(*_):
        raise Refusal("No.")

    form = OpenForm(desk, reverse("admin:contests_activity_extend", args=[cup.activity.id]))
    monkeypatch.setattr("contests.admin.shared.time_change.SavedChange.message", refuse)

    assert not form.send(minutes=5)

    assert "No." in form.errors
    assert Activity.objects.get().closes_at == cup.activity.closes_at


def test_approving_several_saves_none_if_one_is_busy(desk):
    free, locked = (factories.RunnerFactory(name=name) for name in "ab")

    with row_locked(locked):
        answer = elsewhere(impatient, lambda: tick(desk, "approve", [free, locked], compared="on"))

    assert (answer.status_code, "nothing was changed" in words(answer)) == (422, True)
    assert not Runner.objects.filter(state="approved").exists()
    assert not LogEntry.objects.exists()


def test_approving_a_key_that_was_paused_does_not_say_that_it_judges(desk):
    runner = factories.RunnerFactory(name="lab")
    queue.pause_runner(runner.id, reason="")

    assert OpenForm(desk, reverse("admin:runners_runner_approve", args=[runner.id])).send(compared="on")

    assert "lab is approved, and may judge once you resume it." in words(desk.get(LIST))


def test_a_revocation_whose_job_is_locked_says_that_the_key_has_ended(desk):
    box = factories.box()
    factories.submission()
    job = factories.claimed(box).row.id
    form = OpenForm(desk, reverse("admin:runners_runner_revoke", args=[box.id]))

    with thread_locked(job):
        assert elsewhere(impatient, lambda: form.send(password=PASSWORD))

    assert "The key is revoked, but not all of its jobs went back" in words(desk.get(LIST))
    queue.sweep()
    assert Job.objects.get(id=job).state == "queued"


@pytest.mark.parametrize("way", ["script", "pool", "retag", "pause", "resume"])
def test_twenty_runners_take_as_many_statements_as_two(desk, way):
    finals = Pool.objects.get(id=factories.PoolFactory(name="finals").id)

    def change(runners):
        ids = [runner.id for runner in runners]
        if way == "script":
            return desk.post(f"/api/v1/pools/{finals.uuid}/runners", {"add": ids}, content_type="application/json").status_code == 200
        if way == "pool":
            return OpenForm(desk, reverse("admin:runners_pool_retag_runners", args=[finals.id])).send(runners=ids, is_loan="on")
        return tick(desk, way, runners, pools="finals").status_code == 302

    def statements(count):
        Runner.objects.all().delete()
        runners = approved(count)
        if way == "resume":
            for runner in runners:
                queue.pause_runner(runner.id, reason="")
        with CaptureQueriesContext(connection) as sent:
            assert change(runners)
        return len(sent)

    statements(1)  # This fills Django's caches.
    assert statements(20) == statements(2)


@pytest.mark.parametrize("is_idle", [True, False])
def test_a_change_holds_no_sender_before_its_commit_and_a_trial_never(cup, is_idle):
    problem = Assignment.objects.get()

    def change():
        pin(problem.id, present_version(problem))
        change_times(cup.activity.id, SetTimes(cup.activity.opens_at, cup.activity.closes_at + timedelta(minutes=1)))
        sent.append(elsewhere(impatient, lambda: cup.sent(cup.otters)))

    leave_out_trials()
    sent = [] if is_idle else [cup.sent(cup.otters)]
    assert Lane.objects.get().active is not is_idle
    find_effects([cup.activity.id], change)
    make_change([cup.activity.id], change)

    assert len(sent) == 3 - is_idle
    leave_out_trials()  # A pin holds the problem until the next sweep.
    assert factories.claimed(factories.box()).row.submission == sent[0].id
    queue.sweep()
    assert Lane.objects.get().active


def test_a_submission_that_waits_for_a_change_keeps_its_time(cup):
    waiting = []

    def let_one_arrive():
        waiting.append(pool.submit(in_own_session, cup.sent, cup.otters))
        until_waiting(1)
        change_times(cup.activity.id, EndNow())

    with ThreadPoolExecutor(1) as pool, joint_transaction():
        after_senders(Assignment.objects.get().problem.lanes.all(), let_one_arrive)

    sent = waiting[0].result()
    assert sent.created_at < Activity.objects.get().closes_at
    assert not sent.late


def test_an_extension_counts_late_submissions_that_never_stop_coming(desk, cup, monkeypatch):
    def count_and_send(*arguments, **options):
        elsewhere(cup.sent, cup.otters)
        return count_late(*arguments, **options)

    Activity.objects.update(closes_at=database_now())
    cup.sent(cup.otters)
    address = reverse("admin:contests_participant_extra_time", args=[cup.otters.id])
    monkeypatch.setattr("contests.schedule.store.count_late", count_and_send)

    assert desk.post(address, {"minutes": 30, "count_late": "on", "reason": "A power cut"}, confirms=True).status_code == 302

    assert {sent.kind for sent in cup.activity.submissions.all()} == {"counting"}
    assert "Also counted: 1 late submission" in words(desk.get(LIST))


def test_a_change_that_would_drop_a_submission_of_its_last_moment_asks_first(cup):
    sent = []
    end = database_now() - timedelta(minutes=1)

    def end_in_the_past():
        warn_of(change_times(cup.activity.id, SetTimes(cup.activity.opens_at, end)))
        if not sent:
            sent.append(elsewhere(cup.sent, cup.otters))

    # The sender has confirmed the end, at which no submission stopped counting.
    shown = Question(key=preview(cup.activity, SetTimes(cup.activity.opens_at, end)).warnings)
    with pytest.raises(Unconfirmed) as refusal:
        make_change([cup.activity.id], end_in_the_past, confirmed=shown.digest)

    assert refusal.value.question.key["stop counting"] == 1
    assert Activity.objects.get().closes_at == cup.activity.closes_at
