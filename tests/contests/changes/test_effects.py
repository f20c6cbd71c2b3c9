"""A change that alters points or shows a secret says so first, and is saved only if that still holds."""

import pytest
from django.contrib.admin.models import LogEntry
from django.core.files.uploadedfile import SimpleUploadedFile
from django.db import connection

from config.shared.database import database_now
from contests.changes import points
from contests.models import Activity, ContestOptions, Drop, DropCandidate
from contests.problems import hidden_output
from contests.submissions.erase import erase_participant
from judging.models import Job, LedgerRecord
from tests.contests.changes.scene import HOUR, SETTINGS, dialog, echo_package, judged, points_of, problem, typed, week
from tests.factories import RoundFactory
from tests.support.harness.levels import first_in_gate
from tests.support.harness.tasks import run_tasks
from tests.support.pages.open_forms import OpenForm
from tests.support.pages.reading import attributes, texts, told
from tests.support.problems.writing import Form
from tests.support.scenes.contests import operator_with

pytestmark = pytest.mark.django_db(transaction=True)


def set_options(**values):
    ContestOptions.objects.update(**values)


@pytest.mark.quick
def test_new_points_are_named_first_and_the_question_leaves_no_trace(lesson, teacher):
    judged(lesson, lesson.otters)
    records = LedgerRecord.objects.count()
    form = OpenForm(teacher, dialog(problem(), "adjust"))

    assert not form.send(points=40)

    assert form.effects == [
        "The possible points of problem A change from 100 to 40.",
        "1 pupil loses points.",
        "Otters: A from 100 points to 40 points.",
    ]
    assert (points_of(lesson.otters), LedgerRecord.objects.count(), LogEntry.objects.count()) == (100, records, 0)
    assert told(teacher) == []
    assert form.send()
    assert (points_of(lesson.otters), LogEntry.objects.count()) == (40, 1)
    assert told(teacher) == ["Problem A was changed."]


@pytest.mark.exhaustive
def test_a_confirmation_holds_only_for_what_was_shown(lesson, teacher):
    judged(lesson, lesson.otters)
    form = OpenForm(teacher, dialog(problem(), "adjust"))
    form.send(points=40)
    judged(lesson, lesson.ravens)

    assert not form.send()
    assert "Ravens: A from 100 points to 40 points." in form.effects
    assert not form.send(points=30)
    assert form.send()


@pytest.mark.exhaustive
def test_a_harmless_change_gets_no_question_and_computes_no_ranking(lesson, teacher, monkeypatch):
    judged(lesson, lesson.otters)
    monkeypatch.setattr(points, "board_of", None)

    assert OpenForm(teacher, SETTINGS).send(title="Autumn", printing="on", feedback="verdict")
    assert OpenForm(teacher, dialog(lesson.otters, "adjust")).send(name="Sea otters")
    assert OpenForm(teacher, dialog(problem(), "adjust")).send(letter="B", tries=5, seconds=3)
    assert OpenForm(teacher, dialog(week(), "adjust")).send(title="Week 1")
    assert OpenForm(teacher, dialog(lesson.activity, "add-part")).send(title="Week 2")


@pytest.mark.exhaustive
def test_the_ranking_is_computed_after_the_rollback_without_any_lock(lesson, teacher, monkeypatch):
    sent = judged(lesson, lesson.otters)
    in_transaction, board_of = [], points.board_of
    monkeypatch.setattr(
        points, "board_of", lambda *given, **more: in_transaction.append(connection.in_atomic_block) or board_of(*given, **more)
    )

    OpenForm(teacher, dialog(problem(), "adjust")).save(points=40, confirms=True)
    OpenForm(teacher, dialog(sent, "leave-out")).save()

    assert in_transaction == [False] * 4


def test_a_dialog_without_fields_opens_with_its_effects_and_one_click_confirms_them(lesson, teacher):
    sent = judged(lesson, lesson.otters)

    leaving_out = OpenForm(teacher, dialog(sent, "leave-out"))
    disqualifying = OpenForm(teacher, dialog(lesson.otters, "disqualify"))

    assert leaving_out.effects[1:] == ["Otters: A from 100 points to 0 points."]
    assert disqualifying.effects[1:] == ["Otters leaves the scoreboard: A from 100 points to 0 points."]
    assert points_of(lesson.otters) == 100
    assert leaving_out.send()
    assert points_of(lesson.otters) == 0


@pytest.mark.exhaustive
def test_late_work_that_lowers_a_grade_is_named_in_the_one_question(lesson, teacher, clock):
    Activity.objects.update(scoring="last")
    OpenForm(teacher, dialog(week(), "adjust")).save(closes_at=typed(database_now() + HOUR))
    judged(lesson, lesson.otters)
    clock.forward(hours=2)
    judged(lesson, lesson.otters, "Wrong answer")
    form = OpenForm(teacher, dialog(week(), "adjust"))

    assert not form.send(late_days=3, late_percent=10, count_late="on")

    assert "Otters: A from 100 points to 0 points." in form.effects
    assert "came too late" in form.form.get_text()
    assert points_of(lesson.otters) == 100
    assert form.send()
    assert points_of(lesson.otters) == 0


def test_icpc_minutes_are_results_too(lesson, teacher):
    Activity.objects.update(scoring="icpc")
    judged(lesson, lesson.otters, "Wrong answer")
    judged(lesson, lesson.otters)
    form = OpenForm(teacher, SETTINGS)

    assert not form.send(penalty_minutes=5)
    assert form.effects[1:] == ["Otters: A from solved in 20 minutes to solved in 5 minutes."]


def test_an_operator_who_may_not_read_submissions_learns_no_result(lesson):
    judged(lesson, lesson.otters)
    form = OpenForm(operator_with("contests.view_assignment", "contests.change_assignment"), dialog(problem(), "adjust"))

    assert not form.send(points=40)
    assert form.effects == ["The possible points of problem A change from 100 to 40.", "1 pupil loses points."]


@pytest.mark.exhaustive
def test_djangos_own_forms_and_acts_on_jobs_take_the_same_path(lesson, teacher):
    judged(lesson, lesson.otters)
    voiding = OpenForm(teacher, dialog(Job.objects.get(), "void"))
    assert voiding.effects[1:] == ["Otters: A from 100 points to 0 points."]
    assert not voiding.send(password="wrong")
    assert not voiding.effects

    publishing = OpenForm(teacher, dialog(problem().problem, "publish"))
    assert not publishing.send(package=SimpleUploadedFile("echo.zip", echo_package(points=60)), anyway="on")
    assert publishing.effects[2:] == ["Otters: A from 100 points to 60 points."]
    assert not OpenForm(teacher, publishing.address).send(**publishing.values)
    assert publishing.send(package=SimpleUploadedFile("echo.zip", echo_package(points=60)))

    pinning = OpenForm(teacher, f"{dialog(problem(), 'change')}?edit")
    assert not pinning.send(version=problem().problem.versions.get(number=1).id)
    assert pinning.effects[2:] == ["Otters: A from 60 points to 100 points."]
    assert pinning.send()
    assert points_of(lesson.otters) == 100


@first_in_gate(
    ("options", "sent", "effects"),
    [
        (
            {"feedback": "exam"},
            {"feedback": "failed test"},
            [
                "Pupils can then see their verdicts and points in problem A.",
                "Pupils can then see the result of each secret test in problem A.",
                "Pupils can then see the input and expected output of a failed secret test in problem A.",
            ],
        ),
        ({"feedback": "verdict"}, {"feedback": "subtasks"}, ["Pupils can then see the result of each subtask in problem A."]),
        ({"simplified_verdicts": True}, {"simplified_verdicts": False}, ["Pupils can then see the exact verdicts in problem A."]),
        ({}, {"scoreboard_hidden": False}, ["Pupils can then see results in problem A on the scoreboard that were hidden."]),
        ({}, {"public": "on"}, ["Everybody can then see problem A."]),
    ],
)
def test_settings_name_the_secrets_that_they_show(lesson, teacher, options, sent, effects):
    set_options(**options)
    judged(lesson, lesson.otters, "Wrong answer")
    form = OpenForm(teacher, SETTINGS)

    assert not form.send(**sent)
    assert form.effects == effects
    assert form.send()


def test_without_submissions_no_result_is_a_secret(lesson, teacher):
    set_options(feedback="exam")

    assert OpenForm(teacher, SETTINGS).send(feedback="failed test", scoreboard_hidden=False)


def test_showing_output_is_named(lesson, teacher):
    hidden_output.mark(problem())
    judged(lesson, lesson.otters)

    assert OpenForm(teacher, dialog(problem(), "show-output")).effects == ["Pupils can then see what their programs printed in problem A."]
    assert hidden_output.is_marked(problem().id)


@pytest.mark.exhaustive
def test_an_edit_that_makes_a_secret_test_a_sample_asks(lesson, teacher):
    form = Form(teacher, "/admin/contest/cup/problems/A/edit").row(2, sample="on")

    asked = form.post()

    assert texts(asked, "#effects li") == ["Pupils can then read 1 secret test of problem A among its samples."]
    assert problem().problem.versions.count() == 1
    form.save()
    assert problem().problem.versions.count() == 2


def replace_zip(teacher, **package):
    assert OpenForm(teacher, dialog(problem(), "replace")).send(package=SimpleUploadedFile("new.zip", echo_package(**package)))
    run_tasks()


def asked_about_zip(teacher):
    return texts(teacher.get("/admin/contest/cup/problems/A/"), ".az-question li")


def confirm_zip(teacher, **more):
    teacher.post(f"/admin/contest/cup/drops/{Drop.objects.get().id}/confirm", {"candidate": "0", **more})
    run_tasks()


@pytest.mark.exhaustive
def test_a_zip_that_is_read_in_the_background_waits_with_its_question(lesson, teacher):
    judged(lesson, lesson.otters)

    replace_zip(teacher, points=60)

    assert asked_about_zip(teacher)[2:] == ["Otters: A from 100 points to 60 points."]
    [seen] = attributes(teacher.get("/admin/contest/cup/problems/A/"), "[data-guesses] [name=seen]", "value")
    judged(lesson, lesson.ravens)
    for _ in ("the question changes", "a tab with the old one confirms nothing"):
        confirm_zip(teacher, seen=seen)
        assert (len(asked_about_zip(teacher)), points_of(lesson.otters)) == (4, 100)
    confirm_zip(teacher)
    assert points_of(lesson.otters) == 60
    assert not DropCandidate.objects.exclude(effects=[]).exists()


@pytest.mark.exhaustive
def test_a_waiting_question_keeps_no_erased_name(lesson, teacher):
    judged(lesson, lesson.otters)
    judged(lesson, lesson.ravens)
    replace_zip(teacher, points=60)

    erase_participant(lesson.otters.id, by="user:1", reason="Asked for")

    assert DropCandidate.objects.get().effects == []
    confirm_zip(teacher)
    assert asked_about_zip(teacher)[2:] == ["Ravens: A from 100 points to 60 points."]


def test_a_new_version_in_the_library_asks_about_typed_work(lesson, teacher):
    Form(teacher, "/admin/contest/cup/problems/A/edit").fill(text="Print it again.").save()
    form = OpenForm(teacher, dialog(problem().problem, "publish"))

    assert not form.send(package=SimpleUploadedFile("echo.zip", echo_package()))
    assert form.effects == ["Problem A was written or edited on this site. Its text and tests are replaced."]


@pytest.mark.exhaustive
def test_a_zip_has_one_question_for_typed_work_and_points(lesson, teacher):
    Form(teacher, "/admin/contest/cup/problems/A/edit").fill(text="Print it again.").save()
    judged(lesson, lesson.otters)

    replace_zip(teacher, points=60)

    assert "was written or edited on this site" in DropCandidate.objects.get().doubt
    assert asked_about_zip(teacher)[2:] == ["Otters: A from 100 points to 60 points."]
    confirm_zip(teacher)
    assert points_of(lesson.otters) == 60


def test_hiding_a_problem_says_that_its_points_are_hidden_too(lesson, teacher):
    judged(lesson, lesson.otters)
    later = RoundFactory(activity=lesson.activity, position=2, opens_at=database_now() + HOUR)
    form = OpenForm(teacher, dialog(problem(), "move"))

    assert not form.send(part=later.id)
    assert "The results of 1 submission are hidden too." in form.form.get_text()


@pytest.mark.exhaustive
def test_a_verdict_under_another_time_limit_is_marked_as_old(lesson, teacher):
    def marked():
        table = teacher.get("/admin/contest/cup/results.csv").content.decode().splitlines()
        return [name for name in ("Otters", "Ravens") if any(name in row and "replaced tests" in row for row in table)]

    judged(lesson, lesson.otters)
    OpenForm(teacher, dialog(problem(), "adjust")).save(seconds=1)
    assert marked() == [], "The package has this limit too."
    OpenForm(teacher, dialog(problem(), "adjust")).save(seconds=3)
    judged(lesson, lesson.ravens)
    assert marked() == ["Otters"]
    OpenForm(teacher, dialog(problem(), "adjust")).save(seconds="")
    assert marked() == ["Ravens"]
