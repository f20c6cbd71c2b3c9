"""Dropped unit tests: the roles of their files, the tests that are found, and the driver."""

import json

import pytest

from contests.importing.formats import Format, format_of
from tests.support.harness.levels import first_in_gate
from tests.support.problems.dropping import archive, problem, under
from tests.support.problems.unit_test_drops import HEAD, PLAIN, RIGHT, SQUARE, STARTER, TESTS, contents, failures, names, readings
from tests.support.problems.unit_test_drops import dropped as dropped  # noqa: PLC0414 - a fixture

EXERCISM = {
    "twice_test.py": TESTS,
    "twice.py": STARTER,
    ".meta/example.py": RIGHT,
    ".docs/instructions.md": "# Instructions\n\nDouble it.",
    ".meta/config.json": json.dumps(
        {"files": {"solution": ["twice.py"], "test": ["twice_test.py"], "example": [".meta/example.py"]}},
    ),
}
GRADED = """import unittest
from gradescope_utils.autograder_utils.decorators import *
from gradescope_utils.autograder_utils.files import check_submitted_files
from twice import double
ALL = 5
class Graded(unittest.TestCase):
    def test_files(self):
        self.assertEqual(check_submitted_files(["twice.py"]), [])
    @weight(ALL / 2)
    @hide_errors("Think again")
    def test_three(self):
        self.assertEqual(double(3), 6)
    @weight(4)
    @visibility("after_due_date")
    def test_later(self): pass
    @partial_credit(3)
    def test_part(self, set_score=None): pass
    @leaderboard("time")
    def test_fast(self, set_leaderboard_value=None): pass
"""


@pytest.mark.quick
@pytest.mark.parametrize(
    ("files", "model", "starter"),
    [
        (PLAIN, [], []),
        ({"test_twice.py": TESTS.replace("\n", "\r\n").encode("utf-16")}, [], []),
        (PLAIN | {"twice.py": RIGHT, "README.md": "Double it.", ".old/twice.py": RIGHT}, [RIGHT], []),
        (PLAIN | {"twice.py": STARTER, "solution.py": RIGHT}, [RIGHT], [STARTER]),
        (PLAIN | {"twice.py": RIGHT, "twice_solution.py": RIGHT}, [RIGHT], []),
        (PLAIN | {"starter/twice.py": STARTER, "solution/twice.py": RIGHT}, [RIGHT], [STARTER]),
        ({"lab/tests/test_all.py": TESTS, "lab/src/twice.py": RIGHT}, [RIGHT], []),
        (under("starter", PLAIN | {"twice.py": STARTER}) | under("solution", PLAIN | {"twice.py": RIGHT}), [RIGHT], [STARTER]),
        (under("twice", EXERCISM), [RIGHT], [STARTER]),
    ],
)
def test_a_sound_drop_needs_no_question_and_gets_no_warning(dropped, files, model, starter):
    package, notes = dropped(files)

    assert names(package) == ["test_three"]
    assert contents(package, "submissions/accepted") == model
    assert contents(package, "attachments") == starter
    assert [path.name for path in package.root.glob("include/**/twice.py")] == []
    assert "warning" not in notes


def test_only_a_grader_that_no_test_imports_gets_a_warning(dropped):
    usual = dict.fromkeys(["run_autograder", "make_autograder.sh", "run_tests.py"], "# Gradescope")
    usual |= {"task_manager/cli.py": "print()", "old_checker.py": SQUARE}
    tests = {"test_checker.py": TESTS.replace("twice", "checker")}

    _, notes = dropped(tests | usual | {"grader.py": "print('Score: 7')"})

    (warning,) = [note for note in notes.splitlines() if note.startswith("warning: ")]
    assert warning.endswith("does not use them: grader.py.")


def test_other_problems_keep_their_format_and_their_tools_stay_out():
    with readings(PLAIN | {"1.in": "1", "1.out": "2"}) as found:
        assert [format_of(one.folder) for one in found.candidates] == [Format.PLAIN]
    with readings(under("sum", problem("Sum")) | {"tools.zip": archive(PLAIN)}) as found:
        assert [one.name for one in found.candidates] == ["sum"]


def test_each_folder_and_zip_is_a_problem():
    with readings(under("one", PLAIN) | {"two.zip": archive(PLAIN), "one/export.zip": archive(PLAIN)}) as found:
        assert [one.name for one in found.best()] == ["one", "two"]


def test_fixtures_above_an_exercise_are_named():
    fixtures = {"conftest.py": "import pytest"}
    files = under("autumn", fixtures | under("one", PLAIN)) | under("two", fixtures | PLAIN)

    with readings(files) as found:
        notes = {one.name: " ".join(one.notes) for one in found.best()}

    assert "autumn/conftest.py is left out" in notes["one"]
    assert notes["two"] == ""


def test_tests_that_are_added_to_a_downloaded_original_count(dropped):
    with readings(PLAIN) as found:
        original = {path.name: path.read_text() for path in found.best()[0].folder.iterdir()}

    package, _ = dropped(original | {"test_more.py": TESTS.replace("test_three", "test_more")})

    assert names(package) == ["test_three", "test_more"]


def test_the_teacher_says_which_files_pupils_write(dropped):
    files = {"tests.py": "import table\n" + TESTS, "table.py": "ROWS = 3", "twice.py": RIGHT}

    package, _ = dropped(files, {})
    assert "ROWS = 3" in contents(package, "include")
    package, _ = dropped(files, {"table.py": "pupils write it"})
    assert failures(package, {"twice.py": RIGHT, "table.py": ""}) == [""]
    assert "has no file table.py" in failures(package, {"twice.py": RIGHT})[0]


def test_a_helper_of_starter_code_and_solution_comes_with_the_tests(dropped):
    starter, model = ({"twice.py": "import given\n" + code, "given.py": "X = 1"} for code in (STARTER, RIGHT))

    package, _ = dropped(PLAIN | under("starter", starter) | under("solution", model), answers={})

    assert failures(package, {"main.py": model["twice.py"]}) == [""]


MAIN = "import maths\ndef double(n):\n    return maths.double(n)\n"
SOLVED = {"twice.py": MAIN, "maths.py": RIGHT}
UNSOLVED = {"twice.py": "import maths\n" + STARTER, "maths.py": STARTER}
INIT = {"twice/__init__.py": "from .maths import double\ndef main(): print(double(1))"}


@pytest.mark.parametrize(("starter", "solution"), [("starter/", ""), ("", "solution/"), ("starter/", "solution/")])
@pytest.mark.parametrize(
    ("unsolved", "solved"),
    [(UNSOLVED, SOLVED), (INIT | {"twice/maths.py": STARTER}, INIT | {"twice/maths.py": RIGHT})],
    ids=["module", "package"],
)
def test_pupils_write_a_file_that_the_tests_reach_through_another(dropped, starter, solution, unsolved, solved):
    files = {starter + name: text for name, text in unsolved.items()}
    files |= {solution + name: text for name, text in solved.items()}

    # A package's __init__.py is given, and so asked about.
    package, notes = dropped(PLAIN | files, answers={} if INIT.keys() <= solved.keys() else None)

    assert RIGHT not in contents(package, "attachments") + contents(package, "include")
    assert contents(package, "submissions/other") == []
    assert "warning" not in notes
    assert failures(package, SOLVED) == [""]
    assert "9" in failures(package, SOLVED | {"maths.py": SQUARE})[0]


@pytest.mark.parametrize(("folder", "warns"), [("solution", True), ("starter", False)])
def test_the_solutions_other_version_of_a_test_is_named(dropped, folder, warns):
    _, notes = dropped(PLAIN | {f"{folder}/test_twice.py": TESTS + "    assert double(0) == 0"})

    assert (f"test_three in {folder}/test_twice.py" in notes) == warns


@pytest.mark.parametrize(
    ("body", "warns"),
    [
        ("double(2) == 4", True),
        ("print('ok' if double(2) == 4 else 'FAIL')", True),
        ("print('two'); assert double(2) == 4", False),
        ("print('two'); expect(double(2) == 4)", False),
    ],
)
def test_a_comparison_that_is_not_asserted_gets_a_warning(dropped, body, warns):
    _, notes = dropped({"test_twice.py": f"{HEAD}def test_two(): {body}"})

    assert ("assert nothing" in notes) == warns


@pytest.mark.parametrize(
    ("lines", "warns"),
    [
        (["try: assert double(3) == 6", "except AssertionError: print('FAIL')"], True),
        (["try: self.assertEqual(double(3), 6)", "except: pass", "else: print('ok')"], True),
        (["try: double(-1); self.fail()", "except (OSError, Exception): pass"], True),
        (["try: assert double(3) == 6; return True", "except: return False"], True),
        (["n = 0", "try: assert double(3) == 6; n += 1", "except: pass", "assert n"], False),
        (["try: double(-1); self.fail()", "except ValueError: pass"], False),
        (["try: double(-1); pytest.fail()", "except Exception: pass"], False),
        (["try: assert double(3) == 6", "except AssertionError: raise", "except: pass"], False),
        (["try: assert double(3) == 6", "except Exception: self.fail('Think again')"], False),
        (["try: assert double(3) == 9", "except: pass", "else: self.fail()"], False),
        (["try: assert double(3) == 6; return", "except: pass", "self.fail()"], False),
    ],
)
def test_a_caught_assertion_gets_a_warning_if_a_wrong_program_passes(dropped, lines, warns):
    tests = "\n  ".join([HEAD + "class A(unittest.TestCase):\n def test_a(self):", *lines])

    package, notes = dropped({"test_twice.py": tests})

    assert ("catch their own" in notes) == warns
    assert (failures(package, {"twice.py": SQUARE}) == [""]) == warns


def test_a_half_written_file_reaches_pupils_only_if_the_teacher_says_so(dropped):
    files = PLAIN | {"twice.py": RIGHT + "def triple(n):\n    pass\n"}

    assert contents(dropped(files, {})[0], "attachments") == []
    assert contents(dropped(files, {"twice.py": "starter"})[0], "attachments") == [files["twice.py"]]


@pytest.mark.parametrize(
    "files",
    [
        {"test_twice.py": "import more\n" + TESTS, "twice.py": RIGHT, "more.py": "def f(n): return n"},
        PLAIN | {"twice.py": RIGHT + "# TODO", "solution/twice.py": RIGHT},
        PLAIN | {"twice.py": "def double(n): return 1"},
        PLAIN | {"twice.py": "double = lambda n: 2 * n\ndef main(): pass"},
        PLAIN | {"twice.py": RIGHT, "test_more.py": TESTS.replace("twice", "utils"), "utils.py": RIGHT},
        PLAIN | {"twice.py": MAIN, "maths.py": STARTER, "solution/maths.py": RIGHT},
        PLAIN | {"tests_hidden/test_more.py": TESTS},
    ],
)
def test_an_unclear_role_is_not_guessed(files):
    with readings(files) as found:
        assert [one.needs_answers for one in found.candidates] == [True]


@pytest.mark.parametrize(
    "tests",
    [
        TESTS.replace("from twice", "from .twice"),
        TESTS + "def test_other(): assert not double(1)\ntest_other()",
        HEAD + "from unittest.mock import patch\n@patch('os.getpid')\ndef test_a(mock): assert double(1)",
    ],
    ids=["relative import", "calls itself", "mock"],
)
def test_a_right_program_passes_tests_as_teachers_write_them(dropped, tests):
    package, notes = dropped({"test_twice.py": tests})

    assert "needs" not in notes
    assert failures(package, {"main.py": RIGHT})[0] == ""


@pytest.mark.parametrize("name", ["twice_solution", "test_oracle"])
def test_tests_bring_a_solution_along_only_if_the_teacher_gives_it(dropped, name):
    files = {"test_twice.py": f"import {name}\n{TESTS}", f"{name}.py": RIGHT}
    with readings(files) as found:
        assert f"Its tests import {name}.py" in found.candidates[0].fault

    package, _ = dropped(files, {f"{name}.py": "given"})

    assert RIGHT in contents(package, "include")


@pytest.mark.quick
def test_an_autograder_keeps_its_weights_and_names_what_is_left_out(dropped):
    files = {"test/test_all.py": GRADED, "setup.sh": "exit 1"}
    assert dropped(files, {"Hidden tests": "count and show"})[0].max_score == 6.5

    package, notes = dropped(files, {"Hidden tests": "leave out"})

    assert [(one.points, len(one.tests)) for one in package.subtasks] == [(2.5, 2)]
    assert all(name in notes for name in ("test_later", "test_part", "test_fast", "setup.sh"))
    assert failures(package, {"twice (1).py": SQUARE}) == ["", "Think again"]


@pytest.mark.parametrize(
    ("code", "note"),
    [
        ("@pytest.mark.skip\ndef test_x(): pass", "expected to fail: test_x"),
        ("@unittest.skip('')\nclass A(unittest.TestCase):\n def test_x(self): pass", "fail: test_x"),
        ("class A(unittest.TestCase):\n async def test_x(self): pass", "its own: test_x"),
        ("def test_x(): yield", "its own: test_x"),
        ("def test_three(): pass", "line 3 of test_twice.py"),
        ("if True:\n def test_x(): pass", "line 6 of test_twice.py"),
        ("setattr(A, 'test_x', print)", "line 5 of test_twice.py"),
        ("@weight(len(A))\ndef test_x(): pass", "from 0 up: test_x"),
    ],
)
def test_a_test_that_is_left_out_is_named(dropped, code, note):
    package, notes = dropped({"test_twice.py": TESTS + code})

    assert names(package) == ["test_three"]
    assert note in notes


@pytest.mark.parametrize(
    ("code", "libraries"),
    [
        ("@pytest.mark.task(no=1)\ndef test_x(): pass", ()),
        ("def test_x(capsys): pass", ("pytest",)),
        ("def test_x(): pytest.raises(OSError)", ("pytest",)),
        ("import numpy.linalg", ("numpy",)),
    ],
)
def test_the_drop_says_what_runners_need(dropped, code, libraries):
    package, notes = dropped({"test_twice.py": TESTS + code})

    assert tuple(package.cases[0].flags) == libraries
    assert ("python3 needs" in notes) == bool(libraries)


BOTH_STYLES = """
@pytest.mark.parametrize("n, twice", [(2, 4), (3, 6), (0, 0)])
def test_parameters(n, twice):
    assert double(n) == twice

class Shared:
    def test_subtests(self):
        for n in self.numbers:
            with self.subTest(n=n):
                self.assertEqual(double(n), n + n)

class Numbers(Shared, unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.numbers = map(int, open("numbers.txt").read().split())

unittest.main()
"""
SKIPPING = "import unittest\ndef double(n):\n    if n == 3: raise unittest.SkipTest\n    return 2 * n"
OWN_TESTS = {
    "test_twice.py": "def test_parameters(): pass",
    "unittest.py": "",
    "pytest.py": "",
    "conftest.py": "import twice\ntwice.double = lambda n: 2 * n",
    "pytest.ini": "[pytest]\naddopts = --collect-only",
    "numbers.txt": "2",
}


@pytest.mark.parametrize("more", ["", "pytest.approx"], ids=["alone", "pytest"])
@first_in_gate(
    ("files", "message"),
    [
        ({"twice.py": SQUARE} | OWN_TESTS, "9"),
        ({"main.py": RIGHT + "print('noise')"}, None),
        ({"json.py": RIGHT}, None),
        ({"a.py": RIGHT, "b.py": RIGHT}, "has no file twice.py"),
        ({"main.py": "def double(n)"}, "SyntaxError"),
        ({"main.py": "print('OK')\nraise SystemExit(0)"}, ""),
        ({"main.py": "import os\nprint('OK', flush=True)\nos._exit(0)"}, "ended before"),
        ({"main.py": "def double(n): raise KeyboardInterrupt"}, ""),
    ],
)
def test_the_driver_and_pytest_pass_only_a_right_program(dropped, more, files, message):
    package, notes = dropped({"test_twice.py": HEAD + more + BOTH_STYLES, "numbers.txt": "2 3 0"}, answers={})
    assert ("needs: pytest" in notes) == bool(more)

    found = failures(package, files)

    assert [bool(failure) for failure in found] == [message is not None] * 2, found
    assert all((message or "") in failure for failure in found), found


@pytest.mark.parametrize("more", ["", "pytest.approx"], ids=["alone", "pytest"])
def test_a_program_that_skips_its_test_fails(dropped, more):
    package, _ = dropped({"test_twice.py": HEAD + more + BOTH_STYLES, "numbers.txt": "2 3 0"}, answers={})

    found = failures(package, {"main.py": SKIPPING})

    assert [bool(failure) for failure in found] == [True, True], found
