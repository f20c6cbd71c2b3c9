"""A pending key with the name of a silent runner may take that runner's place, if an operator says so."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.pools.routing import retag_activity
from judging import queue
from judging.alerts.current import current_alerts
from runners.models import Runner, RunnerState
from tests import factories
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import told, words

HINT = "hall-1 may have been reinstalled: a new key with the same name waits for approval."
PASSWORD = "a long password of the operator"


def silent(name):
    an_hour_ago = database_now() - timedelta(hours=1)
    runner = factories.RunnerFactory(name=name, tags=["hall"], state=RunnerState.APPROVED, last_seen_at=an_hour_ago)
    Runner.objects.filter(id=runner.id).update(registered_at=an_hour_ago - timedelta(days=1), approved_at=an_hour_ago)
    return runner


@pytest.fixture
def old(db):
    return silent("hall-1")


@pytest.fixture
def new(old):
    return factories.RunnerFactory(name="hall-1", last_seen_at=database_now())


@pytest.fixture
def operator(db):
    user = factories.UserFactory(superuser=True)
    user.set_password(PASSWORD)
    user.save()
    return factories.logged_in(user)


def approving(client, runner):
    return OpenForm(client, f"/admin/runners/runner/{runner.id}/approve/")


def stored(*runners):
    return [Runner.objects.values_list("state", "tags").get(id=runner.id) for runner in runners]


@pytest.mark.exhaustive
def test_the_alerts_say_so_and_health_says_it_once(lesson, old, new, operator):
    assert words(operator.get("/admin/live/")).count(HINT) == 1

    retag_activity(lesson.contest.id, pools=["hall"])

    [stopped] = [alert for alert in current_alerts() if alert.kind.name == "contest"]
    assert stopped.remedy.startswith(HINT)
    assert words(operator.get("/admin/live/")).count(HINT) == 1


def test_nothing_is_ticked_and_the_fingerprint_must_still_be_compared(old, new, operator):
    dialog = approving(operator, new)
    assert f"It may have been reinstalled: {old} in hall is approved" in dialog.form.get_text()
    assert not dialog.send(takes_pools="on", revokes_old="on", password=PASSWORD)

    assert approving(operator, new).send(compared="on")

    assert stored(old, new) == [("approved", ["hall"]), ("approved", [])]


def test_it_takes_the_pools_and_revoking_needs_the_password(old, new, operator):
    dialog = approving(operator, new)
    for password in ("", "a guess"):
        assert not dialog.send(compared="on", takes_pools="on", revokes_old="on", password=password)

    assert dialog.send(password=PASSWORD)

    assert stored(old, new) == [("revoked", ["hall"]), ("approved", ["hall"])]
    assert told(operator) == ["hall-1 is approved and may judge now. It serves hall. Revoked 1 old key."]


def test_a_runner_that_has_come_back_is_not_replaced(old, new, operator):
    dialog = approving(operator, new)
    Runner.objects.filter(id=old.id).update(last_seen_at=database_now())

    assert not dialog.send(compared="on", takes_pools="on", revokes_old="on", password=PASSWORD)

    assert "reinstalled" not in dialog.form.get_text()
    assert not any(HINT in alert.words for alert in current_alerts())


def test_a_name_that_several_silent_runners_have_replaces_none(old, new, operator):
    clone = silent("hall-1")
    dialog = approving(operator, new)
    assert str(clone) in dialog.form.get_text()

    assert dialog.send(compared="on", takes_pools="on", revokes_old="on", password=PASSWORD)

    assert stored(old, clone, new) == [("approved", ["hall"]), ("approved", ["hall"]), ("approved", [])]


def test_each_offer_needs_its_own_permission(old, new):
    approver = factories.logged_in(factories.StaffFactory(permissions=["runners.view_runner", "runners.approve_runner"]))

    assert approving(approver, new).send(compared="on", takes_pools="on", revokes_old="on")

    assert stored(old, new) == [("approved", ["hall"]), ("approved", [])]


def test_a_whole_room_is_replaced_at_once(old, new, operator):
    second_old, second_new, stranger = silent("hall-2"), factories.RunnerFactory(name="hall-2"), factories.RunnerFactory(name="lab-1")
    chosen = {"action": "approve_many", "confirmed": "1", "_selected_action": [new.id, second_new.id, stranger.id]}

    operator.post("/admin/runners/runner/", chosen | {"compared": "on", "takes_pools": "on", "revokes_old": "on", "password": PASSWORD})

    assert stored(old, second_old) == [("revoked", ["hall"])] * 2
    assert stored(new, second_new, stranger) == [("approved", ["hall"]), ("approved", ["hall"]), ("approved", [])]
    [answer] = told(operator)
    assert answer.endswith("Revoked 2 old keys.")


@pytest.mark.parametrize("fate", ["revoked", "died just now"])
def test_the_offer_does_not_wait_for_an_approved_runner_to_fall_silent(old, new, operator, fate):
    Runner.objects.filter(id=old.id).update(last_seen_at=database_now() - timedelta(seconds=5))
    Runner.objects.filter(id=new.id).update(registered_at=database_now())
    if fate == "revoked":
        queue.revoke(old.id, by="user:1", reason="Its disk broke.")

    assert approving(operator, new).send(compared="on", takes_pools="on")

    assert stored(new) == [("approved", ["hall"])]


def test_a_revoked_key_that_was_never_approved_has_no_place_to_offer(operator):
    stranger = factories.RunnerFactory(name="hall-1", tags=["finals"])
    queue.revoke(stranger.id, by="user:1", reason="Not ours.")

    dialog = approving(operator, factories.RunnerFactory(name="hall-1"))

    assert "reinstalled" not in dialog.form.get_text()
