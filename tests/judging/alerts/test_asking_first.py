"""Retag, pause and revoke ask first if a contest would be left without a runner."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.models import Activity
from judging import queue
from judging.models import Lane, LedgerRecord
from runners.models import Pool, Runner
from runners.registration import note_pools
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.fleets import Fleet
from tests.support.jobs.machines import FULL, fall_silent, reference_runner, send
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words

PASSWORD = "a long pass phrase"
STRANDED = "No runner would be left to judge Programming 1."
TYPED = {"pause": {}, "revoke": {"password": PASSWORD}, "retag": {"pools": ["hall"]}}


@pytest.fixture(autouse=True)
def _hall(lesson):
    note_pools(["hall"])


@pytest.fixture
def operator(lesson):
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True, password=PASSWORD))


def address_of(runner, act):
    return f"/admin/runners/runner/{runner.box.id}/{act}/"


def decisions():
    return list(Runner.objects.order_by("name").values_list("state", "paused_at", "tags"))


@first_in_gate("act", TYPED)
def test_taking_the_last_runner_away_asks_although_no_job_waits(hall_1, operator, act):
    before = decisions()
    dialog = OpenForm(operator, address_of(hall_1, act))
    assert (STRANDED in dialog.form.get_text()) is (act != "retag")

    assert not dialog.send(**TYPED[act])
    assert STRANDED in dialog.errors
    assert decisions() == before

    assert dialog.send(anyway="on", **{name: value for name, value in TYPED[act].items() if name in dialog.values})
    assert decisions() != before


def test_anyway_confirms_only_the_warnings_that_were_shown(hall_1, operator):
    second = reference_runner("hall-2")
    dialog = OpenForm(operator, address_of(hall_1, "retag"))
    assert not dialog.send(pools=[], more="defualt")
    assert STRANDED not in dialog.errors
    queue.pause_runner(second.box.id, reason="")
    before = decisions()

    assert not dialog.send(anyway="on")

    assert STRANDED in dialog.errors
    assert "anyway" not in dialog.values
    assert decisions() == before
    assert dialog.send(anyway="on")


@pytest.mark.parametrize("act", TYPED)
def test_anyway_does_not_confirm_in_advance(hall_1, operator, act):
    second = reference_runner("hall-2")
    dialog = OpenForm(operator, address_of(hall_1, act))
    queue.pause_runner(second.box.id, reason="")

    assert not dialog.send(anyway="on", **TYPED[act])
    assert STRANDED in dialog.errors


def test_a_dialog_that_opens_with_its_warning_is_confirmed_at_once(hall_1, operator):
    assert OpenForm(operator, address_of(hall_1, "pause")).send(anyway="on")


def test_a_program_confirms_with_anyway_alone(lesson, hall_1, operator):
    send(lesson.problem)

    assert operator.post(address_of(hall_1, "retag"), {"pools": ["hall"]}).status_code == 422
    assert operator.post(address_of(hall_1, "retag"), {"pools": ["hall"], "anyway": "on"}).status_code == 302


@pytest.mark.parametrize("act", TYPED)
def test_a_program_is_asked_too_and_can_say_yes_in_advance(hall_1, operator, act):
    before = decisions()

    fields = {"reason": "by a script", **TYPED[act]}
    assert STRANDED in words(operator.post(address_of(hall_1, act), fields))
    assert decisions() == before

    answer = operator.post(address_of(hall_1, act), fields | {"anyway": "on"})

    assert answer.status_code == 302
    assert decisions() != before


@first_in_gate("act", TYPED)
def test_nothing_is_asked_while_another_runner_works(hall_1, operator, act):
    reference_runner("hall-2")

    assert OpenForm(operator, address_of(hall_1, act)).send(**TYPED[act])


@pytest.mark.parametrize("other", ["silent", "unwell"])
def test_a_runner_that_takes_no_work_is_no_substitute(hall_1, operator, other):
    second = reference_runner("hall-2", fault=FULL if other == "unwell" else "")
    if other == "silent":
        fall_silent(second)

    assert STRANDED in OpenForm(operator, address_of(hall_1, "pause")).form.get_text()


def test_the_last_runner_of_a_language_is_named(hall_1, operator):
    reference_runner("hall-2", languages=["python3"])
    dialog = OpenForm(operator, address_of(hall_1, "pause"))

    assert not dialog.send()
    assert "No runner would be left for C++ in Programming 1." in dialog.errors


def test_a_contest_of_next_week_is_not_asked_about(hall_1, operator):
    Activity.objects.update(opens_at=database_now() + timedelta(days=7), closes_at=database_now() + timedelta(days=8))

    assert OpenForm(operator, address_of(hall_1, "pause")).send()


@pytest.mark.quick
def test_a_mistyped_pool_is_caught_twice(lesson, hall_1, operator):
    dialog = OpenForm(operator, f"/admin/contests/activity/{lesson.contest.id}/retag/")
    records = LedgerRecord.objects.count()

    assert not dialog.send(pools=[], more="hal")

    assert "There is no pool hal yet, so this makes a new one. Did you mean hall?" in dialog.errors
    assert STRANDED in dialog.errors
    assert (Lane.objects.get(id=lesson.problem.lane_id).pools, LedgerRecord.objects.count()) == (["default"], records)
    assert not Pool.objects.filter(name="hal").exists()


def test_a_part_and_a_pools_own_dialog_ask_too(lesson, hall_1, operator):
    part = OpenForm(operator, f"/admin/contests/round/{lesson.problem.round_id}/retag/")
    assert not part.send(pools=["hall"])
    assert STRANDED in part.errors

    Runner.objects.update(tags=["default", "hall"])
    pool = OpenForm(operator, f"/admin/runners/pool/{Pool.objects.get(name='default').id}/retag-runners/")
    assert not pool.send(runners=[])
    assert STRANDED in pool.errors


def test_the_trial_of_a_fleets_end_leaves_no_trace(lesson, hall_1, operator):
    Runner.objects.all().delete()
    fleet = Fleet.add()
    member = fleet.join()
    send(lesson.problem)
    records = LedgerRecord.objects.count()

    dialog = OpenForm(operator, f"/admin/runners/runner/{fleet.id}/revoke/")

    assert STRANDED in dialog.form.get_text()
    assert LedgerRecord.objects.count() == records
    assert member.claim()
