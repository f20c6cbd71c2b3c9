"""A problem of an own type keeps the contest's rules, and its export loses nothing in silence."""

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile
from django.urls import reverse

from contests.models import Assignment, ContestOptions
from judging.models import Problem
from tests import factories
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import words
from tests.support.problems.dropping import drop_from_page
from tests.support.problems.own_types import API, GOLF, Course
from tests.support.problems.zip_files import zip_file

UNIT_TESTS = {
    "test_twice.py": "from twice import double\ndef test_three():\n    assert double(3) == 6\n",
    "twice.py": "def double(n): pass",
}


@pytest.fixture
def course(db):
    course = Course()
    course.add()
    return course


@pytest.mark.parametrize("by_api", [False, True])
def test_a_file_with_any_ending_is_taken_and_its_runner_learns_the_ticked_languages(course, by_api):
    ContestOptions.objects.update_or_create(activity=course.contest, defaults={"languages": ["c", "java"]})

    if by_api:
        course.team.post(f"{API}/problems/A/submissions", {"file": SimpleUploadedFile("page.js", b"let a")})
    else:
        course.send("let a", name="page.js")

    claim = course.judge()
    assert (claim["files"][0]["fileName"], claim["allowedLanguages"]) == ("page.js", ["c", "java"])
    assert not claim.get("props", {}).get("language")


@pytest.mark.parametrize(
    ("ticked", "config", "allowed"),
    [
        ([], {"languages": ["regex"]}, None),
        (["c"], {"languages": ["regex"]}, ["c", "regex"]),
        (["c"], {"submittedFileNames": ["calc.py", "data.txt"]}, ["c", "python3"]),
    ],
)
def test_the_claim_also_allows_the_languages_that_the_problem_names(db, ticked, config, allowed):
    course = Course()
    course.add(**config)
    ContestOptions.objects.update_or_create(activity=course.contest, defaults={"languages": ticked})
    course.team.post(f"{API}/problems/A/submissions", {"file": SimpleUploadedFile("answer", b"a+")})

    assert course.judge().get("allowedLanguages") == allowed


@pytest.mark.exhaustive
@pytest.mark.parametrize("files", [UNIT_TESTS, {"1.in": "1", "1.ans": "1", "2.in": "2", "2.ans": "2"}])
def test_a_dropped_export_leaves_an_own_problem_out_and_says_so(course, files):
    course.drop(zip_file(files), replaces="A")
    export = course.jury.get(reverse("jury_export", args=["course"])).getvalue()
    other = factories.ActivityFactory()
    factories.RoundFactory(activity=other)

    drop_from_page(course.jury, other, {"course.zip": export})
    run_tasks()

    assert not Assignment.objects.filter(round__activity=other).exists()
    assert f"It has the own type {GOLF}" in words(course.jury.get(reverse("jury_problems", args=[other.slug])))


@pytest.mark.exhaustive
def test_an_import_names_the_settings_that_the_export_lacks(course):
    assert "set these again" not in course.export_and_import()[1]
    Problem.objects.update(max_deliveries=1)

    assert "set these again in the Problem library. leases, at most: 1." in course.export_and_import()[1]


def jury_page(course, claim):
    return words(course.jury.get(reverse("jury_submission", args=["course", claim["submissionId"]])))


@pytest.mark.exhaustive
def test_the_jury_is_told_that_only_accepted_passes_a_test(course):
    course.send()
    tests = [{"no": 1, "status": "passed"}, {"no": 2, "status": "failed"}]
    claim = course.judge("Wrong answer", props={"judgeDetails": {"tests": tests}})

    assert "These verdicts count as failures: failed, passed." in jury_page(course, claim)


def test_a_rejection_after_the_solution_costs_no_penalty(course):
    claims = []
    for text, verdict in (("a", "Wrong answer"), ("b", "Accepted"), ("c", "Wrong answer")):
        course.send(text)
        claims.append(course.judge(verdict))

    assert "min penalty if A is solved" in jury_page(course, claims[0])
    assert "No penalty: A was solved before" in jury_page(course, claims[2])
