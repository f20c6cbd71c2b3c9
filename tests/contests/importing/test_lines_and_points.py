"""A converted problem compares lines and counts points as its own system does, or it has a warning."""

from contextlib import closing

import pytest

from contests.importing.formats import convert, run_conversion
from contests.problems.mistakes import NEW_QUESTIONS
from runners.agent.engines.icpc.compare import compare_lines, validate
from runners.agent.packages.icpc.package import default_flags, read_package
from runners.agent.rules.findings import finding_of
from runners.agent.sandbox.memfd import Blob
from tests.support.problems.converted_problems import cell, result
from tests.support.problems.dropping import problem
from tests.support.problems.foreign_problems import ADD, cms, converted, dmoj, dmoj_tests, pairs, polygon, tps, write_files
from tests.support.problems.other_systems import boca, fps, hydro, sinol, uoj
from tests.support.problems.repositories import themis
from tests.support.runner.judging import CMS_CHECKER

pytestmark = pytest.mark.quick

STREAMS = 'infile: ""\noutfile: ""\n'
STRICT = "checker_type: strict"
GRID = "1 2\n3 4\n"
OUTPUTS = {
    "same": GRID,
    "one line": "1 2 3 4\n",
    "other break": "1\n2 3 4\n",
    "line ends": "1 2 \r\n3 4 \r\n\n",
    "no last break": "1 2\n3 4",
    "blank line": "1 2\n\n3 4\n",
    "blank first line": "\n1 2\n3 4\n",
    "two spaces": "1  2\n3 4\n",
    "indented": " 1 2\n3 4\n",
}
ENDS = {"same", "line ends", "no last break"}
BLANKS = {"blank line", "blank first line"}
SPACES = {"two spaces", "indented"}
RIME = {"PROBLEM": "problem(time_limit=2)", "tests/TESTSET": ""} | pairs("tests/{}.in", "tests/{}.diff")


def warnings_of(tmp_path, files):
    notes = convert(write_files(tmp_path / "sum", files), tmp_path / "package")
    return {finding.kind for finding in map(finding_of, notes) if finding.gravity == "warning"}


@pytest.mark.parametrize(
    ("files", "accepted"),
    [
        pytest.param(cms(), ENDS | SPACES, id="CMS"),
        pytest.param(tps(has_checker=False), ENDS | SPACES, id="TPS"),
        pytest.param(themis("sum"), ENDS | SPACES, id="Themis"),
        pytest.param(sinol(), ENDS | SPACES, id="Sinol"),
        pytest.param(uoj("use_builtin_checker lcmp\n"), ENDS | SPACES, id="lcmp"),
        pytest.param(dmoj(), ENDS | SPACES | BLANKS, id="DMOJ"),
        pytest.param(dmoj("checker: floats"), ENDS | SPACES | BLANKS, id="DMOJ's floats"),
        pytest.param(hydro(), ENDS, id="Hydro"),
        pytest.param(hydro(STRICT), {"same", "no last break"}, id="Hydro's strict"),
        pytest.param(fps(), ENDS | {"one line", "other break"}, id="HUSTOJ"),
        pytest.param(uoj("use_builtin_checker fcmp\n"), {"same", "no last break"}, id="fcmp"),
        pytest.param(RIME, {"same"}, id="Rime"),
        pytest.param(uoj(), set(OUTPUTS), id="ncmp"),
    ],
)
def test_a_grid_is_compared_as_at_home(tmp_path, runner, files, accepted):
    package, _ = converted(tmp_path, files)
    for case in package.cases:
        case.answer.unlink()
        case.answer.write_text(GRID)

    verdicts = {name: runner.judge(package, f"print({text!r}, end='')").verdict for name, text in OUTPUTS.items()}

    assert verdicts == {name: "Accepted" if name in accepted else "Wrong answer" for name in OUTPUTS}


HUSTOJ = [
    ("1 2\n3 4\n", "1 2 3 4\n", True),
    ("1 2 3\n", "1\n2\n3\n", True),
    ("1 2\n", "1\t2\n", True),
    ("1\n2\n", "1  \r\n2 \n\n", True),
    ("1 \n2\n", "1\n2", True),
    ("1\n2\n", "1   2\n", True),
    ("1 2\n", "1  2\n", False),
    ("1 2\n", "1 \n2\n", False),
    ("1 2\n", " 1 2\n", False),
    ("1\n 2\n", "1\n2\n", False),
    ("1\n\n2\n", "1\n2\n", False),
    ("1 2\n", "12\n", False),
]
HYDRO = [
    ("1\n2\n", "1 \t\r\n2\n\n\n", True),
    ("1\n\n2\n", "1\n \n2", True),
    ("1\n\n2\n", "1\n2\n", False),
    ("1\n2\n", "1\n\n2\n", False),
    ("1 2\n", "1\t2\n", False),
]
HYDRO_STRICT = [
    ("3\n", "3", True),
    ("3\n", "3\r\n", True),
    ("3", "3\n", True),
    ("1 \n\n2\n", "1 \r\n\r\n2\r\n", True),
    ("", "", True),
    ("3\n", "3 \n", False),
    ("3\n", "3\n\n", False),
    ("3\n\n", "3\n", False),
    ("3\n", " 3\n", False),
    ("1\n2\n", "1 \n2\n", False),
]


def is_accepted(package, answer, output):
    with closing(Blob.of(output.encode())) as said, closing(Blob.of(answer.encode())) as wanted:
        difference = validate(said, wanted, default_flags(package.cases[0]))
        return not (difference or compare_lines(said, wanted, package.declared.features))


@pytest.mark.parametrize(
    ("files", "examples"),
    [(fps(), HUSTOJ), (hydro(), HYDRO), (hydro(STRICT), HYDRO_STRICT)],
    ids=["HUSTOJ", "Hydro", "Hydro's strict"],
)
def test_whitespace_counts_as_at_home(tmp_path, files, examples):
    """Each example has an answer, an output, and whether the system itself accepts that output."""
    package, _ = converted(tmp_path, files)

    assert [(answer, output, is_accepted(package, answer, output)) for answer, output, _ in examples] == examples


def test_bocas_own_script_compares(tmp_path, runner):
    package, notes = converted(tmp_path, boca())

    assert "warning" not in notes
    assert runner.judge(package, ADD).verdict == "Accepted"
    assert runner.judge(package, f"print(end=' ')\n{ADD}").verdict == "Wrong answer"


@pytest.mark.parametrize(("mode", "points"), [("score_mode: max", 70), ("score_mode: max_subtask", 100), ("", 100)])
def test_the_score_mode_decides_whether_submissions_add_up(tmp_path, runner, mode, points):
    package, _ = converted(tmp_path, cms(STREAMS + mode))
    programs = [f"total = sum(map(int, input().split()))\nprint(total if total {side} 100 else 0)" for side in "<>"]

    assert cell(package, [runner.judge(package, program) for program in programs]) == points


@pytest.mark.parametrize("samples", [0, 1])
def test_a_failed_extra_test_costs_three_points(tmp_path, runner, samples):
    files = uoj(f"use_builtin_checker ncmp\nn_ex_tests 1\nn_sample_tests {samples}\n") | {"ex_t1.in": "-1 -1\n", "ex_t1.out": "-2\n"}
    package, _ = converted(tmp_path, files)
    without_signs = runner.judge(package, "print(abs(sum(map(int, input().split()))))")

    assert result(without_signs) == "Partial, 97 of 100"
    assert cell(package, [without_signs]) == 97
    assert result(runner.judge(package, ADD)) == "Accepted, 100 of 100"


PARTS = {"files/check.py": "# quitp(1)"}
GROUPED = '<test group="1" points="{}"/><test group="2" points="5"/><test group="2" points="5"/>'
NEEDS = '<group name="2"><dependencies><dependency group="1"/></dependencies></group>'
BATCH = "checker: c.py\ntest_cases: [{points: 100, batched: [{1}, {2}, {3}]}]"
CHECK = "from dmoj.result import CheckerResult\ndef check(a, b, point_value, **kwargs):\n    return CheckerResult(a == b, {})"
INGEN = {"prog/addingen.cpp": "int main() {}"}


@pytest.mark.parametrize(
    ("files", "kinds"),
    [
        (cms(), set()),
        (cms(STREAMS + "score_mode: max_tokened_last"), {"last submission"}),
        (cms(STREAMS + "score_precision: 0"), set()),
        (cms(STREAMS + "score_precision: 0") | {"check/checker.py": CMS_CHECKER}, {"rounded points"}),
        (cms(STREAMS + "score_precision: 2") | {"check/checker.py": CMS_CHECKER}, set()),
        (sinol("sinol_contest_type: oi\n"), {"points by time"}),
        (sinol() | INGEN, {"ungenerated tests"}),
        (sinol() | INGEN | {"in/add2a.in": "1 2" + " " * 5000, "out/add2a.out": "3"}, set()),
        (polygon(tests=GROUPED.format(5), groups=NEEDS) | PARTS, {"partial pass"}),
        (polygon(tests=GROUPED.format(0), groups=NEEDS) | PARTS, set()),
        (dmoj_tests(BATCH) | {"c.py": CHECK.format("point_value / 2")}, {"rejected with points"}),
        (dmoj_tests(BATCH) | {"c.py": CHECK.format("point_value if a == b else 0")}, set()),
        (dmoj("signature_grader: {entry: e.c, header: h.h}") | {"e.c": "", "h.h": ""}, {"signature grader"}),
        (dmoj("unbuffered: true"), set()),
    ],
)
def test_a_difference_that_can_change_points_is_a_warning(tmp_path, files, kinds):
    assert warnings_of(tmp_path, files) == kinds
    assert kinds <= NEW_QUESTIONS


@pytest.mark.parametrize(
    ("settings", "limits", "kinds"),
    [
        ("time: 5s\n", (5000, 2048), set()),
        ("# Limits\r\ntime: 500ms\r\nmemory: 64m\r\n", (500, 64), set()),
        ("time: 5\n", (None, 2048), {"foreign settings"}),
        ("time: 5s\neps: 0.1\n", (None, 2048), {"foreign settings"}),
    ],
)
def test_a_plain_folder_takes_limits_only_from_settings_that_are_clear(tmp_path, settings, limits, kinds):
    assert warnings_of(tmp_path, pairs("{}.in", "{}.out") | {"config.yaml": settings}) == kinds

    own = read_package(tmp_path / "package").limits
    assert (own.time_ms, own.memory_bytes >> 20) == limits


@pytest.mark.parametrize(
    ("more", "kinds"),
    [
        ({"output_validators/check/check.py": "raise SystemExit(42)"}, ["unused checker"]),
        ({"output_validators/README.md": "None is needed."}, []),
    ],
)
def test_a_validator_that_the_settings_leave_out_is_a_warning(tmp_path, more, kinds):
    package = read_package(write_files(tmp_path, problem("Sum") | more))

    assert [one.kind for one in map(finding_of, package.notes) if one.gravity == "warning"] == kinds


@pytest.mark.parametrize(("answer", "mistakes"), [(GRID, {"LINES_IGNORED"}), ("3\n", set())])
def test_lines_never_mattered_for_answers_of_one_word(tmp_path, answer, mistakes):
    folder = write_files(tmp_path / "sum", cms() | {"output/output0.txt": answer})

    assert {mistake.name for mistake in run_conversion(folder, tmp_path / "package").mended} == mistakes
