"""Problems of Themis and Rime keep their limits, points and judges, and a plain folder finds its statement."""

import io

import pytest

from contests.importing.formats import convert
from contests.importing.problems.finding import Search
from contests.importing.problems.preparing import copy_of
from contests.importing.problems.unpacking import Usage
from runners.agent.errors import Invalid
from runners.agent.packages.icpc.package import read_package
from tests.support.problems.converted_problems import Runner, result
from tests.support.problems.dropping import archive, under
from tests.support.problems.foreign_problems import converted
from tests.support.problems.repositories import GENERATOR, numbered, rime, themis

pytestmark = pytest.mark.quick

FILES = 'InputFile="SUM.INP" OutputFile="SUM.OUT" UseStdIn="false" UseStdOut="false" Mark="2" TimeLimit="1.5" MemoryLimit="256"'
BUILT = under("rime-out/tests", numbered("sum", given="{}.in", answer="{}.diff") | {"0_sample.in": "sum 0\n", "0_sample.diff": "0\n"})
JUDGE = """
#include <stdio.h>
#include <string.h>
int main(int count, char **arguments) {
    int expected = 0, given = 0;
    for (int at = 1; at < count; at += 2) {
        if (!strcmp(arguments[at], "--difffile")) fscanf(fopen(arguments[at + 1], "r"), "%d", &expected);
        if (!strcmp(arguments[at], "--outfile")) fscanf(fopen(arguments[at + 1], "r"), "%d", &given);
    }
    return given == expected * FACTOR ? 0 : 3;
}
"""


def names(folder):
    return sorted(str(path.relative_to(folder)) for path in folder.rglob("*") if path.is_file())


def test_themis_gives_limits_and_the_marks_of_tests(tmp_path):
    cases = '<TestCase Name="Test01" Mark="5" Timelimit="-1"/><TestCase Name="test02" Mark="-1"/><TestCase Name="test09"/>'

    package, notes = converted(tmp_path, themis("SUM", FILES, cases))

    assert (package.limits.time_ms, package.limits.memory_bytes, package.max_score) == (1500, 256 << 20, 9)
    assert "lists tests that are missing: test09" in str(notes)


def test_rime_gives_limit_samples_and_solutions(tmp_path):
    package, _ = converted(tmp_path, rime() | BUILT)

    assert package.limits.time_ms == 1500
    assert [case.group == "sample" for case in package.cases] == [True, False, False, False]
    assert names(package.root / "submissions") == ["accepted/ann.py", "rejected/bob_WA.py", "submissions.yaml"]


def test_rime_gives_subtasks(tmp_path):
    subtasks = "subtask_testset(name='small', score=30, input_patterns=['1*'])\nsubtask_testset('all', 70)"

    package, _ = converted(tmp_path, rime(subtasks) | BUILT)

    assert [(len(subtask.tests), subtask.points) for subtask in package.subtasks if subtask.points] == [(1, 30), (4, 70)]


@pytest.mark.parametrize(("testset", "is_kept"), [("subtask_testset('a', 70)", True), ("", False)])
def test_a_solution_of_rime_must_earn_its_expected_score(tmp_path, testset, is_kept):
    scored = {"ann/SOLUTION": "script_solution(src='main.py')\nexpected_score(70)\n"}

    package, _ = converted(tmp_path, rime(testset) | BUILT | scored)

    assert ("score: 70" in (package.root / "submissions/submissions.yaml").read_text()) is is_kept


OWN_VARIANT = "c_judge(src='judge.c', variant=own_runner)"
REFUSED = {
    "not built": (rime(), "Run `rime build`"),
    "only the handwritten tests": (rime() | {"tests/00_sample.diff": "1\n"}, "Run `rime build`"),
    "reactive": (rime("cxx_reactive(src='a.cc')") | BUILT, "reactive problem"),
    "damaged settings": (rime("cxx_judge(") | BUILT, "tests/TESTSET is not readable Python"),
    "computed judge": (rime("cxx_judge(src=name())") | BUILT, "computes the name"),
    "unknown variant": (rime(OWN_VARIANT) | BUILT | {"tests/judge.c": ""}, "variant own_runner"),
    "huge limit": (rime() | BUILT | {"PROBLEM": "problem(time_limit=1000)"}, "of 1000 s is above"),
    "external judge": (themis("SUM", 'EvaluatorName="C7External.dll"'), "C7External.dll"),
    "a test's own limit": (themis("SUM", FILES, '<TestCase Name="test02" Timelimit="3"/>'), "test02 has its own TimeLimit"),
    "cut settings": (themis("SUM", FILES) | {"Settings.cfg": b"x\x9c\x01"}, "Settings.cfg cannot be read"),
}


@pytest.mark.parametrize("kind", REFUSED)
def test_a_refusal_has_its_true_reason(tmp_path, kind):
    files, reason = REFUSED[kind]

    with pytest.raises(Invalid) as refusal:
        converted(tmp_path, files)

    assert reason in refusal.value.faults[0]


def test_rime_is_joined_with_its_built_tests_and_its_statement(tmp_path):
    statement = {"html/B.html": '<img src="img/b.png">', "html/img/b.png": "picture", "editorial/B.html": "how to solve it"}
    files = under("B_second", rime()) | under("Data/B", numbered("sum")) | under("old/B", numbered("another problem")) | statement

    with Search().readings_of(io.BytesIO(archive(files))) as readings:
        given, _, _ = copy_of(readings.best()[0], tmp_path, usage=Usage())
    package = tmp_path / "package"
    convert(given, package)

    inputs = [case.input.read_text() for case in read_package(package).cases]
    assert inputs == ["sum 1\n", "sum 2\n", "sum 3\n"]
    assert names(package / "statement") == ["en-html-1.png", "problem.en.html"]


def test_a_text_file_named_as_the_task_is_the_statement(tmp_path):
    package, _ = converted(tmp_path, numbered("sum") | {"task.txt": "Add them."})

    assert (package.root / "statement/problem.en.txt").read_text() == "Add them."


def test_without_a_statement_the_notes_name_the_files_that_work(tmp_path):
    assert "Call it statement.pdf" in str(converted(tmp_path, numbered("sum") | {"ideas.txt": "later"})[1])


def test_old_tests_are_left_out_with_a_warning(tmp_path):
    package, notes = converted(tmp_path, under("cases", numbered("sum")) | under("io_old", numbered("max")))

    assert len(package.cases) == 3
    assert "warning: The tests in io_old were left out" in str(notes)


@pytest.mark.sandbox
def test_a_judge_of_rime_can_be_called_as_in_domjudge(tmp_path):
    testset = "script_judge(src='judge.py', variant=domjudge_judge_runner)"
    judge = under("tests", {"judge.py": "raise SystemExit(42 if input() == 'yes' else 43)"})
    runner = Runner(tmp_path, "rimedomjudge")

    package, _ = converted(tmp_path / "rime", rime(testset) | BUILT | judge)

    assert result(runner.judge(package, "print('yes')")) == "Accepted, 1 of 1"
    assert result(runner.judge(package, "print('no')")) == "Wrong answer, 0 of 1"


@pytest.mark.sandbox
@pytest.mark.languages("c")
def test_programs_are_judged_as_at_home(tmp_path):
    runner = Runner(tmp_path, "themisrime")
    with_files = converted(tmp_path / "themis", themis("SUM", FILES))[0]
    in_c = '#include <stdio.h>\nint main() { int n; fscanf(fopen("SUM.inp", "r"), "%*s %d", &n); fprintf(fopen("sum.out", "w"), "%d", n); }'
    testset = GENERATOR + "c_judge(src='judge.c', flags=['-O2', '-DFACTOR=2'])"
    with_judge = converted(tmp_path / "rime", rime(testset) | BUILT | {"tests/judge.c": JUDGE})[0]

    assert result(runner.judge(with_files, in_c, "a.c")) == "Accepted, 6 of 6"
    assert result(runner.judge(with_files, "open('sum.OUT', 'w').write('2')")) == "Partial, 2 of 6"
    assert result(runner.judge(with_judge, "print(2 * int(input().split()[1]))")) == "Accepted, 1 of 1"
    assert result(runner.judge(with_judge, "print(input().split()[1])")) == "Wrong answer, 0 of 1"


def test_the_solution_with_the_best_expected_score_computes_the_answers(tmp_path):
    scored = {
        "ann/SOLUTION": "script_solution(src='main.py')\nexpected_score(100)\n",
        "al/SOLUTION": "script_solution(src='main.py')\nexpected_score(30)\n",
        "al/main.py": "print('partly')",
        "bob_WA/SOLUTION": "script_solution(src='main.py', challenge_cases=[])\nexpected_score(100)",
    }

    converted(tmp_path, rime(testset="") | scored)

    carried = [path.read_text() for path in tmp_path.glob("**/generators/**/*.py")]
    assert rime()["ann/main.py"] in carried
    assert "print('partly')" not in carried
    assert "print(1)" not in carried
