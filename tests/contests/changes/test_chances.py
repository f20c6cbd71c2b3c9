"""No change takes a pupil's time, tries, language or share of the points before its dialog has said so."""

import pytest

from config.shared.database import database_now
from contests.changes.sentences import Wording
from contests.features.gradebook.grades import give_grade
from contests.models import Assignment, ContestOptions, PersonalTime, Round
from contests.visibility.access import Role
from judging import queue
from judging.models import Job, Lane, Rejudging
from tests import factories
from tests.contests.changes.scene import HOUR, SETTINGS, dialog, judged, problem, week
from tests.support.harness.levels import first_in_gate
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import texts, words
from tests.support.problems.writing import Form

pytestmark = pytest.mark.django_db(transaction=True)
EDIT = "/admin/contest/cup/problems/A/edit"


def extend(team, hours=72):
    PersonalTime.objects.create(activity=team.activity, team=team, round=week(), extra_minutes=hours * 60)


def end_week():
    Round.objects.filter(position=1).update(title="Week 1", closes_at=database_now())


def add_week(lesson, *, hours):
    return factories.RoundFactory(activity=lesson.activity, position=2, title="Week 2", closes_at=database_now() + hours * HOUR)


def report(**said):
    """Report the same of all that waits. The site also tries programs of its own."""
    box = factories.box(problem_types=("icpc@1",))
    while isinstance(job := queue.claim(box.id), queue.ClaimedJob):
        queue.report(job.row.id, queue.Report(**said), token=job.row.token, runner=box.id)


def asked(teacher, address, **typed) -> list[str]:
    form = OpenForm(teacher, address)
    assert not form.send(**typed)
    return form.effects


def test_a_move_that_ends_an_extension_names_the_pupil(lesson, teacher):
    end_week()
    extend(lesson.otters)

    [effect] = asked(teacher, dialog(problem(), "move"), part=add_week(lesson, hours=-1).id)

    assert effect.startswith("The time of Otters for problem A then ends at ")
    assert effect.endswith("That has passed already.")


def test_a_move_out_of_a_running_window_names_its_team(lesson, teacher):
    lesson.use_windows(60, started=(lesson.otters,))

    effects = asked(teacher, dialog(problem(), "move"), part=add_week(lesson, hours=-1).id)

    assert [effect.partition(" then ")[0] for effect in effects] == ["The time for problem A", "The time of Otters for problem A"]


def test_a_member_without_words_of_its_own_is_still_asked_about(lesson, teacher, monkeypatch):
    monkeypatch.delattr(Wording, "deadline")

    [effect] = asked(teacher, dialog(problem(), "move"), part=add_week(lesson, hours=1).id)

    assert effect.startswith("In problem A, “deadline” changes from ")


@pytest.mark.exhaustive
def test_more_points_for_the_tests_name_the_share_that_is_left(lesson, teacher):
    Form(teacher, EDIT).fill(points_rule="tests").row(2, points="5").row(3, points="5").save()
    lesson.sent(lesson.otters)
    report(verdict="Accepted", score=10, max_score=10, props='{"groupScores": [5, 5]}')

    answer = Form(teacher, EDIT).row(2, points="50").row(3, points="50").post()

    assert texts(answer, "#effects li") == [
        "The possible points of problem A change from 10 to 100.",
        "1 pupil loses points.",
        "Otters: A from 10 of 10 points to 10 of 100 points.",
    ]


def test_taking_a_grade_back_asks_again_once_a_colleague_has_excused_the_pupil(lesson, teacher):
    cell = {"team": lesson.otters.id, "assignment": problem().id, "max_score": 100, "note": "", "by": "user:1"}
    give_grade(**cell, points=80)
    form = OpenForm(teacher, f"/admin/contest/cup/grades/{lesson.otters.id}/{problem().lane_id}/take-back/")
    give_grade(**cell, points=None)

    assert not form.send()
    assert form.effects[1:] == ["Otters: A from excused to 0 points."]


def test_a_problem_for_a_week_that_is_over_is_asked_about(lesson, teacher):
    judged(lesson, lesson.otters)
    end_week()
    other = factories.ProblemFactory(organization=lesson.activity.organization_id)

    [effect] = asked(teacher, "/admin/contests/assignment/add/", round=week().id, problem=other.id, slug="B")

    assert effect.startswith("Week 1 is over, so nobody can get the points of problem B.")


@first_in_gate("opening", ["no limit of tries", "practice"])
def test_verdicts_of_practice_that_appear_are_named(lesson, teacher, opening):
    end_week()
    if opening == "practice":
        ContestOptions.objects.update(practice_after_end=False)
        address, typed = SETTINGS, {"practice_after_end": True}
    else:
        Assignment.objects.update(submission_limit=3)
        extend(lesson.otters)
        address, typed = dialog(problem(), "adjust"), {"tries": ""}
    judged(lesson, lesson.ravens)
    assert "Accepted" not in words(lesson.browser(Role.TEAM).get("/contests/cup"))

    assert asked(teacher, address, **typed) == ["Pupils can then see the verdicts of what they sent to problem A after their end."]


@pytest.mark.exhaustive
def test_a_lost_language_is_asked_about_if_it_is_the_last_or_in_use(lesson, teacher):
    assert OpenForm(teacher, SETTINGS).send(languages=["c", "python3"])
    judged(lesson, lesson.otters)

    [in_use] = asked(teacher, SETTINGS, languages=["c"])
    Lane.objects.update(config='{"languages":["python3"]}')
    [last] = asked(teacher, SETTINGS, languages=["c"])

    assert in_use == "Pupils have sent programs in Python 3, and can then no longer use it for problem A."
    assert last == "No language is left for problem A, so pupils cannot submit."


@pytest.mark.exhaustive
def test_the_dialogs_say_who_has_no_try_left_and_that_a_try_stays_used(lesson, teacher):
    wrong = judged(lesson, lesson.otters, "Wrong answer")
    limiting = OpenForm(teacher, dialog(problem(), "adjust"))

    assert not limiting.send(tries=1)
    assert limiting.effects == ["Otters then has no try left for problem A."]
    assert limiting.send()

    waiting = Job.objects.get(submission=lesson.sent(lesson.ravens))
    for name, form in (("Otters", dialog(wrong, "leave-out")), ("Ravens", dialog(waiting, "cancel"))):
        [effect] = OpenForm(teacher, form).effects
        assert effect.startswith(f"{name} then has no try left for problem A. The try stays used.")


def test_an_extension_stands_in_progress_and_in_the_export_until_it_ends(lesson, teacher, clock):
    end_week()
    extend(lesson.otters)
    teacher.cookies["time_zone"] = "UTC"
    until = week().closes_at + 72 * HOUR

    def shown():
        return words(teacher.get("/admin/contest/cup/progress/")), teacher.get("/admin/contest/cup/grades.csv").content.decode()

    progress, table = shown()
    assert progress.count(f"until {until.day} {until:%b}") == 1
    assert table.count(f"Echo: extension until {until.day} {until:%b %Y}") == 1
    clock.forward(hours=73)
    assert not any("until" in text for text in shown())


@pytest.mark.exhaustive
@pytest.mark.parametrize("changed", ["tests", "time limit"])
def test_a_rejudging_on_hold_says_that_it_is_out_of_date_and_begins_again(lesson, teacher, changed):
    judged(lesson, lesson.otters)
    teacher.post("/admin/contest/cup/rejudge/?problem=A", {"reason": "Corrected", "aside": "on"})
    queue.sweep()
    report(verdict="Wrong answer", score=0, max_score=1)
    queue.sweep()
    held = Rejudging.objects.get()
    page = f"/admin/contest/cup/rejudgings/{held.id}/"
    assert "Out of date" not in words(teacher.get(page))

    if changed == "tests":
        Form(teacher, EDIT).row(2, output="7").save()
    else:
        OpenForm(teacher, dialog(problem(), "adjust")).save(seconds=3)

    for address in (page, dialog(held, "apply")):
        assert "out of date" in words(teacher.get(address)).lower(), address
    queue.sweep()
    queue.sweep()
    again = held.items.get(run=2)
    assert (again.aside, Job.objects.get(id=again.job).state) == (True, "queued")
    assert "Out of date" not in words(teacher.get(page))
