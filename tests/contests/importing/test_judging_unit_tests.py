"""The manual's unit tests, from the drop to a pupil's page, with a real runner."""

import re

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from config.launcher.launch import PROJECT
from contests.admin.problems.rows import rows_of
from contests.features.runs.runnable import runnable
from contests.models import DropCandidate
from contests.visibility.access import Feedback
from judging.models import Job
from judging.periodic.run import sweep
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import attributes, words
from tests.support.problems.dropping import archive, confirm, drop_from_page
from tests.support.problems.unit_test_class import PROBLEMS, course  # noqa: F401

# ruff: noqa: F811

pytestmark = pytest.mark.sandbox

PAGE = (PROJECT / "docs/contest/problems/unit-tests.md").read_text()
TESTS, MODEL, MESSAGE = re.findall(r"```\w+\n(.*?)```", PAGE, re.DOTALL)


@pytest.mark.exhaustive
def test_a_lone_file_of_tests_gives_points_and_is_ready_after_a_full_solution(course):
    assert "choose Try a solution" in course.drop_files({"test_leap.py": TESTS})
    assert "The tests use is_leap" in words(course.team.get("/contests/course/problems/A"))

    course.send("def is_leap(year):\n    return year % 4 == 0\n", language="python3")
    assert course.outcome() == "Partial"
    assert " ".join(MESSAGE.split()) in course.page()
    assert "1 · test_usual_year" in course.page()
    assert "test_usual_year · Accepted" in course.page_of_jury()
    course.send(MODEL.replace("    return", "    while year == 2023: pass\n    return"), name="leap (1).py")
    assert course.outcome() == "Partial"
    assert course.cell() == (2, False)
    assert rows_of(course.contest)[0].warning == "tests not tried"

    course.act("try_solution", solution=SimpleUploadedFile("mine.py", MODEL.encode()), language="python3")
    assert course.outcome() == "Accepted"
    [row] = rows_of(course.contest)
    assert (row.fault, row.warning) == ("", "")
    assert runnable(row.task, row.version) is None
    assert "fake a pass" in words(course.jury.get(f"{PROBLEMS}A/"))


@pytest.mark.exhaustive
def test_tests_that_fail_the_model_are_named_and_an_exam_hides_them(course):
    more = "seen = []\ndef test_a(): seen.append(1)\ndef test_b(): assert seen\ndef test_c(): assert seen"

    problems = course.drop_files({"test_leap.py": TESTS + more, "leap.py": MODEL})

    assert "it fails test_b and test_c. Each test runs alone" in problems
    assert "test_b: AssertionError The model solution does not" in problems
    course.set_feedback(Feedback.EXAM)
    course.act("answer_doubts")
    course.send(MODEL, name="leap.py")
    assert course.outcome() == "Partial"
    assert "test_b" not in course.page()


@pytest.mark.exhaustive
def test_a_zip_with_corrected_tests_replaces_the_problem(course):
    course.drop_files({"test_leap.py": TESTS.replace("2024", "2025")})

    corrected = SimpleUploadedFile("leap.zip", archive({"test_leap.py": TESTS}))
    answer = course.act("replace", package=corrected, reason="A wrong year")

    assert answer.status_code == 302, words(answer)
    course.send(MODEL, name="leap.py")
    assert course.outcome() == "Accepted"


@pytest.mark.exhaustive
def test_a_project_of_three_files_goes_from_its_question_to_a_pupils_points(course):
    project = {"leap.py": "from rules import is_leap", "rules.py": MODEL, "answer.txt": "366"}
    tests = {"test_leap.py": TESTS, "test_hidden.py": "def test_days():\n    assert open('answer.txt').read() == '366'\n"}
    drop_from_page(course.jury, course.contest, {name: text.encode() for name, text in (project | tests).items()})
    run_tasks()
    [address] = attributes(course.jury.get(PROBLEMS), "[data-guesses]", "action")
    at = [row["name"] for row in DropCandidate.objects.get().rows].index("answer.txt")

    course.jury.post(address, {"candidate": "0", f"row-0-{at}": "solution"})

    course.wait_for_trial()
    [row] = rows_of(course.contest)
    assert (row.fault, row.warning) == ("", "")
    sent = project | {"rules.py": "def is_leap(year): return year % 4 == 0", "answer.txt": "365"}
    files = [SimpleUploadedFile(name, text.encode()) for name, text in sent.items()]
    course.send("", file=files, language="python3")
    assert course.outcome() == "Partial"
    assert course.cell() == (2, False)
    assert "test_days" not in course.page()


@pytest.mark.exhaustive
def test_a_lacking_library_gives_no_verdict(course):
    files = {"test_leap.py": f"import almanac\n{TESTS}".encode(), "leap.py": MODEL.encode()}
    drop_from_page(course.jury, course.contest, files)
    run_tasks()
    confirm(course.jury, course.contest)
    sweep()

    course.runner.wait_for(lambda: "that-needs-almanac ended with 1" in course.runner.log)
    assert "Its tests need almanac" in words(course.jury.get(PROBLEMS))
    assert not Job.objects.filter(state="completed").exists()


@pytest.mark.exhaustive
def test_tests_that_the_teams_python_cannot_run_are_a_doubt(course):
    drop_from_page(course.jury, course.contest, {"test_leap.py": f"from math import later\n{TESTS}".encode()})
    run_tasks()
    confirm(course.jury, course.contest)
    sweep()

    course.runner.wait_for(lambda: Job.objects.filter(state="failed").exists())
    sweep()
    assert "Python cannot compile the problem" in words(course.jury.get(PROBLEMS))


@pytest.mark.exhaustive
def test_a_syntax_error_costs_only_the_tests_of_its_file(course):
    files = {"test_leap.py": TESTS, "test_bus.py": "import bus\ndef test_fare(): assert bus.fare == 2", "bus.py": "fare = ???"}
    drop_from_page(course.jury, course.contest, {name: text.encode() for name, text in files.items()})
    run_tasks()
    confirm(course.jury, course.contest)
    course.wait_for_trial()
    course.act("answer_doubts")

    sent = [SimpleUploadedFile("leap.py", MODEL.encode()), SimpleUploadedFile("bus.py", b"fare = ???")]
    course.send("", file=sent, language="python3")

    assert course.outcome() == "Partial"
    assert course.cell() == (3, False)
    assert 'File "bus.py", line 1 fare = ??? ^ SyntaxError' in course.page()


@pytest.mark.exhaustive
def test_a_model_that_cannot_be_imported_does_not_blame_the_order_of_the_tests(course):
    problems = course.drop_files({"test_leap.py": TESTS, "leap.py": MODEL.replace("is_leap", "leap")})

    assert "it fails test_usual_year" in problems
    assert "Each test runs alone" not in problems
