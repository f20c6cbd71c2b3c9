"""Each dialog that changes times stays open while a colleague changes them. It saves what it showed, and only once."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta

import pytest
from django.contrib import admin
from django.contrib.auth.models import User

from config.shared.admin.action_views import ActionView
from config.shared.database import database_now
from config.shared.signing import signed
from contests.admin.shared.time_change import TimeChangeForm
from contests.models import Activity, Assignment, Interruption, Round
from contests.pools.routing import assign
from contests.schedule.clock_changes import GoOn, Interrupt
from contests.schedule.contest_changes import AddMinutes, SetTimes
from contests.schedule.part_changes import GiveExtraTime, MoveProblem, SavePart
from contests.schedule.store import change_times, schedule_of, start_window
from contests.visibility.access import Role, Window
from judging.admin.sent_once import SAVED_ALREADY
from tests import factories
from tests.contests.changes.scene import dialog, typed
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.locks import in_own_session
from tests.support.pages.open_forms import OpenForm, posted
from tests.support.pages.reading import elements, words
from tests.support.scenes.classes import as_class

MINUTE, HOUR = timedelta(minutes=1), timedelta(hours=1)
QUARTER = 15 * MINUTE


def stored():
    return schedule_of(Activity.objects.get(slug="cup"))


def by_colleague(change):
    colleague = factories.UserFactory(username="grace", superuser=True)
    with signed(f"user:{colleague.pk}"):
        change_times(stored().id, change)


def longer():
    return SetTimes(stored().opens_at, stored().closes_at + HOUR)


def postponed():
    return SetTimes(stored().opens_at + HOUR, stored().closes_at + HOUR)


def second_part(cup, **times):
    return factories.RoundFactory(activity=cup.activity, position=2, title="Second", **times)


def stop_clock(cup):
    now = database_now().replace(second=0, microsecond=0)
    change_times(cup.activity.id, Interrupt(now - 5 * MINUTE, now + QUARTER, "No power", ends_later=True))
    return now


# Each prepares the contest, and returns the dialog's row, what is typed, the colleague's change and what is said of it.


def change_times_dialog(cup):
    cup.at("before")
    part = second_part(cup, opens_at=cup.activity.opens_at + HOUR)
    theirs = SavePart(part.id, "Second", Window(part.opens_at + HOUR, None))
    return cup.activity, {"opens_at": typed(cup.activity.opens_at + HOUR)}, theirs, "the start of Second"


def start_now(cup):
    cup.at("before")
    return cup.activity, {}, longer(), "the end"


def extend(cup):
    return cup.activity, {}, AddMinutes(QUARTER), "the end"


def interrupt(cup):
    times = {"starts_at": typed(database_now() - QUARTER), "ends_at": typed(database_now())}
    return cup.activity, times, AddMinutes(QUARTER), "the end"


def go_on(cup):
    now = stop_clock(cup)
    return cup.activity, {"ends_at": typed(now + 2 * QUARTER)}, GoOn(now + HOUR, moves_end=True), "the end"


def take_back(cup):
    stop_clock(cup)
    return cup.activity, {"interruption": Interruption.objects.get().id, "ends_sooner": "on"}, AddMinutes(QUARTER), "the end"


def count_late(cup):
    cup.at("ended, still frozen")
    cup.sent(cup.otters)
    change_times(cup.activity.id, SetTimes(cup.activity.opens_at, database_now() + HOUR))
    return cup.activity, {}, AddMinutes(QUARTER), "the end"


def reveal(cup):
    cup.at("ended, still frozen")
    return cup.activity, {}, SetTimes(cup.activity.opens_at, database_now() + HOUR), "the end"


def add_part(cup):
    return cup.activity, {"title": "Day 2"}, AddMinutes(QUARTER), "the end"


def add_week(cup):
    as_class(cup)
    return cup.activity, {"closes_at": ""}, AddMinutes(QUARTER), "the end"


def adjust(cup):
    return second_part(cup), {"opens_at": typed(database_now() + HOUR)}, AddMinutes(QUARTER), "the end"


def move(cup):
    second, third = second_part(cup), factories.RoundFactory(activity=cup.activity, position=3, title="Third")
    problem = Assignment.objects.get()
    return problem, {"part": second.id}, MoveProblem(problem.id, third.id), "the part of problem A from First to Third"


def extra_time(cup):
    return cup.otters, {"minutes": 10}, GiveExtraTime(cup.otters.id, 30), "the extra time from none to 30 minutes"


def copy_problems(cup):
    cup.at("before")
    source = factories.ActivityFactory(slug="earlier", opens_at=cup.activity.opens_at)
    for position in (1, 2):
        part = factories.RoundFactory(activity=source, position=position, opens_at=source.opens_at + position * HOUR)
        assign(part, factories.work().problem, slug=f"P{position}")
    return cup.activity, {"source": source.id}, postponed(), "the start"


DIALOGS = {
    "activity/change-times": change_times_dialog,
    "activity/start-now": start_now,
    "activity/extend": extend,
    "activity/end-now": extend,
    "activity/interrupt": interrupt,
    "activity/go-on": go_on,
    "activity/take-back": take_back,
    "activity/count-late": count_late,
    "activity/reveal": reveal,
    "activity/add-part": add_part,
    "activity/add-week": add_week,
    "activity/copy-problems": copy_problems,
    "round/adjust": adjust,
    "assignment/move": move,
    "participant/extra-time": extra_time,
}


def dialogs_that_change_times():
    found = []
    for model, pages in admin.site._registry.items():
        for name in pages._extract_action_names(getattr(pages, "actions_detail", ())):
            action = pages.get_unfold_action(name)
            if isinstance(action.method, ActionView) and issubclass(action.method.action.form_class, TimeChangeForm):
                found.append(f"{model._meta.model_name}/{action.path}")
    return found


@pytest.fixture
def jury(cup):
    cup.at("running")
    return cup.browser(Role.JURY)


def test_every_dialog_that_changes_times_is_tried_here(jury):
    jury.get("/admin/")

    assert sorted(dialogs_that_change_times()) == sorted(DIALOGS)


@first_in_gate("name", DIALOGS)
def test_a_dialog_tells_of_a_colleague_s_change_and_saves_once(cup, jury, name):
    row, mine, theirs, changed = DIALOGS[name](cup)
    form = OpenForm(jury, dialog(row, name.partition("/")[2]))
    by_colleague(theirs)
    before = stored()

    assert not form.send(**mine)
    assert f"Nothing was saved. Since you opened this dialog, grace changed {changed}" in form.errors
    assert stored() == before

    assert form.send(), form.errors
    after = stored()
    assert after != before or name == "activity/count-late"

    again = jury.post(form.address, posted(form.values))
    assert again.status_code == 422
    assert SAVED_ALREADY in words(again)
    assert not elements(again, "#dialog [type=submit]")
    assert stored() == after


def test_two_operators_who_add_the_same_minutes_read_the_new_end(cup, jury):
    first, second = (OpenForm(jury, dialog(cup.activity, "extend")) for _ in range(2))
    end = cup.activity.closes_at
    assert first.send()

    assert not second.send()

    assert "chief changed the end from" in second.errors
    assert f"{end + 2 * QUARTER:%H:%M}" in second.form.select_one("#consequences").get_text()
    assert stored().closes_at == end + QUARTER


def test_a_form_that_arrives_twice_at_once_is_saved_once(cup, jury):
    form = OpenForm(jury, dialog(cup.activity, "extend"))
    values = posted(form.values | {"reason": "A double click"})
    browsers = [factories.logged_in(User.objects.get(username="chief")) for _ in range(2)]

    with ThreadPoolExecutor(2) as pool:
        answers = list(pool.map(lambda browser: in_own_session(browser.post, form.address, values), browsers))

    assert sorted(answer.status_code for answer in answers) == [302, 422]
    assert stored().closes_at == cup.activity.closes_at + QUARTER


def test_starts_other_teams_extra_time_and_other_parts_ask_nothing(cup, jury):
    cup.use_windows(60)
    part = second_part(cup, closes_at=database_now() + HOUR)
    extra, more = OpenForm(jury, dialog(cup.otters, "extra-time")), OpenForm(jury, dialog(cup.activity, "extend"))
    for team in (cup.otters, cup.ravens):
        start_window(team, position=1)
    by_colleague(GiveExtraTime(cup.ravens.id, 30))
    assert more.send(), more.errors
    change_times(cup.activity.id, SavePart(part.id, "Second", Window(None, database_now() + 2 * HOUR)))

    assert extra.send(minutes=10, part=Round.objects.get(position=1).id), extra.errors


def test_change_times_merges_its_fields(cup, jury):
    form = OpenForm(jury, dialog(cup.activity, "change-times"))
    by_colleague(AddMinutes(QUARTER))

    assert form.send(freeze=30), form.errors

    assert stored().closes_at == cup.activity.closes_at + QUARTER
    assert stored().freeze_at == stored().closes_at - 30 * MINUTE


def test_a_change_that_a_colleague_made_impossible_names_her(cup, jury):
    form = OpenForm(jury, dialog(cup.activity, "extend"))
    by_colleague(SetTimes(cup.activity.opens_at, database_now()))

    assert not form.send()

    assert "grace changed the end" in form.errors
    assert "The contest is not running now." in form.errors


def test_a_freeze_that_began_meanwhile_is_shown_first(cup, jury, clock):
    form = OpenForm(jury, dialog(cup.activity, "extend"))
    clock.forward(hours=3, minutes=1)

    assert not form.send()

    assert "The scoreboard stays frozen" in form.form.get_text()
    assert form.send()


def test_a_switch_that_has_gone_is_not_dropped_in_silence(cup, jury, clock):
    stop_clock(cup)
    form = OpenForm(jury, dialog(cup.activity, "take-back"))
    clock.forward(hours=5)

    assert not form.send(interruption=Interruption.objects.get().id, ends_sooner="on")

    assert "“The contest ends sooner by as much” can no longer be changed" in form.errors
    assert Interruption.objects.exists()


def test_a_program_s_call_adds_its_minutes_each_time(cup, jury):
    for _ in range(2):
        assert jury.post(dialog(cup.activity, "extend"), {"minutes": 15, "reason": "By a script"}).status_code == 302

    assert stored().closes_at == cup.activity.closes_at + 2 * QUARTER


def test_a_damaged_dialog_is_shown_again(cup, jury):
    form = OpenForm(jury, dialog(cup.activity, "extend"))

    assert not form.send(opened="damaged")

    assert "this form is too old" in form.errors
    assert form.send()
