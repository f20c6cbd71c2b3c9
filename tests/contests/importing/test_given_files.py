"""No file of unit tests is given in silence, and a file's name never changes what an answer means."""

import json
import sys

import pytest

from contests.importing.problems.unit_tests import write_layout
from tests.support.problems.dropping import under
from tests.support.problems.unit_test_drops import (
    ADD,
    PLAIN,
    RIGHT,
    SQUARE,
    STARTER,
    TESTS,
    confirmed_rows,
    contents,
    failures,
    readings,
)
from tests.support.problems.unit_test_drops import dropped as dropped  # noqa: PLC0414 - a fixture

SOLVED = PLAIN | {"twice.py": RIGHT}
READS = {"test_twice.py": TESTS + "    assert open('rates.txt').read()"}
COMPLETE = {"run_autograder": "cp /autograder/submission/twice.py ."}
WITH_RATES = {"test_twice.py": "import rates\n" + TESTS}


def settings_of(package):
    return json.loads((package.root / "include/python/assize_tests.json").read_text())


def refusal(files, answers):
    with readings(files) as found:
        (chosen,) = found.best()
        return write_layout(chosen.exercise, confirmed_rows(chosen.exercise, answers), chosen.folder)[1]


@pytest.mark.parametrize(
    ("files", "asked"),
    [
        (SOLVED | READS | {"rates.txt": "2"}, ["rates.txt"]),
        (SOLVED | READS | COMPLETE | {"rates.txt": "2"}, ["rates.txt"]),
        (SOLVED | {"test_twice.py": TESTS + "    'scans'"} | {f"scans/{at}.dat": "" for at in range(30)}, ["scans/"]),
        (SOLVED | {"test_twice.py": "from shop import RATE\n" + TESTS, "shop/__init__.py": "RATE = 2"}, ["shop/__init__.py"]),
        ({"test_twice.py": TESTS.replace("twice", "shop.twice"), "shop/__init__.py": "RATE = 2"}, ["shop/__init__.py"]),
        (
            WITH_RATES
            | under("starter", {"twice.py": STARTER, "rates.py": "X = 1"})
            | under("solution", {"twice.py": RIGHT, "rates.py": "X = 1"}),
            ["rates.py"],
        ),
        (PLAIN | {"twice.py": "import model\n" + STARTER, "model.py": "def rate(): return 1 + 1"}, ["model.py"]),
        (
            SOLVED | {"test_twice.py": TESTS + "    open('reference/short.txt')", "short.txt": "3", "reference/short.txt": "6"},
            ["reference/short.txt", "short.txt"],
        ),
        (PLAIN | COMPLETE | {"twice.py": "from twice_solution import *\n" + STARTER, "twice_solution.py": "X = 1"}, ["twice_solution.py"]),
        (PLAIN | {"twice.py": "import model\n" + STARTER + "def half(n): return n / 2", "model.py": "X = 1"}, ["model.py"]),
        (
            {"test_all.py": TESTS.replace("twice", "shop.twice"), "shop/twice.py": "import kit.twice\n" + RIGHT, "kit/twice.py": ADD},
            ["kit/twice.py"],
        ),
        (SOLVED | WITH_RATES | COMPLETE | {"rates.py": "X = 1"}, []),
        (SOLVED | {"conftest.py": "X = 1", "__init__.py": "\n"}, []),
    ],
)
def test_only_tests_and_declared_modules_are_given_without_a_row_to_confirm(files, asked):
    with readings(files) as found:
        rows = [row for row in found.best()[0].exercise.rows if row.is_open]

        assert found.has_doubt == bool(asked)
    assert [row.name for row in rows] == asked
    assert all("If pupils or their programs write it, do not give it." in row.hint for row in rows)


@pytest.mark.parametrize(
    ("name", "places"),
    [("starter/rates.txt", ["rates.txt", "starter/rates.txt"]), ("solution/twice.py", ["solution/twice.py"]), ("model.py", ["model.py"])],
)
def test_a_given_file_lies_under_its_own_path_and_where_it_was_moved_if_that_is_free(dropped, name, places):
    package, _ = dropped(
        SOLVED | {"twice.py": "def double(n): return n\ndef half(n): pass", name: "2"}, {name: "given", "twice.py": "starter"}
    )

    assert settings_of(package)["included"] == [*places, "test_twice.py"]
    assert settings_of(package)["expected"] == ["twice.py"]


@pytest.mark.parametrize(
    ("reference", "more"),
    [("Path('reference')", {}), ("Path('reference')", {"report.txt": "6"}), ("Path('Reference'.lower())", {"report.txt": "6"})],
)
def test_a_given_reference_does_not_stand_in_for_the_file_that_a_program_must_write(dropped, reference, more):
    test = f"    from pathlib import Path\n    folder = {reference}\n"
    test += "    assert open('report.txt').read() == (folder / 'report.txt').read_text()"
    files = SOLVED | more | {"test_twice.py": TESTS + test, "reference/report.txt": "6", "grades.csv": ""}

    package, _ = dropped(files, {"reference/report.txt": "given", "report.txt": "not used"})

    assert failures(package, {"twice.py": RIGHT}) != [""]
    assert failures(package, {"twice.py": RIGHT + "with open('report.txt', 'w') as file: file.write('6')"}) == [""]


def test_a_script_is_asked_about_a_module_that_a_finished_program_only_passes_on():
    files = COMPLETE | {"twice.py": "from twice_solution import *", "twice_solution.py": "RATE = 2\n" + RIGHT}

    with readings(files | {"test_twice.py": TESTS.replace("import double", "import double, RATE")}) as found:
        assert [row.name for row in found.best()[0].exercise.rows if row.is_open] == ["twice_solution.py"]


def test_reading_one_file_of_the_solutions_folder_does_not_give_the_others(dropped):
    test = TESTS + "    open('query.sql')\n    open('solution/rows.csv')"
    files = SOLVED | {"test_twice.py": test, "query.sql": "", "solution/query.sql": "SELECT 1", "solution/rows.csv": "1"}

    package, _ = dropped(files, {"query.sql": "starter", "solution/query.sql": "solution"})

    assert settings_of(package)["expected"] == ["query.sql", "twice.py"]
    assert settings_of(package)["included"] == ["solution/rows.csv", "test_twice.py"]


@pytest.mark.parametrize("name", ["pytest.ini", ".pytest.ini", "one/.pytest.ini"])
def test_the_settings_of_pytest_are_named_also_above_an_exercise(name):
    files = under("one", SOLVED) | under("two", SOLVED) | {name: "[pytest]\nfilterwarnings = error\nminversion = 7"}

    with readings(files) as found:
        notes = found.best()[0].notes

    assert "so these have no effect: filterwarnings." in " ".join(notes)


def test_a_file_in_two_places_counts_once_for_the_limit(dropped):
    package, _ = dropped(
        SOLVED | {f"starter/{at}.txt": "" for at in range(150)} | READS | {"starter/rates.txt": "2", "grades.csv": ""},
        {"starter/": "given"},
    )

    assert failures(package, {"twice.py": RIGHT}) == [""]


def test_a_solution_stays_that_of_the_program_beside_a_given_module(dropped):
    files = PLAIN | {"twice.py": "import model\n" + STARTER, "model.py": "X = 1", "solution.py": RIGHT, "grades.csv": ""}

    package, _ = dropped(files, {"twice.py": "starter", "model.py": "given", "solution.py": "solution"})

    assert settings_of(package)["expected"] == ["twice.py"]
    assert contents(package, "submissions/accepted") == [RIGHT]
    assert "X = 1" in contents(package, "attachments")


def test_pupils_can_write_a_file_in_a_folder_that_is_named_like_a_solution(dropped):
    files = SOLVED | {"test_twice.py": TESTS + "    assert open('answers/one.txt').read() == '42'", "answers/one.txt": "42"}

    package, _ = dropped(files, {"answers/one.txt": "solution"})

    assert failures(package, {"twice.py": RIGHT, "one.txt": "42"}) == [""]
    assert failures(package, {"twice.py": RIGHT, "one.txt": "41"}) != [""]


@pytest.mark.parametrize(
    ("imports", "named"),
    [("import day.main, night.main", "day/main.py and night/main.py"), ("import shop.__main__", "shop/__main__.py")],
)
def test_an_answer_that_no_submission_could_satisfy_is_refused(imports, named):
    fault = refusal({"test_all.py": f"{imports}\n{TESTS}"}, {})

    assert fault == f"Each file that pupils send needs a name of its own, other than __main__.py: {named}."


@pytest.mark.parametrize(("more", "compiles_first"), [("", True), ("import bus\n", False)])
def test_only_a_lone_file_is_compiled_before_the_tests(dropped, more, compiles_first):
    package, _ = dropped({"test_twice.py": more + TESTS}, {} if more else None)

    assert settings_of(package)["compiles_first"] is compiles_first


@pytest.mark.parametrize(
    ("files", "answers", "named"),
    [
        ({"twice.py": "import numpy as np, math\n" + STARTER}, None, "numpy"),
        ({"twice.py": "from pandas import NA\nfare = ???"}, {"twice.py": "starter"}, "pandas"),
        ({"twice.py": "import rates\n" + STARTER, "rates.py": "import kit.sums", "kit/sums.py": "import kit, scipy.stats"}, {}, "scipy"),
        ({"twice.py": "import os, pytest\ntry: import numpy\nexcept ImportError: pass\n" + STARTER}, None, ""),
    ],
)
def test_the_libraries_of_starters_and_given_files_are_needed(dropped, files, answers, named):
    package, _ = dropped(PLAIN | files, answers)

    assert package.cases[0].flags == tuple(named.split())


@pytest.mark.parametrize("rows", ["[{}]", "ROWS"])
def test_a_parameter_that_can_be_skipped_is_named(dropped, rows):
    row = "pytest.param(2, marks=pytest.mark.skipif(sys.platform == 'linux', reason=''))"
    test = f"import sys\nROWS = [{row}]\n@pytest.mark.parametrize('n', {rows.format(row)})\ndef test_n(n): assert double(n)"

    _, notes = dropped({"test_twice.py": TESTS + test})

    assert "These tests fail whenever they are skipped: test_n." in notes


def test_tests_in_a_newer_syntax_are_refused_with_the_servers_version():
    with readings({"test_twice.py": TESTS + "type Fare = ?"}) as found:
        assert f"cannot be read as Python 3.{sys.version_info.minor}." in found.candidates[0].fault


def test_capitals_in_the_name_of_a_sent_file_do_not_matter(dropped):
    package, _ = dropped({"test_all.py": "import bus\n" + TESTS}, {})

    assert failures(package, {"Twice.py": RIGHT, "bus.py": ""}) == [""]
    assert failures(package, {"Twice.py": RIGHT, "twice.py": SQUARE, "bus.py": ""}) != [""]


def test_an_unfinished_file_beside_an_empty_one_is_proposed_as_a_starter():
    with readings({"test_all.py": "import bus\n" + TESTS, "twice.py": STARTER, "bus.py": "fare = ???"}) as found:
        rows = found.best()[0].exercise.rows

    assert [(row.name, row.answer, row.is_open) for row in rows] == [("bus.py", "starter", True), ("twice.py", "starter", False)]


def test_a_list_that_objects_share_is_noticed_only_within_one_test(dropped):
    apart = "def test_add(): Trip().stops.append(1)\ndef test_new(): assert not Trip().stops\n"
    together = "def test_two(): Trip().stops.append(1); assert not Trip().stops"
    package, _ = dropped({"test_trip.py": f"from trip import Trip\n{apart}{together}"})

    assert list(map(bool, failures(package, {"trip.py": "class Trip: stops = []"}))) == [False, False, True]


@pytest.mark.exhaustive
@pytest.mark.parametrize("test", ["def test_{0}(): assert double({0})", "class Test{0}(Base):\n def test_a(self): assert double({0})"])
def test_ten_times_as_many_tests_take_about_ten_times_as_many_steps(dropped, test):
    def calls_for(count):
        calls = []
        tests = "\n".join(map(test.format, range(count)))
        sys.setprofile(lambda *_: calls.append(None))
        try:
            dropped({"test_twice.py": f"from twice import double\nclass Base: pass\n{tests}"})
        finally:
            sys.setprofile(None)
        return len(calls)

    calls_for(1)
    assert calls_for(200) < 10.5 * calls_for(20)
