"""What people read and can do after a tool has paused the countdown."""

from datetime import timedelta

import pytest

from contests.visibility.access import Role
from tests.factories import ActivityFactory, RoundFactory
from tests.support.apis.contest_api import Tool
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import elements, words

HOUR = timedelta(hours=1)


@pytest.fixture
def paused(cup):
    cup.at("before")
    cup.activity.refresh_from_db()
    RoundFactory(activity=cup.activity, position=9, opens_at=cup.activity.opens_at + HOUR)
    assert Tool.with_key(cup.activity, "admin").patch(id="cup", start_time=None).status_code == 200
    return cup


def test_pages_say_that_the_start_is_postponed_and_show_no_time(paused, admin_client):
    team = paused.browser(Role.TEAM)
    pages = [team.get(address) for address in ("/", "/contests/cup", "/contests/cup/scoreboard", "/contests/cup/hall")]
    pages.append(team.post("/contests/cup/practice", follow=True))
    ActivityFactory(public=True)
    pages += [admin_client.get(address) for address in ("/", "/admin/contest/cup/")]

    for page in pages:
        assert "The start is postponed" in words(page), page.request
        assert elements(page, "[data-left], [data-start], [data-time]") == [], page.request
    assert "postponed" in words(admin_client.get("/admin/contests/activity/"))


def test_a_start_that_the_jury_types_ends_the_pause_and_brings_the_parts_back(paused, admin_client):
    address = f"/admin/contests/activity/{paused.activity.id}/change-times/"
    form = filled(admin_client.get(address))
    assert not form["opens_at"]

    start = {"opens_at": f"{paused.activity.opens_at + 72 * HOUR:%Y-%m-%d}T10:00"}
    assert admin_client.post(address, form | start).status_code == 302

    paused.activity.refresh_from_db()
    assert paused.activity.rounds.get(position=9).opens_at == paused.activity.opens_at + HOUR
    assert "starts in" in words(paused.browser(Role.TEAM).get("/contests/cup"))
