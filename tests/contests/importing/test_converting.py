"""Problems of other systems become packages that runners read, or are refused with the reason."""

import json

import pytest

from contests.importing.formats import Format, convert, format_of, run_conversion
from runners.agent.errors import Invalid
from runners.agent.packages.examples import promised_by
from runners.agent.packages.icpc.package import read_package
from tests.support.problems.foreign_problems import (
    ADD,
    PDF,
    TESTS,
    cms,
    converted,
    dmoj,
    dmoj_tests,
    domjudge,
    pairs,
    polygon,
    tps,
    write_files,
)
from tests.support.runner.judging import CMS_CHECKER

pytestmark = pytest.mark.quick

PLAIN = pairs("{}.in", "{}.out")


def contents(folder):
    return {str(path.relative_to(folder)): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def data(package):
    return [(case.input.read_bytes().decode(), case.answer.read_bytes().decode()) for case in package.cases]


def subtasks(package):
    return [share.most for name, share in package.points.shares.items() if name.count("/") == 1]


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (polygon(), Format.POLYGON),
        (cms(), Format.CMS),
        (tps(), Format.TPS),
        (dmoj(), Format.DMOJ),
        (domjudge(), Format.DOMJUDGE),
        (domjudge() | {"submissions/accepted/add.py": ADD}, Format.NATIVE),
        (domjudge() | {"data/secret/testdata.yaml": "grader_flags: accept_if_any_accepted"}, Format.NATIVE),
        (pairs("data/secret/{}.in", "data/secret/{}.ans"), Format.NATIVE),
        (pairs("proben/{}.in", "proben/{}.out") | {"Blatt.pdf": PDF}, Format.PLAIN),
        (pairs("wrapper/{}.in", "wrapper/{}.out"), None),
        (pairs("a/{}.in", "a/{}.out") | pairs("b/{}.in", "b/{}.out") | {"all.pdf": PDF}, None),
        (pairs("example/data/secret/{}.in", "example/data/secret/{}.ans") | {"example/problem.yaml": ""}, None),
        ({"Makefile.in": "", "a.out": ""}, None),
    ],
)
def test_the_format_is_known_by_the_names(tmp_path, files, expected):
    assert format_of(write_files(tmp_path, files)) is expected


@pytest.mark.parametrize(("files", "samples"), [(polygon(), 1), (cms("public_testcases: 0, 1"), 0), (tps(), 1)])
def test_limits_tests_and_samples_are_carried_over(tmp_path, files, samples):
    package, _ = converted(tmp_path, files)

    assert (package.limits.time_ms, package.limits.memory_bytes) == (1500, 256 << 20)
    assert list(dict.fromkeys(data(package))) == TESTS
    assert sum(case.group == "sample" for case in package.cases) == samples


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
@pytest.mark.parametrize("files", [polygon(), dmoj(), PLAIN])
def test_files_saved_on_windows_give_the_same_package(tmp_path, files, encoding):
    texts = {name: text for name, text in files.items() if isinstance(text, str) and not name.endswith(".py")}
    saved = files | {name: text.replace("\n", "\r\n").encode(encoding) for name, text in texts.items()} | {"Thumbs.db": "x"}

    clean, windows = converted(tmp_path / "a", files)[0], converted(tmp_path / "b", saved)[0]

    assert contents(windows.root) == contents(clean.root)
    assert contents(tmp_path / "b" / "sum") == contents(write_files(tmp_path / "untouched", saved))


@pytest.mark.parametrize(
    "names",
    [
        ("{}.in", "{}.ans"),
        ("sum.{}.IN", "sum.{}.OUT"),
        ("input{}.txt", "output{}.txt"),
        ("input/input{}.txt", "output/output{}.txt"),
        ("in/{}.txt", "out/{}.txt"),
        ("tests/{}", "tests/{}.a"),
        ("Test Cases/sum.in.{}", "Test Cases/sum.out.{}"),
    ],
)
def test_plain_tests_are_paired_and_ordered_by_number(tmp_path, names):
    package, notes = converted(tmp_path, pairs(*names, first=9) | {names[0].format(77): "", "Week 3.pdf": PDF, "Solutions.pdf": b"secret"})

    assert data(package) == TESTS
    assert {case.group for case in package.cases} == {"secret"}
    assert package.limits.time_ms is None
    assert contents(package.root / "statement") == {"problem.en.pdf": PDF}
    assert f"missing: {names[0].format(77)}" in notes
    assert "Solutions.pdf" in notes


@pytest.mark.parametrize(
    ("files", "points"),
    [
        (cms(), [30, 70]),
        (cms("total_value: 200") | {"gen/GEN": None}, [200]),
        (cms("score_type: GroupMin\nscore_type_parameters: [[40, '000|001'], [60, '.*']]"), [40, 60]),
        (tps(), [30, 70]),
        (dmoj(), [10, 90]),
        (pairs("s.1.{}.in", "s.1.{}.out") | {"s.2.in": "", "s.2.out": "", "init.yml": "test_cases: {case_points: [4, 6]}"}, [4, 6]),
    ],
)
def test_subtasks_keep_their_points(tmp_path, files, points):
    assert subtasks(converted(tmp_path, files)[0]) == points


def test_an_export_of_tps_is_read(tmp_path):
    task = {"code": "total", "name": "Sum", "task_type": "Batch", "time_limit": 2, "memory_limit": 1 << 29, "task_type_params": "{}"}
    files = {"problem.json": json.dumps(task), "subtasks/01-all.json": '{"score": 100, "testcases": ["1", "2", "3"]}'}

    package, _ = converted(tmp_path, files | pairs("tests/{}.in", "tests/{}.out") | {"statements/fa_IR.pdf": PDF, "graders/grader.cpp": ""})

    assert (subtasks(package), package.limits.memory_bytes, package.metadata.languages) == ([100], 1 << 29, ("cpp",))
    assert list(contents(package.root / "statement")) == ["problem.fa-IR.pdf"]


def test_nothing_of_a_secret_grader_is_shown(tmp_path):
    package, notes = converted(tmp_path, tps() | {"grader/cpp/grader.cpp": "", "public/grader.cpp": "// BEGIN SECRET", "public/sum.h": ""})

    assert list(contents(package.root / "attachments")) == ["sum.h"]
    assert not (package.root / "data" / "sample").exists()
    assert "public/grader.cpp is not offered" in notes


def test_polygon_statements_keep_their_languages_pictures_and_printed_samples(tmp_path):
    tex = r"\begin{problem}{Sum}{in}{out}{1 s}{256 MB} <<\t{a}>> $1<<2$ \includegraphics{p} \InputFile x"
    files = {
        "statements/english/problem.tex": tex + r"\Example\begin{example}\exmpfile{a}{b}\end{example}\end{problem}",
        "statements/.html/german/problem.html": '<p>$$$a$$$$$$b$$$ <IMG src="p.png">',
    }
    listed = "".join(f'<statement language="{name.split("/")[-2]}" path="{name}"/>' for name in files)
    files |= {f"statements/english/{name}": name for name in ("p.png", "tutorial.tex", "hint.png", "example.01", "example.01.a")}

    package, _ = converted(tmp_path, polygon(more=f"<statements>{listed}</statements>") | files | {"statements/.html/german/p.png": "de"})

    assert {name: text.decode() for name, text in contents(package.root / "statement").items()} == {
        "problem.en.tex": r"\problemname{Sum} «\texttt{a}» $1<<2$ \includegraphics{en-tex-1.png} \section*{Input} x",
        "problem.de.html": r'<p>\(a\)\(b\) <IMG src="de-html-1.png">',
        "en-tex-1.png": "p.png",
        "de-html-1.png": "de",
    }
    assert (package.root / "data/sample/1.in.statement").read_text() == "example.01"


def test_solutions_keep_their_languages_and_expected_verdicts(tmp_path):
    tags = {"a.py": "main", "b.py": "wrong-answer", "c.py": "time-limit-exceeded-or-accepted", "d.py": "do-not-run"}
    listed = "".join(f'<solution tag="{tag}"><source path="{name}" type="python.pypy3"/></solution>' for name, tag in tags.items())

    package, notes = converted(tmp_path, polygon(assets=f"<solutions>{listed}</solutions>") | dict.fromkeys(tags, ADD))

    assert {one.source: (one.language, one.demands[0].permitted) for one in promised_by(package)} == {
        "a.py": ("pypy3", {"AC"}),
        "b.py": ("pypy3", {"AC", "WA"}),
        "c.py": ("pypy3", {"AC", "TLE"}),
    }
    assert "d.py was left out" in notes


def test_a_problem_of_dmoj_can_bring_solutions(tmp_path):
    package, _ = converted(tmp_path, dmoj() | {"solution.py": ADD, "solutions/slow.py": ADD, "make_tests.py": ""})

    assert [one.name for one in promised_by(package)] == ["accepted/solution.py", "other/slow.py"]


def test_the_answers_of_an_output_only_task_try_its_checker(tmp_path):
    package, _ = converted(tmp_path, cms("output_only: true") | {"check/checker.py": CMS_CHECKER})

    (answers,) = promised_by(package)

    assert not answers.demands
    assert {name: path.read_bytes() for name, path in answers.files.items()} == {
        f"{case.name}.ans": case.answer.read_bytes() for case in package.cases
    }


@pytest.mark.parametrize(
    ("files", "reason"),
    [
        (polygon() | {"tests/02": None}, "Polygon package: tests/02 is missing.*full package"),
        (polygon() | {"problem.xml": "<problem>"}, "not readable XML"),
        (polygon(judging='run-count="2"'), "run-count"),
        (polygon(checker="../../outside.py") | {"../outside.py": ""}, "leads out"),
        (polygon(checker="Check.java") | {"files/Check.java": ""}, "Check.java cannot be built"),
        (polygon(checker="c.cpp") | {"files/c.cpp": '#include "testlib.h"'}, "needs testlib.h"),
        (cms("num_processes: 2") | {"check/manager.cpp": ""}, "CMS task.*num_processes"),
        (cms("score_type: GroupThreshold\nscore_type_parameters: []"), "GroupThreshold"),
        (cms() | {"gen/GEN": "#ST: 100\n1\n"}, "n_input is 3"),
        (cms() | {"task.yaml": "time_limit: 1,5"}, "time_limit must be a number"),
        (cms() | {"sol/grader.pas": ""}, "Graders must be in"),
        (tps(type="TwoSteps"), "TwoSteps"),
        ({"problem.json": "{}", "gen/data": ""}, "TPS task: It has no tests, and no gen/data"),
        (dmoj("generator: gen.cpp"), "DMOJ problem: generator"),
        (dmoj("points+: 1 + 1"), "dynamic key"),
        (dmoj("checker: linecount"), "linecount"),
        (dmoj("checker: c.py") | {"c.py": "def check(a, b, execution_time, **more): pass"}, "c.py.*execution_time"),
        (dmoj("custom_judge: g.py") | {"g.py": "from dmoj.graders.standard import StandardGrader"}, "custom_judge.*StandardGrader"),
        (dmoj("checker: c.py") | {"c.py": "def check(a, b, case, **more): pass"}, "c.py.*not supported: case"),
        (dmoj("checker: c.py") | {"c.py": "def check(a, b, **more): return more['case'], more.get('batch')"}, "supported: batch and case"),
        (dmoj_tests("test_cases: [{batched: [{1, points: 1}, {2, points: 2}]}]"), "different points"),
        (dmoj_tests("test_cases: [{batched: [{1}], dependencies: [1]}]"), "depends on batch 1"),
        (dmoj_tests("test_cases: [{batched: [{1}]}, {batched: [{2}], points: 0, dependencies: [1]}, {3}]"), "batch without points"),
        (cms("score_type: GroupMin\nscore_type_parameters: [[100, ['000', '007']]]"), "Subtask 1 lists '007'"),
        (cms("score_type: GroupMin\nscore_type_parameters: [[100, [[]]]]"), "not the name of a test"),
        (cms("score_type: GroupMin\nscore_type_parameters: [{testcases: 3}]"), "score of subtask 1 is missing"),
        (cms("score_type: GroupMul\nscore_type_parameters: [[100, 3]]") | {"check/checker.py": ""}, "GroupMul.*with a checker"),
        (tps(has_manager=True), "has_manager"),
        (tps(task_type="Batch", task_type_params=["alone"]), "must list compilation, io, evaluation"),
        (tps(task_type="Communication", task_type_params=[2, "stub", "fifo_io"]) | {"graders/manager.cpp": ""}, "num_processes is 2"),
        (dmoj() | {"t.zip": "text"}, "t.zip"),
        (PLAIN | {"1.ans": "4"}, "1.ans and 1.out"),
        (PLAIN | {"checker.py": ""}, "how to call checker.py"),
    ],
)
def test_what_cannot_be_converted_is_refused_by_name(tmp_path, files, reason):
    with pytest.raises(Invalid, match=reason):
        converted(tmp_path, files)


@pytest.mark.parametrize(
    ("files", "note"),
    [
        (dmoj_tests("test_cases: [{1}, {2}, {3}]"), "worth the sum of its tests' points, 3. DMOJ's site scales"),
        (cms("score_precision: 1") | {"gen/GEN": "1\n2\n3\n"}, "warning: CMS rounds the points to 1 decimals"),
        (cms("output_only: true"), "must send all answers of a subtask in one submission"),
    ],
)
def test_a_rule_that_differs_at_home_is_noted(tmp_path, files, note):
    assert note in converted(tmp_path, files)[1]


def test_a_checker_of_dmoj_can_use_the_word_case_otherwise(tmp_path):
    checker = "def check(a, b, **more): return all(case == {'case': 1}['case'] for case in a)"

    assert converted(tmp_path, dmoj("checker: c.py") | {"c.py": checker})[0].validators


@pytest.mark.parametrize(
    ("files", "mistakes"),
    [
        (polygon(tests='<test points="33"/><test points="33"/><test points="34"/>'), "SPLIT_SUBTASK"),
        (polygon(tests='<test points="33"/>' * 3), ""),
        (polygon(tests='<test/><test/><test points="100"/>'), ""),
        (dmoj(), ""),
        (dmoj_tests("test_cases: [{1, points: 50}, {2, points: 50}]"), "SPLIT_SUBTASK"),
        (dmoj("pretest_test_cases: [{in: t/1.in, out: t/1.out, points: 20}]"), "PRETEST_POINTS"),
        (dmoj("pretest_test_cases: [{in: t/1.in, out: t/1.out, points: 0}]"), ""),
        (dmoj_tests("test_cases: [{points: 9, batched: [{1, points: 2}]}]"), "TEST_POINTS"),
        (dmoj_tests("test_cases: [{points: 9, batched: [{1, points: 9}]}]"), ""),
        (dmoj("interactive: {files: i.cpp}") | {"i.cpp": "printf"}, "BUFFERED_INTERACTOR"),
        (dmoj("interactive: {files: i.cpp}") | {"i.cpp": "printf fflush"}, ""),
        (cms(), ""),
        (cms("output_only: true"), ""),
        (cms("output_only: true") | {"gen/GEN": None}, "JOINED_ANSWERS"),
        (cms() | {"sol/grader.java": "class grader { public static void main(String[] a) {} }"}, "JAVA_MAIN"),
        (cms() | {"sol/grader.cpp": ""}, ""),
        (cms() | {"check/manager.cpp": "fclose(out)", "sol/stub.cpp": 'fopen(argv[1], "r")'}, "MANAGER_END STUB_OUTPUT"),
        (cms() | {"check/manager.cpp": "", "sol/stub.cpp": "scanf"}, ""),
        (tps(), ""),
        (tps(type="OutputOnly"), "ANSWER_NAMES"),
        (tps(type="Communication", has_checker=True) | {"grader/manager.cpp": "", "checker/checker.cpp": ""}, "LOST_CHECKER"),
        (tps(type="Communication") | {"grader/manager.cpp": "", "checker/checker.cpp": ""}, ""),
    ],
)
def test_the_conversion_knows_what_its_first_revision_got_wrong(tmp_path, files, mistakes):
    mended = run_conversion(write_files(tmp_path / "sum", files), tmp_path / "package").mended

    assert sorted(mistake.name for mistake in mended) == mistakes.split()


def test_a_link_out_of_the_folder_is_refused(tmp_path):
    folder = write_files(tmp_path / "sum", cms() | {"../private/key": "x"})
    (folder / "att").symlink_to(tmp_path / "private")

    with pytest.raises(Invalid, match="att/key leads out"):
        convert(folder, tmp_path / "package")


def test_a_title_has_plain_spaces_and_composed_letters(tmp_path):
    package, _ = converted(tmp_path, tps(title="Zwei\u00a0Mo\u0308wen "))

    assert "name: Zwei Möwen\n" in (package.root / "problem.yaml").read_text(encoding="utf-8")


def test_texts_beside_answers_are_inputs_and_the_folder_s_namesake_is_the_statement(tmp_path):
    files = pairs("tests/case_{}.txt", "tests/case_{}.out") | {"tests/notes.txt": "soon", "sum.md": "Add."}

    convert(write_files(tmp_path / "sum", files), tmp_path / "made")

    assert data(read_package(tmp_path / "made")) == TESTS
    assert (tmp_path / "made/statement/problem.en.md").read_text() == "Add."


def test_a_comment_does_not_end_a_polygon_statement(tmp_path):
    files = polygon(more='<statements><statement language="english" path="p.tex"/></statements>')

    package, _ = converted(tmp_path, files | {"p.tex": "One\n% \\begin{example}\ntwo 5\\% three"})

    assert (package.root / "statement/problem.en.tex").read_text() == "One\n%\ntwo 5\\% three"


def test_quitp_in_a_comment_leaves_a_problem_pass_fail(tmp_path):
    files = polygon(checker="check.cpp") | {"files/check.cpp": "int main() {\n  // quitp(5);\n  /* quitp(1) */\n}"}

    assert not converted(tmp_path, files)[0].metadata.scoring


@pytest.mark.parametrize(("kind", "language"), [("cpp.g++", "cpp11"), ("cpp.ms2017", "cpp17"), ("cpp.g++14", "cpp14")])
def test_a_solution_from_polygon_gets_the_standard_of_its_compiler(tmp_path, kind, language):
    solutions = f'<solutions><solution tag="main"><source path="a.cpp" type="{kind}"/></solution></solutions>'

    package, _ = converted(tmp_path, polygon(assets=solutions) | {"a.cpp": "int main() {}"})

    assert language in (package.root / "submissions/submissions.yaml").read_text()
