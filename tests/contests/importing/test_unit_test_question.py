"""The question about unit tests, on the page and through the API, and its answers at a replacement."""

import io
import json
import zipfile
from datetime import timedelta
from importlib import import_module

import pytest
from django.apps import apps
from django.core.files.uploadedfile import SimpleUploadedFile
from django.utils import timezone

from contests.importing.drops.running import import_now
from contests.importing.problems.adding import State, drop
from contests.models import Assignment, Drop
from contests.problems.doubts import review_of
from judging.files.blobs import open_file
from judging.models import present_version
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import attributes, words
from tests.support.problems.dropping import archive, confirm, drop_from_page, problem
from tests.support.problems.own_types import Course
from tests.support.problems.unit_test_drops import (
    ADD,
    PAIRS,
    PLAIN,
    PROJECT,
    RIGHT,
    STARTER,
    TESTS,
)

pytestmark = pytest.mark.django_db

PROBLEMS = "/admin/contest/course/problems/"
DROPS = "/api/v1/activities/course/drops"
HIDDEN = {"test_hidden.py": TESTS.replace("test_three", "test_late")}
GIVEN = {"maths.py": "given"}


class Teacher(Course):
    def send_zip(self, files, name="week.zip", **fields):
        return self.send_file(name, archive(files), **fields)

    def send_file(self, name, content, **fields):
        """Return the candidates that ask."""
        sent = self.jury.post(DROPS, {"package": SimpleUploadedFile(name, content), **fields})
        assert sent.status_code == 202, sent.content
        self.address = f"{DROPS}/{sent.json()['drops'][0]['id']}"
        return self.asked()

    def asked(self):
        run_tasks()
        self.candidates = self.jury.get(self.address).json()["candidates"]
        return [one for one in self.candidates if one["state"] == "unconfirmed"]

    def answer(self, answers=None, candidate=0):
        said = {"candidates": [candidate]} | ({"answers": {str(candidate): answers}} if answers else {})
        answer = self.jury.post(f"{self.address}/confirm", said, content_type="application/json")
        assert answer.status_code == 200, answer.content
        return self.asked()

    def problems(self):
        return Assignment.objects.filter(round__activity=self.contest).order_by("slug")

    def original(self):
        with open_file(present_version(self.problems()[0]).origin.original) as content, zipfile.ZipFile(content) as files:
            return {name: files.read(name) for name in files.namelist()}

    def layout(self):
        return json.loads(self.original()["assize-unit-tests.json"])


@pytest.fixture
def teacher():
    return Teacher()


def open_rows(candidates):
    return {row["name"]: row["answer"] for one in candidates for row in one["rows"] if row["open"]}


def test_the_page_has_a_row_for_each_file_and_takes_the_answers(teacher):
    teacher.send_zip(PROJECT | HIDDEN)
    page = teacher.jury.get(PROBLEMS)
    assert "A determined pupil can still read" in words(page)
    [address] = attributes(page, "[data-guesses]", "action")
    [seen] = attributes(page, "[name=seen]", "value")
    assert attributes(page, "[data-rows-of] [selected]", "value") == ["solution", "solution", "count, show only points"]

    refused = teacher.jury.post(address, {"seen": seen}, follow=True)
    assert "Tick what to import" in words(refused)
    teacher.jury.post(address, {"seen": seen, "candidate": "0", "row-0-0": "given"})

    assert teacher.asked() == []
    assert (teacher.layout()["expected"], teacher.layout()["given"]) == (["twice.py"], {"maths.py": "maths.py"})


REPORT = {"test_twice.py": TESTS + "    assert open('report.txt').read()", "twice.py": RIGHT, "report.txt": "6"}


@pytest.mark.exhaustive
def test_the_page_asks_before_it_gives_a_file(teacher):
    drop_from_page(teacher.jury, teacher.contest, {"week.zip": archive(REPORT)})
    run_tasks()

    assert "report.txt If pupils or their programs write it, do not give it." in words(teacher.jury.get(PROBLEMS))
    assert not teacher.problems()
    confirm(teacher.jury, teacher.contest)
    assert teacher.layout()["given"] == {"report.txt": "report.txt"}


@pytest.mark.exhaustive
def test_the_api_asks_before_it_gives_a_file_and_all_later_imports_keep_the_answer(teacher):
    assert open_rows(teacher.send_zip(REPORT)) == {"report.txt": "given"}
    teacher.answer({"report.txt": "not used"})

    assert teacher.send_zip(REPORT | {"README.md": "Twice."}, replaces="A") == []
    changed = io.BytesIO(archive(REPORT | {"README.md": "Double it."}))
    assert [one.state for one in drop(teacher.contest, changed, name="week.zip", after_start=True)] == [State.REPLACED]
    assert teacher.layout()["given"] == {}
    assert open_rows(teacher.send_zip(REPORT, replaces="A", askAgain="true")).keys() == {"twice.py", "report.txt"}


@pytest.mark.exhaustive
def test_an_original_of_0_10_0_asks_about_the_file_that_it_gave_unasked(teacher):
    layout = {"tests": ["test_twice.py"], "expected": ["twice.py"], "model": {"twice.py": "twice.py"}}
    layout |= {"given": {"report.txt": "report.txt"}, "unconfirmed": ["report.txt"]}

    candidates = teacher.send_zip(REPORT | {"assize-unit-tests.json": json.dumps(layout)})

    assert list(open_rows(candidates)) == ["report.txt"]


@pytest.mark.exhaustive
def test_a_form_with_too_many_fields_is_refused_with_the_limit(teacher):
    teacher.send_zip(PROJECT)
    [address] = attributes(teacher.jury.get(PROBLEMS), "[data-guesses]", "action")

    answer = teacher.jury.post(address, {f"row-0-{at}": "given" for at in range(1001)})

    assert (answer.status_code, "at most 1,000 fields" in words(answer)) == (400, True)


@pytest.mark.exhaustive
def test_a_script_that_knows_no_rows_confirms_our_reading(teacher):
    [candidate] = teacher.send_zip(PROJECT)
    assert (candidate["recommended"], candidate["questions"]) == (True, ["Check these rows: maths.py and twice.py."])

    assert teacher.answer() == []
    assert teacher.layout()["expected"] == ["maths.py", "twice.py"]


@pytest.mark.exhaustive
@pytest.mark.parametrize("answers", [{"0": {"other.py": "given"}}, {"0": {"maths.py": "secret"}}, {"1": GIVEN}, {"0": ["given"]}])
def test_an_unknown_answer_is_refused_and_the_drop_still_waits(teacher, answers):
    teacher.send_zip(PROJECT)

    answer = teacher.jury.post(f"{teacher.address}/confirm", {"candidates": [0], "answers": answers}, content_type="application/json")

    assert 400 <= answer.status_code < 500
    assert len(teacher.asked()) == 1


@pytest.mark.exhaustive
def test_answers_that_do_not_fit_are_asked_about_once_more(teacher):
    teacher.send_zip(PROJECT)

    [again] = teacher.answer(GIVEN | {"twice.py": "given"})
    assert again["reason"] == "Pupils must write at least one file."
    assert teacher.answer({"twice.py": "starter"}) == []
    assert teacher.layout()["starter"] == {"twice.py": "twice.py"}


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("changes", "asked"),
    [
        ({"test_twice.py": TESTS + "def test_more(): assert double(1) == 2"}, {}),
        ({"twice.py": PROJECT["twice.py"] + "# Shorter"}, {}),
        ({"maths.py": ADD + RIGHT}, GIVEN),
        ({"extra.py": "X = 1"}, {"extra.py": "not used"}),
    ],
)
@pytest.mark.parametrize("is_original", [False, True])
def test_a_replacement_asks_only_about_new_files_and_changed_ones_that_pupils_read(teacher, changes, asked, is_original):
    teacher.send_zip(PROJECT | HIDDEN)
    teacher.answer(GIVEN)
    files = teacher.original() if is_original else PROJECT | HIDDEN

    candidates = teacher.send_zip(files | changes, "other.zip", replaces="A")

    assert open_rows(candidates) == asked
    if asked:
        teacher.answer()
    assert teacher.candidates[0]["state"] in ("replaced", "unchanged")
    assert (teacher.layout()["given"], teacher.layout()["hidden"]) == ({"maths.py": "maths.py"}, "count, show only points")


def test_starter_code_that_was_solved_since_does_not_reach_pupils_unasked(teacher):
    assert teacher.send_zip(PLAIN | {"twice.py": STARTER}) == []

    assert open_rows(teacher.send_zip(PLAIN | {"twice.py": RIGHT}, replaces="A")) == {"twice.py": "solution"}


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("changes", "asked"),
    [
        ({"run_autograder": "cp submission/twice.py submission/maths.py ."}, {"maths.py": "solution"}),
        ({"test_twice.py": TESTS + "    assert open('rates.csv')"}, {"rates.csv": "given"}),
    ],
)
def test_a_replacement_asks_about_a_file_whose_use_has_changed(teacher, changes, asked):
    files = PROJECT | {"run_autograder": "cp submission/twice.py .", "rates.csv": "2"}
    teacher.send_zip(files)
    teacher.answer()

    assert open_rows(teacher.send_zip(files | changes, replaces="A")) == asked


@pytest.mark.exhaustive
def test_a_second_autograder_leaves_the_question_about_the_first(teacher):
    teacher.send_zip(PLAIN | HIDDEN, "autograder.zip")
    first = teacher.address
    teacher.send_zip(HIDDEN | {"test_twice.py": TESTS.replace("double", "triple")}, "autograder.zip")
    teacher.answer()

    teacher.address = first
    assert open_rows(teacher.answer()) == {"Same name": "add a new problem"}
    teacher.answer()
    assert len(teacher.problems()) == 2


@pytest.mark.exhaustive
def test_the_answers_of_a_namesake_are_asked_again(teacher):
    teacher.send_zip(PROJECT, "autograder.zip")
    teacher.answer(GIVEN)

    asked = teacher.send_zip(PROJECT | {"test_twice.py": TESTS.replace("three", "more")}, "autograder.zip")

    assert open_rows(asked).keys() >= {"Same name", "maths.py"}


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("first", "change", "asked"),
    [
        (TESTS, ("== 6", "== 2 * 3"), []),
        (TESTS, ("double", "triple"), ["Same name"]),
        (TESTS.replace("import double", "import *"), ("double", "double"), []),
        (TESTS.replace("import double", "import *"), ("double", "triple"), ["Same name"]),
        (TESTS.replace("import double", "import double, read"), ("double", "triple"), ["Same name"]),
        (TESTS.replace("double", "main"), ("== 6", "== 9"), ["Same name"]),
    ],
    ids=["corrected", "other function", "unchanged", "unknown functions", "one in common", "only main"],
)
def test_loose_tests_of_one_name_replace_only_the_same_exercise(teacher, first, change, asked):
    for tests in (first, first.replace(*change)):
        candidates = teacher.send_file("test_homework.py", tests.encode())

    assert list(open_rows(candidates)) == asked


def test_loose_tests_ask_before_they_replace_a_problem_of_another_kind():
    teacher = Teacher(opens_at=timezone.now() + timedelta(days=1))
    teacher.send_zip(problem("Twice"), "twice.zip")

    assert open_rows(teacher.send_file("test_twice.py", TESTS.encode())) == {"Same name": "add a new problem"}


@pytest.mark.exhaustive
def test_the_name_of_a_zip_lets_unit_tests_replace_a_problem_of_another_kind():
    teacher = Teacher(opens_at=timezone.now() + timedelta(days=1))
    teacher.send_zip(problem("Twice"), "twice.zip")

    assert teacher.send_zip(PLAIN, "twice.zip") == []
    assert [one["state"] for one in teacher.candidates] == ["replaced"]


@pytest.mark.exhaustive
def test_a_teacher_can_change_her_answers(teacher):
    teacher.send_zip(PROJECT)
    teacher.answer(GIVEN)

    assert open_rows(teacher.send_zip(PROJECT, replaces="A", askAgain="true")) == GIVEN | {"twice.py": "solution"}
    teacher.answer({"maths.py": "solution"})
    assert teacher.layout()["given"] == {}

    teacher.act("replace", package=SimpleUploadedFile("week.zip", archive(PROJECT)), reason="Again", asks_again="on", background="1")
    run_tasks()
    assert len(attributes(teacher.jury.get(f"{PROBLEMS}A/"), "[data-rows-of] select", "name")) == 2


@pytest.mark.exhaustive
def test_an_original_of_0_8_0_asks_about_the_module_that_it_gave_unasked(teacher):
    layout = {"tests": ["test_twice.py"], "expected": ["twice.py"], "model": {"twice.py": "twice.py"}, "takes_hidden": True}

    candidates = teacher.send_zip(PROJECT | {"assize-unit-tests.json": json.dumps(layout)})

    assert list(open_rows(candidates)) == ["maths.py"]


@pytest.mark.exhaustive
def test_the_chosen_reading_of_data_files_stays_at_a_replacement(teacher):
    files = PAIRS | {"test_twice.py": TESTS + "    assert open('input.txt').read() + open('output.txt').read()\n"}
    assert [one["recommended"] for one in teacher.send_zip(files)] == [False, True]
    teacher.answer(candidate=1)

    assert teacher.send_zip(files | {"README.md": "Double it."}, replaces="A") == []
    assert [one["state"] for one in teacher.candidates] == ["replaced"]


@pytest.mark.exhaustive
def test_a_made_up_name_replaces_nothing_unasked(teacher):
    teacher.send_zip(PLAIN, "autograder.zip")
    assert teacher.send_zip(PLAIN, "autograder.zip") == []
    assert teacher.candidates[0]["state"] == "unchanged"
    next_week = {"test_twice.py": TESTS.replace("double", "triple")}
    assert [one.state for one in drop(teacher.contest, io.BytesIO(archive(next_week)), name="autograder.zip")] == [State.UNANSWERED]

    assert open_rows(teacher.send_zip(next_week, "autograder.zip")) == {"Same name": "add a new problem"}
    teacher.answer()

    assert [one.problem.title for one in teacher.problems()] == ["twice", "twice-2"]


@pytest.mark.exhaustive
@pytest.mark.parametrize("was_confirmed", [False, True])
def test_the_candidates_that_0_8_0_offered_become_one_that_asks_anew(teacher, was_confirmed):
    teacher.send_zip(PROJECT)
    asking = Drop.objects.get()
    old = {"doubt": "Which file do pupils write? Tick this if it is maths.py.", "rows": [], "format": "Unit tests"}
    asking.candidates.update(**old, state="left out" if was_confirmed else "unconfirmed")
    asking.candidates.create(position=1, key=". (2)", excludes=["."], state="waiting" if was_confirmed else "unconfirmed", **old)

    import_module("contests.migrations.0061_ask_about_unit_tests_anew").ask_anew(apps, None)

    if was_confirmed:
        Drop.objects.update(state="waiting", total=1)
        import_now(asking)
    asked = teacher.asked() if was_confirmed else teacher.answer()
    assert open_rows(asked).keys() == {"twice.py", "maths.py"}
    assert teacher.answer(GIVEN) == []
    assert teacher.layout()["expected"] == ["twice.py"]


@pytest.mark.exhaustive
def test_what_the_teacher_has_answered_is_no_guess_and_stays_so(teacher):
    def guessed():
        return {file for files in review_of(teacher.problems()[0].id).guesses.values() for file in files}

    files = PLAIN | {"twice.py": RIGHT, "mine.py": RIGHT}
    assert teacher.send_zip(files) == []
    assert guessed() == {"twice.py", "mine.py"}

    files |= {"draft.py": RIGHT}
    assert open_rows(teacher.send_zip(files, replaces="A")) == {"draft.py": "not used"}
    teacher.answer()
    assert guessed() == {"twice.py", "mine.py"}

    teacher.send_zip(files, replaces="A", askAgain="true")
    teacher.answer({"twice.py": "solution"})
    assert guessed() == set()
    assert teacher.send_zip(files | {"README.md": "Twice."}, replaces="A") == []
    assert guessed() == set()
