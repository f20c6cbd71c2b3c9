"""A club of ten keeps the defaults, types no reasons, and ends with a public link."""

from datetime import timedelta

import pytest
from django.contrib.admin.models import LogEntry
from django.test import Client

from config.shared.admin.time_fields import LengthField
from config.shared.database import database_now
from contests import publishing
from contests.models import Activity, ContestOptions, options_of
from contests.schedule.kinds import KINDS
from contests.standings.awards import Medals
from contests.visibility.access import Role
from judging import queue
from judging.models import Rejudging
from tests.factories import ParticipantFactory
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words

OVERVIEW = "/admin/contest/cup/"
RESULTS = "/contests/cup/results"


@pytest.fixture
def jury(cup):
    KINDS["icpc"].create_options(cup.activity)
    Activity.objects.update(public=False)
    cup.activity.refresh_from_db()
    cup.at("running")
    return cup.browser(Role.JURY)


def medals():
    return publishing.medals_of(Activity.objects.get())


def dialog(jury, cup, name):
    return OpenForm(jury, f"/admin/contests/activity/{cup.activity.id}/{name}/")


def test_medals_follow_the_teams_until_a_number_is_changed(cup, jury):
    ParticipantFactory.create_batch(8, activity=cup.activity)
    OpenForm(jury, f"{OVERVIEW}settings/").save(title="Club cup")
    assert medals() == Medals(1, 1, 1)

    ParticipantFactory.create_batch(14, activity=cup.activity)
    assert medals() == Medals(2, 2, 2)

    OpenForm(jury, f"{OVERVIEW}settings/").save(gold_medals=1)
    assert medals() == Medals(1, 2, 2)


def test_existing_contests_and_numbers_set_by_a_program_stay(cup):
    ContestOptions.objects.create(activity=cup.activity)
    assert (medals(), options_of(cup.activity).shows_honors) == (Medals(4, 4, 4), True)

    ContestOptions.objects.update(fits_medals=True, gold_medals=2)
    assert medals() == Medals(2, 4, 4)


@pytest.mark.exhaustive
def test_from_a_rejudging_to_a_public_link_without_a_typed_reason(cup, jury, clock):
    cup.judged(cup.ravens, "Wrong answer")
    OpenForm(jury, f"{OVERVIEW}rejudge/?problem=A").save(reason="")
    queue.sweep()
    cup.judge("Accepted")
    queue.sweep()
    batch = Rejudging.objects.get()
    OpenForm(jury, f"/admin/judging/rejudging/{batch.id}/apply/").save(reason="")
    assert batch.reason == "Problem A"
    assert "Problem A" in LogEntry.objects.get(object_id=str(batch.id)).change_message

    now = database_now()
    Activity.objects.update(freeze_at=now, closes_at=now + timedelta(minutes=1), thaw_at=None)
    clock.forward(minutes=2)
    dialog(jury, cup, "reveal").save(reason="")
    dialog(jury, cup, "publish").save(reason="")
    assert not dialog(jury, cup, "publish").send(reason=""), "a correction is not routine"
    assert "Make it public" in words(jury.get(OVERVIEW))
    assert Client().get(RESULTS).status_code == 302

    dialog(jury, cup, "make-public").save(reason="")
    results = words(Client().get(RESULTS))
    assert ("Gold medal" in results, "onor" in results) == (True, False)
    assert "Public link" in words(jury.get(OVERVIEW))

    assert "Open for practice" in words(jury.get(OVERVIEW))
    dialog(jury, cup, "open-practice").save(reason="")
    assert "Zebra crossing" in words(Client().get("/practice", follow=True))

    OpenForm(jury, f"{OVERVIEW}settings/").save(shows_honors="on")
    assert "Highest honors" in words(Client().get(RESULTS))


@pytest.mark.parametrize("text", ["3 hours", "3h", "180 minutes", "3:00"])
def test_a_length_can_have_a_unit(text):
    assert LengthField().clean(text) == timedelta(hours=3)
