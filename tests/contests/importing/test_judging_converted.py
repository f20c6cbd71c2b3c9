"""A runner gives a converted problem's submissions the verdicts and points of the original system."""

import io
import os
import re

import pytest

from runners.agent.engines import rude_programs
from runners.agent.engines.verify import verify
from runners.agent.sandbox import BoxSettings
from tests.support.problems.foreign_problems import ADD, SMALL_ONLY, cms, converted, dmoj, domjudge, polygon, tps, write_files
from tests.support.runner.judging import CMS_CHECKER

pytestmark = pytest.mark.sandbox

OFF_BY_ONE = "print(sum(map(int, input().split())) + 1)"
ACCEPTED, WRONG = "Accepted, 1 of 1", "Wrong answer, 0 of 1"
FULL, NOTHING = "Accepted, 100 of 100", "Wrong answer, 0 of 100"
POINTS = '<test sample="true"/><test points="20"/><test points="80"/>'


@pytest.fixture
def judge(tmp_path, monkeypatch):
    """Return a function that converts a problem and gives the result of each source."""
    monkeypatch.setattr(rude_programs, "PROGRAMS", {})

    def results(files, *sources, name="{}.py"):
        package, out = converted(tmp_path, files)[0], io.StringIO()
        write_files(package.root / "submissions" / "tried", {name.format(at): source for at, source in enumerate(sources)})
        verify(package.root, BoxSettings(tmp_path / "work" / "scratch", f"v{os.getpid()}"), out)
        return re.findall(r"tried/\S+: (.*?)(?:, \d+ ms.*)?$", out.getvalue(), re.MULTILINE)

    return results


def test_a_group_of_domjudge_gives_its_points_once_and_a_rejected_program_keeps_them(judge):
    wrong_then_crashes = "assert len(input()) > 5"

    assert judge(domjudge(), ADD, SMALL_ONLY, wrong_then_crashes) == [FULL, "Partial, 30 of 100", NOTHING]


def test_a_validator_of_domjudge_gives_points_within_the_groups_ranges(judge):
    files = domjudge() | {
        "problem.yaml": "name: Sum\ntype: scoring\nvalidation: custom",
        "output_validators/check.py": "import sys\nopen(sys.argv[3] + '/score.txt', 'w').write('5')\nsys.exit(42)",
        "data/secret/small/testdata.yaml": "range: 0 30",
        "data/secret/large/testdata.yaml": "range: 0 70",
    }

    assert judge(files, ADD) == ["Partial, 15 of 100"]


def test_a_polygon_checker_decides_and_its_crash_is_no_verdict(judge):
    near, far, crash = judge(polygon(), OFF_BY_ONE, "print(3)", "print('x')")

    assert (near, far) == (ACCEPTED, WRONG)
    assert "the checker crashed" in crash


def test_the_checker_judges_what_the_interactor_wrote(judge):
    interactor = "import sys\nprint(open(sys.argv[1]).read(), end='', flush=True)\nopen(sys.argv[2], 'w').write(input())"
    files = polygon(assets='<interactor><source path="talk.py"/></interactor>') | {"talk.py": interactor}

    assert judge(files, ADD, "print(999)") == [ACCEPTED, WRONG]


def test_a_checker_that_accepts_does_not_raise_the_interactors_part_of_the_points(judge):
    interactor = """import sys
print(open(sys.argv[1]).read(), end='', flush=True)
with open(sys.argv[2], 'w') as output:
    output.write(input())
sys.stderr.write('partially correct (50) too many questions')
sys.exit(50)"""
    files = polygon(tests=POINTS, assets='<interactor><source path="talk.py"/></interactor>') | {"talk.py": interactor}

    assert judge(files, ADD) == ["Partial, 50 of 100"]


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("judging", "message", "code", "result"),
    [
        ("", "partially correct (0) poor", 0, NOTHING),
        ("", "partially correct (1) poor", 1, "Partial, 1 of 100"),
        ("", "points 10", 7, "Partial, 20 of 100"),
        ('treat-points-from-checker-as-percent="true"', "points 10", 7, "Partial, 10 of 100"),
    ],
)
def test_a_testlib_checker_gives_parts_of_the_points(judge, judging, message, code, result):
    checker = f"import sys\nsys.stderr.write({message!r})\nsys.exit({code})"

    assert judge(polygon(tests=POINTS, judging=judging) | {"files/check.py": checker}, ADD) == [result]


@pytest.mark.parametrize(("policy", "points"), [("each-test", 950), ("complete-group", 50)])
def test_tests_without_points_get_what_the_checker_gives(judge, policy, points):
    checker = "import sys\nsys.stderr.write('points ' + open(sys.argv[2]).read())\nsys.exit(7)"
    tests = '<test sample="true"/><test group="a"/><test group="a"/>'
    files = polygon(tests=tests, groups=f'<group name="a" points-policy="{policy}"/>') | {"files/check.py": checker + "\nquitp(0)"}

    assert judge(files, ADD, "print(0)") == [f"Accepted, {points} of inf", "Wrong answer, 0 of inf"]


def test_a_group_counts_only_if_those_it_depends_on_pass(judge):
    tests = '<test group="a" points="10"/><test group="b" points="30"/><test group="c" points="60"/>'
    groups = '<group name="b" points-policy="complete-group"><dependencies><dependency group="c"/></dependencies></group>'

    assert judge(polygon(tests=tests, groups=groups), ADD, SMALL_ONLY) == [FULL, "Partial, 10 of 100"]


@pytest.mark.exhaustive
@pytest.mark.languages("cpp")
def test_a_cms_grader_is_linked_and_a_subtask_gets_its_worst_share(judge):
    grader = """#include <cstdio>
        #include "total.h"
        int main() { int a, b; fscanf(fopen("input.txt", "r"), "%d %d", &a, &b); fprintf(fopen("output.txt", "w"), "%d", total(a, b)); }"""
    checker = """#include <cstdio>
        int value(char *name) { int n; fscanf(fopen(name, "r"), "%d", &n); return n; }
        int main(int, char **v) { puts(value(v[3]) < value(v[2]) ? "0.5" : "1.0"); }"""
    files = cms("") | {"sol/grader.cpp": grader, "sol/total.h": "int total(int, int);", "check/checker.cpp": checker}

    assert judge(files, "int total(int a, int b) { return a == 1 ? 0 : a + b; }", name="{}.cpp") == ["Partial, 85 of 100"]


def test_a_python_program_reads_and_writes_the_named_files(judge):
    source = "out = open('output.txt', 'w')\nprint(sum(map(int, open('input.txt').read().split())), file=out)"

    assert judge(cms(""), source) == [FULL]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("reads", "writes"), [(1, 2), (2, 1)])
def test_a_stub_talks_to_the_cms_manager(judge, reads, writes):
    pipes = f"from sys import argv\nheard, said = open(argv[{reads}]), open(argv[{writes}], 'w', 1)\n"
    files = cms("") | {
        "check/manager.py": pipes + "a, b = map(int, input().split())\nprint(a, b, file=said)\nprint(int(int(heard.readline()) == a + b))",
        "sol/stub.py": pipes + "import total\nprint(total.add(*map(int, heard.readline().split())), file=said)",
    }

    assert judge(files, "def add(a, b): return (a + b) % 100") == ["Partial, 30 of 100"]


def test_answers_to_an_output_only_task_have_the_names_of_cms(judge):
    assert judge(cms("output_only: true"), "3", "50", "0", name="answers/output_{:03}.txt") == ["Partial, 30 of 100"]


def test_a_test_counts_in_each_of_its_subtasks(judge):
    assert judge(tps(), SMALL_ONLY, "print(900)") == ["Partial, 30 of 100", NOTHING]


def test_a_python_checker_of_dmoj_gets_its_arguments(judge):
    checker = """from dmoj.result import CheckerResult
def check(output, answer, point_value, part, **more):
    return output == answer or CheckerResult(True, point_value * part)"""

    assert judge(dmoj("checker: {name: c.py, args: {part: 0.5}}") | {"c.py": checker}, SMALL_ONLY) == ["Partial, 55 of 100"]


def test_a_python_checker_of_dmoj_reads_the_teams_source(judge):
    checker = """from dmoj.result import CheckerResult
def check(output, answer, point_value, submission_source, **more):
    return CheckerResult(True, point_value / (2 if b"# long" in submission_source else 1))"""

    assert judge(dmoj("checker: c.py") | {"c.py": checker}, ADD, ADD + "# long") == [FULL, "Partial, 50 of 100"]


def test_an_interactive_grader_of_dmoj_reads_the_teams_source(judge):
    grader = """from dmoj.graders.interactive import InteractiveGrader
class Grader(InteractiveGrader):
    def interact(self, case, interactor):
        return self.source == b'pass'"""

    assert judge(dmoj("custom_judge: g.py") | {"g.py": grader}, "pass", "0") == [FULL, NOTHING]


def test_an_interactive_grader_of_dmoj_leads_the_dialogue(judge):
    grader = """from dmoj.graders.interactive import InteractiveGrader
class Grader(InteractiveGrader):
    def interact(self, case, interactor):
        interactor.write(case.input_data().decode())
        return interactor.readint(1, 999) == int(case.output_data())"""

    assert judge(dmoj("custom_judge: g.py") | {"g.py": grader}, ADD, SMALL_ONLY) == [FULL, "Partial, 10 of 100"]


@pytest.mark.exhaustive
def test_a_testlib_checker_that_was_patched_for_cms_rejects(judge):
    right, wrong, failed = judge(polygon() | {"files/check.py": CMS_CHECKER}, ADD, OFF_BY_ONE, "print(-1)")

    assert (right, wrong) == (ACCEPTED, WRONG)
    assert "Judge Failure" in failed
