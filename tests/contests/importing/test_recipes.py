"""The recipes of CMS, TPS and Rime become one plan. A runner follows it, and the problem then judges as if it had brought its tests."""

import json

import pytest

from contests.importing.generating.filling import fill_in_tests
from runners.agent.errors import Invalid
from runners.agent.packages.features import EVAL_MACRO, LINE_RULES, OUTPUT_FILE, RECIPES, TESTS_TO_GENERATE
from runners.agent.packages.icpc.generating_plan import read_plan
from runners.agent.packages.icpc.package import read_package
from tests.support.problems.converted_problems import generate, result
from tests.support.problems.dropping import archive
from tests.support.problems.foreign_problems import ADD, SMALL_ONLY, converted
from tests.support.problems.recipes import CMS, LISTED_TPS, RECIPES_OF, RIME, TPS


def inputs_of(root):
    return {path.read_text() for path in root.glob("data/**/*.in")}


@pytest.mark.quick
@pytest.mark.parametrize("files", RECIPES_OF.values(), ids=RECIPES_OF)
def test_a_recipe_becomes_a_plan_that_older_runners_do_not_get(tmp_path, files):
    package, notes = converted(tmp_path, files)

    assert package.declared.features - {EVAL_MACRO, OUTPUT_FILE, *LINE_RULES} == {TESTS_TO_GENERATE, RECIPES}
    assert package.max_score == 100
    assert read_plan(package.root).solution is not None
    assert "warning" not in notes


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize("files", RECIPES_OF.values(), ids=RECIPES_OF)
def test_the_generated_problem_gives_the_expected_points(runner, tmp_path, files):
    root, notes = generate(runner, tmp_path, files)
    package = read_package(root)

    assert inputs_of(root) == {"1 2\n", "20 30\n", "400 500\n"}
    assert package.declared.features <= {EVAL_MACRO, OUTPUT_FILE, *LINE_RULES}
    assert "warning" not in notes
    assert result(runner.judge(package, ADD)) == "Accepted, 100 of 100"
    assert runner.judge(package, SMALL_ONLY).score == 30


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("cpp")
def test_programs_in_cpp_get_their_headers_and_the_solution_its_grader(runner, tmp_path):
    files = TPS | {
        "gen/gen.py": None,
        "gen/gen.cpp": '#include "../common/say.h"\n#include "../common/say.h"\nint main(int, char **a) { say(a[1], a[2]); }',
        "common/say.h": '#pragma once\n#include <cstdio>\nvoid say(char *a, char *b) { printf("%s %s\\n", a, b); }',
        "gen/input.header": "secret\n",
        "grader/cpp/total.h": "int total(int, int);",
        "grader/cpp/grader.cpp": '#include <cstdio>\n#include "total.h"\n'
        'int main() { int a, b; if (scanf("secret %d %d", &a, &b) == 2) printf("OK %d\\n", total(a, b)); }',
        "solutions.json": json.dumps({"a.cpp": {"verdict": "model_solution"}}),
        "solution/a.cpp": '#include "total.h"\nint total(int a, int b) { return a + b; }',
    }
    root, _ = generate(runner, tmp_path, files)

    assert inputs_of(root) == {"secret\n1 2\n", "secret\n20 30\n", "secret\n400 500\n"}
    assert {path.read_text() for path in root.glob("data/**/*.ans")} == {"OK 3\n", "OK 50\n", "OK 900\n"}


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_validator_that_rejects_an_input_gives_a_warning(runner, tmp_path):
    validator = "import sys\nassert sys.argv[2] == '1' and len(open(sys.argv[1]).read()) < 7"
    _, notes = generate(runner, tmp_path, CMS | {"gen/validator.py": validator})

    assert "warning: Test 3: the generator (gen/generator.py 400 500) made an input on which the validator gen/validator.py ended" in notes


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_another_correct_solution_replaces_a_model_solution_that_does_not_compile(runner, tmp_path):
    root, notes = generate(runner, tmp_path, RIME | {"right/main.py": "def broken(", "a_partial/main.py": ADD})

    assert "warning: The model solution right.py cannot be built on the runner, so a_partial.py has computed the answers." in notes
    assert (root / "data/secret/2-all/large_1.ans").read_text() == "900\n"


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_as_in_rime_a_generator_overwrites_an_earlier_test_of_the_same_name(runner, tmp_path):
    kept = {"tests/small_1.in": "7 7\n", "tests/small_1.diff": "14\n", "tests/large_1.in": "8 8\n"}
    second = {"tests/TESTSET": f"{RIME['tests/TESTSET']}script_generator(src='more.py3')"}
    second["tests/more.py3"] = "open('large_1.in', 'w').write('600 700\\n')"
    root, notes = generate(runner, tmp_path, RIME | kept | second)

    assert inputs_of(root) == {"1 2\n", "20 30\n", "600 700\n"}
    assert {path.read_text() for path in root.glob("data/**/*.ans")} == {"3\n", "50\n", "1300\n"}
    assert "a generator has replaced earlier tests of the same name: large_1 and small_1." in notes


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_generated_sample_of_rime_is_named_as_secret(runner, tmp_path):
    generator = f"{RIME['tests/gen.py3']}\nopen('01_sample.in', 'w').write('5 6\\n')"
    _, notes = generate(runner, tmp_path, RIME | {"tests/gen.py3": generator})

    assert "but teams do not see them: 01_sample." in notes


@pytest.mark.quick
def test_a_solution_of_rime_keeps_the_macros_of_its_flags(tmp_path):
    solution = {"right/SOLUTION": "cxx_solution(src='main.cc', flags=['-O2', '-DMOD=7', '-DFAST'])", "right/main.cc": "int main() {}"}
    package, _ = converted(tmp_path, RIME | {"right/main.py": None} | solution)

    programs = [package.root / read_plan(package.root).solution.source, package.root / "submissions/accepted/right.cc"]
    assert {path.read_text() for path in programs} == {"#define MOD 7\n#define FAST 1\nint main() {}"}


@pytest.mark.quick
@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (CMS | {"gen/generator.py": "print 1, 2"}, "the generator gen/generator.py is in Python 2"),
        (CMS | {"gen/generator.py": "#!/usr/bin/env python2\nprint(1 / 2)"}, "is in Python 2"),
        (CMS | {"gen/generator.py": None, "gen/generator.sh": "seq $@"}, "gen/generator.sh is in a language that runners lack"),
        (CMS | {"sol/solution.py": None, "sol/fast.py": ADD}, "no solution is marked as the one that computes the answers"),
        (CMS | {"testo/a.txt": None}, "testo/a.txt is missing"),
        (CMS | {"gen/GEN": "#COPY: ../../secret\n1\n2\n"}, "leads out of the problem's folder"),
        (CMS | {"gen/cases.gen": ": INCLUDE more.gen"}, "a command that Assize does not know: INCLUDE more.gen"),
        (TPS | {"gen/gen.py": None}, "the generator gen is missing"),
        (TPS | {"gen/gen.cpp": '#include "testlib.h"'}, "gen/gen.cpp needs testlib.h"),
        (TPS | {"gen/data": "@subtask small\n@include later"}, "gen/data: Line 2: it includes later"),
        (TPS | {"gen/data": "@subtask other\ngen 1"}, "names the subtask other"),
        (RIME | {"tests/TESTSET": "script_generator(src=NAME + '.py')"}, "TESTSET computes the name of a generator's file"),
    ],
)
def test_what_cannot_be_translated_is_refused_with_its_reason(tmp_path, files, reason):
    with pytest.raises(Invalid, match=reason):
        converted(tmp_path, files)


@pytest.mark.quick
@pytest.mark.parametrize(
    ("found", "fault"),
    [
        ([], "No test was generated for data/secret/1-small"),
        ([{"number": 9, "name": "a", "folders": ["problem.yaml"]}], "a test has no folder"),
        ("nonsense", "cannot be read"),
    ],
)
def test_a_runner_can_put_tests_only_where_the_plan_allows(tmp_path, found, fault):
    package, _ = converted(tmp_path, LISTED_TPS)
    (tmp_path / "tests.zip").write_bytes(archive({"report.json": json.dumps({"found": found, "warnings": []})}))

    with pytest.raises(Invalid, match=fault):
        fill_in_tests(package.root, tmp_path / "tests.zip")
