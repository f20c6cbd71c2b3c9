"""The list names a grader that does not compile, and a checker that prints no share."""

import json

import pytest

from judging import queue
from judging.models import PromiseState, Result, VerificationItem
from judging.queue import Report
from judging.verification import checker_trial, wrong_programs
from runners.agent.engines.table import ENGINES
from runners.agent.packages import icpc
from runners.agent.packages.expected import CHECKER_TRIAL
from runners.agent.rules.details import log
from runners.agent.rules.verdicts import Verdict
from tests import factories
from tests.support.pages.reading import words
from tests.support.problems.dropping import drop
from tests.support.problems.foreign_problems import cms, converted, tps
from tests.support.problems.written_problems import our_runner

pytestmark = pytest.mark.quick

LIST = "/admin/contest/cup/problems/"
GRADER = "int total(int, int);\nint main() { return total(1, 2); }\n"


@pytest.fixture
def client():
    return factories.logged_in(factories.UserFactory(superuser=True))


def judge_trial(client, report_for):
    """Report on each program of the trial as a runner does, and return the list's words."""
    client.post(f"{LIST}try")
    queue.sweep()
    box = our_runner()
    while isinstance(claimed := queue.claim(box.id), queue.ClaimedJob):
        report = report_for(VerificationItem.objects.get(job=claimed.row.id), box)
        queue.report(claimed.row.id, report, token=claimed.row.token, runner=box.id)
    queue.sweep()
    return words(client.get(LIST))


@pytest.mark.exhaustive
@pytest.mark.sandbox
@pytest.mark.languages("c", "cpp")
def test_only_the_grader_that_does_not_compile_is_named(cup, client, runner, tmp_path):
    graders = {"sol/grader.c": f"#include <lamp.h>\n{GRADER}", "sol/grader.cpp": GRADER}
    package, _ = converted(tmp_path, cms() | graders)

    def report_for(item, box):
        judgement = runner.judge(package, "\n", f"main.{item.language}")
        text = log(judgement, ()).encode()
        file = factories.stored_file(text, name="log", uploaded_by=box.id)
        return Report(verdict=str(judgement.verdict), files=(("log", file.id),))

    drop(client, cup.activity, B=cms() | graders)
    page = judge_trial(client, report_for)

    assert "The grader in C does not compile, so no program in C will" in page
    assert "grader.c:1:10: fatal error: lamp.h: No such file" in page
    assert "The grader in C++" not in page


@pytest.mark.parametrize(
    ("error", "state"),
    [
        ("cannot find symbol", PromiseState.KEPT),
        ("';' expected", PromiseState.BROKEN),
    ],
)
def test_a_grader_in_java_may_only_miss_the_teams_class(error, state):
    name = f"{wrong_programs.PREFIX}{wrong_programs.BESIDE_GRADER}Java"
    result = Result(verdict=Verdict.COMPILATION_ERROR)
    text = f"compilation: failed\n./grader.java:3: error: {error}\n"

    assert wrong_programs.outcome(name, result, text.encode())[0] == state


@pytest.mark.parametrize(
    ("line", "cause"),
    [("print(1)", ""), ("print 1", "is written in Python 2"), ("try: pass\nexcept ValueError, e: pass", "does not compile")],
)
def test_a_grader_in_python_is_parsed(tmp_path, line, cause):
    _, notes = converted(tmp_path, cms() | {"sol/grader.py": f"import total\n{line}\n"})

    assert (f"warning: The grader sol/grader.py {cause}" in notes) is bool(cause)


@pytest.mark.exhaustive
@pytest.mark.sandbox
def test_a_checker_that_prints_no_share_is_named(cup, client, runner, tmp_path):
    files = tps() | {"checker/checker.py": "import sys\nprint('ok', file=sys.stderr)"}
    package, _ = converted(tmp_path, files)
    findings = ENGINES[icpc.TYPE](runner.executor).try_checker(package, {})
    props = json.dumps({CHECKER_TRIAL: findings.document()})

    def report_for(item, box):
        assert item.name == checker_trial.NAME
        return Report(verdict="Wrong answer", props=props)

    drop(client, cup.activity, B=files)
    page = judge_trial(client, report_for)

    assert "The checker gives no verdict" in page
    assert "does not behave as CMS expects: its first line must be a share from 0 to 1" in page
