"""A teacher adds one week after the other."""

from datetime import UTC, datetime, timedelta

from contests.models import Round
from contests.schedule.prepare import ONLY_PART
from contests.visibility.access import Role
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import attributes, texts, words


def test_each_week_comes_with_its_name_and_dates_and_is_a_heading_with_its_problems(course, teacher):
    Round.objects.update(title=ONLY_PART)
    address = f"/admin/contests/activity/{course.activity.id}/add-week/"
    teacher.cookies["time_zone"] = "Europe/Berlin"
    first = filled(teacher.get(address))
    assert (first["title"], first["opens_at"], first["closes_at"][-5:]) == ("Week 1", "", "23:59")

    # Summer time begins between the first two deadlines.
    assert teacher.post(address, first | {"closes_at": "2100-03-26T18:00"}).status_code == 302
    assert texts(course.browser(Role.TEAM).get("/contests/cup"), "#problems h3") == ["Week 1"]
    for _ in range(2):
        assert teacher.post(address, filled(teacher.get(address))).status_code == 302

    third = Round.objects.get(title="Week 3")
    assert (third.opens_at, third.closes_at) == (datetime(2100, 4, 2, 16, tzinfo=UTC), datetime(2100, 4, 9, 16, tzinfo=UTC))
    assert "a week of this name already" in words(teacher.post(address, first))
    page = teacher.get("/admin/contest/cup/problems/")
    assert texts(page, ".az-week h3, #problems td > a[href$='/A/']") == ["Week 1", "Zebra crossing", "Week 2", "Week 3"]
    writing = teacher.get(attributes(page, ".az-week a[href*=write]", "href")[-1])
    assert texts(writing, "[name=part] option[selected]") == ["Week 3"]


def test_after_holidays_the_next_week_is_not_over_already(course, teacher):
    now, day = datetime.now(UTC).replace(second=0, microsecond=0), timedelta(days=1)
    Round.objects.update(title="Week 1", opens_at=now - 22 * day, closes_at=now - 15 * day)
    teacher.cookies["time_zone"] = "UTC"

    proposed = filled(teacher.get(f"/admin/contests/activity/{course.activity.id}/add-week/"))

    assert proposed["opens_at"] == f"{now - day:%Y-%m-%dT%H:%M}"
    assert proposed["closes_at"] == f"{now + 6 * day:%Y-%m-%dT%H:%M}"
