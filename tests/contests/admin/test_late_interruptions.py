"""An operator who enters an interruption after the end, or after a deadline, can still give the time back."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.models import Activity, ContestOptions, Interruption, PersonalTime, Round
from contests.visibility.access import Role, is_frozen
from tests.contests.changes.scene import dialog, typed
from tests.factories import RoundFactory
from tests.support.harness.levels import first_in_gate
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import links, told

MINUTE, HOUR = timedelta(minutes=1), timedelta(hours=1)


@pytest.fixture
def end(cup):
    """The contest ends within two minutes."""
    end = database_now().replace(second=0, microsecond=0) + 2 * MINUTE
    Activity.objects.update(opens_at=end - 5 * HOUR, closes_at=end, freeze_at=None, thaw_at=None)
    return end


def power_cut(end):
    return {"starts_at": typed(end - 10 * MINUTE), "ends_at": typed(end + 10 * MINUTE)}


def said(form):
    return " ".join(form.form.select_one("#consequences").get_text().split())


def stored_end():
    return Activity.objects.get().closes_at


def test_a_dialog_that_is_saved_just_after_the_end_asks_and_then_moves_it(cup, end, client, clock):
    form = OpenForm(client, dialog(cup.activity, "interrupt"))
    clock.forward(minutes=3)

    assert not form.send(**power_cut(end))

    assert "The contest is over, but will run again until" in said(form)
    assert "Teams really get 10 more minutes" in said(form)
    assert not Interruption.objects.exists()
    assert form.send()
    assert stored_end() == end + 20 * MINUTE


def test_after_the_end_the_dialog_is_offered_with_the_switch_off(cup, end, client, clock):
    clock.forward(minutes=3)
    address = dialog(cup.activity, "interrupt")
    assert address in links(client.get(dialog(cup.activity, "change-times")))

    assert OpenForm(client, address).send(**power_cut(end))

    assert told(client)[0].startswith("20 minutes do not count, and the contest stays over.")
    assert stored_end() == end


def test_the_question_names_an_exam_s_results_and_the_minutes_that_are_left(cup, end, client, clock):
    ContestOptions.objects.create(activity=cup.activity, feedback="exam")
    cup.judged(cup.otters, "Accepted")
    clock.forward(seconds=(end + 14.5 * MINUTE - clock.now()).total_seconds())
    form = OpenForm(client, dialog(cup.activity, "interrupt"))

    assert not form.send(**power_cut(end), ends_later="on")

    assert "Teams may have seen their verdicts and points in problem A." in said(form)
    assert "Teams really get 5 more minutes" in said(form)


@first_in_gate("cause", ["the new end has passed as well", "the results of the freeze are revealed", "the results are published"])
def test_only_the_moving_is_refused(cup, end, client, clock, cause):
    clock.forward(minutes=30 if "passed" in cause else 3)
    if "revealed" in cause:
        Activity.objects.update(freeze_at=end - HOUR, thaw_at=end)
    if "published" in cause:
        cup.publish(winner="Otters")
    form = OpenForm(client, dialog(cup.activity, "interrupt"))

    assert not form.send(**power_cut(end), ends_later="on")

    assert f"The end cannot move, because {cause}." in form.errors
    assert "Length" in form.errors
    assert form.send()
    assert (Interruption.objects.count(), stored_end()) == (1, end)


def test_a_reveal_that_waits_for_extra_time_moves_with_the_end(cup, end, client, clock):
    Activity.objects.update(freeze_at=end - HOUR, thaw_at=end)
    PersonalTime.objects.create(activity=cup.activity, team=cup.otters, round=Round.objects.get(), extra_minutes=30)
    clock.forward(minutes=3)
    form = OpenForm(client, dialog(cup.activity, "interrupt"))

    assert not form.send(**power_cut(end), ends_later="on")
    assert form.send()

    assert is_frozen(Activity.objects.get(), at=database_now())
    assert Activity.objects.get().thaw_at == end + 20 * MINUTE


@first_in_gate("is_person", [True, False])
def test_deadlines_that_passed_during_the_interruption_move(cup, end, client, clock, is_person):
    Activity.objects.update(closes_at=end + HOUR)
    Round.objects.update(closes_at=end - 30 * MINUTE)
    RoundFactory(activity=cup.activity, position=2, title="Second", closes_at=end)
    clock.forward(minutes=3)

    if is_person:
        form = OpenForm(client, dialog(cup.activity, "interrupt"))
        assert not form.send(**power_cut(end))
        assert "Teams really get 10 more minutes in Second" in said(form)
        assert form.send()
    else:
        client.post(dialog(cup.activity, "interrupt"), power_cut(end) | {"ends_later": "on", "reason": "No power"}, confirms=True)

    deadlines = list(Round.objects.order_by("position").values_list("closes_at", flat=True))
    assert deadlines == [end - 30 * MINUTE, end + 20 * MINUTE]
    assert stored_end() == end + 80 * MINUTE


def test_a_deadline_can_move_in_a_contest_without_an_end(cup, end, client, clock):
    Activity.objects.update(closes_at=None)
    Round.objects.update(closes_at=end)
    clock.forward(minutes=3)
    form = OpenForm(client, dialog(cup.activity, "interrupt"))

    assert not form.send(**power_cut(end), ends_later="on")
    assert form.send()

    assert Round.objects.get().closes_at == end + 20 * MINUTE


def test_a_switch_that_would_move_no_deadline_is_refused(cup, end, client, clock):
    Activity.objects.update(closes_at=None)
    Round.objects.update(closes_at=end + 20 * MINUTE)
    clock.forward(hours=1)
    form = OpenForm(client, dialog(cup.activity, "interrupt"))

    assert not form.send(**power_cut(end), ends_later="on")

    assert "No deadline can move" in form.errors
    assert form.send()


@pytest.mark.exhaustive
def test_a_later_restart_of_the_clock_can_move_an_end_that_has_passed(cup, end, client, clock):
    assert OpenForm(client, dialog(cup.activity, "interrupt")).send(**power_cut(end), ends_later=False)
    clock.forward(minutes=3)
    form = OpenForm(client, dialog(cup.activity, "go-on"))
    assert "moves_end" not in form.values

    assert not form.send(ends_at=typed(end + 40 * MINUTE), moves_end="on")
    assert form.send()

    assert stored_end() == end + 30 * MINUTE


def test_reveal_names_the_submissions_without_a_verdict(cup, clock):
    cup.at("frozen")
    cup.judged(cup.otters, "Accepted")
    waiting = cup.sent(cup.ravens)
    clock.forward(minutes=61)
    jury = cup.browser(Role.JURY)
    sentence = f"1 submission has no verdict yet, so places can still change: s{waiting.number}."

    form = OpenForm(jury, dialog(cup.activity, "reveal"))
    assert sentence in said(form)
    assert form.send()

    assert told(jury) == [f"Everybody sees the scoreboard now. {sentence}"]
