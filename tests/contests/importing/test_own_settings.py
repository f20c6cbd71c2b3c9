"""Assize reads back every rule that it exports."""

import json
from dataclasses import replace
from datetime import timedelta

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from config.shared.database import database_now
from contests.errors import PackageRefused
from contests.features.contest_api.snapshot import snapshot_of
from contests.importing.contest_rules import read_rules
from contests.importing.own_settings import EXPORTED, settings_of
from contests.models import Activity, Assignment, ContestOptions, Round
from contests.models.problems import PyPyByDefault
from contests.pools.routing import configure, set_time_factors
from contests.schedule.part_changes import MoveProblem, SavePart
from contests.schedule.store import change_times, schedule_of
from contests.scoreboard.board import board_of
from contests.standings.late import LatePenalty
from contests.visibility.access import EVERYTHING, Feedback, Window
from judging.models import Job, Problem
from runners.keys import new_id
from tests.factories import ActivityFactory, logged_in
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import words
from tests.support.problems.dropping import archive, problem
from tests.support.problems.own_types import Course
from tests.support.problems.unit_test_class import course

__all__ = ["course"]

WEEK = timedelta(days=7)
IN_OTHER_MEMBERS = {
    Activity: {"title", "opens_at", "closes_at", "freeze_at", "thaw_at", "scoring", "ContestOptions", "Round", "WindowLength", "LatePeriod"}
    | {"Participant", "GroupProfile"},
    ContestOptions: {"time_factors"},
    Round: {"position", "title", "opens_at", "closes_at", "Assignment", "WindowLength", "LatePeriod"},
    Assignment: {"round_id", "problem_id", "version_id", "slug", "position", "color", "points", "AssignmentProfile"}
    | {"HiddenOutput", "StatementPdf", "CheckedWarnings", "PyPyByDefault"},
    Problem: {"title", "problem_type", "shows_messages"},
}
LOCAL_COLUMNS = {
    *("id", "slug", "created_at", "activity_id", "lane_id", "organization_id", "organization", "sheet_made_at", "practice_for_id"),
    # Who may come in.
    *("public", "enrolment_open", "joining_code", "practice_for_all"),
    # The site's runners.
    *("pools", "priority", "demo", "external", "max_deliveries", "timeout_seconds", "adapter", "file_paths", "offers_all_languages"),
}
LOCAL_TABLES = {
    *("Activity", "Reservation", "ApiKey", "EventFeed", "Shadow", "CountdownPause", "Interruption", "PersonalTime", "OwnJudge"),
    *("ContestSubmission", "Clarification", "TakenMatter", "DeliveredBalloon", "Publication", "ManualVerdict", "PointsCorrection"),
    *("SimilarityReport", "Drop", "DropCandidate", "ProblemDraft", "RunLane", "ManualGrade", "ReadSolution", "PracticeCopy"),
    *("PracticeProblem", "Colleague", "Invitation", "Webhook", "EarlierWorth", "JoinRequest", "AllowedTwin"),
    *("MissedProblem", "UnlistedTeam", "LanguageVersion", "InheritedHiding"),
}


@pytest.mark.quick
def test_every_setting_is_exported_or_listed_as_local():
    undecided = []
    for model, others in IN_OTHER_MEMBERS.items():
        known = {*EXPORTED.get(model, ()), *others, *LOCAL_COLUMNS, *LOCAL_TABLES}
        fields = model._meta.concrete_fields if model is Problem else model._meta.get_fields(include_hidden=True)
        names = [field.attname if field.concrete else field.related_model.__name__ for field in fields]
        undecided += [f"{model.__name__}: {name}" for name in names if name not in known]

    assert undecided == [], "Export each in contests/importing/own_settings.py, or list it above."


def with_two_weeks(school):
    """Make it a class with an exam's feedback, whose problem B opens in the second week."""
    contest = school.contest
    for name in ("A", "B"):
        files = problem(f"Sum {name}", "limits: {time_limit: 1, code: 8}")
        assert school.script.post("/api/v1/activities/course/drops", {"package": SimpleUploadedFile(f"{name}.zip", archive(files))})
        run_tasks()
    start = database_now().replace(microsecond=0) - timedelta(hours=1)
    Activity.objects.update(opens_at=start, closes_at=None, scoring="best", scoreboard_hidden=True, time_zone="Europe/Berlin")
    options = {"kind": "class", "feedback": Feedback.EXAM, "languages": ["python3", "cpp"], "runs": True, "medal_shares": "1/9, 1/4, 1/2"}
    ContestOptions.objects.update_or_create(activity=contest, defaults=options)
    set_time_factors(contest.id, {"python": 3.0})
    second = new_id()
    change_times(contest.id, SavePart(contest.rounds.get().id, "Week 1", Window(None, start + WEEK), late=LatePenalty(10, 3)))
    change_times(contest.id, SavePart(second, "Week 2", Window(start + WEEK, start + 2 * WEEK), minutes=90))
    change_times(contest.id, MoveProblem(Assignment.objects.get(slug="B").id, second))
    Assignment.objects.filter(slug="A").update(submission_limit=3, points=40)
    configure(Assignment.objects.get(slug="B"), config='{"limits":{"timeMs":2500},"overrideLimits":{"cpp":{"timeMs":700}}}')
    return Activity.objects.get()


def rules_of(contest):
    contest = Activity.objects.get(id=contest.id)
    problems = [
        (one.slug, one.round.title, one.points, settings_of(one), json.loads(one.lane.config), one.prefers_pypy)
        for one in Assignment.objects.filter(round__activity=contest)
    ]
    parts = [replace(part, id=None) for part in schedule_of(contest).parts]
    settings = settings_of(contest) | settings_of(contest.options)
    return contest.opens_at, contest.closes_at, contest.scoring, settings, contest.options.time_factors, parts, problems


def test_a_class_has_the_same_rules_after_export_and_import(db):
    school = Course()
    source = with_two_weeks(school)
    PyPyByDefault.objects.create(assignment=Assignment.objects.get(slug="B"))

    new, preview = school.export_and_import()

    assert "not used" not in preview
    assert rules_of(new) == rules_of(source)
    problems = snapshot_of(source)["problems"]
    assert [one["code_limit"] for one in problems] == [8, 8]


@pytest.mark.exhaustive
def test_the_weeks_move_with_the_start_and_a_second_import_adds_none(db):
    school = Course()
    source = with_two_weeks(school)
    Activity.objects.update(time_zone="UTC")
    new = ActivityFactory(opens_at=source.opens_at + 10 * WEEK)
    address = f"/admin/contests/activity/{new.id}/import-package/"
    package = school.jury.get("/admin/contest/course/package.zip").getvalue()

    for _ in range(2):
        preview = school.jury.post(address, {"file": SimpleUploadedFile("course.zip", package)})
        assert school.jury.post(address, {"kept": preview.context["form"]["kept"].value()}).status_code == 302

    start = new.opens_at
    assert list(new.rounds.values_list("opens_at", "closes_at", "assignments__slug")) == [
        (None, start + WEEK, "A"),
        (start + WEEK, start + 2 * WEEK, "B"),
    ]


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_the_same_submissions_get_the_same_verdicts_points_and_feedback(course):
    source = with_two_weeks(course)
    new, _ = course.export_and_import()
    right = "print(sum(map(int, input().split())))"
    programs = [f"import time\nwhile time.process_time() < 1.3: pass\n{right}", "print(0)", "print(", right]

    seen = []
    for contest in (source, new):
        pupil, site = logged_in(contest.participants.get().user), f"/contests/{contest.slug}"
        assert pupil.get(f"{site}/problems/B").status_code == 404
        outcomes, pages = [], []
        for number, code in enumerate([*programs, right]):
            sent = pupil.post(f"{site}/submit", {"key": f"{contest.slug}-{number}", "problem": "A", "code": code, "language": "python3"})
            outcomes.append(course.outcome() if sent.status_code == 302 else "refused")
            pages.append(words(pupil.get(f"{site}/submissions/{Job.objects.latest('submission_id').submission_id}")))
        assert "Received" in pages[0]
        [row] = board_of(Activity.objects.get(id=contest.id), EVERYTHING, now=database_now()).table.rows
        seen.append((outcomes, ["Received" in page for page in pages], sorted(cell.score or 0 for cell in row.cells.values())))

    assert seen[0] == seen[1]
    outcomes, _, points = seen[0]
    assert (outcomes[0], outcomes[1], outcomes[-1], points) == ("Accepted", "Wrong answer", "refused", [0, 40])


@pytest.mark.quick
def test_the_factors_of_an_earlier_export_are_read():
    notes = []

    rules = read_rules({"assize_time_factors": {"python": "3"}}, notes)

    assert (rules.own.time_factors, notes) == ({"python": 3}, [])


@pytest.mark.quick
@pytest.mark.parametrize(
    "members",
    [
        {"assize_settings": {"feedback": "all of it"}},
        {"assize_settings": {"kind": None}},
        {"assize_settings": {"languages": "cpp"}},
        {"assize_settings": {"gold_medals": "-1"}},
        {"assize_settings": {"time_zone": "../Mars"}},
        {"assize_settings": {"medal_shares": "half"}},
        {"assize_settings": ["exam"]},
        {"assize_time_factors": {"python": "300"}},
        {"assize_parts": {"start": "2027-01-01T10:00:00", "parts": [{"title": "Week 1"}]}},
    ],
)
def test_a_value_that_cannot_be_used_is_refused_by_name(members):
    with pytest.raises(PackageRefused) as refusal:
        read_rules(members, [])

    assert next(iter(members)) in refusal.value.detail
