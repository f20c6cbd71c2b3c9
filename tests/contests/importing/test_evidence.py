"""What a file or a key holds decides about its warning. Its name does not."""

import pytest

from contests.importing.formats.own_packages import account_for_package, add_loose_solutions
from contests.importing.problems.folders import copy_without_links
from contests.importing.problems.unpacking import ECHO_SCRIPT, Usage
from runners.agent.packages.icpc.package import read_package
from tests.support.problems.converted_problems import result
from tests.support.problems.dropping import under
from tests.support.problems.foreign_problems import ADD, cms, converted, pairs, polygon, tps, write_files
from tests.support.problems.recipes import RIME

pytestmark = pytest.mark.quick

SUM = pairs("{}.in", "{}.out")
ICPC = {"problem.yaml": "name: Sum\n"} | pairs("data/secret/{}.in", "data/secret/{}.ans")
COMPARES = "import sys\ngiven, output = (open(name).read() for name in sys.argv[1:3])\n"
WITHOUT_SUBTASKS = cms() | {"gen/GEN": None}
DRIVER = {"sum_main.py": "from sum import add\nprint(add(*map(int, input().split())))", "sum.py": "def add(a, b):\n    return a + b"}


def warnings(tmp_path, files):
    return [note for note in converted(tmp_path, files)[1].splitlines() if note.startswith("warning: ")]


@pytest.mark.parametrize(
    ("name", "text"),
    [
        *((name, COMPARES) for name in ("validate_output.py", "verify.py", "verificador.py", "check/verifier.py", "figures/a.py")),
        ("verify", f"#!/usr/bin/python3\n{COMPARES}"),
        ("verify.py", "import sys\nassert input() == open(sys.argv[1]).read()"),
        ("verify.cpp", 'int main() { std::ifstream given("input.txt"); std::ifstream output("output.txt"); }'),
        ("verify.cpp", "int main(int, char **argv) { std::ifstream given(argv[1]), output(argv[2]); }"),
        ("verify.py", "import sys\ngiven, output = map(open, sys.argv[1:])"),
        ("verify.py", "import sys\nassert input() == open('right.txt').read() + sys.argv[1]"),
        ("solutions/anscheck.py", COMPARES),
        ("checker/outcheck.py", "exit(42 if input() else 43)"),
        ("interactor/guesscheck.py", "exit(42 if input() else 43)"),
        ("drive.cpp", 'struct Sum { int of(int); };\nint main() { printf("", Sum().of(rand())); }'),
        ("tester.py", "random.seed(1)\nopen('in', 'w')\nopen(in_name + '.ans')\nopen(in_name)"),
        ("more.py", "random.seed(1)\nopen(in_1, 'w')\nrun(open(in_1))\nrun(open(in_2))"),
        ("solutions/precheck2.py", "print(input())"),
        ("verify.sh", "sort $1 | diff - $2"),
        ("run_tests.sh", "diff -i out.txt 1.out"),
        ("run.sh", "./a.out < 1.in > out.txt && ../tools/near out.txt 1.out"),
        ("near.py", "assert abs(float(input()) - float(open('right.txt').read())) < 1"),
        ("drive.py", "import pupil\nprint(pupil.add(input()))"),
        ("drive.py", "import random, pupil\nprint(pupil.add(random.random()))"),
        ("drive.c", '#include "pupil.c"\nint main() { int n; scanf("%d", &n); printf("%d", add(n)); }'),
        ("drive.c", 'int add(int, int);\nint main() { printf("%d", add(rand(), 2)); }'),
        ("template/main.c", "int add(int, int);\nint main() { return add(1, 2); }"),
    ],
)
@pytest.mark.parametrize("problem", [SUM, cms()], ids=["plain", "CMS"])
def test_a_program_that_could_judge_gets_a_warning_under_any_name(tmp_path, problem, name, text):
    [warning] = warnings(tmp_path, problem | {name: text})

    assert name in warning


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("gen.py", "import sys\nprint(1, file=open(sys.argv[1], 'w'))"),
        ("validator.py", "import sys\nassert len(open(sys.argv[1]).read()) < int(sys.argv[2])"),
        ("verify.py", "assert int(input()) < 9"),
        ("gen/all.py", "import os, sys\nos.system(sys.argv[1] + open('GEN').read())"),
        ("io.cpp", "#include <iostream>\nint main() { std::cout << rand(); }"),
        ("gen.py", "for path in paths:\n    a, b = path.open('w'), other.open('w')"),
        ("lots.cpp", 'struct Edge { int a, b; };\nint main() { printf("%d", rand()); }'),
        ("lots.py", "import random\nprint(random.randint(1, 9))"),
        ("lots.cpp", 'int main() { freopen("1.in", "w", stdout); printf("%d", rand()); }'),
        ("run.sh", "#!/bin/sh\ng++ *.cpp && ./a.out < 1.in 2> /dev/null"),
        ("testlib.h", 'FILE *given = fopen(argv[1], "r"), *output = fopen(argv[2], "r");'),
        ("run_tests.sh", "for t in *.in; do ./a.out < $t | diff -w - ${t%.in}.out; done"),
    ],
)
def test_a_program_that_cannot_judge_otherwise_gets_no_warning(tmp_path, name, text):
    assert warnings(tmp_path, SUM | {name: text}) == []


@pytest.mark.parametrize(
    ("setting", "warns"),
    [
        ("release_time: 2020-01-01", False),
        ("anything:", False),
        ("submission_format: [total.%l]", False),
        ("submission_format: [encoder.%l, decoder.%l]", True),
        ("testcases: [{input: input/input0.txt}, {input: input/input1.txt}, {input: input/input2.txt}]", False),
        ("testcases: [{input: input/input0.txt, score: 9}, {input: input/input1.txt}, {input: input/input2.txt}]", True),
        ("testcases: [{codename: a, input: input/input0.txt}, '001', '002']", False),
        ("testcases: [input/input0.txt]", True),
        ("diff: 3", False),
        ("diff: -i", True),
        ("source: compare.py", True),
    ],
)
def test_the_value_of_a_key_decides(tmp_path, setting, warns):
    assert bool(warnings(tmp_path, cms(setting))) is warns


@pytest.mark.parametrize(
    ("files", "warns"),
    [
        (WITHOUT_SUBTASKS | {"scoring.md": "GroupMin [[30, 2], [70, 1]]"}, True),
        (WITHOUT_SUBTASKS | {"statement/statement.tex": r"\section{Subtasks}"}, True),
        (SUM | {"statement.md": "Subtask 1: 30 points"}, True),
        (WITHOUT_SUBTASKS | {"statement/statement.tex": r"% \section{Subtasks}"}, False),
        (cms() | {"scoring.md": "Two subtasks"}, False),
        (cms() | {"gen/GEN": "# ST: 100\n1\n2\n3\n", "scoring.md": "Subtasks"}, False),
        (SUM | {"statement.md": "# Subtasks\n1. (100 points) No further limits"}, False),
        (SUM | {"statement.md": "Worth 100 points.\n# Subtasks\n| 1 | 30 | small |\n| 2 | 70 | any |"}, True),
    ],
)
def test_subtasks_that_only_a_document_has_get_a_warning(tmp_path, files, warns):
    assert any("speak of subtasks" in warning for warning in warnings(tmp_path, files)) is warns


@pytest.mark.parametrize(
    ("files", "warns"),
    [
        ({"statement.md": "Print any solution."}, True),
        ({"statement.md": "Print the pairs in any order."}, True),
        ({"statement.md": "Any valid answer is fine."}, True),
        ({"statement.md": "She visits them in any order. Print the sum."}, False),
        ({"statement.md": "Print the mean.", "1.out": "0.33333"}, True),
        ({"statement.md": "Print the mean, rounded to 5 decimal places.", "1.out": "0.33333"}, False),
        ({"statement.md": "Print it rounded to 5 decimal places. Answers within 0.0001 pass.", "1.out": "0.33333"}, True),
        ({"statement.md": "She reacts within 0.05 seconds. Print the price.", "1.out": "0.50"}, False),
        ({"statement.md": "Print exactly five digits after the point.", "1.out": "0.33333"}, False),
        ({"statement.md": "Prices have exactly 2 decimal places. Print the mean.", "1.out": "0.33333"}, True),
        ({"statement.md": "The code has exactly 5 digits. Print the chance.", "1.out": "0.33333"}, True),
        ({"statement.md": "Print the least time if she can visit them in any order."}, False),
        ({"statement.md": "Any other player will do the same."}, False),
        ({"statement.md": "If there are several, any of them will do."}, True),
        (under("old", SUM), False),
        (under("old", SUM | {"1.out": "other"}), True),
    ],
)
def test_a_doubt_is_raised_unless_the_files_refute_it(tmp_path, files, warns):
    assert bool(warnings(tmp_path, SUM | files)) is warns


@pytest.mark.parametrize(
    ("name", "text", "is_tried"),
    [
        ("make_tests.py", "print(1, 2)", False),
        ("cases.py", "open('input/input0.txt', 'w').write('1 2')", False),
        ("gengen.py", "from cyaron import *\nIO('1.in').input_writeln(randint(1, 9))", False),
        ("build.py", ADD, True),
        ("build.go", "func main() { fmt.Scan(&a, &b); fmt.Println(a + b) }", True),
        ("valid.hs", "main = getLine >>= print . sum . map f . words", True),
    ],
)
def test_a_generator_among_the_solutions_is_not_tried(tmp_path, name, text, is_tried):
    package, _ = converted(tmp_path, cms() | {f"sol/{name}": text})

    assert (package.root / "submissions/other" / name).exists() is is_tried


@pytest.mark.parametrize(
    ("answer", "statement", "warns"),
    [("0.333333333", "Divide.", True), ("0.5", "The error can be 1e-6.", True), ("0.50", "Print cents.", False), ("1.2.3456", "", False)],
)
def test_decimals_without_a_checker_get_a_warning(tmp_path, answer, statement, warns):
    found = warnings(tmp_path, SUM | {"2.out": f"{answer}\n", "statement.md": statement})

    assert any("Allowed error" in warning for warning in found) is warns


def test_a_solution_that_imports_its_helpers_is_no_driver(tmp_path):
    package, _ = converted(tmp_path, SUM | {"main.py": f"import helpers\n{ADD}", "helpers.py": ""})

    assert not (package.root / "include").exists()


@pytest.mark.sandbox
def test_the_driver_of_a_course_becomes_the_grader(runner, tmp_path):
    package, notes = converted(tmp_path, SUM | DRIVER)

    assert "teams send only that other file: sum_main.py imports sum.py." in notes
    assert [path.name for path in package.root.glob("submissions/other/*")] == ["sum.py"]
    assert result(runner.judge(package, DRIVER["sum.py"])) == "Accepted, 1 of 1"


def test_a_solution_at_the_top_of_an_icpc_package_is_tried(tmp_path):
    root = write_files(tmp_path / "sum", ICPC | {"solve.py": ADD, "gen.py": ""})

    assert "solve.py" in add_loose_solutions(root)[0]
    assert [path.name for path in root.glob("submissions/other/*")] == ["solve.py"]
    assert account_for_package(root) == []


def test_a_link_to_echo_becomes_a_script(tmp_path):
    folder = write_files(tmp_path / "sum", {"gen/GEN": ""})
    (folder / "gen/generator.sh").symlink_to("/bin/echo")

    assert copy_without_links(folder, tmp_path / "copy", root=folder, usage=Usage()) == []
    assert (tmp_path / "copy/gen/generator.sh").read_text() == ECHO_SCRIPT


@pytest.mark.parametrize("name", ["p1.py", "alice/try2.py", "starter/main.py"])
def test_a_program_that_reads_the_input_is_tried_under_any_name(tmp_path, name):
    package, notes = converted(tmp_path, SUM | {name: "import sys\nprint(sys.stdin.read())"})

    assert len(list(package.root.glob("submissions/other/**/*.py"))) == 1
    assert "warning" not in notes


def test_what_a_compiler_has_built_is_neither_an_answer_nor_a_warning(tmp_path):
    built = {"a.out": b"\x7fELF\0", "solution.kt": "", "solution.jarkt": b"PK\x03\x04"}

    assert warnings(tmp_path / "alone", SUM | built) == []
    [warning] = warnings(tmp_path / "with input", SUM | built | {"a.in": "1 2\n"})
    assert warning.endswith("is missing: a.in.")


@pytest.mark.parametrize(
    ("files", "warns"),
    [
        ({"sample-input.txt": "1 2\n"}, False),
        ({"mine/2.out": SUM["2.out"]}, True),
        ({"9.out": SUM["2.out"]}, True),
    ],
)
def test_a_file_without_a_partner_gets_a_warning_if_a_test_may_be_lost(tmp_path, files, warns):
    assert bool(warnings(tmp_path, SUM | files)) is warns


@pytest.mark.parametrize(
    ("files", "warns"),
    [
        ({"flake.nix": "{}", "other/Week2.java": "class Week2 {}"}, False),
        ({"near.py": COMPARES}, True),
        ({"more/1.in": "7 7\n", "more/1.ans": "14\n"}, True),
        ({"data/secret/more.zip": "PK"}, True),
    ],
)
def test_a_package_with_solutions_can_lack_only_tests_and_checkers(tmp_path, files, warns):
    root = write_files(tmp_path / "sum", ICPC | {"submissions/accepted/a.py": ADD} | files)

    assert bool(account_for_package(root)) is warns


def test_an_icpc_package_without_solutions_is_searched_for_some(tmp_path):
    root = write_files(tmp_path / "sum", ICPC | {"solutions/bob.py": "print(input())"})

    assert "solutions/bob.py" in add_loose_solutions(root)[0]


REPORTING = 'cell() {\n    grep "$2" "$1"\n}\nfor name in a b; do cell logs/$name small; done\n'


@pytest.mark.gate
@pytest.mark.parametrize(
    ("name", "text", "warns"),
    [
        ("table.sh", f'{REPORTING}cell "$@"', True),
        ("all.sh", "cd /home/jury && tps invoke a.cpp | tail -5", False),
        ("all.sh", "./a.out < 1.in | sort | cmp - 1.ans", True),
        ("table.py", "print(open('log').read().upper())", False),
        ("table.py", "exec(open('team.py').read())", True),
        ("table.txt", "Solution | group1\nslow.cpp | Time Limit, 10/30", False),
        ("extra.txt", "time limit: 3", True),
        ("punti.txt", "30 70", True),
        ("scores.txt", "thirty, seventy", True),
        ("extra.in", "abc", True),
        ("output.txt", "", False),
        ("more.7z", b"7z\0abc", True),
    ],
)
@pytest.mark.parametrize("problem", [cms(), tps(), polygon(), RIME], ids=list("ctpr"))
def test_beside_settings_a_helper_gets_no_warning(tmp_path, problem, name, text, warns):
    found = warnings(tmp_path, problem | {name: text})

    assert [name in warning for warning in found] == [True] * warns


@pytest.mark.parametrize(
    ("changed", "named"),
    [({"in1.txt": "7 7\n"}, "in1.txt"), ({"scores.txt": "30 70"}, "scores.txt")],
)
def test_an_export_of_the_generated_tests_is_named(tmp_path, changed, named):
    export = pairs("in{}.txt", "out{}.txt") | {"case.txt": "3\n"} | changed
    found = warnings(tmp_path, RIME | under("aoj", export))

    assert f"aoj/{named}" in str(found)


@pytest.mark.parametrize(("text", "warns"), [("print('A table')", False), ("import pupil", True)])
def test_a_package_without_solutions_is_warned_of_a_driver_only(tmp_path, text, warns):
    root = write_files(tmp_path / "sum", ICPC | {"table.py": text})

    assert bool(account_for_package(root)) is warns


def test_an_empty_answer_without_its_input_gets_a_warning(tmp_path):
    [warning] = warnings(tmp_path, cms() | {"output/output3.txt": ""})

    assert "output/output3.txt" in warning


def test_a_stray_solution_that_is_tried_is_not_called_ignored(tmp_path):
    root = write_files(tmp_path / "sum", ICPC | {"solve.py": ADD, "gen.py": ""})
    add_loose_solutions(root)

    ignored = [note for note in read_package(root).notes if "ignored" in note]
    assert ignored == ["gen.py: not part of icpc@1, ignored"]


@pytest.mark.parametrize(
    "name",
    ["constraints.yaml", "constraints.json", "build.yaml", "statement.yaml", "doc/limits.yaml"],
)
@pytest.mark.parametrize(("text", "warns"), [('{"time_limit": 5}', True), ('{"max_n": 5}', False)])
def test_a_harmless_name_does_not_hide_limits(tmp_path, name, text, warns):
    found = warnings(tmp_path, SUM | {name: text})

    assert [name in warning for warning in found] == [True] * warns


def test_a_file_with_a_space_in_its_name_gets_one_warning(tmp_path):
    assert len(warnings(tmp_path, SUM | {"my text.docx": "PK", "big test.in": "1 2"})) == 2
