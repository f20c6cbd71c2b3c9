"""A test that subtasks share is run once, and counts in each of them."""

from dataclasses import replace

import pytest

from runners.agent.engines.icpc.engine import IcpcEngine
from runners.agent.engines.icpc.run_test import Bout
from runners.agent.packages.icpc.package import read_package
from runners.agent.programs.cache import Cache
from runners.agent.programs.executor import Executor
from runners.agent.programs.places import Places
from runners.agent.programs.tools import Tools
from runners.agent.rules.judgement import Submission
from runners.agent.sandbox.memfd import Blob, holding
from tests.runners.agent.icpc import ADD, written
from tests.support.runner.judging import never

pytestmark = pytest.mark.sandbox

GROUP = "on_reject: break\ngrader_flags: min\naccept_score: {}\n"
SHARED = {
    "problem.yaml": "name: Sum\ntype: scoring\n",
    ".timelimit": "2",
    "data/testdata.yaml": "on_reject: continue\ngrader_flags: ignore_sample\n",
    "data/secret/testdata.yaml": "on_reject: continue\ngrader_flags: accept_if_any_accepted\n",
    "data/secret/g1/testdata.yaml": GROUP.format(30),
    "data/secret/g2/testdata.yaml": GROUP.format(70),
}
for name, number in {"sample/a": 1, "secret/g1/a": 1, "secret/g1/b": 2, "secret/g2/b": 2, "secret/g2/c": 3}.items():
    SHARED |= {f"data/{name}.in": f"{number} 1\n", f"data/{name}.ans": f"{number + 1}\n"}
WRONG_FOR = "a, b = map(int, input().split())\nprint(0 if a == {} else a + b)"


@pytest.fixture(params=[1, pytest.param(2, marks=pytest.mark.exhaustive)], ids=["alone", "side by side"])
def judge(request, sandbox, installations, tmp_path, monkeypatch):
    """Return a function that gives a program's points and the names of the secret tests that ran. Every result must be reported."""
    tools, ran, reported, run = Tools(sandbox, installations, Cache(tmp_path / "cache").open()), set(), [], Bout.judged
    monkeypatch.setattr(Bout, "judged", lambda bout, case: ran.add(case.name) or run(bout, case))

    def judged(files, source):
        package, blob = read_package(written(tmp_path / "package", files)), Blob.of(source.encode())
        with holding(blob):
            engine = IcpcEngine(Executor(replace(tools, places=Places(request.param)), never), on_test=reported.append)
            judgement = engine.judge(package, {}, Submission(blob, "a.py", "python3"))
        assert [one.test.name for one in reported] == [one.test.name for one in judgement.tests if one.verdict]
        return judgement.score, {name.removeprefix("secret/") for name in ran - {"sample/a"}}

    return judged


def test_a_shared_test_runs_once(judge):
    assert judge(SHARED, ADD) == (100, {"g1/a", "g1/b", "g2/c"})


def test_a_shared_test_fails_all_its_subtasks(judge):
    points, ran = judge(SHARED, WRONG_FOR.format(2))

    assert points == 0
    assert "g2/b" not in ran


def test_a_copy_runs_if_the_first_was_skipped(judge):
    points, ran = judge(SHARED, WRONG_FOR.format(1))

    assert points == 70
    assert "g2/b" in ran


@pytest.mark.parametrize(
    ("change", "points"),
    [
        ({"data/secret/g2/b.in": "2 2\n"}, 30),
        ({"data/secret/g2/b.ans": "4\n"}, 30),
        ({"data/secret/g2/testdata.yaml": GROUP.format(70) + "output_validator_flags: case_sensitive\n"}, 100),
    ],
)
def test_a_test_that_differs_is_run(judge, change, points):
    earned, ran = judge(SHARED | change, ADD)

    assert earned == points
    assert "g2/b" in ran


def test_a_test_that_one_subtask_has_twice_runs_twice(judge):
    twice = {"data/secret/g2/d.in": "2 1\n", "data/secret/g2/d.ans": "3\n"}

    assert judge(SHARED | twice, ADD) == (100, {"g1/a", "g1/b", "g2/c", "g2/d"})


def test_every_dialogue_is_run(judge):
    files = {"problem.yaml": "type: scoring\nvalidation: custom interactive\n", "output_validators/v.py": "input()\nraise SystemExit(42)"}

    assert judge(SHARED | files, "print(1)") == (100, {"g1/a", "g1/b", "g2/b", "g2/c"})
