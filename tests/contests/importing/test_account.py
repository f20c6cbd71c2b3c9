"""Whatever could decide a verdict is used, or is pointed out. That must hold for every format, whatever the names."""

import json
import random
import re

import pytest

from contests.importing.formats import IMPORTERS, Format, convert, format_of
from contests.importing.formats.own_packages import account_for_package
from contests.importing.formats.unit_tests.layout import LAYOUT_FILE
from contests.problems.review import _rated
from runners.agent.errors import Invalid
from runners.agent.packages.formats import KINDS, type_of
from runners.agent.rules.findings import finding_of
from tests.support.problems.foreign_problems import ADD, PDF, cms, converted, dmoj_tests, domjudge, pairs, polygon, tps, write_files
from tests.support.problems.other_systems import boca, fps, hydro, sinol, uoj
from tests.support.problems.recipes import CMS, RIME, TPS

THEMIS = '<ExamInformation Name="sum" UseStdIn="true" UseStdOut="true" TimeLimit="1" MemoryLimit="256"/>'
ICPC = {"problem.yaml": "name: Sum\nlimits: {time_limit: 1}\n"} | pairs("data/secret/{}.in", "data/secret/{}.ans")
OWN = {"config.yml": "limits: {timeMs: 1000, memoryBytes: 268435456}\ngroups: [{group: 1, points: 1}]\n"}
OWN |= {"tests/1a.in": "1 2\n", "tests/1a.out": "3\n"}
UNIT_TESTS = {
    LAYOUT_FILE: json.dumps({"tests": ["test_sum.py"], "expected": ["adding.py"], "unconfirmed": []}),
    "test_sum.py": "import adding\ndef test_sum(): assert adding.add(1, 2) == int(open('sum.txt').read())",
    "sum.txt": "3\n",
}


def yaml_key(text, key):
    return f"{text.rstrip()}\n{key}: 7\n"


def json_key(text, key):
    return json.dumps(json.loads(text) | {key: 7})


# A valid problem, one of its answers, its file of settings, and how a key is added to that.
PROBLEMS = {
    Format.NATIVE: (ICPC, "data/secret/2.ans", "problem.yaml", yaml_key),
    Format.DOMJUDGE: (domjudge(), "data/secret/small/2.ans", "problem.yaml", yaml_key),
    Format.POLYGON: (polygon(), "tests/02.a", "problem.xml", lambda text, key: text.replace("<tests>", f"<{key}>7</{key}><tests>")),
    Format.CMS: (cms(), "output/output1.txt", "task.yaml", yaml_key),
    Format.TPS: (tps(), "tests/1-01.out", "problem.json", json_key),
    Format.DMOJ: (dmoj_tests("test_cases: [{1}, {2}, {3}]"), "2.out", "init.yml", yaml_key),
    Format.HYDRO: (hydro(), "testdata/2.out", "testdata/config.yaml", yaml_key),
    Format.SINOL: (sinol(), "out/add1a.out", "config.yml", yaml_key),
    Format.BOCA: (boca() | {"compare/cpp": None}, "output/A_2", "description/problem.info", lambda text, key: f"{text}{key}=7\n"),
    Format.UOJ: (uoj(), "t2.out", "problem.conf", lambda text, key: f"{text}{key} 7\n"),
    Format.FPS: (fps(), "2.out", "fps-item.xml", lambda text, key: text.replace("</item>", f"<{key}>7</{key}></item>")),
    Format.RIME: (
        {"PROBLEM": "problem(time_limit=1)\n", "tests/TESTSET": ""} | pairs("tests/{}.in", "tests/{}.diff"),
        "tests/2.diff",
        "PROBLEM",
        lambda text, key: text.replace(")", f", {key}=7)"),
    ),
    Format.THEMIS: (
        {"Settings.cfg": THEMIS} | pairs("test0{}/sum.inp", "test0{}/sum.out"),
        "test02/sum.out",
        "Settings.cfg",
        lambda text, key: text.replace("/>", f' {key}="7"/>'),
    ),
    Format.PLAIN: (pairs("{}.in", "{}.out"), "2.out", "settings.cfg", yaml_key),
    Format.UNIT_TESTS: (UNIT_TESTS, "sum.txt", "conftest.py", lambda _, key: f"{key} = 7\n"),
}
FOLDERS = ["", "", "managers/", "lib/", "sol/", "solutions/", "gen/", "files/", "prog/", "src/", "tests/", "check/", "data/", "extra/deep/"]
GRADERS = ["grader", "Grader", "sum_grader", "stub", "implementer", "manager"]
CHECKERS = ["checker", "check", "chk", "spj", "judge", "compare", "output_validator", "interactor", "scorer"]
ENDINGS = [".cpp", ".c", ".py", ".java", ".pas", ".sh"]
MISLEADING_NAMES = ["verify", "validator", "notes", "analysis_2", "solution_tester", "build", "answer"]
CHECKER_TEXTS = {
    ".cpp": '#include "testlib.h"\nint main(int n, char **words) { registerTestlibCmd(n, words); }\n',
    ".c": 'int main(int argc, char **argv) { FILE *team = fopen(argv[2], "r"), *jury = fopen(argv[3], "r"); }\n',
    ".py": "import sys\nteam, jury = open(sys.argv[2]).read(), open(sys.argv[3]).read()\n",
}
KEYS = ["in_file", "result_file", "stack_limit", "cpu_seconds", "points_per_test", "checker_path", "grader_file", "epsilon", "zeitlimit"]


def add_program(names):
    def change(chance, *_):
        return {chance.choice(FOLDERS) + chance.choice(names) + chance.choice(ENDINGS): "int main() { return 0; }\n"}

    return change


def add_misnamed_checker(chance, *_):
    ending = chance.choice(list(CHECKER_TEXTS))
    return {chance.choice(FOLDERS) + chance.choice(MISLEADING_NAMES) + ending: CHECKER_TEXTS[ending]}


def add_answer(chance, _files, answer, *_):
    stem = re.sub(r"\.\w+$", "", answer)
    return {chance.choice([name for ending in (".res", ".ans", ".exp", ".ok", ".out") if (name := stem + ending) != answer]): "51\n"}


def add_key(chance, files, _answer, settings, with_key):
    return {settings: with_key(files.get(settings, ""), chance.choice(KEYS))}


def reading(folder, files):
    """Return the files that judge, and the warnings. Return None for a refusal."""
    given = write_files(folder / "sum", files)
    try:
        if format_of(given) is Format.NATIVE:
            package, notes = given, account_for_package(given)
        else:
            package, notes = folder / "package", list(convert(given, folder / "package"))
        of_reader = KINDS[type_of(package)].read(package, ()).notes
        notes += [_rated(finding_of(note), None).note for note in of_reader]
    except Invalid:
        return None
    # A program that is only tried as a solution, or offered to teams, judges nothing.
    judging = [path for top in ("data", "include", "output_validator") for path in package.glob(f"{top}/**/*") if path.is_file()]
    is_converted = format_of(given) in IMPORTERS
    contents = {str(path.relative_to(package)): path.read_bytes() for path in judging} if is_converted else {}
    return contents, {note for note in notes if note.startswith("warning: ")}


def test_the_property_is_tried_on_every_format(tmp_path):
    assert {format_of(write_files(tmp_path / str(at) / "sum", one[0])) for at, one in enumerate(PROBLEMS.values())} == set(Format)


@pytest.mark.parametrize("problem", [*PROBLEMS.values(), (OWN, "tests/1a.out", "config.yml", yaml_key)], ids=[*PROBLEMS, "own"])
@pytest.mark.parametrize("seeds", [range(2), pytest.param(range(2, 20), marks=pytest.mark.exhaustive)], ids=["few", "many"])
def test_nothing_that_could_decide_a_verdict_is_passed_over_in_silence(tmp_path, problem, seeds):
    files = problem[0]
    contents, warnings = reading(tmp_path / "valid", files)
    assert not [warning for warning in warnings if "as in DOMjudge" not in warning]
    silent = []
    for seed in seeds:
        chance = random.Random(seed)
        for at, change in enumerate((add_program(GRADERS), add_program(CHECKERS), add_answer, add_key, add_misnamed_checker)):
            added = change(chance, *problem)
            if reading(tmp_path / f"{seed}-{at}", files | added) == (contents, warnings):
                silent.append((seed, *added))
    assert silent == []


@pytest.mark.exhaustive
@pytest.mark.parametrize("files", [CMS, TPS, RIME], ids=["CMS", "TPS", "Rime"])
@pytest.mark.parametrize("seeds", [range(2), pytest.param(range(2, 20), marks=pytest.mark.exhaustive)], ids=["few", "many"])
def test_a_program_is_not_passed_over_beside_a_recipe_either(tmp_path, files, seeds):
    before = reading(tmp_path / "valid", files)
    silent = []
    for seed in seeds:
        chance = random.Random(seed)
        for at, change in enumerate((add_program(GRADERS), add_program(CHECKERS), add_misnamed_checker)):
            added = change(chance)
            if reading(tmp_path / f"{seed}-{at}", files | added) == before:
                silent.append((seed, *added))
    assert silent == []


@pytest.mark.parametrize(
    "added",
    [
        ["notes_checker.cpp"],
        ["tags.h"],
        ["grader.o"],
        ["lib/Grader.class"],
        ["time_limit.txt"],
        ["more/tags-1.in", "more/tags-1.out"],
    ],
    ids=lambda added: added[0],
)
def test_a_name_that_only_looks_harmless_gets_a_warning(tmp_path, added):
    _, warnings = reading(tmp_path, cms() | dict.fromkeys(added, "7 7\n"))

    assert added[0] in " ".join(warnings)


def test_a_cms_task_keeps_the_grader_and_the_attachments_in_folders_of_other_names(tmp_path):
    package, notes = converted(tmp_path, cms() | {"managers/grader.c": "int main() {}", "attachments/sum.c": "int sum();"})

    assert (package.root / "include/c/grader.c").read_text() == "int main() {}"
    assert (package.root / "attachments/sum.c").is_file()
    assert "warning" not in notes


def test_a_cms_task_keeps_its_files_and_points_under_other_keys(tmp_path):
    more = "input_file: crates.txt\noutput_file: total.txt\nscore_type: Sum\nscore_type_parameters: 10\ncategory: easy\ntoken_mode: none\n"
    files = cms(more) | {"gen/GEN": None}
    package, notes = converted(tmp_path, files | {"task.yaml": files["task.yaml"].replace("n_input: 3\n", "")})

    assert package.max_score == 30
    assert "Programs can use crates.txt and total.txt" in notes
    assert "These settings of task.yaml have no effect here: category and token_mode." in notes
    assert "warning" not in notes


def test_a_grader_that_only_teams_get_is_pointed_out(tmp_path):
    _, notes = converted(tmp_path, cms() | {"att/grader.cpp": "int main() {}"})

    assert "warning: Teams can download grader.cpp, but no grader is compiled with their programs." in notes


def test_harmless_files_are_only_a_note(tmp_path):
    more = {
        "gen.py": "",
        "validator/val.cpp": "",
        "Makefile": "",
        "doc/figure.py": "",
        "notes.txt": "",
        "2.res": "50 \r\n",
        "sum.md": "Add.",
    }
    _, notes = converted(tmp_path, pairs("{}.in", "{}.out") | more)

    assert "Not used: 2.res, Makefile, doc/, gen.py, notes.txt and validator/." in notes
    assert "warning" not in notes


def test_sources_named_like_solutions_are_tried_and_others_are_pointed_out(tmp_path):
    sources = dict.fromkeys(["sum_sol1.py", "sum.py", "old/sum.py", "src/main/java/Sum.java"], ADD) | {"helper.py": ""}
    package, notes = converted(tmp_path, pairs("{}.in", "{}.out") | sources)

    tried = sorted(path.name for path in package.root.glob("submissions/other/**/*.*"))
    assert tried == ["Sum.java", "sum.py", "sum.py", "sum_sol1.py"]
    assert "warning: These programs are not used. Check that judging does not need them: helper.py." in notes


@pytest.mark.parametrize(
    ("documents", "taken", "warns"),
    [
        ({"enunciado.html": "<p>Add.</p>", "README.md": "Hello"}, "problem.en.html", False),
        ({"README.md": "Add."}, "problem.en.md", True),
        ({"README.md": "Add.\n\n## Solution\nUse +."}, None, False),
        ({"a.md": "Add.", "b.md": "Or not."}, None, False),
        ({"editorial.pdf": PDF}, None, False),
    ],
)
@pytest.mark.parametrize("problem", [pairs("{}.in", "{}.out"), tps()], ids=["plain", "TPS"])
def test_the_only_document_is_proposed_as_the_statement(tmp_path, problem, documents, taken, warns):
    package, notes = converted(tmp_path, problem | documents)

    assert [path.name for path in package.root.glob("statement/*")] == ([taken] if taken else [])
    assert ("Check that teams may see it" in notes) is warns


@pytest.mark.parametrize(("heading", "title"), [("# Two Crates", "Two Crates"), ("# Problem statement", "sum"), ("Add.", "sum")])
def test_a_statements_heading_replaces_the_folders_name(tmp_path, heading, title):
    package, _ = converted(tmp_path, pairs("{}.in", "{}.out") | {"statement.md": f"{heading}\n\nText."})

    assert f"name: {title}\n" in (package.root / "problem.yaml").read_text()


@pytest.mark.parametrize(
    ("files", "title"),
    [
        (hydro() | {"problem.yaml": "title: 灯笼\n".encode("gbk")}, "灯笼"),
        (sinol() | {"config.yml": "title: Żółć\n".encode("cp1250")}, "Żółć"),
    ],
)
def test_a_title_is_read_in_the_code_page_of_its_formats_home(tmp_path, files, title):
    package, _ = converted(tmp_path, files)

    assert f"name: {title}\n" in (package.root / "problem.yaml").read_text()


@pytest.mark.parametrize("memory", [512, 512 << 20])
def test_the_keys_of_a_tps_export_do_not_change_the_unit_of_a_tasks_own_memory_limit(tmp_path, memory):
    package, _ = converted(tmp_path, tps(task_type="Batch", memory_limit=memory))

    assert package.limits.memory_bytes == 512 << 20


def test_the_files_that_polygon_itself_writes_get_no_warning(tmp_path):
    own = {
        "statements/english/problem-properties.json": '{"timeLimit":1500}',
        "statement-sections/english/example.01": "score 5\n",
        "stresses/001": '{"timeLimit":1000}',
        "files/CrossRun.jar": "PK",
        "files/runexe.exe": "MZ",
    }

    _, notes = converted(tmp_path, polygon() | own | {"statements/limits.json": '{"timeLimit":9}'})

    assert notes.count("warning:") == 1
    assert "what they are for: statements/limits.json." in notes


def test_the_public_inputs_of_tps_get_no_warning_before_the_tests_are_generated(tmp_path):
    settings = tps(type="OutputOnly")["problem.json"]
    public = {"public/tests/02.in": "20 30\n"}

    _, notes = converted(tmp_path, TPS | {"problem.json": settings} | public)

    assert "what they are for" not in notes
