"""CMS, task-maker, TPS and Rime compile, generate, compare and score in their own ways. A converted problem keeps them."""

import json
import re

import pytest

from contests.features.writing.tests_reader import read_tests
from contests.features.writing.tests_writer import write_tests
from runners.agent.errors import Invalid
from runners.agent.packages.examples import promised_by
from runners.agent.packages.features import BLANK_LINES, EVAL_MACRO, LINE_BREAKS, LINE_RULES, OUTPUT_FILE, OWN_HEADERS
from runners.agent.packages.icpc.generating_plan import read_plan
from runners.agent.packages.icpc.package import read_package
from runners.agent.programs.compiler_flags import flags_for
from tests.support.problems.converted_problems import generate, result
from tests.support.problems.foreign_problems import ADD, SMALL_ONLY, cms, converted, pairs, tps
from tests.support.problems.recipes import CMS, ECHO, RIME, TPS

pytestmark = pytest.mark.quick

FULL = "Accepted, 100 of 100"
TASK_MAKER = CMS | {"task.yaml": None, "task.yaml.orig": "title: Sum\ntime_limit: 1\nmemory_limit: 256\n"}
FIXED = {"PROBLEM": "", "tests/TESTSET": ""} | pairs("tests/{}.in", "tests/{}.diff")


def texts(root, pattern):
    return {path.read_text() for path in root.glob(pattern)}


@pytest.mark.parametrize(
    ("files", "features"),
    [
        (cms(), {EVAL_MACRO}),
        (tps(), {EVAL_MACRO}),
        (cms("output_only: true"), set()),
        (cms(""), {EVAL_MACRO, OUTPUT_FILE}),
        (cms() | {"managers/grader.c": '#include "lamp.h"', "managers/lamp.h": ""}, {EVAL_MACRO}),
        (cms() | {"managers/grader.c": "#include <lamp.h>", "managers/lamp.h": ""}, {EVAL_MACRO, OWN_HEADERS}),
    ],
)
def test_a_task_declares_what_older_runners_would_do_otherwise(tmp_path, files, features):
    assert converted(tmp_path, files)[0].declared.features - LINE_RULES == features


def test_a_task_keeps_its_macro_and_its_lines_when_its_tests_are_edited(tmp_path):
    package, _ = converted(tmp_path, cms())
    tests = read_tests(package)
    (tmp_path / "scratch").mkdir()

    write_tests(package.root, tests, was_written=tests.written, title="Sum", files={}, scratch=tmp_path / "scratch")

    assert read_package(package.root).declared.features == {EVAL_MACRO, LINE_BREAKS, BLANK_LINES}


def test_a_compiler_gets_only_the_flags_of_declared_features():
    assert flags_for({EVAL_MACRO}, "pascal") == ("-dEVAL",)
    assert flags_for({EVAL_MACRO, OWN_HEADERS}, "java") == flags_for(set(), "cpp") == ()


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("c")
def test_the_model_solution_and_submissions_are_compiled_with_eval_and_find_the_header(runner, tmp_path):
    solution = "#include <total.h>\nint total(int a, int b) { return a + b; }\n#ifndef EVAL\nint main() {}\n#endif\n"
    files = TPS | {
        "grader/c/total.h": "int total(int, int);",
        "grader/c/grader.c": "#include <stdio.h>\n#include <total.h>\n"
        'int main() { int a, b; if (scanf("%d %d", &a, &b)) printf("%d\\n", total(a, b)); }',
        "solutions.json": json.dumps({"a.c": {"verdict": "model_solution"}}),
        "solution/a.c": solution,
    }
    root, _ = generate(runner, tmp_path, files)

    assert texts(root, "data/**/*.ans") == {"3\n", "50\n", "900\n"}
    assert result(runner.judge(read_package(root), solution, "a.c")) == FULL


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("c")
def test_only_the_output_file_counts_if_a_program_writes_it(runner, tmp_path):
    in_python = "print('Done.')\nprint(sum(map(int, input().split())), file=open('output.txt', 'w'))"
    in_c = '#include <stdio.h>\nint main() { int a, b; scanf("%d %d", &a, &b); puts("Done.");'
    in_c += 'fprintf(fopen("output.txt", "w"), "%d", a + b); }'
    root, _ = generate(runner, tmp_path, CMS | {"task.yaml": cms("")["task.yaml"], "sol/solution.py": in_python})
    package = read_package(root)
    wrong_file = f"{ADD}open('output.txt', 'w').write('0')"
    no_plain_file = "import os\nos.symlink('missing', os.readlink('output.txt'))"

    assert texts(root, "data/**/*.ans") == {"3\n", "50\n", "900\n"}
    assert [runner.judge(package, source).score for source in (in_python, ADD, wrong_file, no_plain_file)] == [100, 100, 0, 0]
    assert result(runner.judge(package, in_c, "a.c")) == FULL


def test_task_maker_takes_the_first_generator_and_gives_a_validator_its_arguments(tmp_path):
    cases = ": GEN first gen/a.py\n: GEN second gen/b.py\n: VAL usual gen/v.py\n: VAL named gen/v.py $ST_NAME $INPUT\n"
    cases += ": SUBTASK 30 small\n1 2\n: SUBTASK 70 large\n: VAL named\n3 4\n"
    programs = dict.fromkeys(["gen/a.py", "gen/b.py", "gen/v.py"], ECHO)
    package, _ = converted(tmp_path, TASK_MAKER | programs | {"gen/cases.gen": cases})
    tests = read_plan(package.root).tests

    assert [test.command[0] for test in tests] == ["gen/a.py", "gen/a.py"]
    assert [test.checks[0][1:] for test in tests] == [["{input}", "0"], ["large", "{input}"]]


def test_task_maker_has_standard_streams_comments_and_a_dependency_on_all(tmp_path):
    listing = "#ST: 30 # small\n1 2\n# COPY: gone.txt\n#ST: 70\n#STDEP: *\n3 4\n"
    package, _ = converted(tmp_path, TASK_MAKER | {"gen/GEN": listing})

    assert not package.metadata.languages
    assert [(subtask.points, len(subtask.tests)) for subtask in package.subtasks] == [(30, 1), (70, 2)]


@pytest.mark.parametrize(
    ("more", "listing", "aggregations"),
    [
        ("", "#ST: 100\n1\n2\n", ["sum"]),
        ("score_type: min", "#ST: 100\n1\n2\n", ["min"]),
        ("", "#ST: 30\n1\n#ST: 70\n2\n3\n", ["min", "min"]),
        ("score_type: sum", "#ST: 30\n1\n#ST: 70\n2\n3\n", ["sum", "sum"]),
    ],
)
def test_task_maker_adds_up_the_tests_of_a_lone_subtask(tmp_path, more, listing, aggregations):
    package, notes = converted(tmp_path, TASK_MAKER | {"task.yaml.orig": TASK_MAKER["task.yaml.orig"] + more, "gen/GEN": listing})
    groups = [path.read_text() for path in sorted(package.root.glob("data/secret/*/test_group.yaml"))]

    assert [group.split("score_aggregation: ")[1].split()[0] for group in groups] == aggregations
    assert package.max_score == 100
    assert "score_type" not in notes


def test_a_task_with_a_controller_is_refused(tmp_path):
    with pytest.raises(Invalid, match=r"controller\.cpp starts the team's programs"):
        converted(tmp_path, TASK_MAKER | {"check/controller.cpp": ""})


def test_echo_needs_no_runner_for_the_inputs(tmp_path):
    package, _ = converted(tmp_path, CMS | {"gen/generator.py": None, "gen/generator.sh": '#!/bin/sh\necho "$@"\n'})

    assert texts(package.root, "data/**/*.in") == {"1 2\n", "20 30\n", "400 500\n"}


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_generator_of_cms_starts_at_the_top_of_the_task(runner, tmp_path):
    generator = "import sys\nprint(open('gen/' + 'w.txt').read(), open(sys.argv[1]).read())"
    files = {"gen/GEN": "#ST: 100\ntesto/b.txt\ntesto/c.txt\ntesto/c.txt\n", "gen/w.txt": "5", "testo/b.txt": "6", "testo/c.txt": "7"}
    root, _ = generate(runner, tmp_path, CMS | files | {"gen/generator.py": generator})

    assert texts(root, "data/**/*.in") == {"5 6\n", "5 7\n"}


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_generators_of_rime_share_their_folder(runner, tmp_path):
    second = {"tests/TESTSET": f"{RIME['tests/TESTSET']}script_generator(src='more.py3')"}
    second["tests/more.py3"] = "a, b = (open(name).read().split()[0] for name in ('00_sample.in', 'large_1.in'))\n"
    second["tests/more.py3"] += "print(a, b, file=open('x.in', 'w'))"
    root, notes = generate(runner, tmp_path, RIME | second)

    assert texts(root, "data/**/*.in") == {"1 2\n", "20 30\n", "400 500\n", "1 400\n"}
    assert "replaced" not in notes
    assert not read_package(root).declared.features


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_another_correct_solution_replaces_one_that_crashes(runner, tmp_path):
    root, notes = generate(runner, tmp_path, RIME | {"right/main.py": "raise SystemExit(139)", "a_partial/main.py": ADD})

    assert "right.py ended with the exit code 139. From that test on, a_partial.py has computed the answers." in notes
    assert texts(root, "data/**/*.ans") == {"3\n", "50\n", "900\n"}


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_the_checker_of_tps_gets_its_arguments_as_the_tasks_script_gives_them(runner, tmp_path):
    script = '"${checker_file}" "${sol_stdout}" "${input}" "${judge_answer}"\ndiff "${judge_answer}" "${sol_stdout}"\n'
    checker = "import sys\nprint(int(int(open(sys.argv[1]).read()) == sum(map(int, open(sys.argv[2]).read().split()))))"
    package, _ = converted(tmp_path, tps() | {"scripts/templates/check_test.sh": script, "checker/checker.py": checker})

    assert [runner.judge(package, source).score for source in (ADD, SMALL_ONLY)] == [100, 30]


def test_a_statement_of_tps_in_pieces_is_joined(tmp_path):
    pieces = {"description.md": "Add.", "input.md": "Two numbers.", "output.md": "Their sum.", "statement.tex": r"\input{built}"}
    package, _ = converted(tmp_path, tps() | {f"statement/{name}": text for name, text in pieces.items()})

    assert texts(package.root, "statement/*") == {"Add.\n\n## Input\n\nTwo numbers.\n\n## Output\n\nTheir sum.\n"}


@pytest.mark.parametrize("title", ["pid + ': Ropes'", "'%s: Ropes' % pid", "f'{pid}: Ropes'"])
def test_rime_computes_simple_expressions(tmp_path, title):
    package, notes = converted(tmp_path, FIXED | {"PROBLEM": f"pid = 'A'\nproblem(time_limit=3 / 2, id=pid, title={title})"})

    assert "name: 'A: Ropes'" in (package.root / "problem.yaml").read_text()
    assert package.limits.time_ms == 1500
    assert "warning" not in notes


@pytest.mark.parametrize("before", ["", "name = 'a'\nname = name.upper()\n", "name = 'a'\n" + "name += name\n" * 60])
def test_rime_warns_of_an_expression_that_was_not_read(tmp_path, before):
    _, notes = converted(tmp_path, FIXED | {"PROBLEM": f"{before}problem(time_limit=1, title=name)"})

    assert "warning: PROBLEM computes title in a way that Assize cannot follow" in notes


@pytest.mark.parametrize(
    ("lines", "is_read"),
    [
        ("problem(time_limit=1, title=name)\nname = 'Other'", True),
        ("if pid:\n    name = 'Other'\nproblem(time_limit=1, title=name)", False),
    ],
)
def test_rime_takes_the_value_that_a_variable_has_at_the_call(tmp_path, lines, is_read):
    package, notes = converted(tmp_path, FIXED | {"PROBLEM": f"name = 'Ropes'\n{lines}"})

    assert ("Ropes" in (package.root / "problem.yaml").read_text()) is is_read
    assert ("cannot follow" in notes) is not is_read


def test_the_pieces_of_a_statement_follow_its_frame_or_the_rest_is_named(tmp_path):
    pieces = {f"statement/{name}.md": f"# {name}" for name in ("description", "input", "calls")}
    frame = {"statement/statement.tex": "\\input{built/calls.tex}\n\\input{description}"}

    package, notes = converted(tmp_path / "framed", tps() | pieces | frame)
    assert texts(package.root, "statement/*") == {"# calls\n\n# description\n"}
    assert "warning" not in notes

    _, notes = converted(tmp_path / "bare", tps() | pieces)
    assert "warning: Check that the statement does not need calls.md." in notes


def test_what_tps_itself_leaves_out_needs_no_warning(tmp_path):
    files = {
        "subtasks.json": json.dumps({"subtasks": {"full": {"score": 100}}}),
        "tests/mapping": "full 0-01\nfull 1-01\n",
        "statement/index.md": "## Subtasks",
        "validator/bounds.py": "import sys\nprint(open(sys.argv[2]).read())",
    }
    _, notes = converted(tmp_path, tps() | files)

    assert "warning" not in notes
    assert "The tests that tests/mapping lacks do not count: 2-01." in notes


def test_a_script_that_hides_how_it_calls_the_checker_gets_a_warning(tmp_path):
    files = {"scripts/templates/check_test.sh": 'checker "$4" "$2" "$3"', "checker/checker.py": ""}
    _, notes = converted(tmp_path, tps() | files)

    assert "warning: Assize cannot tell how scripts/templates/check_test.sh calls" in notes


def test_the_list_of_tests_wins_over_an_old_count(tmp_path):
    files = {"gen/GEN": "#ST: 30\n1 2\n#ST: 70\n3 4\n", "sol/solution.php": ""}
    package, notes = converted(tmp_path, CMS | files)

    assert [len(subtask.tests) for subtask in package.subtasks] == [1, 1]
    assert "n_input is 3, but all 2 tests of gen/GEN are taken." in notes
    assert "solution.php" not in "".join(line for line in notes.splitlines() if "warning" in line)


@pytest.mark.parametrize("line", ["score_type_parameters: 5", "submission_format: [total.py]"])
def test_task_maker_warns_of_a_setting_that_is_not_followed(tmp_path, line):
    settings = TASK_MAKER["task.yaml.orig"] + line
    _, notes = converted(tmp_path, TASK_MAKER | {"task.yaml.orig": settings})

    assert f"could matter for judging, but have no effect here: {line.split(':')[0]}." in notes


def test_tps_compares_if_the_task_ignores_its_checker(tmp_path):
    package, notes = converted(tmp_path, tps(ignore_checker=True) | {"checker/checker.py": ""})

    assert not package.validators
    assert "warning" not in notes


def test_a_call_of_rime_says_the_language_of_a_validator_and_a_judge(tmp_path):
    calls = "cxx_validator(src='v.c')\ncxx_judge(src='j.c')\n"
    files = {"tests/TESTSET": RIME["tests/TESTSET"] + calls, "tests/v.c": "", "tests/j.c": ""}
    package, notes = converted(tmp_path, RIME | files)

    assert "cpp17" in read_plan(package.root).generators["the validator tests/v.c"].languages
    assert "g++" in texts(package.root, "output_validator*/**/build").pop()
    assert "warning" not in notes


def test_a_statement_in_the_style_of_task_maker_becomes_plain_and_hides_its_solution(tmp_path):
    lines = [
        r"\createsection{\Grader}{Il grader}",
        r"\Grader \Constraints \begin{warning}Attenzione.\end{warning}",
        r"\subtask Pochi. \OISubtask{70}{2}{Tutti.}",
        r"\exmpfile{a.txt}{b.txt} \exmp{x\_y}{7} \exmpfile{a.txt}{gone.txt}",
        r"% \begin{solution}",
        r"Fine. \begin{solution}Sommare.\end{solution}",
    ]
    files = {"testo/italian.tex": "\n".join(lines), "testo/a.txt": "1 2\n", "testo/b.txt": "3\n"}
    package, _ = converted(tmp_path, cms() | files | {"statement/statement.pdf": None})
    (text,) = texts(package.root, "statement/problem.it.tex")

    assert r"\section*{Il grader} \section*{Assunzioni} \begin{quote}Attenzione." in text
    assert "Subtask 1 [30 punti]" in text
    assert "Subtask 2 [70 punti]" in text
    assert re.findall(r"\\begin\{verbatim\}\n(.*)", text) == ["1 2", "3", "x_y", "7"]
    assert r"\exmpfile{a.txt}{gone.txt}" in text
    assert text.endswith("Fine. ")


def test_a_template_of_a_statement_gets_its_constraints(tmp_path):
    settings = 'id = "A"\n[[statements]]\npath = "./text/a.md"\nlang = "ja"\n[constraints]\nN = 50'
    files = {"PROBLEM": "problem(time_limit=1)", "problem.toml": settings}
    text = "$N < {@constraints.N}$ {@constraints.M}\n\n{@samples.all}"
    package, notes = converted(tmp_path, FIXED | files | {"text/a.md": text})
    (shown,) = texts(package.root, "statement/problem.ja.md")

    assert shown == "$N < 50$ {@constraints.M}\n\n{{remainingsamples}}"
    assert notes.count("warning") == 1
    assert "warning: The statement has no value for {@constraints.M}." in notes


def test_a_solution_of_rime_is_tried_in_the_standard_that_it_names(tmp_path):
    call = "cxx_solution(src='main.cc', flags=['-O2', '-std=c++11'])"
    files = {"PROBLEM": "problem(time_limit=1)", "old/SOLUTION": call, "old/main.cc": "int data;"}
    package, _ = converted(tmp_path, FIXED | files)

    assert [solution.language for solution in promised_by(package)] == ["cpp11"]
