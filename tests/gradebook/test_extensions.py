"""A teacher gives a pupil a new deadline."""

from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.access import Role, Window
from contests.models import PersonalTime
from contests.schedule.parts import save_part
from tests.support.dialogs import filled
from tests.support.reading import texts, words

pytestmark = pytest.mark.slow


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
