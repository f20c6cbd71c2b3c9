"""A converted problem gives the points of its own system, to one submission and to several on the scoreboard."""

import json

import pytest

from tests.support.problems.converted_problems import cell, result
from tests.support.problems.foreign_problems import ADD, SMALL_ONLY, cms, converted, dmoj, dmoj_tests, polygon, tps

pytestmark = pytest.mark.sandbox

FULL, NOTHING = "Accepted, 100 of 100", "Wrong answer, 0 of 100"
ANSWERS = ("3\n", "50\n", "900\n")


def failing(*tests):
    """Return a program that is wrong on these tests, counted from 1."""
    return f"total = sum(map(int, input().split()))\nprint(total + 2 * (total in {[int(ANSWERS[at - 1]) for at in tests]}))"


def judged(runner, folder, files, *sources):
    """Return each source's result, and the olympiad's cell of a team that sent them all."""
    package, _ = converted(folder, files)
    judgements = [runner.judge(package, source) for source in sources]
    return [result(judgement) for judgement in judgements], cell(package, judgements)


@pytest.mark.parametrize(
    ("group", "groups"), [("", ""), ('group="a"', '<group name="a" points-policy="each-test"/>')], ids=["no group", "one group"]
)
def test_the_tests_of_polygon_do_not_combine_one_by_one(runner, tmp_path, group, groups):
    tests = "".join(f'<test {group} points="{points}"/>' for points in (33, 33, 34))

    results, points = judged(runner, tmp_path, polygon(tests=tests, groups=groups), failing(2), failing(1, 3))

    assert (results, points) == (["Partial, 67 of 100", "Partial, 33 of 100"], 67)


def test_the_groups_of_polygon_still_combine(runner, tmp_path):
    tests = '<test group="a" points="10"/><test group="a" points="20"/><test points="70"/>'

    assert judged(runner, tmp_path, polygon(tests=tests), failing(1, 3), failing(2))[1] == 90


def test_a_failed_sample_of_polygon_costs_no_points_but_is_not_accepted(runner, tmp_path):
    tests = '<test sample="true"/><test points="20"/><test points="80"/>'

    ((only,), points) = judged(runner, tmp_path, polygon(tests=tests), failing(1))

    assert points == 100
    assert not only.startswith("Accepted")


@pytest.mark.parametrize(
    ("cases", "points"),
    [
        ("[{1, points: 50}, {2, points: 50}]", 50),
        ("[{1, points: 30}, {points: 10, batched: [{3}]}, {2, points: 60}]", 70),
        ("[{points: 50, batched: [{1}]}, {points: 50, batched: [{2}]}]", 100),
    ],
)
def test_the_tests_of_dmoj_outside_batches_are_one_subtask(runner, tmp_path, cases, points):
    assert judged(runner, tmp_path, dmoj_tests(f"test_cases: {cases}"), failing(1), failing(2))[1] == points


def test_a_pretest_of_dmoj_has_no_points_and_ends_the_judging(runner, tmp_path):
    files = dmoj_tests("pretest_test_cases: [{1, points: 20}]\ntest_cases: [{2, points: 40}, {3, points: 60}]")

    assert judged(runner, tmp_path, files, ADD, failing(1), failing(2))[0] == [FULL, NOTHING, "Partial, 60 of 100"]


def test_a_batch_of_pretests_keeps_its_points(runner, tmp_path):
    files = dmoj_tests("pretest_test_cases: [{points: 20, batched: [{1}]}]\ntest_cases: [{2, points: 80}]")

    assert judged(runner, tmp_path, files, failing(1))[0] == ["Partial, 80 of 100"]


def test_a_failed_test_without_points_stops_only_the_later_tests(runner, tmp_path):
    files = dmoj_tests("test_cases: [{1, points: 50}, {2, points: 0}, {3, points: 50}]")

    assert judged(runner, tmp_path, files, failing(2), failing(1))[0] == ["Partial, 50 of 100"] * 2


@pytest.mark.parametrize(
    ("settings", "expected"),
    [
        ("test_cases: [{1}, {2}, {3}]", "Partial, 2 of 3"),
        ("points: 5\ntest_cases: [{1}, {batched: [{2}, {3}]}]", "Partial, 5 of 10"),
        ("test_cases: [{1}, {batched: [{2, points: 7}]}, {points: 9, batched: [{3, points: 2}]}]", "Partial, 8 of 10"),
        ("test-cases: [{points: 4, batched: [{3}]}, {1, points: 6, dependencies: [1]}]", "Partial, 6 of 10"),
    ],
)
def test_a_test_of_dmoj_inherits_its_points_or_has_one(runner, tmp_path, settings, expected):
    assert judged(runner, tmp_path, dmoj_tests(settings), SMALL_ONLY)[0] == [expected]


@pytest.mark.parametrize(("verdict", "expected"), [("True, 0", "Partial, 90 of 100"), ("False, 0", NOTHING)])
def test_the_verdict_of_a_dmoj_checker_decides_whether_later_batches_count(runner, tmp_path, verdict, expected):
    checker = f"from dmoj.result import CheckerResult\ndef check(out, answer, **more): return out == answer or CheckerResult({verdict})"
    cases = "[{points: 10, batched: [{1}]}, {points: 90, dependencies: [1], batched: [{2}]}]"

    assert judged(runner, tmp_path, dmoj_tests(f"checker: c.py\ntest_cases: {cases}") | {"c.py": checker}, failing(1))[0] == [expected]


def test_a_pretest_that_is_rejected_with_points_ends_the_judging(runner, tmp_path):
    checker = """from dmoj.result import CheckerResult
def check(out, answer, point_value, **more):
    return CheckerResult(out == answer, point_value)"""
    files = dmoj("checker: c.py\npretest_test_cases: [{in: t/1.in, out: t/1.out}]") | {"c.py": checker}

    assert judged(runner, tmp_path, files, failing(1))[0] == [NOTHING]


@pytest.mark.parametrize(
    "subtasks",
    [
        "[[40, ['000', '001']], [60, ['001', '002']]]",
        "[{max_score: 40, testcases: 2}, {max_score: 60, testcases: 1}]",
        "[{max_score: 40, testcases: ['000']}, {max_score: 60, testcases: ['002'], always_show_testcases: true}]",
    ],
)
def test_a_subtask_of_cms_can_list_its_tests_or_have_keys(runner, tmp_path, subtasks):
    files = cms(f"score_type: GroupMin\nscore_type_parameters: {subtasks}")

    assert judged(runner, tmp_path, files, SMALL_ONLY, failing(1)) == (["Partial, 40 of 100", "Partial, 60 of 100"], 100)


def test_the_summed_tests_of_a_cms_program_are_one_subtask(runner, tmp_path):
    assert judged(runner, tmp_path, cms() | {"gen/GEN": None}, failing(1), failing(2))[1] == 66.67


@pytest.mark.parametrize(
    ("files", "name"),
    [
        (cms("output_only: true") | {"gen/GEN": None}, "output_{:03}.txt"),
        (tps(type="OutputOnly") | {"subtasks.json": None}, "output_{}-01.txt"),
    ],
    ids=["cms", "tps"],
)
def test_answers_in_separate_submissions_add_up(runner, tmp_path, files, name):
    results, points = judged(runner, tmp_path, files, *({name.format(at): answer} for at, answer in enumerate(ANSWERS)))

    assert (set(results), points) == ({"Partial, 33.3333 of 100"}, 100)


@pytest.mark.parametrize("name", ["output_{}-01.txt", "{}-01.out"])
def test_answers_to_tps_have_the_names_of_cms_or_of_tps(runner, tmp_path, name):
    answers = {name.format(at): ANSWERS[at] for at in (1, 2)}

    assert judged(runner, tmp_path, tps(type="OutputOnly"), answers)[0] == [FULL]


def test_an_export_of_tps_in_version_2_names_its_files(runner, tmp_path):
    parameters = ["alone", ["sum.in", "sum.out"], "diff"]
    task = {"protocol_version": 2, "code": "total", "task_type": "Batch", "time_limit": 2, "task_type_params": parameters}
    source = "print(sum(map(int, open('sum.in').read().split())), file=open('sum.out', 'w'))"

    assert judged(runner, tmp_path, tps() | {"problem.json": json.dumps(task), "graders/grader.cpp": ""}, source)[0] == [FULL]
