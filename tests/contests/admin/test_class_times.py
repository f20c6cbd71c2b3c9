"""A class keeps its deadlines when its start moves."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.models import Activity, Round
from tests.factories import RoundFactory
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import words
from tests.support.scenes.classes import as_class

DAY = timedelta(days=1)


@pytest.fixture
def lesson(cup):
    """A class of two weeks that starts tomorrow."""
    as_class(cup)
    start = database_now().replace(second=0, microsecond=0) + DAY
    Activity.objects.update(opens_at=start, closes_at=start + 20 * DAY, freeze_at=None, thaw_at=None)
    Round.objects.update(title="Week 1", closes_at=start + 7 * DAY)
    RoundFactory(activity=cup.activity, position=2, title="Week 2", opens_at=start + 7 * DAY, closes_at=start + 14 * DAY)
    return Activity.objects.get()


def dialog(client, lesson, name):
    return OpenForm(client, f"/admin/contests/activity/{lesson.id}/{name}/")


def deadlines():
    return list(Round.objects.order_by("position").values_list("closes_at", flat=True))


def test_start_now_moves_only_the_start(client, lesson):
    before = deadlines()

    dialog(client, lesson, "start-now").save()

    assert deadlines() == before
    assert Activity.objects.get(opens_at__lte=database_now()).closes_at == lesson.closes_at


def test_a_class_without_dated_weeks_keeps_its_length(client, lesson):
    Round.objects.update(opens_at=None, closes_at=None)

    dialog(client, lesson, "start-now").save()

    started = Activity.objects.get(opens_at__lte=database_now())
    assert started.closes_at - started.opens_at == 20 * DAY


@pytest.mark.parametrize(("typed", "days"), [({}, 0), ({"parts_stay": False}, 1)])
def test_a_typed_start_moves_the_weeks_only_on_request(client, lesson, typed, days):
    before = deadlines()

    dialog(client, lesson, "change-times").save(opens_at=f"{lesson.opens_at + DAY:%Y-%m-%dT%H:%M}", **typed)

    assert deadlines() == [deadline + days * DAY for deadline in before]


def test_the_freeze_is_offered_only_once_it_is_set(client, lesson):
    times = dialog(client, lesson, "change-times")
    assert not times.form.select("input[type=number]")

    times.save(freeze=60)

    shown = dialog(client, lesson, "change-times").form.select("input[type=number]")
    assert [field["name"] for field in shown] == ["freeze", "reveal"]


def test_refused_times_speak_of_the_class(client, lesson):
    week = Round.objects.get(title="Week 2")
    too_late = {"title": week.title, "closes_at": f"{lesson.closes_at + DAY:%Y-%m-%dT%H:%M}"}

    refused = client.post(f"/admin/contests/round/{week.id}/adjust/", too_late)

    assert "The class ends at" in words(refused)


@pytest.mark.parametrize(("hours", "is_saved"), [(3, True), (-3, False)])
def test_a_week_that_is_due_at_the_end_keeps_its_date_too(client, lesson, hours, is_saved):
    before = deadlines()
    Activity.objects.update(closes_at=before[-1])
    start = lesson.opens_at + timedelta(hours=hours)
    assert dialog(client, lesson, "change-times").send(title="Renamed")

    dialog(client, lesson, "change-times").send(opens_at=f"{start:%Y-%m-%dT%H:%M}")

    assert deadlines() == before
    assert Activity.objects.filter(opens_at=start).exists() == is_saved
