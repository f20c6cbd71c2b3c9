"""A runner gives submissions the points that Hydro, Sinol, BOCA, UOJ and HUSTOJ would give."""

import pytest

from tests.support.problems.converted_problems import result
from tests.support.problems.foreign_problems import ADD, SMALL_ONLY, converted, pairs
from tests.support.problems.other_systems import boca, fps, hydro, hydro_subtasks, sinol, uoj

pytestmark = pytest.mark.sandbox

FULL, NOTHING = "Accepted, 100 of 100", "Wrong answer, 0 of 100"
LARGE_ONLY = "total = sum(map(int, input().split()))\nprint(total if total != 50 else 0)"
ONE_LESS = "print(sum(map(int, input().split())) - 1)"
ONE_TEST = "cases: [{input: 1.in, output: 1.out}]\n"
TWO_SUBTASKS = "n_subtasks 2\nsubtask_end_1 2\nsubtask_score_1 30\nsubtask_end_2 3\nsubtask_score_2 70\n"


def checker(team, jury, says):
    """A checker that reads two files. `miss` is 0 for a right answer and 1 for one less."""
    return f"import sys\nfrom sys import argv\nmiss = int(open({jury}).read()) - int(open({team}).read())\n{says}\n"


def results(runner, tmp_path, files, *sources, name="a.py"):
    package, _ = converted(tmp_path, files)
    return [result(runner.judge(package, source, name)) for source in sources]


@pytest.mark.parametrize(
    ("files", "source", "points"),
    [
        (hydro(), SMALL_ONLY, 66),
        (hydro_subtasks(first="type: sum,"), LARGE_ONLY, 85),
        (hydro_subtasks(first="type: sum,", second="if: [1],"), LARGE_ONLY, 15),
        (sinol("scores: {1: 30, 2: 70}"), LARGE_ONLY, 70),
        (sinol("scores: {1: 30, 2: 70}\nsubtask_dependencies: {2: [1]}"), LARGE_ONLY, 0),
        (uoj(), SMALL_ONLY, 66),
        (uoj(), ADD, 100),
        (uoj(f"use_builtin_checker ncmp\n{TWO_SUBTASKS}subtask_dependence_2 many\nsubtask_dependence_2_1 1"), LARGE_ONLY, 0),
        (uoj("use_builtin_checker rcmp4"), "print(sum(map(int, input().split())) * 1.00001)", 100),
        (hydro(f"{ONE_TEST}checker_type: testlib\nchecker: uncmp") | {"testdata/1.out": "1 2"}, "print(2, 1)", 100),
        (hydro(f"{ONE_TEST}filename: add"), "print(sum(map(int, open('add.in').read().split())), file=open('add.out', 'w'))", 100),
    ],
)
def test_subtasks_dependencies_and_built_in_checkers_give_the_original_points(runner, tmp_path, files, source, points):
    package, _ = converted(tmp_path, files)

    assert runner.judge(package, source).score == points


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("kind", "program", "near"),
    [
        ("testlib", checker("argv[2]", "argv[3]", "sys.exit('points 0.335 ' if miss else 'ok ')"), "Partial, 33 of 100"),
        ("lemon", checker("argv[2]", "argv[3]", "open(argv[5], 'w').write('40' if miss else argv[4])"), "Partial, 40 of 100"),
        ("syzoj", checker("'user_out'", "'answer'", "print(100 - 50 * miss)"), "Partial, 50 of 100"),
        ("hustoj", checker("argv[3]", "argv[2]", "sys.exit(miss > 0)"), NOTHING),
        ("qduoj", "import sys\nsys.exit(open(sys.argv[2]).read() != '3\\n')", NOTHING),
        ("kattis", checker("0", "argv[2]", "sys.exit(42 + miss)"), NOTHING),
    ],
    ids=lambda value: value[:7],
)
def test_each_checker_type_of_hydro_is_called_in_its_own_way(runner, tmp_path, kind, program, near):
    files = hydro(f"{ONE_TEST}checker_type: {kind}\nchecker: c.py") | {"testdata/c.py": program}

    assert results(runner, tmp_path, files, ADD, ONE_LESS) == [FULL, near]


@pytest.mark.exhaustive
def test_a_test_that_two_subtasks_share_is_run_under_the_limits_of_each(runner, tmp_path):
    case = "cases: [{input: 1.in, output: 1.out}]"
    files = hydro(f"subtasks: [{{score: 30, memory: 256m, {case}}}, {{score: 70, memory: 32m, {case}}}]")

    assert results(runner, tmp_path, files, "kept = b'x' * (64 << 20)\n" + ADD) == ["Partial, 30 of 100"]


def test_a_sinol_checker_gives_a_percentage_that_is_rounded_up(runner, tmp_path):
    program = checker("argv[2]", "argv[3]", "print({0: 'OK', 1: 'OK\\nNear\\n100/3'}.get(miss, 'WRONG'))")

    assert results(runner, tmp_path, sinol() | {"prog/addchk.py": program}, ONE_LESS, "print(0)") == ["Partial, 34 of 100", NOTHING]


@pytest.mark.exhaustive
def test_a_sinol_interactor_talks_over_the_descriptors_that_it_is_given(runner, tmp_path):
    program = (
        "from sys import argv\na, b = map(int, input().split())\nwith open(int(argv[3]), 'w') as said: print(a, b, file=said)\n"
        "print('OK' if open(int(argv[2])).readline() == f'{a + b}\\n' else 'WRONG')"
    )
    reads_to_the_end = "import sys\nassert sys.argv[1:] == ['0']\nprint(sum(map(int, open(0).read().split())) % 100)"

    assert results(runner, tmp_path, sinol() | {"prog/addsoc.py": program}, reads_to_the_end) == ["Partial, 30 of 100"]


@pytest.mark.exhaustive
def test_a_sinol_solution_imports_the_library_and_must_earn_its_expected_points(runner, tmp_path):
    config = "extra_execution_files: {py: [addlib.py]}\nsinol_expected_scores: {addb1.py: {points: 50}}"
    source = "import addlib\nprint(sum(addlib.numbers) % 100)"
    package, _ = converted(tmp_path, sinol(config) | {"prog/addlib.py": "numbers = map(int, input().split())", "prog/addb1.py": source})

    assert runner.judge(package, source).score == 50
    assert "score: 50" in (package.root / "submissions" / "submissions.yaml").read_text()


def test_a_boca_compare_script_of_the_jury_is_run(runner, tmp_path):
    script = '#!/bin/sh\ntest $(($(cat "$2") - $(cat "$1"))) -le 1 && exit 4\nexit 6\n'

    assert results(runner, tmp_path, boca() | {"compare/cpp": script}, ONE_LESS, "print(0)") == ["Accepted, 1 of 1", "Wrong answer, 0 of 1"]


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "program",
    [checker("argv[3]", "argv[2]", "sys.exit(miss > 1)"), checker("argv[2]", "argv[2]", "sys.exit(open(argv[2]).read() == '0\\n')")],
)
def test_an_fps_checker_judges_the_teams_output_whichever_system_it_is_from(runner, tmp_path, program):
    files = fps(f'<spj language="Python"><![CDATA[{program}]]></spj>')

    assert results(runner, tmp_path, files, ONE_LESS, "print(0)") == ["Accepted, 1 of 1", "Wrong answer, 0 of 1"]


@pytest.mark.exhaustive
@pytest.mark.languages("cpp")
def test_a_uoj_checker_needs_no_testlib_and_its_part_counts_only_in_a_subtask_of_the_type_min(runner, tmp_path):
    program = """#include "testlib.h"
    int main(int argc, char **argv) {
        registerTestlibCmd(argc, argv);
        int miss = ans.readInt() - std::stoi(ouf.readToken("[0-9]{1,3}|none"));
        if (miss) quitp(0.55, "off by %d", miss);
        quitf(_ok, "right");
    }"""
    files = uoj(f"{TWO_SUBTASKS}subtask_type_2 min") | {"chk.cpp": program}

    found = results(runner, tmp_path, files, ADD, ONE_LESS, ADD + "print(1)", "print(1234)")

    assert found == [FULL, "Partial, 38 of 100", NOTHING, NOTHING]


@pytest.mark.exhaustive
@pytest.mark.languages("c")
def test_a_uoj_implementer_is_compiled_with_the_submission_and_prints_the_token(runner, tmp_path):
    implementer = '#include <stdio.h>\nint add(int, int);\nint main() { int a, b; scanf("%d %d", &a, &b); printf("k3y\\n%d", add(a, b)); }'
    files = uoj("n_subtasks 1\nwith_implementer on\ntoken k3y") | {
        "require/implementer.c": implementer,
        "chk.py": checker("argv[2]", "argv[3]", "sys.exit('wrong answer' if miss else 'ok')"),
    }
    cheat = '#include <stdio.h>\n#include <stdlib.h>\nint add(int a, int b) { printf("%d", a + b); exit(0); }'

    assert results(runner, tmp_path, files, "int add(int a, int b) { return a + b; }", cheat, name="a.c") == [FULL, NOTHING]


@pytest.mark.exhaustive
def test_a_uoj_interactor_reads_the_program_as_its_output_file(runner, tmp_path):
    program = (
        "import sys\nprint(open(sys.argv[1]).read(), end='', flush=True)\n"
        "sys.exit('ok' if open(sys.argv[2]).readline() == open(sys.argv[3]).read() else 'wrong answer')"
    )
    files = uoj(f"{TWO_SUBTASKS}interaction_mode on") | {"interactor.py": program}

    assert results(runner, tmp_path, files, SMALL_ONLY) == ["Partial, 30 of 100"]


def test_a_program_that_fails_only_an_extra_test_of_uoj_is_not_accepted(runner, tmp_path):
    files = uoj("use_builtin_checker ncmp\nn_ex_tests 3") | pairs("ex_t{}.in", "ex_t{}.out") | {"ex_t3.out": "0"}

    assert results(runner, tmp_path, files, ADD) == ["Partial, 97 of 100"]


def test_answers_to_a_uoj_problem_are_named_like_its_own(runner, tmp_path):
    files = uoj("use_builtin_checker ncmp\nsubmit_answer on")

    assert results(runner, tmp_path, files, {"t1.out": "3", "t3.out": "900"}) == ["Partial, 66 of 99"]
