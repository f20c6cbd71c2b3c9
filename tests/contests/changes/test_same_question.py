"""A page, a bare post, the API and a command ask the same question, and none saves before it is confirmed."""

import io
from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import timedelta

import pytest
from django.contrib.auth.models import User
from django.core.files.uploadedfile import SimpleUploadedFile
from django.core.management import CommandError, call_command

from config.shared.database import database_now
from contests.importing.problems import adding
from contests.models import Activity, Assignment, ContestOptions, Participant, Round
from contests.models.contests import LatePeriod
from judging.models import Job, present_version
from tests import factories
from tests.contests.changes.scene import HOUR, SETTINGS, dialog, echo_package, judged, points_of, problem, typed, week
from tests.support.apis.tokens import program_of
from tests.support.harness.tasks import run_tasks
from tests.support.pages.open_forms import OpenForm, form_with, values_in
from tests.support.pages.reading import attributes, words
from tests.support.problems.dropping import archive, drop_from_page
from tests.support.problems.unit_test_drops import RIGHT, TESTS
from tests.support.problems.writing import Form

pytestmark = pytest.mark.django_db(transaction=True)
API = "/api/v1/activities/cup"
PROBLEMS = "/admin/contest/cup/problems/"
PUBLISHED = "Results are published already, and can change again."


@dataclass
class Risk:
    """A change, words of its question, and how each way in makes it."""

    question: str
    is_saved: Callable[[], bool]
    address: str = ""
    fields: dict = field(default_factory=dict)
    call: tuple[str, str, dict] | None = None
    package: tuple[str, bytes] | None = None
    needs_choice: bool = False


def contest() -> Activity:
    return Activity.objects.get(slug="cup")


def set_times(*, start: float, end: float):
    now = database_now().replace(second=0, microsecond=0)
    Activity.objects.update(opens_at=now + start * HOUR, closes_at=now + end * HOUR)
    return now


def longer_after_publishing(lesson, _teacher):
    now = set_times(start=-5, end=-1)
    lesson.publish(winner="Otters")
    fields = {"title": "Cup", "opens_at": typed(now - 5 * HOUR), "length": "9:00"}
    call = ("patch", API, {"closesAt": (now + 4 * HOUR).isoformat()})
    return Risk(PUBLISHED, lambda: contest().closes_at > now, dialog(contest(), "change-times"), fields, call)


def interruption_in_late_work_that_is_over(_lesson, _teacher):
    now = set_times(start=-60, end=48)
    Round.objects.update(closes_at=now - 30 * HOUR)
    LatePeriod.objects.create(activity=contest(), round=week(), percent_per_day=10, days=1)
    fields = {"starts_at": typed(now - 20 * HOUR), "ends_at": typed(now - 10 * HOUR), "ends_later": False}
    return Risk("have read that their time is over", contest().interruptions.exists, dialog(contest(), "interrupt"), fields)


def extra_time_after_publishing(lesson, _teacher):
    set_times(start=-5, end=-1)
    lesson.publish(winner="Otters")
    return Risk(PUBLISHED, contest().personal_times.exists, dialog(lesson.otters, "extra-time"), {"minutes": 600})


def earlier_end(lesson, _teacher):
    now = set_times(start=-5, end=1)
    judged(lesson, lesson.otters)
    fields = {"title": "Cup", "opens_at": typed(now - 5 * HOUR), "length": "1:00"}
    call = ("patch", API, {"closesAt": (now - 4 * HOUR).isoformat()})
    return Risk("1 submission will stop counting", lambda: contest().closes_at < now, dialog(contest(), "change-times"), fields, call)


def fewer_tries(lesson, _teacher):
    judged(lesson, lesson.otters, "Wrong answer")
    fields = {"letter": "A", "color": "#112233", "points": 100, "tries": 1}
    call = ("patch", f"{API}/problems/A", {"submissionLimit": 1})
    return Risk("Otters then has no try left", lambda: problem().submission_limit == 1, dialog(problem(), "adjust"), fields, call)


def exam_revealed(lesson, _teacher):
    ContestOptions.objects.update(feedback="exam")
    judged(lesson, lesson.otters)
    return Risk("verdicts", lambda: ContestOptions.objects.get().feedback != "exam", SETTINGS, {"feedback": "verdict"})


def last_try_cancelled(lesson, _teacher):
    Assignment.objects.update(submission_limit=1)
    job = Job.objects.get(submission=lesson.sent(lesson.otters))
    call = ("post", f"/api/v1/submissions/{job.submission_id}/attempts/{job.id}/cancel", {})
    return Risk("The try stays used", lambda: Job.objects.get(id=job.id).state != "queued", dialog(job, "cancel"), call=call)


def in_a_later_week():
    """A drop replaces a problem only before its part has begun."""
    Round.objects.update(opens_at=database_now() + timedelta(days=1))


def package_over_an_edit(_lesson, teacher):
    in_a_later_week()
    Form(teacher, f"{PROBLEMS}A/edit").fill(text="Print it again.").save()
    edited = present_version(problem())
    package = ("echo.zip", echo_package(secret=("2", "4")))
    return Risk("was written or edited on this site", lambda: present_version(problem()) != edited, package=package)


def problem_of_tomorrows_exam(lesson, _teacher):
    tomorrow = database_now() + timedelta(days=1)
    exam = factories.ActivityFactory(organization=contest().organization, title="Finals", opens_at=tomorrow, closes_at=tomorrow + HOUR)
    factories.RoundFactory(activity=exam)
    Participant.objects.create(activity=exam, user=lesson.otters.user, name="Otters", number=1)
    content = echo_package(secret=("8", "9"))
    list(adding.drop(exam, io.BytesIO(content), name="secret.zip"))
    return Risk("before their time for it is over", Assignment.objects.filter(slug="B").exists, package=("secret.zip", content))


def file_that_pupils_must_write(_lesson, _teacher):
    files = {"test_twice.py": TESTS + "    assert open('report.txt').read()", "twice.py": RIGHT, "report.txt": "6"}
    return Risk("report.txt", Assignment.objects.filter(slug="B").exists, package=("week.zip", archive(files)), needs_choice=True)


# Each way yields the question that it got, and then confirms it.


def on_the_page(risk, teacher, _folder):
    if risk.package:
        drop_from_page(teacher, contest(), dict([risk.package]))
        run_tasks()
        page = teacher.get(PROBLEMS)
        yield words(page)
        [address] = attributes(page, "[data-guesses]", "action")
        teacher.post(address, values_in(form_with(page.content.decode(), "candidate")) | {"candidate": 0})
        run_tasks()
        return
    form = OpenForm(teacher, risk.address)
    # A dialog that needs no input opens with its question. The page's own "Do it anyway" agrees to nothing unseen.
    assert form.effects or not form.send(**risk.fields, anyway="on")
    yield form.form.get_text(" ", strip=True)
    assert form.send(), form.errors


def by_a_bare_post(risk, teacher, _folder):
    def post(**more):
        if risk.package:
            return teacher.post(f"{PROBLEMS}add", {"package": SimpleUploadedFile(*risk.package), **more}, may_ask=True)
        return teacher.post(risk.address, {"reason": "It was decided so", **risk.fields, **more}, may_ask=True)

    asked = post()
    assert asked.status_code == 422
    yield words(asked)
    assert post(anyway="on").status_code == (422 if risk.needs_choice else 302)


def through_the_api(risk, _teacher, _folder):
    script = program_of(User.objects.get(username="chief"))
    if risk.package:
        [drop] = script.post(f"{API}/drops", {"package": SimpleUploadedFile(*risk.package)}).json()["drops"]
        run_tasks()
        yield script.get(f"{API}/drops/{drop['id']}").content.decode()
        method, address, members = "post", f"{API}/drops/{drop['id']}/confirm", {"candidates": [0]}
    else:
        method, address, members = risk.call
    answer = getattr(script, method)(address, members, content_type="application/json")
    if not risk.package:
        assert answer.status_code == 409, answer.content
        yield " ".join(answer.json()["consequences"])
    if not risk.needs_choice:
        answer = getattr(script, method)(address, members | {"confirm": answer.json()["confirm"]}, content_type="application/json")
    assert answer.status_code == 200, answer.content
    run_tasks()


def by_the_command(risk, _teacher, folder):
    name, content = risk.package
    (folder / name).write_bytes(content)
    printed = io.StringIO()
    with pytest.raises(CommandError) as refusal:
        call_command("import_problems", "cup", folder / name, "--accept-guesses", stdout=printed)
    assert refusal.value.returncode == 1
    yield printed.getvalue()
    if risk.needs_choice:
        with pytest.raises(CommandError, match="must know what each file is"):
            call_command("import_problems", "cup", folder / name, "--accept-guesses", "--yes", stdout=printed)
    else:
        call_command("import_problems", "cup", folder / name, "--yes", stdout=printed)


DIALOG = (on_the_page, by_a_bare_post)
WAYS = {
    longer_after_publishing: (*DIALOG, through_the_api),
    interruption_in_late_work_that_is_over: DIALOG,
    extra_time_after_publishing: DIALOG,
    earlier_end: (*DIALOG, through_the_api),
    fewer_tries: (*DIALOG, through_the_api),
    exam_revealed: DIALOG,
    last_try_cancelled: (*DIALOG, through_the_api),
    package_over_an_edit: (*DIALOG, through_the_api, by_the_command),
    problem_of_tomorrows_exam: (*DIALOG, through_the_api, by_the_command),
    file_that_pupils_must_write: (*DIALOG, through_the_api, by_the_command),
}


@pytest.mark.parametrize(("change", "way"), [(change, way) for change, ways in WAYS.items() for way in ways])
def test_each_way_in_asks_and_saves_only_what_was_confirmed(lesson, teacher, tmp_path, change, way):
    risk = change(lesson, teacher)
    steps = way(risk, teacher, tmp_path)

    assert risk.question in next(steps)
    assert not risk.is_saved()

    assert list(steps) == []
    is_only_a_yes = way in (by_a_bare_post, by_the_command)
    assert risk.is_saved() == (not (risk.needs_choice and is_only_a_yes))


def test_with_yes_the_command_still_prints_the_effects(lesson, tmp_path, capsys):
    judged(lesson, lesson.otters)
    (tmp_path / "echo.zip").write_bytes(echo_package(points=60))

    call_command("import_problems", "cup", tmp_path / "echo.zip", "--after-start", "--yes")

    assert "Otters: A from 100 points to 60 points." in capsys.readouterr().out
    assert points_of(lesson.otters) == 60


def test_extra_time_after_the_end_is_no_question_until_results_are_published(lesson, teacher):
    set_times(start=-5, end=-1)

    assert OpenForm(teacher, dialog(lesson.otters, "extra-time")).send(minutes=600)


def test_a_setting_that_a_program_leaves_out_keeps_its_value_and_false_turns_a_switch_off(lesson, teacher):
    Activity.objects.update(enrolment_open=True)
    ContestOptions.objects.update(runs=True, practice_after_end=True)

    assert teacher.post(SETTINGS, {"feedback": "verdict", "runs": "false"}).status_code == 302

    options = ContestOptions.objects.get()
    assert (options.feedback, options.runs, options.practice_after_end) == ("verdict", False, True)
    assert (contest().enrolment_open, contest().title) == (True, lesson.activity.title)
