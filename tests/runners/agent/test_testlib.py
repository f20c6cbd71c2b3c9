"""Checkers and interactors that behave as those made with testlib."""

import io
import os

import pytest

from runners.agent.engines.verify import verify
from runners.agent.errors import InfrastructureFailure
from runners.agent.sandbox import BoxSettings
from tests.support.runner.judging import CMS_CHECKER

pytestmark = pytest.mark.sandbox
CONFIG = "limits: {timeMs: 2000, memoryBytes: 67108864}\ngroups: [{group: 1, points: 100}]\n"
CHECKER = "checker: {source: c.py, language: python3}\n"
INTERACTOR = "interactor: {source: i.py, language: python3}\n"
TESTS = {"1a": ("2 3\n", "5\n")}
RELAYS = """import sys
print(open(sys.argv[1]).read().strip(), flush=True)
heard = input()
open(sys.argv[2], 'w').write(heard.rstrip('!'))
sys.exit(1 if '!' in heard else 0)
"""
COMPARES = "import sys\nsys.exit(int(open(sys.argv[2]).read().split() != open(sys.argv[3]).read().split()))"


def ending_with(package, message, code):
    return package(CONFIG + CHECKER, TESTS, {"checker/c.py": f"import sys\nprint({message!r}, file=sys.stderr)\nsys.exit({code})"})


@pytest.mark.exhaustive
@pytest.mark.parametrize(("reply", "verdict"), [("5", "Accepted"), ("999", "Wrong answer"), ("OK", "Wrong answer"), ("5!", "Wrong answer")])
def test_the_checker_judges_the_file_of_an_interactor_that_accepted(package, judge, reply, verdict):
    root = package(CONFIG + CHECKER + INTERACTOR, TESTS, {"interactor/i.py": RELAYS, "checker/c.py": COMPARES})

    assert judge(root, "python3", "a.py", f"input(); print({reply!r})").verdict == verdict


@pytest.mark.exhaustive
def test_verify_warns_of_an_interactors_file_that_nothing_judges(package, tmp_path):
    root = package(CONFIG + INTERACTOR, TESTS, {"interactor/i.py": RELAYS, "submissions/accepted/a.py": "input(); print(5)"})
    out = io.StringIO()

    verify(root, BoxSettings(tmp_path / "state" / "scratch", f"l{os.getpid()}"), out)

    assert "warning: accepted/a.py: the interactor wrote a file that no checker judges" in out.getvalue()


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("message", "code", "score"),
    [
        ("partially correct (0) poor", 0, 0),
        ("reading\npartially correct (0) poor", 0, 0),
        ("partially correct (1) poor", 1, 1),
        ("partially correct (50) fair", 50, 50),
        ("partially correct (25) fair", 75, 25),
        ("wrong answer found\npartially correct (100)", 1, 0),
    ],
)
def test_partially_correct_is_a_percentage(package, judge, message, code, score):
    assert judge(ending_with(package, message, code), "python3", "a.py", "print(5)").score == score


@pytest.mark.exhaustive
@pytest.mark.parametrize(("message", "code", "limit"), [("points 30.0", 7, "from 0 to 1;"), ("partially correct (150)", 150, "0 to 100")])
def test_points_out_of_range_name_the_range(package, judge, message, code, limit):
    with pytest.raises(InfrastructureFailure, match=limit):
        judge(ending_with(package, message, code), "python3", "a.py", "print(5)")


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "code",
    [
        "sys.exit(input() != open(sys.argv[2]).read().strip())",
        "_, given, answer = sys.argv\nsys.exit(input() != open(answer).read().strip())",
        "_, given, word, answer = sys.argv\nmode = 'a'\nprint('OK' if input() == '5' else 'WRONG', file=open(word, mode))",
    ],
    ids=["reads the second", "takes only two", "appends to the second"],
)
def test_interactors_of_every_release_get_the_arguments_that_they_expect(package, judge, code):
    root = package(CONFIG + INTERACTOR, TESTS, {"interactor/i.py": f"import sys\n{code}"})

    assert [judge(root, "python3", "a.py", f"print({n})").verdict for n in (5, 6)] == ["Accepted", "Wrong answer"]


@pytest.mark.exhaustive
def test_a_checker_made_for_cms_gets_its_order_of_files_and_gives_its_share(package, judge):
    root = package(CONFIG + CHECKER, TESTS, {"checker/c.py": CMS_CHECKER})

    assert [judge(root, "python3", "a.py", f"print({n})").score for n in (5, 4, 6)] == [100, 50, 0]
    with pytest.raises(InfrastructureFailure, match="Judge Failure"):
        judge(root, "python3", "a.py", "print(-1)")


@pytest.mark.exhaustive
def test_another_checker_may_print_a_number(package, judge):
    root = package(CONFIG + CHECKER, TESTS, {"checker/c.py": f"print(0)\n{COMPARES}"})

    assert judge(root, "python3", "a.py", "print(5)").score == 100
