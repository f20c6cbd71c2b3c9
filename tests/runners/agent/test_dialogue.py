"""The jury gets the beginning and the end of a failed interactive test's dialogue. A test that passes is played only once."""

import signal
from pathlib import Path
from unittest.mock import Mock

import pytest

from runners.agent.engines.icpc.engine import IcpcEngine
from runners.agent.packages.icpc.package import read_package
from runners.agent.programs.cache import Cache
from runners.agent.programs.dialogue import FROM_INTERACTOR, FROM_PROGRAM, KEPT_LINES, Recording
from runners.agent.programs.executor import Executor
from runners.agent.programs.tools import Tools
from runners.agent.rules.judgement import Submission
from runners.agent.sandbox import Ended, Outcome
from runners.agent.sandbox.memfd import Blob, holding
from tests.runners.agent.icpc import legacy, written
from tests.support.harness.patience import until
from tests.support.runner.judging import never

DOUBLES = """import os, sys
for number in range({rounds}):
    print(number, flush=True)
    said = sys.stdin.readline().strip()
    if said != str(2 * number):
        open(sys.argv[3] + "judgemessage.txt", "w").write(said)
        print("wrong", flush=True)
        sys.exit(43)
sys.exit(42)
"""
ANSWERS = "for _ in range({rounds}): print(2 * int(input()), flush=True)\n"


def ended(status, *, at, how=Ended.EXITED):
    return Outcome(how, status, 1, 1, 0, stdout=Mock(), stderr=b"", kept={}, ended_at=at)


@pytest.mark.parametrize(
    ("program", "interactor", "dialogues"),
    [
        pytest.param(ended(1, at=2), ended(128 + signal.SIGKILL, at=1), 2, id="interactor killed"),
        pytest.param(ended(0, at=1), ended(128 + signal.SIGTERM, at=2), 2, id="interactor terminated"),
        pytest.param(ended(1, at=2), ended(1, at=1, how=Ended.IDLE), 2, id="interactor idle"),
        pytest.param(ended(1, at=2), ended(43, at=1), 1, id="crash after a rejection"),
    ],
)
def test_a_dialogue_is_repeated_only_if_the_machine_may_have_ended_it(program, interactor, dialogues):
    tools = Mock()
    tools.sandbox.converse.return_value = program, interactor

    Executor(tools, never).converse(Mock(), Mock())

    assert tools.sandbox.converse.call_count == dialogues


def test_only_the_first_crash_in_a_submissions_dialogues_is_repeated():
    tools = Mock()
    tools.sandbox.converse.return_value = ended(1, at=1), ended(43, at=2)
    executor, dialogues = Executor(tools, never), []

    for _test in range(3):
        executor.converse(Mock(), Mock())
        dialogues.append(tools.sandbox.converse.call_count)

    assert dialogues == [2, 3, 4]


@pytest.mark.quick
def test_pieces_become_lines_in_their_order():
    recording = Recording()
    for mark, piece in [(FROM_INTERACTOR, b"1\n2"), (FROM_INTERACTOR, b"3\n"), (FROM_PROGRAM, b"? "), (FROM_INTERACTOR, b"\n")]:
        recording.add(mark, piece)

    dialogue = recording.dialogue(is_faithful=True)

    assert (dialogue.beginning, dialogue.end, dialogue.lines) == (b"< 1\n< 23\n> ? \n< \n", b"", 4)


@pytest.fixture
def judge(sandbox, installations, tmp_path):
    """`judge(rounds, source)` returns the verdict, and the dialogue of the failed test."""
    tools = Tools(sandbox, installations, Cache(tmp_path / "cache").open())

    def judged(rounds, source):
        files = legacy("validation: custom interactive\n", **{"output_validators/doubles.py": DOUBLES.format(rounds=rounds)})
        engine, blob = IcpcEngine(Executor(tools, never)), Blob.of(source.encode())
        with holding(blob):
            config = {"limits": {"timeMs": 500}}
            judgement = engine.judge(read_package(written(tmp_path / "package", files)), config, Submission(blob, "a.py", "python3"))
        sandbox.discard_prepared()
        return judgement.verdict, next((test["dialogue"] for test in engine.evidence.tests if "dialogue" in test), None)

    return judged


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.parametrize(
    ("source", "verdict", "lines"),
    [
        (ANSWERS.format(rounds=1) + "print(input(), flush=True); input()", "Wrong answer", "< 0\n> 0\n< 1\n> 1\n< wrong\n"),
        (ANSWERS.format(rounds=1) + "input(); exit(3)", "Runtime error", "< 0\n> 0\n< 1\n< wrong\n"),
    ],
)
def test_a_short_dialogue_is_kept_whole(judge, source, verdict, lines):
    assert judge(3, source) == (verdict, {"beginning": lines, "end": "", "lines": lines.count("\n"), "faithful": True})


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_the_dialogue_of_a_program_that_is_too_slow_is_kept(judge):
    verdict, dialogue = judge(3, ANSWERS.format(rounds=1) + "input()\nwhile True: pass")

    # When the program is killed, the interactor may still answer before it is stopped too.
    lines = dialogue["beginning"]
    assert lines in ("< 0\n> 0\n< 1\n", "< 0\n> 0\n< 1\n< wrong\n")
    assert verdict == "Time limit exceeded"
    assert dialogue == {"beginning": lines, "end": "", "lines": lines.count("\n"), "faithful": True}


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_of_a_long_dialogue_the_beginning_and_the_end_are_kept(judge):
    _, dialogue = judge(1001, ANSWERS.format(rounds=1000) + "print(input(), flush=True); input()")

    beginning, end = dialogue["beginning"].splitlines(), dialogue["end"].splitlines()
    assert (beginning[:2], end[-3:], dialogue["lines"]) == (["< 0", "> 0"], ["< 1000", "> 1000", "< wrong"], 2003)
    assert len(beginning) == len(end) == KEPT_LINES


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_second_run_that_ends_otherwise_says_so_and_leaves_no_descriptor(judge):
    source = "import os\ninput(); print(os.urandom(9).hex(), flush=True); input()"
    judge(1, source)
    before = len(list(Path("/proc/self/fd").iterdir()))

    _, dialogue = judge(1, source)

    assert dialogue["faithful"] is False
    until(lambda: len(list(Path("/proc/self/fd").iterdir())) <= before)


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_test_that_passes_is_not_played_again(judge, monkeypatch):
    monkeypatch.setattr("runners.agent.engines.base.record", None)

    assert judge(3, ANSWERS.format(rounds=3)) == ("Accepted", None)
