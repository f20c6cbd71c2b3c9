"""What a package tells a team about its tests, and the trial of a validator that gives points."""

import json

import pytest

from runners.agent.engines.icpc.engine import IcpcEngine
from runners.agent.packages.icpc.package import read_package
from runners.agent.programs.executor import Executor
from tests.runners.agent.icpc import new, scoring, written
from tests.support.runner.judging import never

TELLS = """import sys
output = input()
open(sys.argv[3] + "teammessage.txt", "w").write(f"You said\\n{output}\\n")
open(sys.argv[3] + "judgemessage.txt", "w").write("for the jury")
sys.exit(43 if output == "10" else 42)
"""
SCORES = """import sys
output, answer = sys.stdin.read().strip(), open(sys.argv[2]).read().strip()
open(sys.argv[3] + "score.txt", "w").write(str(%s))
sys.exit(42 if output in ("3", answer) else 43)
"""


@pytest.mark.parametrize(("features", "names"), [("[]", [None] * 3), ("[test-names]", ["1", "1", "2"])])
def test_samples_and_the_first_failure_have_their_messages_and_names_only_if_asked(unsafe_jobs, features, names):
    package = new() | {"output_validator/check.py": TELLS, "assize.yaml": f"features: {features}"}

    assert unsafe_jobs.verdict(package, "print(sum(map(int, input().split())))") == "Wrong answer"

    details = unsafe_jobs.finished.attachments["details"].decode()
    rows = json.loads(details)["tests"]
    assert [row.get("teamMessage") for row in rows] == ["You said\n3", None, "You said\n10"]
    assert [row.get("shownName") for row in rows] == names
    assert "for the jury" not in details


@pytest.mark.parametrize(
    ("highest", "points", "warns"),
    [("inf", "10", False), ("30", "10", True), ("30", "10 if output == answer else 1", False)],
)
def test_the_first_answer_is_a_finding_only_if_it_gets_full_points(unsafe_jobs, tmp_path, highest, points, warns):
    files = {"output_validators/check.py": SCORES % points, "data/testdata.yaml": f"range: 0 {highest}\n"}
    folder = written(tmp_path / "package", scoring(files, "type: scoring\nvalidation: custom score\n"))

    findings = IcpcEngine(Executor(unsafe_jobs.tools, never)).try_checker(read_package(folder), {})

    assert (findings.rejects_garbled, findings.accepts_first_answer) == (True, warns)
