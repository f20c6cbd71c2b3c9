"""A team's own deadline: where extra time holds, and what waits for it."""

import pytest

from config.shared.database import database_now
from contests.models import Activity, ContestOptions, PersonalTime, Round
from contests.submissions.submit import takes_submissions
from contests.visibility.access import Role
from tests.contests.changes.scene import HOUR, dialog, judged, problem, typed, week
from tests.support.harness.levels import first_in_gate
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import attributes, told, words
from tests.support.problems.writing import Form

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.fixture
def lesson(lesson):
    Round.objects.update(title="Week 1", closes_at=database_now() + HOUR)
    return lesson


def extra_minutes(team) -> list[int]:
    times = Activity.objects.get().timetable()
    return [int(times.extra(part, str(team.id)).total_seconds() / 60) for part in times.parts]


def give(teacher, team, minutes, **more) -> str:
    form = OpenForm(teacher, dialog(team, "extra-time"))
    assert form.send(minutes=minutes, **more) or form.send(), form.errors
    return told(teacher)[-1]


def add_part(teacher, title="Exam") -> OpenForm:
    form = OpenForm(teacher, dialog(Activity.objects.get(), "add-part"))
    form.values |= {"title": title, "closes_at": typed(database_now() + 9 * HOUR)}
    return form


@first_in_gate("by_an_earlier_release", [False, True])
def test_minutes_that_were_given_while_there_was_one_part_stay_in_it(lesson, teacher, by_an_earlier_release):
    give(teacher, lesson.otters, 2880)
    if by_an_earlier_release:
        PersonalTime.objects.all().delete()
        PersonalTime.objects.create(activity=lesson.activity, team=lesson.otters, extra_minutes=2880)

    assert add_part(teacher).send()

    assert extra_minutes(lesson.otters) == [2880, 0]


@pytest.mark.exhaustive
def test_whatever_adds_a_part_names_who_has_minutes_in_each(lesson, teacher):
    add_part(teacher, "Week 2").send()
    give(teacher, lesson.otters, 15, part="")
    in_a_list = OpenForm(teacher, dialog(lesson.activity, "change"))
    in_a_list.values |= {"rounds-TOTAL_FORMS": 3, "rounds-2-position": 3, "rounds-2-title": "Exam"}
    by_itself = OpenForm(teacher, "/admin/contests/round/add/")
    by_itself.values |= {"activity": lesson.activity.id, "position": 3, "title": "Exam"}

    for form in (add_part(teacher), in_a_list, by_itself):
        assert not form.send()
        assert form.effects == ["Otters has 15 extra minutes in each part, and then has them in Exam too."], form.errors
    assert by_itself.send()
    assert extra_minutes(lesson.otters) == [15, 15, 15]


def test_a_problem_that_moves_to_a_pupils_extra_time_names_the_pupil(lesson, teacher):
    add_part(teacher, "Week 2").send()
    give(teacher, lesson.otters, 15, part=week(2).id)
    form = OpenForm(teacher, dialog(problem(), "move"))

    assert not form.send(part=week(2).id)
    old, new = (f"{at:%Y-%m-%d %H:%M} UTC" for at in (week(1).closes_at, week(2).closes_at + HOUR / 4))
    assert form.effects[1:] == [f"The time of Otters for problem A then ends at {new} instead of {old}."]


def test_new_minutes_take_the_place_of_all_that_they_cover(lesson, teacher):
    add_part(teacher, "Week 2").send()
    assert OpenForm(teacher, dialog(lesson.otters, "extra-time")).values["part"] == str(week(1).id)
    give(teacher, lesson.otters, 120, part=week(2).id)

    assert give(teacher, lesson.otters, 15, part="").startswith("Otters has 15 extra minutes in each week.")
    assert extra_minutes(lesson.otters) == [15, 15]
    assert give(teacher, lesson.otters, 0, part=week(1).id).startswith("Otters has 0 extra minutes in Week 1.")
    assert extra_minutes(lesson.otters) == [0, 15]


def test_nothing_waits_for_a_disqualified_team_and_the_dialog_says_what_appears(lesson, teacher, clock):
    Activity.objects.update(closes_at=week().closes_at)
    ContestOptions.objects.update(feedback="exam")
    judged(lesson, lesson.ravens)
    give(teacher, lesson.otters, 1440)
    clock.forward(hours=2)
    assert takes_submissions(Activity.objects.get())
    form = OpenForm(teacher, dialog(lesson.otters, "disqualify"))

    assert "Pupils can then see their verdicts and points in problem A." in form.effects
    assert form.send()

    assert not takes_submissions(Activity.objects.get())
    assert "Accepted" in words(lesson.browser(Role.TEAM).get("/contests/cup/submissions"))
    assert "Nothing waits for the extra time of Otters" in words(teacher.get("/admin/contest/cup/"))
    assert "despite_open" not in attributes(teacher.get(dialog(lesson.activity, "publish")), "input[name]", "name")
    assert "Otters has extra time, and can then work in Week 1 again" in OpenForm(teacher, dialog(lesson.otters, "reinstate")).effects[0]


def test_a_late_pupil_reads_when_the_next_deduction_begins(lesson, teacher, clock):
    OpenForm(teacher, dialog(week(), "adjust")).save(late_days=2, late_percent=10)
    pupil = lesson.browser(Role.TEAM)
    clock.forward(hours=2)

    page = pupil.get("/contests/cup")

    assert "The next late day begins" in words(page)
    assert attributes(page, ".late-terms time", "data-time")[0] == (week().closes_at + 24 * HOUR).isoformat()
    clock.forward(days=1)
    assert "The next late day begins" not in words(pupil.get("/contests/cup"))


@pytest.mark.exhaustive
def test_the_overview_names_minutes_that_an_earlier_release_let_spread(lesson, teacher):
    PersonalTime.objects.create(activity=lesson.activity, team=lesson.otters, extra_minutes=2880)
    Round.objects.create(activity=lesson.activity, position=2, title="Exam", closes_at=database_now() + 2 * HOUR)
    give(teacher, lesson.ravens, 15, part="")

    overview = words(teacher.get("/admin/contest/cup/"))

    assert "Otters has 2880 extra minutes in each part. They were given while there was only one." in overview.replace(",", "")
    assert "Ravens has 15" not in overview
    give(teacher, lesson.otters, 0, part=week(2).id)
    assert "while there was only one" not in words(teacher.get("/admin/contest/cup/"))


def test_an_open_dialog_gives_its_minutes_in_the_part_that_it_meant(lesson, teacher):
    with_one_part = OpenForm(teacher, dialog(lesson.otters, "extra-time"))
    add_part(teacher).send()
    with_two_parts, exam = OpenForm(teacher, dialog(lesson.ravens, "extra-time")), week(2).id

    assert with_one_part.send(minutes=2880)
    assert extra_minutes(lesson.otters) == [2880, 0]
    week(2).delete()
    assert not with_two_parts.send(minutes=2880, part=exam)
    assert "not one of the available choices" in with_two_parts.errors


def test_a_problem_for_a_deleted_part_does_not_open_in_another(lesson, teacher):
    add_part(teacher).send()
    form = Form(teacher, "/admin/contest/cup/problems/write").fill(title="Secret", text="For the exam.", part=str(week(2).id))
    form.row(1, input="1", output="2").row(2, input="2", output="4")
    week(2).delete()

    assert "not one of the available choices" in words(form.post())
    assert week().assignments.count() == 1
