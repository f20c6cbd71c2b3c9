"""What a problem's author has said stands: the contest's list, points of 0, folders of inputs, and where the real tests are."""

import io
import json
from datetime import timedelta
from pathlib import Path

import pytest
from django.utils import timezone

from contests.importing.formats.pairs import pairs_among
from contests.importing.problems.finding import Search
from contests.models import Assignment
from contests.scoreboard.worth import problems_of
from tests.factories import ActivityFactory
from tests.support.harness.tasks import run_tasks
from tests.support.pages.reading import attributes, words
from tests.support.problems.converted_problems import result
from tests.support.problems.dropping import archive, drop, problem, under
from tests.support.problems.foreign_problems import ADD, TESTS, cms, converted, dmoj_tests, pairs, polygon
from tests.support.problems.other_systems import fps, sinol
from tests.support.problems.repositories import themis
from tests.support.problems.unit_test_drops import HEAD, PLAIN, RIGHT, dropped
from tests.support.scenes.operators import client

__all__ = ["client", "dropped"]

LISTED = under("cup/twice", problem("Twice")) | {"cup/problems.yaml": "- {id: twice, label: A}"}
RESERVE = problem("Reserve")
NO_POINTS = cms() | {"gen/GEN": "#ST: 0\n1\n2\n#ST: 0\n3\n"}
WEIGHT = f"{HEAD}from gradescope_utils.autograder_utils.decorators import weight\n"
CASES = json.dumps([{"input": given, "output": answer} for given, answer in TESTS])
IN_JSON = {"statement.md": "Add.", "solution.py": ADD, "test-cases.json": CASES}
NOT_READ = "Assize does not read tests from"


@pytest.fixture
def contest(db):
    return ActivityFactory(slug="cup", opens_at=timezone.now() - timedelta(minutes=5))


def candidates(files):
    with Search().readings_of(io.BytesIO(archive(files)), name="cup.zip") as readings:
        return readings.candidates


def titles():
    return [task.problem.title for task in Assignment.objects.order_by("position")]


def test_a_package_that_the_list_leaves_out_waits_for_a_tick(client, contest):
    page = drop(client, contest, cup=LISTED | under("cup/reserve", RESERVE))

    assert titles() == ["Twice"]
    assert "problems.yaml does not list it." in words(page)
    assert attributes(page, "[name=candidate][checked]", "value") == []

    [action] = attributes(page, "[data-guesses]", "action")
    client.post(action, {"candidate": attributes(page, "[name=candidate]", "value")})
    run_tasks()

    assert titles() == ["Twice", "Reserve"]


@pytest.mark.parametrize(
    "spare",
    [
        under("cup/challenge_template", RESERVE),
        under("cup/later/reserve", cms()),
        {"cup/reserve.zip": archive(RESERVE)},
        {"cup/reserve.zip": archive(pairs("{}.in", "{}.out"))},
    ],
    ids=["template", "deeper", "zipped", "zipped tests"],
)
def test_no_unlisted_problem_has_a_tick(spare):
    listed, other = candidates(LISTED | spare)

    assert (listed.ticked, listed.doubt) == (True, "")
    assert not other.ticked
    assert "problems.yaml does not list it." in other.doubt


def test_the_export_of_a_listed_problem_needs_no_question():
    [found] = candidates(LISTED | {"cup/zips/twice.zip": archive(problem("Twice"))})

    assert (found.key, found.ticked, found.doubt) == ("cup/twice", True, "")


def weighted(*weights):
    marks = ("" if weight is None else f"@weight({weight})\n" for weight in weights)
    tests = (f"{mark}def test_{at}():\n    assert double(3) == 6\n" for at, mark in enumerate(marks))
    return {"test_twice.py": WEIGHT + "".join(tests)}


@pytest.mark.parametrize(("weights", "points"), [((0, 0), 0), ((0, 3, None), 3), ((0, None, None), 2)])
def test_a_weight_of_0_is_0_points(dropped, weights, points):
    package, notes = dropped(weighted(*weights))

    assert (package.metadata.scoring, package.max_score) == (True, points)
    assert "Each test gives one point" not in notes


@pytest.mark.parametrize(
    "files",
    [
        NO_POINTS,
        cms("total_value: 0") | {"gen/GEN": None},
        dmoj_tests("test_cases: [{1, points: 0}, {2, points: 0}, {3, points: 0}]"),
        sinol("scores: {1: 0, 2: 0}\n"),
        themis("sum", 'Mark="0"'),
        fps(names=("a[0]", "b[0]", "c[0]")),
    ],
    ids=["CMS", "CMS without subtasks", "DMOJ", "Sinol", "Themis", "FPS"],
)
def test_a_problem_whose_points_are_all_0_has_none(tmp_path, files):
    package, notes = converted(tmp_path, files | {"subtasks.md": "## Subtasks\n\n1. (0 points) Small.\n2. (0 points) Large.\n"})

    assert (package.metadata.scoring, package.max_score) == (True, 0)
    assert "No subtasks were found, so" not in notes
    assert "All its tests have 0 points" in notes


def test_a_problem_of_polygon_without_points_passes_or_fails(tmp_path):
    assert not converted(tmp_path, polygon())[0].metadata.scoring


def test_problems_without_points_are_worth_none_in_their_contest(client, contest):
    drop(client, contest, total=NO_POINTS, twice=weighted(0, 0))

    assert [one.worth for one in problems_of(Assignment.objects.all()).values()] == [0, 0]
    assert client.get("/admin/contest/cup/").status_code == 200


@pytest.mark.sandbox
def test_a_problem_without_points_still_tells_right_from_wrong(runner, tmp_path):
    package, _ = converted(tmp_path, NO_POINTS)

    assert [result(runner.judge(package, source)) for source in (ADD, "print(3)")] == ["Accepted, 0 of 0", "Wrong answer, 0 of 0"]


@pytest.mark.sandbox
def test_a_problem_without_points_accepts_no_half_right_output(runner, tmp_path):
    checker = "import sys\nprint(1 if open(sys.argv[2]).read().split() == open(sys.argv[3]).read().split() else 0.5)\n"
    package, _ = converted(tmp_path, NO_POINTS | {"check/checker.py": checker})

    assert [result(runner.judge(package, source)) for source in (ADD, "print(3)")] == ["Accepted, 0 of 0", "Wrong answer, 0 of 0"]


@pytest.mark.parametrize(
    "names",
    [
        ("in/{}.in", "out/{}.in"),
        ("in/inTwice{}.txt", "out/outTwice{}.txt"),
        ("tests/input/{}.dat", "tests/output/{}.res"),
        ("in/question{}.txt", "out/reply{}.txt"),
        ("inTwice{}.txt", "outTwice{}.txt"),
    ],
    ids=str,
)
def test_tests_that_are_named_for_their_roles_need_no_question(tmp_path, names):
    found = candidates(under("oak", problem("Oak")) | under("twice", pairs(*names)))
    package, notes = converted(tmp_path, pairs(*names))

    assert [(one.key, one.ticked, one.doubt) for one in found] == [("oak", True, ""), ("twice", True, "")]
    assert [(case.input.read_text(), case.answer.read_text()) for case in package.cases] == TESTS
    assert "warning" not in notes


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        ("in/big.in in/small.in out/big.in out/small.in", ["in/big.in out/big.in", "in/small.in out/small.in"]),
        ("in/a1.in in/b1.in out/a1.out out/c1.out", ["in/a1.in out/a1.out"]),
        ("out/1.in out/1.out", ["out/1.in out/1.out"]),
        ("inline.txt outline.txt", []),
    ],
)
def test_a_folder_pairs_only_files_that_belong_together(names, expected):
    found = pairs_among(map(Path, names.split()), Path())

    assert sorted(f"{given} {answer}" for given, answer in found) == expected


def test_a_repositorys_own_checks_do_not_stand_in_for_its_tests():
    checks = "import os\nfrom audit import folders\ndef test_files():\n    assert 'test-cases.json' in os.listdir(folders()[0])\n"
    files = under("sum", IN_JSON) | {"test_files.py": checks, "audit.py": "def folders():\n    return ['sum']\n"}

    [found] = candidates(files)

    assert not found.ticked
    assert f"{NOT_READ} sum/test-cases.json." in found.doubt


def test_samples_do_not_stand_in_for_the_real_tests():
    [found] = candidates(IN_JSON | {"samples/1.in": "1 2", "samples/1.out": "3"})

    assert not found.ticked
    assert f"{NOT_READ} test-cases.json." in found.doubt


@pytest.mark.parametrize("others", [{}, under("oak", problem("Oak"))], ids=["alone", "beside a package"])
def test_a_problem_with_only_unread_tests_is_refused_with_the_reason(others):
    *usable, lost = candidates(under("sum", IN_JSON) | others)

    assert [found.key for found in usable if found.ticked] == ["oak"] * bool(others)
    assert f"{NOT_READ} sum/test-cases.json." in lost.fault


@pytest.mark.parametrize(
    "files",
    [
        IN_JSON | pairs("{}.in", "{}.out"),
        {"test_twice.py": PLAIN["test_twice.py"] + "    assert open('cases.json')\n", "twice.py": RIGHT, "cases.json": CASES},
    ],
    ids=["a copy of the tests", "data of unit tests"],
)
def test_a_file_of_tests_that_loses_nothing_takes_no_tick(files):
    [found] = candidates(files)

    assert found.ticked
    assert NOT_READ not in found.doubt
