"""A change of times does what its dialog says, also in the nights when clocks change."""

from datetime import UTC, datetime, timedelta

import pytest

from contests.models import Activity
from contests.visibility.access import Role
from judging.queue import exclude
from tests.factories import ActivityFactory
from tests.support.harness.levels import first_in_gate
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import words

HOUR = timedelta(hours=1)


def address(act="change-times"):
    return f"/admin/contests/activity/{Activity.objects.get().id}/{act}/"


def change(client, **typed):
    return client.post(address(), filled(client.get(address())) | {"reason": "A test"} | typed)


def times():
    return Activity.objects.values_list("opens_at", "closes_at", "freeze_at", "thaw_at").get()


@first_in_gate(("start", "end"), [("2027-10-30T23:00", "2027-10-31T02:00Z"), ("2027-03-27T23:00", "2027-03-28T03:00Z")])
def test_five_hours_are_five_hours_when_clocks_change(client, clock, start, end):
    clock.forward(days=(datetime(2027, 1, 1, tzinfo=UTC) - clock.now()).days)
    client.cookies["time_zone"], end = "Europe/Rome", datetime.fromisoformat(end)
    client.post("/admin/contests/activity/add/", {"title": "Night", "opens_at": start, "length": "5:00", "freeze": 180})

    change(client, reveal=60)
    change(client, title="Renamed")

    assert times() == (end - 5 * HOUR, end, end - 3 * HOUR, end + HOUR)
    assert "comes twice or not at all" in words(change(client, opens_at=f"{end:%Y-%m-%d}T02:30"))


@pytest.mark.parametrize("start", [datetime(2025, 10, 26, 1, 30, 7, 99, tzinfo=UTC), None])
def test_a_form_that_is_saved_as_it_was_changes_no_time(client, start):
    ActivityFactory(opens_at=start, closes_at=start and start + timedelta(seconds=20), freeze_at=datetime(2900, 1, 1, tzinfo=UTC))
    client.cookies["time_zone"], before = "Europe/Rome", times()

    change(client, title="Renamed")

    assert (Activity.objects.get().title, times()) == ("Renamed", before)


@pytest.mark.parametrize(("typed", "hours", "shown"), [("2 days", 48, "48:00"), ("14d", 336, "14 days"), ("73:00", 73, "73:00")])
def test_a_length_can_be_given_in_days(client, typed, hours, shown):
    client.post("/admin/contests/activity/add/", {"title": "Long", "opens_at": "2030-01-01T10:00", "length": typed})

    start, end, *_ = times()

    assert (end - start, filled(client.get(address()))["length"]) == (hours * HOUR, shown)


@pytest.mark.exhaustive
@pytest.mark.parametrize("side", ["before the start", "after the end"])
def test_the_dialog_says_how_many_submissions_stop_counting_and_then_each_says_why(cup, client, clock, side):
    cup.at("running")
    sent, before = cup.judged(cup.ravens, "Accepted"), times()
    clock.forward(hours=2)
    typed = {"length": "0:30"} if side == "after the end" else {"opens_at": f"{sent.created_at + HOUR:%Y-%m-%dT%H:%M}"}

    asked = change(client, **typed)
    assert "1 submission will stop counting" in words(asked)
    assert times() == before
    client.post(address(), filled(asked) | {"reason": "A test"})

    assert f"Sent {side}, which the jury moved." in words(cup.browser(Role.TEAM).get("/contests/cup"))
    for page in ("", f"{sent.id}/"):
        assert f"not counted: sent {side}" in words(client.get(f"/admin/contest/cup/submissions/{page}"))
    exclude.exclude(sent.id, by="user:1", reason="A test")
    again = client.post(f"/admin/judging/submission/{sent.id}/count-again/", {"reason": "A test"}, follow=True)
    assert f"still does not count: it was sent {side}" in words(again)


def test_the_advanced_page_does_not_move_the_start_past_a_submission(cup, client):
    cup.at("running")
    sent = cup.sent(cup.ravens)

    page = client.post(address("change"), {"title": "Cup", "opens_at": f"{sent.created_at + HOUR:%Y-%m-%dT%H:%M}"})

    assert "1 submission will stop counting" in words(page)


def test_the_start_does_not_move_past_an_interruption(cup, client):
    cup.at("frozen")
    start = cup.activity.opens_at
    cup.activity.interruptions.create(starts_at=start + HOUR, ends_at=start + 2 * HOUR, reason="No power")

    assert "Take that interruption back first" in words(change(client, opens_at=f"{start + 3 * HOUR:%Y-%m-%dT%H:%M}"))


def test_a_contest_that_is_held_again_freezes_again(cup, client):
    cup.at("results shown")

    asked = change(client, opens_at="2900-01-01T10:00")
    assert "Problem A is hidden again." in words(asked)
    client.post(address(), filled(asked) | {"reason": "A test"})

    assert times()[2:] == (datetime(2900, 1, 1, 13, tzinfo=UTC), None)


def test_a_contest_of_two_days_names_the_day_of_its_end(cup, client, clock):
    start = datetime(2100, 1, 1, 2, 2, tzinfo=UTC)
    Activity.objects.update(opens_at=start, closes_at=start + 48 * HOUR, time_zone="UTC")

    for page in ("/", "/contests/cup"):
        assert "Friday, 1 January 2100, 02:02 to Sun 3 Jan, 02:02" in words(cup.browser(Role.TEAM).get(page))
    clock.forward(seconds=(start + HOUR - clock.now()).total_seconds())
    assert "Fri 1 Jan, 02:02 start Sun 3 Jan, 02:02 end" in words(client.get("/admin/contest/cup/"))
