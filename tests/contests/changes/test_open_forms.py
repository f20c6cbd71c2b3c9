"""A form that was opened earlier saves only what its user changed."""

import pytest
from django.contrib.auth.models import Permission

from config.shared.database import database_now
from contests.models import Activity, ContestOptions, Participant
from tests.contests.changes.scene import HOUR, SETTINGS, dialog, judged, problem, typed, week
from tests.factories import StaffFactory
from tests.support.pages.open_forms import OpenForm, posted

pytestmark = pytest.mark.django_db(transaction=True)


def test_an_old_tab_does_not_end_an_exam(lesson, teacher):
    first, second = OpenForm(teacher, SETTINGS), OpenForm(teacher, SETTINGS)
    assert first.send(feedback="exam", joining_code=False, languages=["c"])
    judged(lesson, lesson.otters, "Wrong answer")

    assert second.send(title="Autumn")

    options = ContestOptions.objects.get()
    assert (options.feedback, options.joining_code, options.languages) == ("exam", "", ["c"])
    assert Activity.objects.get().title == "Autumn"


def test_two_changes_of_one_field_are_told_and_the_typing_is_kept(lesson, teacher):
    first, second = OpenForm(teacher, SETTINGS), OpenForm(teacher, SETTINGS)
    assert first.send(feedback="exam", printing="on")

    assert not second.send(feedback="verdict", title="Autumn")

    assert "Somebody else has changed this to “Exam: only the samples" in second.errors
    assert (second.values["feedback"], second.values["title"], second.values["printing"]) == ("verdict", "Autumn", ["on"])
    assert ContestOptions.objects.get().feedback == "exam"
    assert second.send()
    assert (ContestOptions.objects.get().feedback, Activity.objects.get().printing) == ("verdict", True)


def test_the_same_change_twice_is_no_clash(lesson, teacher):
    first, second = OpenForm(teacher, dialog(problem(), "adjust")), OpenForm(teacher, dialog(problem(), "adjust"))

    assert first.send(points="40", color="#abcdef", seconds=2)
    assert second.send(points="40.00", color="#abcdef")
    assert not OpenForm(teacher, first.address).send(seconds="sNaN")


@pytest.mark.exhaustive
def test_dialogs_of_teams_problems_parts_and_times_keep_what_others_changed(lesson, teacher):
    soon = typed(database_now() + 5 * HOUR)
    changes = {
        dialog(lesson.otters, "adjust"): ({"seat": "12", "ranked": False}, {"name": "Sea otters"}),
        dialog(lesson.otters, "change") + "?edit": ({"number": "7"}, {"groups": "north"}),
        dialog(problem(), "adjust"): ({"points": "40.0", "seconds": "2.5"}, {"tries": "3"}),
        dialog(problem(), "change") + "?edit": ({"submission_limit": "4"}, {"position": "2"}),
        dialog(week(), "adjust"): ({"closes_at": soon, "late_days": "2", "late_percent": "10"}, {"title": "Week 1"}),
        dialog(lesson.activity, "change-times"): ({"length": "9 days"}, {"title": "Autumn"}),
        dialog(lesson.activity, "change"): ({"demo": ["on"]}, {"title": "Winter"}),
    }
    for address, (theirs, mine) in changes.items():
        old = OpenForm(teacher, address)
        OpenForm(teacher, address).save(**theirs)

        assert old.send(**mine), old.errors

        shown = OpenForm(teacher, address).values
        assert {name: shown.get(name, False) for name in theirs | mine} == theirs | mine
    assert problem().color == ""


@pytest.mark.exhaustive
def test_an_old_list_of_parts_keeps_a_new_name(lesson, teacher):
    old = OpenForm(teacher, dialog(lesson.activity, "change"))
    OpenForm(teacher, dialog(week(), "adjust")).save(title="Week 1")

    assert old.send(title="Autumn")
    assert week().title == "Week 1"

    first, second = (OpenForm(teacher, dialog(lesson.activity, "change")) for _ in range(2))
    assert first.send(**{"rounds-0-title": "One"})
    assert not second.send(**{"rounds-0-title": "Two"})
    assert "Somebody else has changed this to “One”" in second.errors
    assert second.send()
    assert week().title == "Two"


def test_lists_of_rows_are_merged_too(teacher):
    user = StaffFactory()
    first, second = (OpenForm(teacher, dialog(user, "change")) for _ in range(2))
    assert first.send(user_permissions=Permission.objects.first().id)

    assert second.send(first_name="Ada")
    assert user.user_permissions.count() == 1


def test_a_field_that_has_gone_is_not_dropped_in_silence(lesson, teacher):
    Activity.objects.update(scoring="icpc")
    old = OpenForm(teacher, dialog(lesson.otters, "adjust"))
    Activity.objects.update(scoring="best")

    assert not old.send(penalty_minutes=20, penalty_reason="Noise", seat="3")

    assert "“Penalty minutes” can no longer be changed" in old.errors
    assert old.send()
    assert Participant.objects.values_list("seat", "penalty_minutes").get(id=lesson.otters.id) == ("3", 0)


def test_a_token_that_cannot_be_read_saves_nothing(lesson, teacher):
    form = OpenForm(teacher, SETTINGS)

    assert not form.send(title="Autumn", form_token="from another site")
    assert "too old" in form.errors
    assert form.send()


@pytest.mark.exhaustive
def test_only_the_pages_script_gets_a_question_without_an_error_status(lesson, teacher):
    assert OpenForm(teacher, SETTINGS).send(feedback="exam")
    judged(lesson, lesson.otters)
    values = posted(OpenForm(teacher, SETTINGS).values | {"feedback": "verdict", "reason": "It is over"})
    by_script = values | {"shows_questions": "1"}

    assert teacher.post(SETTINGS, values, headers={"Accept": "text/html", "HX-Request": "true"}).status_code == 422
    assert teacher.post(SETTINGS, by_script).status_code == 200
    assert teacher.post(SETTINGS, by_script | {"title": ""}).status_code == 422
    assert ContestOptions.objects.get().feedback == "exam"
