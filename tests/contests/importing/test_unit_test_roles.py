"""The best reading of each file of dropped unit tests, and the reasons to ask."""

import io
import json

import pytest

from contests.importing.formats import Format, format_of
from contests.importing.formats.own_packages import account_for_package
from contests.importing.problems.finding import Search
from tests.support.problems.dropping import archive, problem, under
from tests.support.problems.unit_test_drops import (
    ADD,
    PAIRS,
    PLAIN,
    PROJECT,
    RIGHT,
    SQUARE,
    STARTER,
    TESTS,
    TWICE,
    contents,
    failures,
    names,
    readings,
)
from tests.support.problems.unit_test_drops import dropped as dropped  # noqa: PLC0414 - a fixture

BOTH = "import maths\n" + TESTS
READS = TESTS + "def test_file():\n    assert open('answers.txt').read() == '42'\n"
FROM_TOP = "from course.week1 import twice\ndef test_three():\n    assert twice.double(3) == 6\n"
OWN_TESTS = PLAIN | {"test_maths.py": "import maths\ndef test_add():\n    assert maths.add(1, 2) == 3\n"}
SHAPES = "class Shape:\n    def area(self): raise NotImplementedError\nclass Dot(Shape):\n    def area(self): return self.a * self.b\n"
TWO_NAMES = {"test_twice.py": TESTS.replace("import double", "import double, add")}
BY_PATH = """\
import importlib.util, sys
sys.modules["task"] = importlib.util.spec_from_file_location("task", "twice.py").loader.load_module()
def test_three(): assert importlib.import_module("task").double(3) == 6
"""
DISCOVER = "import unittest\nsuite = unittest.defaultTestLoader.discover('test'{})\n"


def script(*copies):
    return {"run_autograder": "\n".join(f"cp /autograder/submission/{copy}" for copy in copies)}


def rows(files):
    """Return our reading, with a question mark on each row that makes the drop ask."""
    with readings(files) as found:
        (chosen,) = found.best()
        return {row.name: row.answer + "?" * row.is_open for row in chosen.exercise.rows}


@pytest.mark.parametrize(
    ("files", "reading"),
    [
        (PROJECT, {"twice.py": "solution?", "maths.py": "solution?"}),
        (PROJECT | {"twice.py": "import maths\n" + STARTER}, {"twice.py": "starter", "maths.py": "given?"}),
        (
            PLAIN | under("solution", {"twice.py": TWICE, "maths.py": ADD}),
            {"solution/twice.py": "solution", "solution/maths.py": "solution?"},
        ),
        (
            {"test/test_all.py": "import tools\n" + BOTH, "test/tools.py": "def f(): return f", "twice.py": RIGHT, "maths.py": ADD},
            {"test/tools.py": "given?", "twice.py": "solution?", "maths.py": "solution?"},
        ),
        ({"test_all.py": BOTH}, {"twice.py": "pupils write it?", "maths.py": "pupils write it?"}),
        ({"test_twice.py": BOTH, "twice.py": RIGHT}, {"twice.py": "solution?", "maths.py": "not used?"}),
        (
            PLAIN | {"twice.py": RIGHT, "grades_2026.csv": "Ada,1", "twice_answers.txt": "6"},
            {"twice.py": "solution", "grades_2026.csv": "not used", "twice_answers.txt": "not used"},
        ),
        (
            {"test_twice.py": BOTH, "twice.py": STARTER, "maths.py": "class Sum(ABC):\n    @abstractmethod\n    def add(self): pass"},
            {"twice.py": "starter", "maths.py": "given?"},
        ),
        (PLAIN | {"twice.py": STARTER, "words.txt": ""}, {"twice.py": "starter", "words.txt": "not used?"}),
        (TWO_NAMES | {"twice.py": STARTER + ADD}, {"twice.py": "starter?"}),
        (
            PLAIN | {"solution/twice.py": RIGHT, "twice.py": RIGHT + "class Leaf:\n    def size(self): return 0"},
            {"solution/twice.py": "solution", "twice.py": "not used?"},
        ),
        ({"test_twice.py": TESTS.replace("import double", "import double, Shape"), "twice.py": RIGHT + SHAPES}, {"twice.py": "solution?"}),
        (
            {"test_twice.py": TESTS + "    import os; os.listdir()", "twice.py": RIGHT, "case1.txt": "1"},
            {"twice.py": "solution", "case1.txt": "not used?"},
        ),
        (TWO_NAMES | {"twice.py": STARTER + ADD, "mine.py": RIGHT + ADD}, {"twice.py": "starter", "mine.py": "not used"}),
        ({"test_twice.py": READS, "answers.txt": "42"}, {"twice.py": "pupils write it", "answers.txt": "given?"}),
        (PLAIN | {f"scans/{at}.dat": "" for at in range(30)}, {"twice.py": "pupils write it", "scans/": "not used?"}),
        (
            {"test_twice.py": READS, "answers.txt": "42", "twice.py": RIGHT} | script("twice.py .", "answers.txt ."),
            {"twice.py": "solution", "answers.txt": "solution"},
        ),
        (
            {"test_twice.py": READS, "answers.txt": "42"} | script("* ."),
            {"twice.py": "pupils write it", "answers.txt": "given?"},
        ),
        ({"test_all.py": BOTH, "maths.py": ADD} | script("twice.py ."), {"twice.py": "pupils write it", "maths.py": "given"}),
        (PROJECT | script("twice.py ."), {"twice.py": "solution", "maths.py": "given?"}),
        (
            {"test_twice.py": TESTS + "def test_files():\n    names = ['page.html']\n    check_submitted_files(names)"},
            {"twice.py": "pupils write it?", "page.html": "pupils write it"},
        ),
        (PLAIN | {"twice.py": "def double(n): FACTOR = 2; return 0.0, ['']"}, {"twice.py": "starter"}),
        (PLAIN | {"twice.py": "def double(n): return 0\ndef main(): print(double(2))"}, {"twice.py": "starter"}),
        (PLAIN | {"twice.py": "def double(): return 0"}, {"twice.py": "solution?"}),
        (PLAIN | {"twice.py": "# TODO\n" + RIGHT}, {"twice.py": "solution"}),
        (OWN_TESTS | {"twice.py": STARTER, "maths.py": "# TODO"}, {"twice.py": "starter", "maths.py": "starter"}),
        (OWN_TESTS | {"twice.py": RIGHT, "maths.py": ADD}, {"twice.py": "solution", "maths.py": "solution"}),
        (OWN_TESTS | {"twice.py": STARTER, "maths.py": ADD}, {"twice.py": "starter", "maths.py": "solution?"}),
        ({"test_all.py": BOTH, "twice.py": STARTER, "maths.py": "def add(a, b): pass"}, {"twice.py": "starter", "maths.py": "starter"}),
        ({"test_task.py": BY_PATH, "twice.py": RIGHT}, {"twice.py": "solution"}),
        (PLAIN | {"twice.py": "class Double:\n    pass"}, {"twice.py": "starter"}),
        (PLAIN | {"twice.py": RIGHT + "class Odd(Exception):\n    pass"}, {"twice.py": "solution"}),
        (
            PLAIN | {"failing/twice.py": SQUARE, "passing/twice.py": RIGHT},
            {"failing/twice.py": "solution", "passing/twice.py": "not used?"},
        ),
        (
            {
                "test_twice.py": TESTS.replace("from twice import double", "import kit\ndouble = kit.load('src.twice')"),
                "kit.py": "import importlib\ndef load(name): return importlib.import_module(name).double",
                "src/twice.py": RIGHT,
            },
            {"kit.py": "solution?", "src/twice.py": "solution?"},
        ),
        (
            {"test_twice.py": TESTS + "    print('maths')", "twice.py": RIGHT, "maths.py": ADD},
            {"twice.py": "solution", "maths.py": "not used"},
        ),
        (PLAIN | {"solution1.py": RIGHT, "solution2.py": RIGHT}, {"solution1.py": "solution", "solution2.py": "not used"}),
        (
            {"test_all.py": BOTH, "maths.py": ADD, "data/key.txt": ""} | script("twice.py submission/maths.py submission/key.txt ."),
            {"twice.py": "pupils write it", "maths.py": "solution", "data/key.txt": "solution"},
        ),
        (
            {"test_twice.py": READS} | under("solution", {"twice.py": RIGHT, "answers.txt": "42"}),
            {"solution/twice.py": "solution", "solution/answers.txt": "not used?"},
        ),
        (PROJECT | {"twice.py": TWICE.replace("(n):", "(n)")}, {"twice.py": "solution?", "maths.py": "solution?"}),
        (
            {"test_twice.py": "import correct\n" + TESTS, "correct.py": RIGHT} | script("twice.py ."),
            {"twice.py": "pupils write it", "correct.py": "given?"},
        ),
        (
            {"test_twice.py": TESTS + "    open('a0.dat')"} | {f"scans/a{at}.dat": "" for at in range(30)},
            {"twice.py": "pupils write it", "scans/": "given?"},
        ),
        (
            {"test_twice.py": TESTS + "    open(f'case{3}.dat'), f'{3}'", "case3.dat": "", "grades.dat": ""},
            {"twice.py": "pupils write it", "case3.dat": "given?", "grades.dat": "not used?"},
        ),
        (PLAIN | script("hw1.py /autograder/source/twice.py"), {"twice.py": "pupils write it"}),
        ({"test_twice.py": FROM_TOP, "twice.py": RIGHT}, {"twice.py": "solution"}),
        ({"test_twice.py": FROM_TOP, "twice.py": STARTER}, {"twice.py": "starter"}),
        (PLAIN | {"double.py": RIGHT}, {"twice.py": "pupils write it", "double.py": "not used"}),
    ],
)
def test_each_file_has_a_row_and_only_open_ones_ask(files, reading):
    assert rows(files) == reading


@pytest.mark.parametrize(("starter", "copy"), [("starter/twice.py", "maths.py"), ("twice.py", "solution2/maths.py")])
def test_a_module_that_the_starter_code_lacks_is_not_given_unasked(starter, copy):
    files = PLAIN | under("solution", {"twice.py": TWICE, "maths.py": ADD}) | {starter: STARTER, copy: ADD}

    reading = rows(files)

    assert "given" not in reading.values()
    assert reading["solution/maths.py"] == "solution?"


@pytest.mark.parametrize(("path", "warns"), [("../inputs/fox.txt", True), ("../twice.py", False), ("../", False)])
def test_a_file_outside_the_folder_is_a_warning(dropped, path, warns):
    _, notes = dropped({"test/test_twice.py": TESTS + f"    open('{path}')", "twice.py": RIGHT})

    assert ("outside the problem's folder" in notes) == warns


def test_the_data_of_some_exercises_hides_no_other_and_each_has_its_own_name():
    with_data = PAIRS | {"test_twice.py": TESTS + "    assert open('input.txt').read()"}

    with readings(under("one/lab", with_data) | under("two/lab", with_data | {"input.txt": "4"}) | under("three", PLAIN)) as found:
        assert sorted(one.name for one in found.best() if one.exercise) == ["one-lab", "three", "two-lab"]


def test_the_settings_of_tools_are_not_offered_as_tests():
    week = PLAIN | {"mypy.ini": "[mypy]", "pytest.ini": "[pytest]"}

    with readings(under("hw1", week) | under("hw2", week | {"twice.py": RIGHT}) | under("hw3", week | {"twice.py": STARTER})) as found:
        assert ([one.name for one in found.candidates], found.has_doubt) == (["hw1", "hw2", "hw3"], False)


def test_a_solved_module_does_not_replace_the_pupils(dropped):
    package, _ = dropped(PROJECT, {})

    assert failures(package, {"twice.py": TWICE, "maths.py": ADD}) == [""]
    assert failures(package, {"twice.py": TWICE, "maths.py": "def add(a, b): pass"}) != [""]
    assert failures(package, {"twice.py": RIGHT, "maths.py": ""}) == [""]


def test_a_file_of_any_name_can_be_the_solution(dropped):
    package, _ = dropped(PLAIN | {"mine.py": RIGHT, "grades.csv": ""}, {"mine.py": "solution"})

    assert contents(package, "submissions/accepted") == [RIGHT]
    assert failures(package, {"main.py": RIGHT}) == [""]


def test_tests_that_import_everything_find_their_candidates(dropped):
    tests = "from twice import *\ndef three(): return 3\ndef test_three():\n    assert abs(double(three())) == 6\n"

    package, _ = dropped({"test_twice.py": tests, "twice.py": STARTER, "mine.py": RIGHT, "other.py": ADD})

    assert contents(package, "submissions/other") == [RIGHT]


def test_a_file_that_an_autograder_copies_is_the_pupils(dropped):
    files = {"test_twice.py": READS, "answers.txt": "42", "twice.py": RIGHT}

    package, _ = dropped(files | script("twice.py .", "answers.txt ."))

    assert failures(package, {"twice.py": RIGHT, "answers.txt": "42"}) == ["", ""]
    assert failures(package, {"twice.py": RIGHT, "answers.txt": "41"})[1] != ""


def test_data_that_nothing_names_stays_out_of_the_sandbox(dropped):
    files = PLAIN | {"grades.csv": "Ada,1"}

    package, notes = dropped(files, {})
    assert "Ada,1" not in contents(package, "include")
    assert "Not used: grades.csv" in notes
    assert "Ada,1" in contents(dropped(files, {"grades.csv": "given"})[0], "include")


@pytest.mark.parametrize(("pattern", "count"), [("", 1), (", pattern='*.py'", 2), (", 'none*.py'", 2)])
def test_only_the_files_that_gradescope_discovers_count(dropped, pattern, count):
    files = {"test/test_all.py": TESTS, "test/disabled_extra.py": TESTS, "run_tests.py": DISCOVER.format(pattern)}
    files["test_old.py"] = TESTS

    package, notes = dropped(files)

    assert len(names(package)) == count
    assert ("Not used: run_tests.py, test/disabled_extra.py and test_old.py" in notes) == (count == 1)
    assert "warning" not in notes


def test_hidden_tests_count_and_show_only_their_points(dropped):
    package, notes = dropped(PLAIN | {"test_hidden.py": TESTS.replace("test_three", "test_late")}, {})

    settings = json.loads((package.root / "include/python/assize_tests.json").read_text())
    assert settings["hidden"] == ["test_hidden.py::test_late"]
    assert "show only their points: test_late" in notes


def test_pupils_cannot_be_made_to_write_more_files_than_they_can_send():
    with readings({"test_all.py": "".join(f"import part{at}\n" for at in range(10)) + TESTS}) as found:
        assert found.candidates[0].fault == "Pupils would write 11 files, but can send only 10."


@pytest.mark.parametrize(("tests", "program"), [("lib/testing/twice_test.py", "lib/twice.py"), ("checks/test_a.py", "code/twice.py")])
def test_the_exercise_is_the_folder_with_what_its_tests_import(dropped, tests, program):
    package, notes = dropped({tests: TESTS, program: RIGHT, "README.md": "Double it."})

    assert contents(package, "submissions/accepted") == [RIGHT]
    assert "README.md is taken as the statement" in notes
    assert failures(package, {"twice.py": RIGHT}) == [""]
    assert failures(package, {"twice.py": SQUARE}) != [""]


def test_files_outside_the_exercise_are_named():
    files = under("app", PLAIN) | {"README.md": "Hello", "more/grades.csv": "7"}
    search = Search()

    with search.readings_of(io.BytesIO(archive(files)), name="week.zip"):
        assert sorted(search.skipped) == ["README.md", "more"]


def test_unreadable_tests_beside_data_files_are_named():
    with readings(PAIRS | {"test_twice.py": TESTS + "def test_more(:"}) as found:
        assert "test_twice.py cannot be read" in found.best()[0].notes[-1]


def test_a_shared_module_does_not_merge_two_exercises():
    with readings(under("one", {"test_all.py": BOTH}) | under("two", {"test_all.py": BOTH}) | {"maths.py": ADD}) as found:
        assert [one.name for one in found.candidates] == ["one", "two"]


@pytest.mark.parametrize(
    "files",
    [
        PAIRS | {"test_twice.py": TESTS + "    assert open('input.txt').read()"},
        {"data/1.in": "3", "data/1.out": "6", "test_twice.py": TESTS + "    assert open('data/' + '1' + '.in')"},
        {"1.in": "3", "1.out": "6", "test_twice.py": TESTS + "    assert glob('*.in')"},
        under("tests", {"1.in": "3", "1.out": "6", "test_twice.py": TESTS + "    assert open(f'{HERE}/{1}.in')"}),
        under("tests", PLAIN | under("cases", {"1.in": "3", "1.out": "6"})) | script("twice.py ."),
    ],
)
def test_data_files_hide_no_unit_tests(files):
    with readings(files) as found:
        (tests,) = found.best()
        others = [one for one in found.candidates if one is not tests]
        assert format_of(tests.folder) is Format.UNIT_TESTS
        assert tests.excludes == {one.key for one in others} != set()
        assert all(one.doubt for one in found.candidates)


def test_tests_that_name_no_data_are_named_in_a_note_and_a_package_keeps_its_format():
    with readings(PLAIN | {"1.in": "1", "1.out": "2"}) as found:
        assert "These unit tests are not run: test_twice.py" in found.best()[0].notes[-1]
        assert not found.has_doubt
    with readings(problem("Sum") | {"test_twice.py": TESTS + "    open('data/secret/1.in')"}) as found:
        assert [format_of(one.folder) for one in found.candidates] == [Format.NATIVE]


@pytest.mark.parametrize(
    ("name", "text", "warns"),
    [
        ("classroom/autograding.json", '{"tests": [{"run": "pytest", "points": 9}]}', True),
        ("workflows/classroom.yml", "with:\n  max-score: 9", True),
        ("classroom/autograding.json", '{"tests": [{"run": "pytest", "points": null}]}', False),
    ],
)
def test_points_of_github_classroom_are_a_warning(dropped, name, text, warns):
    _, notes = dropped(under("week", PLAIN | {f".github/{name}": text}))

    assert (f"are not read: week/.github/{name}" in notes) == warns


def test_a_readme_with_a_model_answer_is_no_statement(dropped):
    package, _ = dropped(PLAIN | {"README.md": "# Twice\n\n## Model answer\n\n2 * n"})

    assert "2 * n" not in "".join(contents(package, "."))


def test_bare_assertions_get_the_advice_to_write_functions():
    with readings({"test_twice.py": "from twice import double\nassert double(3) == 6"}) as found:
        assert "each check needs a function such as def test_" in found.candidates[0].fault


def test_a_test_that_is_added_to_the_converted_package_gets_a_warning(dropped):
    package, _ = dropped({"test_twice.py": TESTS + "@pytest.mark.skip\ndef test_later(): pass\n"})
    assert account_for_package(package.root) == []

    tests = package.root / "include/python/assize_tests/test_twice.py"
    tests.write_text(tests.read_text() + "def test_five():\n    assert double(5) == 10\n")

    (warning,) = account_for_package(package.root)
    assert "never run: test_five." in warning
