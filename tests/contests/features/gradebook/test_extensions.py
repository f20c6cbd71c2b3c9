"""A teacher gives a pupil a new deadline."""

from datetime import datetime, timedelta
from uuid import uuid4

import pytest
from django.urls import reverse

from config.shared.database import database_now
from contests.models import PersonalTime
from contests.schedule.part_changes import GiveExtraTime, SavePart
from contests.schedule.store import change_times
from contests.standings.late import LatePenalty
from contests.visibility.access import Role, Window
from tests.factories import RoundFactory
from tests.support.jobs.ledger import equal
from tests.support.pages.dialogs import filled
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import attributes, texts, words
from tests.support.scenes.parts import save_part


def test_a_new_deadline_is_a_date_and_the_parts_own_takes_it_back(course, teacher):
    deadline = database_now().replace(second=0, microsecond=0) + timedelta(days=1)
    save_part(course.activity.rounds.get(), title="Week 1", period=Window(None, deadline), minutes=None)
    address = f"/admin/contests/participant/{course.ravens.id}/extra-time/"
    teacher.cookies["time_zone"] = "UTC"

    def extend(**later):
        typed = {"until": f"{deadline + timedelta(**later):%Y-%m-%dT%H:%M}"}
        answer = teacher.post(address, filled(teacher.get(address)) | typed)
        return answer if answer.status_code == 302 else teacher.post(address, filled(answer) | typed)

    assert "Extra minutes" not in words(teacher.get(address))
    assert extend(days=7).status_code == 302
    assert "(extended by 7 days)" in texts(course.browser(Role.TEAM).get("/contests/cup"), ".part p")
    assert "Enter that or a later one" in words(extend(hours=-1))
    assert extend(days=0).status_code == 302
    assert not PersonalTime.objects.filter(extra_minutes__gt=0).exists()

    teacher.post(address, {"minutes": 1500})
    assert "(extended by 1 day, 1 hour)" in texts(course.browser(Role.TEAM).get("/contests/cup"), ".part p")


def test_a_new_deadline_asks_before_it_lengthens_a_personal_window(course, teacher):
    deadline = database_now().replace(second=0, microsecond=0) + timedelta(days=1)
    save_part(course.activity.rounds.get(), title="Week 1", period=Window(None, deadline), minutes=45)
    address = f"/admin/contests/participant/{course.ravens.id}/extra-time/"
    teacher.cookies["time_zone"] = "UTC"
    typed = {"until": f"{deadline + timedelta(hours=2):%Y-%m-%dT%H:%M}"}

    question = teacher.post(address, filled(teacher.get(address)) | typed)

    assert "lasts 165 minutes" in words(question)
    assert not PersonalTime.objects.exists()
    assert teacher.post(address, filled(question) | typed).status_code == 302


@pytest.mark.parametrize(
    ("moved_days", "typed", "extra_days"),
    [(2, {}, 5), (-1, {}, 8), (9, {}, 0), (2, {"extensions_stay": False}, 7)],
)
def test_an_extension_keeps_its_date_when_the_deadline_moves(course, teacher, moved_days, typed, extra_days):
    week = course.activity.rounds.get()
    deadline = database_now().replace(second=0, microsecond=0) + timedelta(days=2)
    save_part(week, title="Week 1", period=Window(None, deadline), minutes=None)
    change_times(course.activity.id, GiveExtraTime(course.ravens.id, 0, week.id, until=deadline + timedelta(days=7)))
    teacher.cookies["time_zone"] = "UTC"
    moved = deadline + timedelta(days=moved_days)

    dialog = OpenForm(teacher, reverse("admin:contests_round_adjust", args=[week.id]))
    assert dialog.send(closes_at=f"{moved:%Y-%m-%dT%H:%M}", **typed) or dialog.send()

    times = course.activity.timetable(course.ravens.id)
    assert times.window(times.parts[0], str(course.ravens.id)).end == moved + timedelta(days=extra_days)
    equal()


def test_an_extension_keeps_its_date_when_a_class_without_weeks_ends_later(course, teacher):
    def last_for(hours):
        dialog = OpenForm(teacher, reverse("admin:contests_activity_change_times", args=[course.activity.id]))
        assert dialog.send(length=f"{hours}:00") or dialog.send()

    last_for(48)
    change_times(course.activity.id, GiveExtraTime(course.ravens.id, 600))
    last_for(50)

    assert PersonalTime.objects.get().extra_minutes == 480


@pytest.mark.parametrize(("moved_days", "minutes"), [(2, 4320), (4, 4320), (1, 2880)])
def test_minutes_for_each_week_outlast_an_extension_that_the_deadline_passes(course, moved_days, minutes):
    contest, week = course.activity.id, course.activity.rounds.get().id
    deadline = database_now() + timedelta(days=1)
    change_times(contest, SavePart(week, "Week 1", Window(None, deadline)))
    change_times(contest, SavePart(uuid4(), "Week 2", Window(deadline, None)))
    change_times(contest, GiveExtraTime(course.ravens.id, 2880))
    change_times(contest, GiveExtraTime(course.ravens.id, minutes, week))

    later = Window(None, deadline + timedelta(days=moved_days))
    change_times(contest, SavePart(week, "Week 1", later, extensions_stay=True))

    assert list(PersonalTime.objects.filter(extra_minutes__gt=0).values_list("round", "extra_minutes")) == [(None, 2880)]


def test_a_pupil_s_timeline_ends_at_the_deadline_and_not_with_late_work(course):
    deadline = database_now() + timedelta(days=2)
    period = Window(database_now(), deadline)
    change_times(course.activity.id, SavePart(course.activity.rounds.get().id, "Week 1", period, late=LatePenalty(10, 3)))

    (end,) = attributes(course.browser(Role.TEAM).get("/contests/cup"), "#timeline .end tspan", "data-time")

    assert datetime.fromisoformat(end) == deadline


@pytest.mark.parametrize(("days", "nearest"), [((-9, -2, 5), 1), ((-9, -5, 2), 2)])
def test_the_dialog_proposes_the_week_whose_deadline_is_nearest(course, teacher, days, nearest):
    now, weeks = database_now(), []
    course.activity.rounds.update(closes_at=now - timedelta(days=20))
    for position, ahead in enumerate(days, start=2):
        deadline = now + timedelta(days=ahead)
        weeks.append(RoundFactory(activity=course.activity, position=position, closes_at=deadline))

    dialog = teacher.get(f"/admin/contests/participant/{course.ravens.id}/extra-time/")

    assert attributes(dialog, "[name=part] [selected]", "value") == [str(weeks[nearest].id)]
