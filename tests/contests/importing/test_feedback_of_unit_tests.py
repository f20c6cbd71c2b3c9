"""Feedback on failed unit tests for a pupil and the jury, with a real runner."""

import json
from uuid import uuid4

import pytest
from django.core.files.uploadedfile import SimpleUploadedFile

from contests.importing.formats import convert
from contests.visibility.access import Feedback
from judging.models import Job
from tests.support.apis.tokens import program_of
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import words
from tests.support.problems.dropping import archive, drop_from_page
from tests.support.problems.foreign_problems import write_files
from tests.support.problems.unit_test_class import PROBLEMS, course  # noqa: F401

pytestmark = pytest.mark.sandbox

TESTS = """from taxi import fare
from rates import BASE
def test_größe():
    print("Think of the base")
    assert fare(1) == BASE + 2
def test_secret_seventy():
    print("secret hint")
    assert fare(70) == 143, "secret value"
"""
RIGHT = "def fare(km):\n    return 3 + 2 * km\n"
PRINTS = "def fare(km):\n    print('noise\\n' * 20000, 'fare of', km)\n"
FAILS_ONLY_HIDDEN = "def fare(km):\n    print('secret argument', km)\n    return 5\n"


@pytest.fixture
def add(course, tmp_path):  # noqa: F811
    """Adds the problem, with these settings of its driver, and returns the class."""

    def add(*, files=("taxi.py",), **settings):
        layout = json.dumps({"tests": ["test_taxi.py"], "expected": files})
        dropped = {"test_taxi.py": TESTS, "rates.py": "BASE = 3", "assize-unit-tests.json": layout}
        package = tmp_path / "package"
        convert(write_files(tmp_path / "taxi", dropped), package)
        file = package / "include/python/assize_tests.json"
        file.write_text(json.dumps(json.loads(file.read_text()) | settings))
        paths = [path for path in package.rglob("*") if path.is_file()]
        packed = archive({str(path.relative_to(package)): path.read_bytes() for path in paths})
        drop_from_page(course.jury, course.contest, {"taxi.zip": packed})
        run_tasks()
        return course

    return add


def judged(school, program):
    school.send(program, language="python3")
    return school.outcome()


def send_files(school, files, **fields):
    chosen = [SimpleUploadedFile(name, text.encode()) for name, text in files.items()]
    return school.team.post("/contests/course/submit", {"key": uuid4().hex, "problem": "A", "file": chosen, **fields})


def from_api(school):
    sent = Job.objects.latest("submission_id").submission_id
    answer = program_of(school.member).get(f"/api/v1/activities/course/submissions/{sent}")
    assert answer.status_code == 200
    return answer.json()


@pytest.mark.exhaustive
def test_a_pupil_finds_her_mistake(add):
    school = add()
    form = words(school.team.get("/contests/course/problems/A"))
    assert "Files to send: taxi.py Choose a file" in form

    assert judged(school, "def fare(km)\n") == "Compilation error"
    assert 'taxi.py", line 1' in school.page()
    assert judged(school, "import sys\nsys.exit(eval('def'))") == "Wrong answer"

    assert judged(school, PRINTS) == "Wrong answer"
    assert "1 · test_größe" in school.page()
    assert from_api(school)["tests"][0]["message"].endswith("noise\n fare of 1")
    assert "fare of 70" not in school.page()
    assert "fare of 1" in school.page_of_jury()
    assert '"failure"' not in school.page_of_jury()
    school.set_feedback(Feedback.EVERYTHING)
    assert "fare of 1" not in school.page() + str(from_api(school))

    school.set_feedback(Feedback.FAILED_TEST)
    assert judged(school, "def fare(km):\n    while km == 1: pass\n    return 143") == "Partial"
    assert "Printed: Think of the base" in school.page()

    school.set_feedback(Feedback.EXAM)
    assert "This is an exam, and a program can read" in words(school.jury.get(PROBLEMS))
    send_files(school, {"taxi.py": RIGHT, "rates.py": "BASE = (", "draft.py": "def"})
    assert school.outcome() == "Accepted"
    assert "Your rates.py is not used" in school.page()


@pytest.mark.exhaustive
def test_a_package_that_does_not_ask_is_judged_and_shown_as_before(add):
    school = add(compiles_first=None, shows_printed=None)

    assert judged(school, "def fare(km)\n") == "Wrong answer"
    assert judged(school, PRINTS) == "Wrong answer"
    assert "Printed:" not in school.page()


@pytest.mark.exhaustive
def test_the_form_asks_for_each_file_and_a_package_of_0_9_0_still_compiles_each(add):
    school = add(files=("taxi.py", "bus.py"), compiles_first=True)

    refused = words(send_files(school, {"taxi.py": RIGHT}))
    assert "Missing: bus.py" in refused
    assert "A · Files to send: taxi.py, bus.py" in refused
    form = words(school.team.get("/contests/course/problems/A"))
    assert "Choose the files all at once" in form
    assert "paste your code below" not in form
    send_files(school, {"taxi.py": RIGHT, "bus.py": "def"})

    assert school.outcome() == "Compilation error"
    assert 'bus.py", line 1' in school.page()


@pytest.mark.exhaustive
def test_a_hidden_test_shows_only_its_points(add):
    school = add(hidden=["test_taxi.py::test_secret_seventy"])

    assert judged(school, FAILS_ONLY_HIDDEN) == "Partial"

    assert "2 hidden test Wrong answer 0 / 1" in school.page()
    assert all(text in school.page_of_jury() for text in ("secret value", "secret hint", "test_secret_seventy"))
    assert school.page_of_jury().count("test_secret_seventy (hidden test)") == 2
    for level in Feedback:
        school.set_feedback(level)
        document = from_api(school)
        pages = school.page() + words(school.team.get("/contests/course/problems/A"))
        assert "failedTest" not in str(document)
        for secret in ("seventy", "secret value", "secret hint", "secret argument 70", "Test 2"):
            assert secret not in pages + str(document), level
    school.set_feedback(Feedback.FIRST_FAILED)
    assert judged(school, PRINTS) == "Wrong answer"
    assert "Test 1 of 2" in school.page()
    assert from_api(school)["failedTest"] == 1
