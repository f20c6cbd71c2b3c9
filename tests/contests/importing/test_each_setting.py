"""Each setting that an importer reads has its effect on the package. No program is run here.

When you teach an importer a new setting, add a case. `outcome` names what a case can check.
"""

import json
import math
import re

import pytest

from contests.importing.formats import format_of, read_problem
from contests.importing.formats.cms_rules import PIPES
from contests.importing.formats.source import Source, Unconvertible
from contests.importing.formats.writer import write
from runners.agent.packages.icpc.package import read_package
from tests.support.problems.foreign_problems import ADD, NEAR, PDF, cms, dmoj, dmoj_tests, pairs, polygon, tps, write_files
from tests.support.problems.other_systems import boca, boca_limits, fps, hydro, hydro_subtasks, sinol, uoj

pytestmark = pytest.mark.quick

WINDOWS = "1 2\r\n3"
CLEANED, ENDED = "1 2\n3", "1 2\n3\n"
CPP = "int main() {}\n"


def outcome(folder, files):
    """Convert a problem, and return what became of it as plain values."""
    root, target = write_files(folder / "sum", files), folder / "package"
    for made in (folder / "scratch", target):
        made.mkdir()
    source = Source(root.resolve(), (folder / "scratch").resolve())
    problem = read_problem(format_of(root), source)
    write(problem, source, target)

    validator = target / "output_validator"
    settings = json.loads((validator / "assize.json").read_text()) if problem.checking else {}
    generated_code = [text for text in problem.included.get("cpp", {}).values() if isinstance(text, str)]
    return {
        "name": problem.name,
        "limits": (problem.seconds, problem.memory_mib),
        "limits of tests": [test.limits[0][1].seconds for test in problem.tests if test.limits],
        "slower languages": {family: limits.seconds for family, limits in problem.tests[0].limits if family},
        "first input": read_package(target).cases[0].input.read_bytes().decode(),
        "groups": [(len(group.tests), group.points, group.needs) for group in problem.groups],
        "group names": [group.name for group in problem.groups],
        "whole groups": [group.is_whole for group in problem.groups],
        "points": [test.points for test in problem.tests],
        "needs of tests": [test.needs for test in problem.tests],
        "samples": len(problem.samples),
        "one subtask": problem.is_one_subtask,
        "output only": problem.output_only,
        "comparison": " ".join(problem.comparison),
        "checked": bool(problem.checking),
        "validator files": {path.name for path in validator.glob("*")},
        "included": {name for included in problem.included.values() for name in included},
        "launcher": str(problem.included.get("python")),
        "streams": list(dict.fromkeys(re.findall(r"\b(?:a|input|output)\.\w+", " ".join(generated_code)))),
        "arguments": problem.arguments,
        "features": problem.features,
        "attachments": sorted(problem.attachments),
        "statements": sorted(problem.statements),
        "solutions": [(solution.path.name, solution.expected) for solution in problem.solutions],
        "promises": [solution.points or solution.solves for solution in problem.solutions],
        "notes": " ".join(source.notes),
        **settings,
    }


def check(folder, files, expected):
    """A text as `expected` is part of a refusal. Of sets, notes and the launcher, a part is enough."""
    if isinstance(expected, str):
        with pytest.raises(Unconvertible, match=expected):
            outcome(folder, files)
        return
    found = outcome(folder, files)
    for name, value in expected.items():
        if isinstance(value, set):
            assert value <= found[name], name
        elif name in ("notes", "launcher"):
            assert value in found[name], name
        else:
            assert found.get(name) == value, name


def edited(files, old, new):
    """Replace a text in the one file that has it."""
    [name] = [name for name, text in files.items() if isinstance(text, str) and old in text]
    return files | {name: files[name].replace(old, new)}


def cases(table):
    return pytest.mark.parametrize(("files", "expected"), table.values(), ids=list(table))


GROUPED = '<test sample="true"/><test group="1" points="10"/><test group="2" points="20"/>'
QUITP = {"files/check.py": "quitp(5)\n"}
GRADER = '<files><resources><file path="files/grader.cpp"><assets><asset name="solution"/></assets></file></resources></files>'
POLYGON = {
    "names and limits": (polygon(), {"name": {"en": "Sum", "de": "Größe"}, "limits": (1.5, 256), "samples": 1}),
    "short-name": (edited(edited(polygon(), "names>", "titles>"), '"sum"', '"total"'), {"name": "total"}),
    "line ends": (polygon() | {"tests/01": WINDOWS}, {"first input": CLEANED}),
    "test-count": (polygon(tests="<test/>"), {"groups": [(3, None, ())]}),
    "files": (polygon(judging='input-file="a.in" output-file="a.out"'), {"streams": ["a.in", "a.out"]}),
    "stdin": (polygon(judging='input-file="stdin" output-file="stdout"'), {"streams": []}),
    "run-count": (polygon(judging='run-count="2"'), "run-count"),
    "other testset": (edited(polygon(), "</judging>", '<testset name="pretests"/></judging>'), {"notes": "pretests was left out"}),
    "points of tests": (
        polygon(tests='<test sample="true"/><test points="10"/><test points="20"/>'),
        {"points": [0, 10, 20], "groups": [(1, None, ()), (2, None, ())]},
    ),
    "points-policy": (
        polygon(
            tests=GROUPED,
            groups='<group name="1" points-policy="complete-group" points="40"/><group name="2" points-policy="each-test"/>',
        ),
        {"groups": [(1, None, ()), (1, 40, ()), (1, None, ())]},
    ),
    "dependencies": (
        polygon(
            tests=GROUPED,
            groups='<group name="2" points-policy="complete-group"><dependencies><dependency group="1"/></dependencies></group>',
        ),
        {"groups": [(1, None, ()), (1, None, ()), (1, 20, ("1",))]},
    ),
    "percent": (polygon(judging='treat-points-from-checker-as-percent="true"') | QUITP, {"percent": True, "points": [0, 0, 0]}),
    "points from the checker": (polygon() | QUITP, {"percent": False, "points": [0, math.inf, math.inf]}),
    "interactor": (
        polygon(assets='<interactor><source path="files/talk.py"/></interactor>') | {"files/talk.py": NEAR},
        {"protocol": "testlib", "checker": ["python3", "./check.py"], "interactor": ["python3", "./talk.py"]},
    ),
    "checker's type": (edited(polygon(), 'type="testlib"', 'type="other"'), "must be a testlib program"),
    "checker in Python 2": (edited(polygon(), "<source ", '<source type="python.2" '), "must be a testlib program"),
    "resources": (
        polygon(more='<files><resources><file path="lib/own.py"/></resources></files>') | {"lib/own.py": ADD},
        {"validator files": {"own.py"}},
    ),
    "grader": (polygon(more=GRADER) | {"files/grader.cpp": CPP}, {"included": {"grader.cpp"}}),
    "materials": (
        polygon(more='<materials><material path="a.txt" publish="with-statement"/><material path="b.txt"/></materials>')
        | {"a.txt": "public", "b.txt": "secret"},
        {"attachments": ["a.txt"]},
    ),
    **{
        f"tag {tag}": (
            polygon(assets=f'<solutions><solution tag="{tag}"><source path="a.py"/></solution></solutions>') | {"a.py": ADD},
            {"solutions": [("a.py", folder)]},
        )
        for tag, folder in (
            ("main", "accepted"),
            ("wrong-answer", "wrong_answer"),
            ("presentation-error", "wrong_answer"),
            ("time-limit-exceeded", "time_limit_exceeded"),
            ("memory-limit-exceeded", "run_time_error"),
        )
    },
}


@cases(POLYGON)
def test_polygon(tmp_path, files, expected):
    check(tmp_path, files, expected)


ONE_TEST = "test_cases: [{1, points: 5}]\n"
BATCHES = "test_cases: [{points: 3, batched: [{1}]}, {points: 4, batched: [{2}, {3}], dependencies: [1]}]\n"
PYTHON_CHECKER = {"own.py": "def check(process_output, judge_output, **kwargs):\n    return True\n"}
PYTHON_GRADER = {"own.py": "class Grader:\n    def interact(self, case, interactor):\n        return True\n"}
UNLISTED = pairs("sum.{}.in", "sum.{}.out")


def bridged(more=""):
    return dmoj(f"checker: {{name: bridged, args: {{files: [own.py, own.h], {more}}}}}") | {"own.py": NEAR, "own.h": ""}


def floats(checker):
    return dmoj(f"checker: {checker}")


DMOJ = {
    "time_limit": (dmoj("time_limit: 2"), {"limits": (2, None), "features": {"line-breaks"}}),
    "line ends": (dmoj_tests(ONE_TEST) | {"1.in": WINDOWS}, {"first input": ENDED}),
    "binary_data": (dmoj_tests(f"{ONE_TEST}binary_data: true") | {"1.in": WINDOWS}, {"first input": WINDOWS}),
    "file_io": (dmoj("file_io: {input: a.in, output: a.out}"), {"streams": ["a.in", "a.out"]}),
    "dependencies": (dmoj_tests(BATCHES), {"groups": [(1, 3, ()), (2, 4, ("1",))]}),
    "default points": (dmoj_tests("test_cases: [{1}, {2, points: 5}]"), {"points": [1, 5]}),
    "inherited points": (dmoj_tests("points: 7\ntest_cases: [{1}, {2}]"), {"points": [7, 7]}),
    "pretests": (
        dmoj_tests("pretest_test_cases: [{1, points: 9}]\ntest_cases: [{2, points: 5}, {points: 4, batched: [{3}]}]"),
        {"groups": [(1, 0, ()), (1, 5, ("1",)), (1, 4, ("1",))]},
    ),
    "a test without points": (
        dmoj_tests("test_cases: [{1, points: 2}, {2, points: 0}, {3, points: 3}]"),
        {"points": [0, 2, 3], "needs of tests": [(), (), ("2",)]},
    ),
    "case_points": ({"init.yml": "test_cases: {case_points: [1, 2, 3]}"} | UNLISTED, {"points": [1, 2, 3]}),
    "unlisted in an archive": (dmoj() | {"init.yml": "archive: t.zip"}, {"points": [1, 1, 1]}),
    "identical": (floats("identical"), {"comparison": "case_sensitive space_change_sensitive"}),
    "floats": (floats("floats"), {"comparison": "case_sensitive float_tolerance 1e-6"}),
    "floatsabs": (floats("floatsabs"), {"comparison": "case_sensitive float_absolute_tolerance 1e-6"}),
    "floatsrel": (floats("floatsrel"), {"comparison": "case_sensitive float_relative_tolerance 1e-6"}),
    "precision and error_mode": (
        floats("{name: floats, args: {precision: 3, error_mode: absolute}}"),
        {"comparison": "case_sensitive float_absolute_tolerance 1e-3"},
    ),
    "bridged": (bridged(), {"protocol": "dmoj", "percent": False, "checker": ["python3", "./own.py"], "validator files": {"own.h"}}),
    **{f"bridged {kind}": (bridged(f"type: {kind}"), {"protocol": kind}) for kind in ("testlib", "coci", "cms")},
    "percentage": (bridged("treat_checker_points_as_percentage: true"), {"percent": True}),
    "args_format_string": (bridged("args_format_string: a"), "args_format_string"),
    "interactive": (dmoj("interactive: {files: own.py}") | {"own.py": NEAR}, {"interactor": ["python3", "-u", "./own.py"]}),
    "buffered": (
        dmoj("unbuffered: true\ninteractive: {files: own.py, unbuffered: false}") | {"own.py": NEAR},
        {"interactor": ["python3", "./own.py"], "notes": "must flush"},
    ),
    "Python checker": (
        dmoj("checker: own.py") | PYTHON_CHECKER,
        {"percent": True, "checker": ["python3", "./dmoj_python.py"], "passes_without_points": False},
    ),
    "checker and dependencies": (dmoj_tests(f"{BATCHES}checker: own.py") | PYTHON_CHECKER, {"passes_without_points": True}),
    "custom_judge": (dmoj("custom_judge: own.py") | PYTHON_GRADER, {"interactor": ["python3", "./dmoj_python.py"]}),
    "signature_grader": (
        dmoj("signature_grader: {entry: main.c, header: sum.h}") | {"main.c": CPP, "sum.h": ""},
        {"included": {"grader.c", "grader.cpp", "sum.h"}},
    ),
}


@cases(DMOJ)
def test_dmoj(tmp_path, files, expected):
    check(tmp_path, files, expected)


NO_LIST = {"gen/GEN": None}
MANAGER = {"check/manager.cpp": CPP, "sol/stub.cpp": CPP}
CMS = {
    "title and limits": (cms(), {"name": "Sum", "limits": (1.5, 256), "groups": [(2, 30, ()), (1, 70, ())], "streams": []}),
    "older keys": (
        cms() | {"task.yaml": "nome_breve: total\ntimeout: 2\nmemlimit: 64\nn_input: 3\n"},
        {"name": "total", "limits": (2, 64)},
    ),
    "line ends stay": (cms() | {"input/input0.txt": WINDOWS}, {"first input": WINDOWS}),
    "default files": (cms(""), {"streams": ["input.txt", "output.txt"]}),
    "infile": (cms("infile: a.in\noutfile: a.out"), {"streams": ["a.in", "a.out"]}),
    "input_file": (cms("input_file: a.in\noutput_file: a.out"), {"streams": ["a.in", "a.out"]}),
    "primary_language": (cms("primary_language: it"), {"statements": ["problem.it.pdf"]}),
    "attachments": (cms() | {"att/a.txt": "public"}, {"attachments": ["a.txt"]}),
    "total_value": (cms("total_value: 30") | NO_LIST, {"points": [10, 10, 10]}),
    "default total": (cms() | NO_LIST, {"points": [100 / 3] * 3}),
    "Sum": (cms("score_type: Sum\nscore_type_parameters: 5"), {"points": [5, 5, 5]}),
    "GroupMin": (cms("score_type: GroupMin\nscore_type_parameters: [[40, 1], [60, 2]]"), {"groups": [(1, 40, ()), (2, 60, ())]}),
    "subtasks with keys": (
        cms("score_type: GroupMin\nscore_type_parameters: [{max_score: 40, testcases: ['000', '002']}, [60, '00[012]']]"),
        {"groups": [(2, 40, ()), (3, 60, ())]},
    ),
    "Sum of subtasks": (cms("score_type: Sum\nscore_type_parameters: [[40, 1], [60, 2]]"), {"points": [40, 30, 30]}),
    "n_input": (edited(cms("total_value: 30"), "n_input: 3", "n_input: 2") | NO_LIST, {"points": [15, 15]}),
    "fifo_io": (cms("user_io: fifo_io") | MANAGER, {"arguments": (PIPES.input, PIPES.output)}),
    "headers": (cms() | {"check/checker.cpp": CPP, "check/own.h": ""}, {"validator files": {"own.h"}}),
    "score_mode max": (cms("score_mode: max"), {"one subtask": True}),
    "score_mode max_subtask": (cms("score_mode: max_subtask"), {"one subtask": False}),
    "score_precision": (cms("score_precision: 0") | NO_LIST, {"notes": "round"}),
    "output_only": (
        cms("output_only: true") | NO_LIST,
        {"output only": True, "attachments": ["input_000.txt", "input_001.txt", "input_002.txt"], "groups": [(1, 100 / 3, ())] * 3},
    ),
    "checker": (cms() | {"check/checker.py": NEAR}, {"protocol": "cms", "checker": ["python3", "./checker.py"]}),
    "grader": (cms() | {"sol/grader.py": "import total\n", "sol/total.py": ADD}, {"launcher": "total", "features": {"eval-macro"}}),
    "std_io": (cms("user_io: std_io") | MANAGER, {"arguments": ("/dev/stdin", "/dev/stdout"), "included": {"stub.cpp"}}),
    "num_processes": (cms("num_processes: 2") | MANAGER, "num_processes"),
}


@cases(CMS)
def test_cms(tmp_path, files, expected):
    check(tmp_path, files, expected)


CHECKER = {"checker/checker.py": NEAR}
GRADERS = {"grader/cpp/grader.cpp": CPP, "grader/cpp/own.cpp": CPP}
SOLUTIONS = {"a.py": {"verdict": "correct", "except": {"full": "time_limit"}}, "b.py": {"verdict": "model_solution"}}
TPS = {
    "title and limits": (tps(), {"name": "Sum", "limits": (1.5, 256), "samples": 1, "features": {"eval-macro"}}),
    "name": (tps(title=""), {"name": "total", "groups": [(1, 0, ()), (1, 30, ()), (2, 70, ())]}),
    "memory in bytes": (tps(task_type="Batch", memory_limit=64 << 20), {"limits": (1.5, 64)}),
    "checker": (tps() | CHECKER, {"protocol": "cms"}),
    "checker in C++": (tps() | {"checker/checker.cpp": CPP}, {"checker": ["./checker.bin"]}),
    "score_precision": (edited(tps(score_precision=0), '"score": 30', '"score": 30.5'), {"notes": "round"}),
    "exported manager": (
        tps(task_type="Communication", user_io="fifo_io") | {"graders/manager.cpp": CPP, "graders/stub.cpp": CPP},
        {"arguments": (PIPES.input, PIPES.output)},
    ),
    "has_checker": (tps(has_checker=False) | CHECKER, {"checked": False}),
    "ignore_checker": (tps(ignore_checker=True) | CHECKER, {"checked": False}),
    "grader_name": (tps(grader_name="own") | GRADERS, {"included": {"grader.cpp", "own.cpp"}}),
    "has_grader": (tps(has_grader=False) | GRADERS, {"notes": "grader/ is not used"}),
    "has_manager": (tps(has_manager=True), "has_manager"),
    "task_type_params": (
        tps(task_type="Batch", task_type_params=["alone", ["a.in", "a.out"], "diff"]) | CHECKER | GRADERS,
        {"streams": ["a.in", "a.out"], "checked": False, "notes": "grader/ is not used"},
    ),
    "OutputOnly": (
        tps(type="OutputOnly"),
        {"output only": True, "attachments": ["tests/0-01.in", "tests/1-01.in", "tests/2-01.in"]},
    ),
    "Communication": (
        tps(type="Communication", user_io="std_io") | {"grader/manager.cpp": CPP},
        {"interactor": ["./interactor.bin"], "arguments": ("/dev/stdin", "/dev/stdout")},
    ),
    "num_processes": (tps(type="Communication", num_processes=2) | {"grader/manager.cpp": CPP}, "num_processes"),
    "score_mode": (tps(score_mode="max"), {"one subtask": True}),
    "checking script": (
        tps() | CHECKER | {"scripts/templates/check_test.sh": 'checker "$input" "$sol_stdout" "$judge_answer"\n'},
        {"order": ["input", "output", "answer"]},
    ),
    "solutions": (
        tps() | {"solutions.json": json.dumps(SOLUTIONS), "solution/a.py": ADD, "solution/b.py": ADD},
        {"solutions": [("a.py", "time_limit_exceeded"), ("b.py", "accepted")], "promises": [("samples", "small"), ()]},
    ),
    "public files": (tps() | {"public/a.txt": "public"}, {"attachments": ["a.txt"]}),
}


@cases(TPS)
def test_tps(tmp_path, files, expected):
    check(tmp_path, files, expected)


OWN = {"testdata/own.py": NEAR, "testdata/own.h": ""}
HYDRO = {
    "title and limits": (hydro(), {"name": "Sum", "limits": (1.5, 256), "points": [33, 33, 34]}),
    "units": (hydro("time: 2s\nmemory: 1g"), {"limits": (2, 1024)}),
    "bare numbers": (hydro("type: default\ntime: 500\nmemory: 65536k"), {"limits": (0.5, 64)}),
    "line ends": (hydro() | {"testdata/1.in": WINDOWS}, {"first input": CLEANED}),
    "strict": (hydro("checker_type: strict"), {"comparison": "case_sensitive", "features": {"exact-lines"}}),
    "filename": (hydro("time: 1s\nfilename: a"), {"streams": ["a.in", "a.out"]}),
    "subtasks": (hydro_subtasks(second="if: [1],"), {"groups": [(2, 30, ()), (1, 70, ("1",))]}),
    "type sum": (
        hydro_subtasks("type: sum,", "type: sum, if: [1],"),
        {"points": [15, 15, 70], "groups": [(2, None, ()), (1, None, ("1",))]},
    ),
    "limits of a subtask": (hydro_subtasks("time: 3s,", more="time: 2s\n"), {"limits of tests": [3, 3, 2], "limits": (3, 256)}),
    "cases": (hydro("cases: [{input: 1.in, output: 1.out, score: 10}, {input: 2.in, output: 2.out}]"), {"points": [10, 90]}),
    "ids": (edited(hydro_subtasks(second="if: [1],"), "id: 2", "id: 7"), {"group names": ["1", "7"]}),
    "score of a test": (edited(hydro_subtasks(), "3.out}", "3.out, score: 20}"), {"groups": [(2, 30, ()), (1, 20, ())]}),
    "std": (hydro() | {"std/a.py": ADD}, {"solutions": [("a.py", "accepted")]}),
    "time_limit_rate": (hydro("time: 1s\ntime_limit_rate: {py.py3: 3}"), {"slower languages": {"python": 3}}),
    "memory_limit_rate": (hydro("time: 1s\nmemory_limit_rate: {java: 2}"), {"slower languages": {"java": 1}}),
    "multi_pass": (
        hydro("time: 1s\nmulti_pass: 2"),
        "multi_pass",
    ),
    "checker without its type": (hydro("time: 1s\nchecker: own.py") | OWN, {"checked": False}),
    **{
        f"checker_type {kind}": (
            hydro(f"checker_type: {kind}\nchecker: {{file: own.py}}") | OWN,
            {"protocol": protocol, "rounding": "down"},
        )
        for kind, protocol in [("testlib", "hydro"), *((name, name) for name in ("hustoj", "qduoj", "lemon", "syzoj", "kattis"))]
    },
    "judge_extra_files": (
        hydro("checker_type: lemon\nchecker: own.py\njudge_extra_files: [table.csv]") | OWN | {"testdata/table.csv": "1"},
        {"validator files": {"table.csv", "own.h"}},
    ),
    "interactive": (hydro("type: interactive\ninteractor: own.py") | OWN, {"protocol": "hydro", "interactor": ["python3", "./own.py"]}),
    "user_extra_files": (hydro("user_extra_files: [own.h]") | {"testdata/own.h": ""}, {"included": {"own.h"}}),
}


@cases(HYDRO)
def test_hydro(tmp_path, files, expected):
    check(tmp_path, files, expected)


TWO_SUBTASKS = "use_builtin_checker wcmp\nn_subtasks 2\nsubtask_end_1 1\nsubtask_end_2 3\nsubtask_score_1 30\nsubtask_score_2 70\n"
WORDS = "use_builtin_checker wcmp\n"
UOJ = {
    "limits": (
        uoj(),
        {"limits": (1.5, 256), "groups": [(3, None, ()), (1, 1, ("1",))], "whole groups": [False, True]},
    ),
    "line ends": (uoj() | {"t1.in": WINDOWS}, {"first input": CLEANED}),
    "dont_use_formatter": (uoj(f"{WORDS}dont_use_formatter on") | {"t1.in": WINDOWS}, {"first input": WINDOWS}),
    "point_score": (uoj(f"{WORDS}point_score 10\npoint_score_3 80"), {"points": [10, 10, 80]}),
    "subtasks": (uoj(TWO_SUBTASKS), {"groups": [(1, 30, ()), (2, 70, ())], "whole groups": [True, True]}),
    "dependence": (uoj(f"{TWO_SUBTASKS}subtask_dependence_2 1"), {"groups": [(1, 30, ()), (2, 70, ("1",))]}),
    "strict": (uoj(f"{TWO_SUBTASKS}subtask_dependence_2 strict"), {"groups": [(1, 30, ()), (2, 70, ("1",))]}),
    "many": (uoj(f"{TWO_SUBTASKS}subtask_dependence_2 many\nsubtask_dependence_2_1 1"), {"groups": [(1, 30, ()), (2, 70, ("1",))]}),
    "min": (
        uoj(f"{TWO_SUBTASKS}subtask_type_2 min\nsubtask_dependence_2 1"),
        {"groups": [(1, 30, ()), (3, 70, ())], "whole groups": [True, False]},
    ),
    "own limits": (uoj(f"{TWO_SUBTASKS}subtask_time_limit_2 2\ntest_time_limit_3 3"), {"limits of tests": [1.5, 2, 3]}),
    "extra tests": (
        uoj(f"{TWO_SUBTASKS}n_ex_tests 3\nn_sample_tests 1") | pairs("ex_t{}.in", "ex_t{}.out"),
        {"samples": 1, "groups": [(1, 30, ()), (2, 70, ()), (2, 0, ("1", "2"))], "whole groups": [True] * 3},
    ),
    "submit_answer": (uoj(f"{WORDS}submit_answer on") | {"download/a.txt": "public"}, {"output only": True, "attachments": ["a.txt"]}),
    "token": (uoj("token secret") | {"chk.py": NEAR, "own.h": ""}, {"token": "secret", "rounding": "down", "validator files": {"own.h"}}),
    "interaction_mode": (
        uoj("interaction_mode on") | {"interactor.py": NEAR},
        {"protocol": "uoj", "rounding": "down", "interactor": ["python3", "./interactor.py"]},
    ),
    "with_implementer": (uoj(f"{WORDS}with_implementer on") | {"require/implementer.cpp": CPP}, {"included": {"implementer.cpp"}}),
}


@cases(UOJ)
def test_uoj(tmp_path, files, expected):
    check(tmp_path, files, expected)


SINOL = {
    "title and limits": (sinol(), {"name": "Sum", "limits": (1.5, 256), "samples": 1, "groups": [(1, 0, ()), (1, 30, ()), (1, 70, ())]}),
    "title_en": (sinol("title_en: Total"), {"name": {"en": "Total", "pl": "Sum"}, "statements": ["problem.en.pdf"]}),
    "line ends": (sinol() | {"in/add0.in": WINDOWS}, {"first input": CLEANED}),
    "sinol_total_score": (
        sinol("sinol_total_score: 9"),
        {"groups": [(1, 0, ()), (1, 4, ()), (1, 5, ())]},
    ),
    "subtask_dependencies": (sinol("subtask_dependencies: {2: [1]}"), {"groups": [(1, 0, ()), (1, 50, ()), (2, 50, ())]}),
    "icpc": (sinol("sinol_contest_type: icpc"), {"groups": [(3, None, ())]}),
    "oi": (sinol("sinol_contest_type: oi"), {"notes": "over half the time limit"}),
    "time_limits": (sinol("time_limits: {1: 2000, 2a: 3000}"), {"limits of tests": [1.5, 2, 3]}),
    "override_limits": (sinol("override_limits: {py: {time_limit: 4000}}"), {"slower languages": {"python": 4}}),
    "checker": (
        sinol() | {"prog/addchk.py": NEAR, "prog/own.h": ""},
        {"protocol": "sinol", "rounding": "up", "validator files": {"own.h"}},
    ),
    "interactor": (sinol() | {"prog/addsoc.py": NEAR}, {"interactor": ["python3", "./addsoc.py"], "rounding": "up", "arguments": ("0",)}),
    "num_processes": (sinol("num_processes: 2") | {"prog/addsoc.py": NEAR}, "num_processes"),
    "libraries": (
        sinol("extra_compilation_files: [lib.h]\nextra_compilation_args: {cpp: lib.cpp}\nextra_execution_files: {py: [lib.py]}")
        | {"prog/lib.h": "", "prog/lib.cpp": CPP, "prog/lib.py": ADD},
        {"included": {"lib.h", "lib.cpp", "lib.py"}},
    ),
    "expected scores": (
        sinol("sinol_expected_scores: {add.py: {points: 100}, adds.py: {points: 50}}") | {"prog/add.py": ADD, "prog/adds.py": ADD},
        {"solutions": [("add.py", "accepted"), ("adds.py", "other")], "promises": [100, 50]},
    ),
    "attachments": (sinol() | {"dlazaw/a.txt": "public"}, {"attachments": ["a.txt"]}),
}


@cases(SINOL)
def test_sinol(tmp_path, files, expected):
    check(tmp_path, files, expected)


def themis(settings="", tests=""):
    described = f'<ExamInformation TimeLimit="2" MemoryLimit="64" {settings}>{tests}</ExamInformation>'
    return {"Settings.cfg": described} | pairs("test{}/sum.inp", "test{}/sum.out")


OTHERS = {
    "FPS: title and limits": (fps(), {"name": "Sum", "limits": (1.5, 256), "groups": [(3, None, ())]}),
    "FPS: units": (edited(edited(fps(), ' unit="ms">1500', ">2"), '"mb">256', '"kb">65536'), {"limits": (2, 64)}),
    "FPS: line ends": (edited(fps(), "1 2\n", "1 2&#13;\n3"), {"first input": CLEANED}),
    "FPS: points": (fps(names=("a.1[5]", "a.2[7]", "b")), {"groups": [(2, 12, ()), (1, 10, ())]}),
    "FPS: sample": (fps("<sample_input>1 2</sample_input><sample_output>3</sample_output>"), {"samples": 1}),
    "FPS: spj": (fps(f'<spj language="Python">{ADD}</spj>'), {"protocol": "hustoj", "rejects_by_failing": True}),
    "FPS: interactor": (fps(f"<interactor>{CPP}</interactor>"), {"interactor": ["./interactor.bin"], "rejects_by_failing": True}),
    "FPS: solutions": (
        fps(f'<solution language="C++">{CPP}</solution><solution language="Python">{ADD}</solution>'),
        {"solutions": [("solution1.cpp", "accepted"), ("solution2.py", "other")]},
    ),
    "BOCA: title and limits": (boca(), {"name": "Sum", "limits": (1.5, 256), "statements": ["problem.en.pdf"], "protocol": "boca"}),
    "BOCA: basename": (boca() | {"description/problem.info": "basename=A\n"}, {"name": "A"}),
    "BOCA: languages": (boca() | {"limits/py3": boca_limits(6, 1)}, {"slower languages": {"cpp": 1.5, "python": 6}}),
    "BOCA: line ends": (boca() | {"input/A_1": WINDOWS}, {"first input": CLEANED}),
    "BOCA: other description": (
        boca() | {"description/problem.info": "basename=A\ndescfile=A.zip\n", "description/A.zip": PDF},
        {"attachments": ["A.zip"]},
    ),
    "Themis: limits": (themis(), {"limits": (2, 64), "comparison": "", "points": [1, 1, 1], "features": {"line-breaks"}}),
    "Themis: line ends": (themis() | {"test1/sum.inp": WINDOWS}, {"first input": CLEANED}),
    "Themis: marks": (themis('Mark="2"', '<TestCase Name="test2" Mark="5"/><TestCase Name="test3" Mark="-1"/>'), {"points": [2, 5, 2]}),
    "Themis: files": (themis('InputFile="a.inp" OutputFile="a.out" UseStdOut="true"'), {"streams": ["a.inp", "a.INP"]}),
    "Themis: words with case": (themis('EvaluatorName="C4WordsCase.dll"'), {"comparison": "case_sensitive"}),
    "Themis: binary": (themis('EvaluatorName="C5Binary.dll"'), {"comparison": "case_sensitive space_change_sensitive"}),
}


@cases(OTHERS)
def test_fps_boca_and_themis(tmp_path, files, expected):
    check(tmp_path, files, expected)
