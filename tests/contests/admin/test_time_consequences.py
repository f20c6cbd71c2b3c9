"""The dialogs that change times say first what follows, and that is what happens."""

from datetime import datetime, timedelta

import pytest
from django.utils import timezone

from config.shared.admin.confirmation import PASSWORD_GIVEN_AT
from config.shared.database import database_now
from contests.models import Activity, Assignment, Clarification, ContestOptions, PersonalTime, Round
from contests.pools.routing import assign
from contests.schedule.store import start_window
from contests.scoreboard.board import board_of
from contests.visibility.access import EVERYTHING, Role, is_frozen
from judging.ledger.audit import audit
from judging.queue.exclude import exclude, include
from tests import factories
from tests.factories import ActivityFactory, RoundFactory
from tests.support.apis.contest_api import Tool
from tests.support.harness.levels import first_in_gate
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import attributes, links, texts, told, words

MINUTE, HOUR, WEEK = timedelta(minutes=1), timedelta(hours=1), timedelta(weeks=1)
UNSAVED = "Nothing is saved yet."


def dialog(name, row=None):
    row = row or Activity.objects.get(slug="cup")
    return f"/admin/contests/{row._meta.model_name}/{row.id}/{name}/"


def send(client, address, page=None, **typed):
    """Send the dialog as a browser does: as it opens, or as `page` shows it."""
    return client.post(address, filled(page or client.get(address)) | {"reason": "A test"} | typed)


def confirmed(client, address, **typed):
    """Send a dialog that must ask again, confirm it, and return what it said."""
    asked = send(client, address, **typed)
    assert UNSAVED in words(asked)
    assert send(client, address, asked, **typed).status_code == 302
    return said(asked)


def said(page):
    return " ".join(texts(page, "#consequences p"))


def typed(moment):
    return f"{moment:%Y-%m-%dT%H:%M}"


def readable(cup):
    team = cup.browser(Role.TEAM)
    return "".join(letter for letter in "AB" if team.get(f"/contests/cup/problems/{letter}").status_code == 200)


def places():
    """Return each part's own times, counted from the contest's start."""
    parts = Round.objects.filter(activity__slug="cup").values_list("activity__opens_at", "opens_at", "closes_at")
    return [(opens and opens - start, closes and closes - start) for start, opens, closes in parts]


def end_of(team):
    times = Activity.objects.get(slug="cup").timetable(team.id)
    return times.window(times.parts[0], str(team.id)).end


def solved(cup):
    return sum(row.solved for row in board_of(Activity.objects.get(), EVERYTHING, now=database_now()).table.rows)


@pytest.fixture
def start(cup):
    """An olympiad of two days, with A and B, that starts in an hour."""
    start = database_now().replace(second=0, microsecond=0) + HOUR
    Activity.objects.update(opens_at=start, closes_at=start + 29 * HOUR, freeze_at=None, thaw_at=None)
    Round.objects.update(title="Day 1", closes_at=start + 5 * HOUR)
    day_2 = RoundFactory(activity=cup.activity, position=2, title="Day 2", opens_at=start + 24 * HOUR)
    assign(day_2, Assignment.objects.get().problem, slug="B")
    return start


TWO_DAYS = [(None, 5 * HOUR), (24 * HOUR, None)]


@pytest.mark.exhaustive
@pytest.mark.parametrize("way", ["dialog", "plain form", "Contest API"])
def test_parts_move_with_a_postponed_contest(cup, start, client, way):
    later = start + WEEK
    if way == "dialog":
        send(client, dialog("change-times"), opens_at=typed(later))
        assert "Day 2 runs from" in told(client)[0]
    elif way == "plain form":
        times = {"opens_at": typed(later), "closes_at": typed(later + 29 * HOUR)}
        client.post(dialog("change"), {"title": "Cup", "rounds-TOTAL_FORMS": 0, "rounds-INITIAL_FORMS": 0, **times})
    else:
        Tool.with_key(cup.activity, "admin").patch(id="cup", start_time=later.isoformat())
    assert (Activity.objects.get().opens_at, places()) == (later, TWO_DAYS)

    assert "Problem A opens now." in said(client.get(dialog("start-now")))
    send(client, dialog("start-now"))

    assert (readable(cup), places()) == ("A", TWO_DAYS)
    assert not cup.activity.rounds.first().closes_at < database_now()
    assert not audit().diverged


def test_parts_that_keep_their_dates_must_still_fit(start, client):
    refused = send(client, dialog("change-times"), opens_at=typed(start + WEEK), parts_stay="on")
    assert "Day 1 would lie before the start." in words(refused)

    send(client, dialog("change-times"), opens_at=typed(start + HOUR), parts_stay="on")
    assert places() == [(None, 4 * HOUR), (23 * HOUR, None)]


@pytest.mark.exhaustive
def test_a_start_in_the_past_opens_a_later_day_only_after_asking(cup, start, client):
    fields = {"title": "Cup", "opens_at": typed(start - 26 * HOUR), "length": "29:00"}

    assert "Problems A, B open now." in said(client.get(dialog("change-times"), fields | {"preview": 1}))
    assert "Problems A, B open now." in said(client.post(dialog("change-times"), fields | {"confirm": ""}))
    assert readable(cup) == ""

    confirmed(client, dialog("change-times"), **fields)
    assert readable(cup) == "AB"


def test_the_plain_form_asks_before_it_opens_a_problem(cup, start, client):
    fields = {"title": "Cup", "opens_at": "", "closes_at": typed(start + 29 * HOUR), "rounds-TOTAL_FORMS": 0, "rounds-INITIAL_FORMS": 0}

    def save(page):
        return client.post(dialog("change"), fields | {"confirm": attributes(page, "[name=confirm]", "value")})

    asked = save(client.get(dialog("change")))
    assert "Problem A opens now." in words(asked)
    assert readable(cup) == ""
    save(asked)
    assert readable(cup) == "A"


def test_the_plain_form_adds_only_a_part_that_fits(cup, start, client):
    fields = {"activity": cup.activity.id, "position": 7, "title": "Day 3"}

    assert "The contest ends at" in words(client.post("/admin/contests/round/add/", fields | {"closes_at": typed(start + WEEK)}))
    client.post("/admin/contests/round/add/", fields | {"closes_at": typed(start + HOUR)})

    assert Round.objects.get(position=7).closes_at == start + HOUR


def test_a_dialog_that_stood_open_does_not_open_what_it_did_not_name(cup, start, client):
    page = client.get(dialog("start-now"))
    Round.objects.filter(position=2).update(opens_at=None)

    assert "Problems A, B open now." in said(send(client, dialog("start-now"), page))
    assert readable(cup) == ""


@pytest.mark.exhaustive
@pytest.mark.parametrize("way", ["end-now", "change-times"])
def test_a_day_after_the_new_end_is_called_off_and_never_opens(cup, start, client, clock, way):
    clock.forward(hours=2)
    send(client, dialog("extra-time", cup.ravens), minutes=3000)
    if way == "end-now":
        warning = said(client.get(dialog(way)))
        assert send(client, dialog(way)).status_code == 302
    else:
        warning = confirmed(client, dialog(way), length="3:00")
        assert "Day 2 is called off." in words(client.get("/admin/contest/cup/"))
    clock.forward(hours=30)

    assert "Day 2 is called off" in warning
    assert readable(cup) == "A"
    assert "Day 2" not in words(cup.browser(Role.TEAM).get("/contests/cup"))
    assert "outside the contest" not in words(client.get("/admin/contest/cup/"))


@pytest.mark.exhaustive
def test_parts_that_a_release_left_behind_are_named_and_cured(cup, start, client, clock):
    Activity.objects.update(opens_at=start + WEEK, closes_at=start + WEEK + 29 * HOUR)
    assert "Outside the contest's times: Day 1, Day 2" in words(client.get("/admin/contest/cup/"))
    assert "would lie before the start" in words(send(client, dialog("start-now")))
    assert Tool.with_key(cup.activity, "admin").patch(id="cup", start_time=None).status_code == 403

    clock.forward(days=7, hours=2)
    day_1, day_2 = Round.objects.all()
    overview = client.get("/admin/contest/cup/")
    assert "Day 2 lies outside the contest." in words(overview)
    assert dialog("adjust", day_2) in links(overview)
    confirmed(client, dialog("adjust", day_1), closes_at=typed(start + WEEK + 5 * HOUR))
    assert "Problem B is hidden again." in confirmed(client, dialog("adjust", day_2), opens_at=typed(start + WEEK + 24 * HOUR))

    assert (readable(cup), places()) == ("A", TWO_DAYS)
    assert "outside the contest" not in words(client.get("/admin/contest/cup/"))


def test_a_problem_that_is_moved_into_an_open_part_is_named_first(cup, start, client, clock):
    clock.forward(hours=2)
    address = dialog("move", Assignment.objects.get(slug="B"))

    assert "Problem B opens now." in confirmed(client, address, part=Round.objects.get(position=1).id)
    assert readable(cup) == "AB"


@pytest.mark.exhaustive
def test_copied_problems_that_open_now_are_named_first(cup, start, client, clock):
    clock.forward(hours=2)
    Assignment.objects.filter(slug="B").update(problem=factories.work().problem)
    other = RoundFactory(activity=ActivityFactory(slug="other")).activity
    address = dialog("copy-problems", other)

    assert "Problems A, B open now." in said(client.post(address, {"source": cup.activity.id, "confirm": ""})), (
        "B is secret where it comes from"
    )
    assert not other.rounds.get().assignments.exists()
    confirmed(client, address, source=cup.activity.id, with_parts="")
    assert other.rounds.get().assignments.count() == 2


def test_end_now_keeps_the_board_frozen_when_the_reveal_was_set_to_the_end(cup, client):
    cup.at("frozen")
    Activity.objects.update(thaw_at=cup.activity.closes_at)

    assert "The scoreboard stays frozen until you reveal it." in said(client.get(dialog("end-now")))
    assert send(client, dialog("end-now")).status_code == 302

    assert is_frozen(Activity.objects.get(), at=database_now() + WEEK)


@first_in_gate("way", ["a shorter contest", "less extra time"])
def test_a_page_asks_before_it_reveals_frozen_results(cup, client, clock, way):
    cup.at("frozen")
    cup.judged(cup.otters, "Accepted")
    clock.forward(minutes=30)
    address, fields = dialog("change-times"), {"length": "4:10", "reveal": 0}
    if way == "less extra time":
        address, fields = dialog("extra-time", cup.ravens), {"minutes": 0}
        send(client, address, minutes=300)
        clock.forward(hours=2)

    asked = send(client, address, **fields)

    assert asked.status_code == 422
    assert "The freeze ends now, and reveals the results of 1 submission." in said(asked)
    assert is_frozen(Activity.objects.get(), at=clock.now())

    assert send(client, address, asked, **fields).status_code == 302
    assert not is_frozen(Activity.objects.get(), at=database_now())


def test_extra_time_after_the_end_warns_and_can_count_from_now(cup, client, clock):
    cup.at("running")
    clock.forward(hours=4, minutes=30)
    address = dialog("extra-time", cup.otters)
    assert "The time ended at" in words(client.get(address))

    asked = send(client, address, minutes=20)
    assert "That has passed already. To let the team work again, turn on “Count the minutes from now”." in said(asked)
    assert not PersonalTime.objects.exists()

    assert send(client, address, asked, from_now="on").status_code == 302
    assert 19 * MINUTE < end_of(cup.otters) - clock.now() <= 21 * MINUTE
    assert not cup.sent(cup.otters).late


@first_in_gate(
    ("fields", "minutes", "sentence"),
    [({"windows_too": "on"}, 15, "The time of Otters ends at"), ({}, 0, "The window of Otters does not change.")],
)
def test_added_minutes_say_what_becomes_of_running_windows(cup, client, fields, minutes, sentence):
    cup.at("running")
    cup.use_windows(120, started=(cup.otters,))
    before = end_of(cup.otters)

    assert sentence in said(client.get(dialog("extend"), {"preview": 1, "minutes": 15, **fields}))
    send(client, dialog("extend"), **fields)

    assert end_of(cup.otters) == before + minutes * MINUTE
    assert sentence in told(client)[0]
    assert not audit().diverged


def test_the_jury_chooses_whether_teams_that_have_not_started_read_a_text_for_all(cup, client):
    cup.at("running")
    cup.use_windows(120, started=(cup.otters,))
    address, waiting = "/admin/contests/clarification/announce/", "1 team has not started its window"
    question = Clarification.objects.create(activity=cup.activity, team=cup.otters, question="Lunch?")
    assert waiting in words(client.get(address))
    assert waiting in words(client.get(dialog("answer", question)))

    client.post(address, {"contest": cup.activity.id, "text": "Stripes count twice."})
    client.post(address, {"contest": cup.activity.id, "text": "Do not start at three.", "before_start": "on"})
    client.post(dialog("answer", question), {"text": "At noon.", "to_all": "on", "before_start": "on"})

    assert [waiting in message for message in told(client)[:2]] == [True, False]
    page = words(cup.browser(Role.TEAM).get("/contests/cup/clarifications"))
    assert [text in page for text in ("Stripes", "Do not start", "At noon")] == [False, True, True]


@pytest.fixture
def practised(cup, clock):
    """The Otters solved A as practice, ten minutes after its deadline. The jury has excluded what the Ravens sent then."""
    cup.at("running")
    ContestOptions.objects.create(activity=cup.activity, practice_after_end=True)
    Round.objects.update(closes_at=clock.now() - 10 * MINUTE)
    cup.judged(cup.otters, "Accepted")
    copied = cup.judged(cup.ravens, "Accepted")
    include(copied.id, by="user:1", reason="At first")
    exclude(copied.id, by="user:1", reason="It was copied")


@pytest.mark.exhaustive
@pytest.mark.parametrize("way", ["deadline", "extra time"])
def test_a_later_deadline_offers_to_count_what_came_before_it(cup, practised, client, way):
    address, fields = dialog("adjust", Round.objects.get()), {"closes_at": typed(database_now() + HOUR)}
    if way == "extra time":
        address, fields = dialog("extra-time", cup.otters), {"minutes": 60}

    asked = send(client, address, **fields)
    assert "1 submission came too late, but now lies before the deadline." in said(asked)
    asked = send(client, address, asked, count_late="on")
    assert "Otters: A from not solved to solved" in words(asked)
    send(client, address, asked)

    assert "1 late submission counts now." in told(client)[0]
    assert solved(cup) == 1
    assert not audit().diverged


@pytest.mark.exhaustive
def test_the_overview_offers_to_count_what_came_before_a_deadline_that_was_extended_earlier(cup, practised, client):
    assert "came too late" not in words(client.get("/admin/contest/cup/"))
    Round.objects.update(closes_at=None)
    assert dialog("count-late") in links(client.get("/admin/contest/cup/"))
    assert solved(cup) == 0

    send(client, dialog("count-late"))

    assert solved(cup) == 1
    assert "came too late" not in words(client.get("/admin/contest/cup/"))


@first_in_gate("last", ["window", "new part", "freeze"])
def test_each_way_to_a_freeze_with_windows_says_that_it_is_not_on_the_teams_clocks(cup, client, last):
    cup.at("running")
    address, fields = dialog("adjust", Round.objects.get()), {"length": "0:50"}
    if last == "new part":
        address, fields = dialog("add-part"), {"title": "Second", "length": "0:50"}
    if last == "freeze":
        Activity.objects.update(freeze_at=None)
        cup.use_windows(50)
        address, fields = dialog("change-times"), {"freeze": 60}

    assert "The freeze is not on each team's clock" in confirmed(client, address, **fields)


@pytest.mark.parametrize(("hours_left", "minutes"), [(4, 120), (1, 59)])
def test_a_team_reads_length_and_end_before_its_window_starts(cup, clock, hours_left, minutes):
    cup.at("running")
    cup.use_windows(120)
    clock.forward(hours=4 - hours_left)
    team, address = cup.browser(Role.TEAM), "/contests/cup/parts/1/start"
    assert attributes(team.get("/contests/cup"), "form.start", "method") == ["get"]

    page = team.get(address)
    assert f"You have {minutes} min" in words(page)
    assert not PersonalTime.objects.exists()

    start_window(cup.ravens, position=1)
    [shown] = attributes(page, "#start-window time", "data-time")
    assert abs(datetime.fromisoformat(shown) - end_of(cup.ravens)) < MINUTE
    assert team.get(address).status_code == 302


def test_a_later_start_with_the_same_end_leaves_no_part_outside(start, client):
    Round.objects.filter(position=2).update(closes_at=start + 28 * HOUR)

    assert "Day 2 loses its deadline" in confirmed(client, dialog("change-times"), opens_at=typed(start + 2 * HOUR), length="27:00")

    assert places() == TWO_DAYS


@pytest.mark.exhaustive
@pytest.mark.parametrize("fields", [{}, {"windows_too": "on"}])
def test_end_now_ends_running_windows_after_added_minutes_or_names_their_extra_time(cup, client, clock, fields):
    cup.at("running")
    cup.use_windows(120, started=(cup.otters,))
    send(client, dialog("extend"), **fields)

    warning = said(client.get(dialog("end-now")))
    send(client, dialog("end-now"))

    assert (end_of(cup.otters) > clock.now(), "The extra time of Otters goes on" in warning) == (bool(fields), bool(fields))


def test_fewer_extra_minutes_than_a_team_has_are_confirmed(cup, client):
    cup.at("running")
    send(client, dialog("extra-time", cup.otters), minutes=15)

    assert "instead of" in confirmed(client, dialog("extra-time", cup.otters), minutes=10)


@pytest.mark.exhaustive
def test_a_team_can_start_again_in_a_postponed_contest(cup, client, clock):
    cup.at("running")
    cup.use_windows(60, started=(cup.otters,))
    cup.sent(cup.otters)

    assert "The personal window is reset for Otters." in confirmed(client, dialog("change-times"), opens_at=typed(clock.now() + WEEK))
    clock.forward(days=7, minutes=1)
    start_window(cup.otters, position=1)

    assert not cup.sent(cup.otters).late
    assert not audit().diverged


@pytest.mark.exhaustive
def test_what_end_now_takes_from_parts_is_named_and_a_longer_contest_opens_nothing(cup, start, client, clock):
    clock.forward(hours=2)
    warning = said(client.get(dialog("end-now")))
    assert "Day 1 loses its deadline at" in warning
    assert "Day 2 loses its start at" in warning
    send(client, dialog("end-now"))

    assert "would open in a contest without an end" in words(send(client, dialog("change-times"), length=""))
    assert "Day 2 stays called off" in confirmed(client, dialog("change-times"), length="29:00")

    clock.forward(hours=26)
    assert readable(cup) == "A"


@pytest.mark.parametrize("way", ["remove", "erase"])
def test_a_team_stays_while_frozen_results_wait_for_its_extra_time(cup, client, clock, way):
    cup.at("frozen")
    send(client, dialog("extra-time", cup.ravens), minutes=300)
    clock.forward(hours=3)
    session = client.session
    session[PASSWORD_GIVEN_AT] = timezone.now().isoformat()
    session.save()

    assert "wait for the extra time of Ravens" in words(send(client, dialog(way, cup.ravens)))
    assert is_frozen(Activity.objects.get(), at=clock.now())


def test_a_contest_that_is_frozen_throughout_can_be_renamed(start, client):
    Activity.objects.update(freeze_at=start)

    send(client, dialog("change-times"), title="Renamed")

    assert Activity.objects.values_list("title", "freeze_at").get() == ("Renamed", start)


def test_a_running_contest_can_become_shorter_than_its_window(cup, client):
    cup.at("running")
    cup.use_windows(240)

    assert "The personal window of First will be longer than the part" in confirmed(client, dialog("change-times"), length="3:00")
