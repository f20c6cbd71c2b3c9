"""A converted checker fails as it does in its own system, and a trial shows one that accepts everything."""

import pytest

from runners.agent.engines.table import ENGINES
from runners.agent.errors import InfrastructureFailure, Invalid
from runners.agent.packages import icpc, standard_io
from runners.agent.packages.standard_io.package import read_package
from tests.support.problems.converted_problems import result
from tests.support.problems.foreign_problems import ADD, NEAR, SMALL_ONLY, cms, converted, polygon, write_files
from tests.support.problems.other_systems import boca, fps, hydro, uoj

pytestmark = pytest.mark.sandbox

EQUAL = "import os, sys\nif open(sys.argv[2]).read() != open(sys.argv[3]).read():\n    {}\nprint('ok', file=sys.stderr)\n"
ASSERTS, ABORTS = EQUAL.format("assert False"), EQUAL.format("os.abort()")
SAYS_FAIL = EQUAL.format("print('FAIL differs', file=sys.stderr); sys.exit(3)")


def with_hydro_checker(kind, text):
    return hydro(f"checker_type: {kind}\nchecker: chk.py") | {"testdata/chk.py": text}


def with_fps_checker(text):
    return fps(f'<spj language="Python"><![CDATA[{text}]]></spj>')


@pytest.mark.parametrize(
    ("files", "points"),
    [
        (with_fps_checker(ABORTS), 0),
        (with_hydro_checker("hustoj", ASSERTS), 66),
        (with_hydro_checker("testlib", SAYS_FAIL), 66),
        (uoj("") | {"chk.py": SAYS_FAIL}, 66),
    ],
    ids=["FPS", "hustoj", "Hydro's testlib", "UOJ"],
)
def test_a_failure_is_a_rejection_where_the_own_system_says_so(runner, tmp_path, files, points):
    package, _ = converted(tmp_path, files)
    judgement = runner.judge(package, SMALL_ONLY)

    assert (judgement.score, str(next(test.verdict for test in judgement.tests if test.failed))) == (points, "Wrong answer")
    assert result(runner.judge(package, ADD)).startswith("Accepted")


@pytest.mark.parametrize("files", [polygon() | {"files/check.py": SAYS_FAIL}, cms() | {"check/checker.py": "assert False"}])
def test_elsewhere_a_failure_gives_no_verdict(runner, tmp_path, files):
    with pytest.raises(InfrastructureFailure):
        runner.judge(converted(tmp_path, files)[0], SMALL_ONLY)


@pytest.mark.exhaustive
def test_an_array_of_three_is_not_a_third_argument(runner, tmp_path):
    checker = (
        "import sys\nn = [0] * 4\nn[3] = sum(map(int, open(sys.argv[1]).read().split()))\nassert n[3] == int(open(sys.argv[2]).read())"
    )
    package, _ = converted(tmp_path, with_fps_checker(checker))

    assert [runner.judge(package, source).score for source in (ADD, "print('no idea')")] == [1, 0]


@pytest.mark.exhaustive
def test_a_boca_script_that_is_more_lenient_than_diff_is_run(runner, tmp_path):
    script = '#!/bin/bash\ndiff -q -i "$1" "$2" >/dev/null\nif [ "$?" == "0" ]; then\n  exit 4\nfi\nexit 6\n'
    package, _ = converted(tmp_path, boca() | {"compare/cpp": script} | {f"output/A_{at}": "Yes\n" for at in (1, 2, 3)})

    assert [runner.judge(package, f"print('{word}')").score for word in ("YES", "No")] == [1, 0]


@pytest.mark.exhaustive
def test_a_boca_link_is_refused(tmp_path):
    with pytest.raises(Invalid, match=r"input/big\.link names a file on BOCA's judging machine"):
        converted(tmp_path, boca() | {"input/big.link": "/data/big.in", "output/big.link": "/data/big.out"})


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("checker", "found"),
    [
        (NEAR, (True, True, False)),
        ("", (True, False, False)),
        ("raise SystemExit(1)", (False, True, False)),
        (ASSERTS, (True, False, True)),
    ],
    ids=["right", "accepts all", "rejects all", "crashes"],
)
@pytest.mark.parametrize("problem_type", [icpc.TYPE, standard_io.TYPE])
def test_a_checker_gets_the_answers_themselves_and_garbled_ones(runner, tmp_path, problem_type, checker, found):
    if problem_type == icpc.TYPE:
        package, _ = converted(tmp_path, polygon() | {"files/check.py": checker})
    else:
        config = "limits: {timeMs: 1000, memoryBytes: 268435456}\ngroups: [{group: 1, points: 1}]\n"
        config += "checker: {source: checker/check.py, language: python3}"
        files = {"config.yml": config, "checker/check.py": checker, "tests/1a.in": "1 2\n", "tests/1a.out": "3\n"}
        package = read_package(write_files(tmp_path, files))

    findings = ENGINES[problem_type](runner.executor).try_checker(package, {})
    runner.box.discard_prepared()

    assert (findings.accepts_answers, findings.rejects_garbled, bool(findings.failure)) == found
