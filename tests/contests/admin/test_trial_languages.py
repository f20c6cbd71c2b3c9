"""An ICPC package's Python solutions are tried with PyPy, if teams can use it."""

from datetime import UTC, datetime

import pytest

from config.shared.database import database_now
from contests.models import ContestOptions
from judging import queue, verification
from judging.models import VerificationItem
from runners.models import Runner
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.problems.dropping import drop, problem
from tests.support.problems.foreign_problems import dmoj

OAK = problem("Oak") | {".timelimit": "2"}
SOLUTION = "submissions/accepted/sum.py"
PLAIN = {SOLUTION: "print(3)"}
LONG_AGO = datetime(2020, 1, 1, tzinfo=UTC)
BOTH = ["pypy3", "python3"]


@pytest.fixture
def tried_in(cup, client):
    """Return a function that drops a problem, tries it on one runner, and gives the language of its solution."""
    cup.at("running")

    def language(files, languages=BOTH, **runner):
        box = factories.box(problem_types=["icpc@1"])
        Runner.objects.filter(id=box.id).update(**{"languages": languages, "last_seen_at": database_now()} | runner)
        drop(client, cup.activity, B=files)
        client.post("/admin/contest/cup/problems/try")
        queue.sweep()
        return VerificationItem.objects.get().language

    return language


@first_in_gate(
    ("files", "language"),
    [
        (PLAIN, "pypy3"),
        ({SOLUTION: "#!/usr/bin/env python3\nmatch = 3\nprint(match)"}, "pypy3"),
        ({SOLUTION: "print 3"}, ""),
        ({SOLUTION: "print(raw_input())"}, ""),
        ({SOLUTION: "try: input = raw_input\nexcept: pass"}, "pypy3"),
        ({SOLUTION: "try: s = raw_input()\nexcept EOFError: pass"}, ""),
        ({SOLUTION: "try: s = raw_input()\nexcept: pass"}, ""),
        ({SOLUTION: "try: s = raw_input()\nexcept: s = input()"}, "pypy3"),
        ({SOLUTION: "def f(raw_input): return raw_input"}, "pypy3"),
        ({SOLUTION: "xrange = range\nprint(xrange(3))"}, "pypy3"),
        ({SOLUTION: "import numpy"}, "pypy3"),
        (PLAIN | {"submissions.json": '{"submissions/accepted/sum.py": {"langid": "python3"}}'}, "pypy3"),
        (PLAIN | {"submissions/submissions.yaml": "accepted: {language: cpython}"}, "python3"),
        (PLAIN | {"problem.yaml": "problem_format_version: 2025-09\nname: Oak\nlanguages: [cpython]"}, "python3"),
    ],
)
def test_the_package_and_the_source_choose_the_interpreter(tried_in, files, language):
    assert tried_in(OAK | files) == language


@first_in_gate(
    "runner",
    [{"languages": ["python3"]}, {"languages": None}, {"last_seen_at": LONG_AGO}],
)
def test_cpython_is_used_unless_a_runner_of_the_contest_has_pypy(tried_in, runner):
    assert tried_in(OAK | PLAIN, **runner) == "python3"


@first_in_gate(("languages", "chosen"), [(BOTH, "pypy3"), (["python3"], "python3")])
@first_in_gate("elsewhere", [{"tags": ["other"]}, {"problem_types": ["other@1"]}])
def test_the_choice_waits_for_the_first_runner_of_the_contest(tried_in, elsewhere, languages, chosen):
    tried_in(OAK | PLAIN, **elsewhere)
    assert VerificationItem.objects.get().state == "waiting"

    Runner.objects.update(tags=[], problem_types=["icpc@1"], languages=languages)
    queue.sweep()

    item = VerificationItem.objects.get()
    assert (item.state, item.language) == ("sent", chosen)


def test_cpython_is_used_if_the_contest_does_not_allow_pypy(tried_in, cup):
    ContestOptions.objects.update_or_create(activity=cup.activity, defaults={"languages": ["python3"]})

    assert tried_in(OAK | PLAIN) == "python3"


def test_a_converted_problem_keeps_cpython(tried_in):
    assert tried_in(dmoj("time_limit: 2") | {"solution.py": "print(3)"}) == "python3"


@first_in_gate(("languages", "is_said"), [(["python3"], True), (BOTH, False)])
def test_a_slow_solution_is_said_to_have_run_without_pypy(tried_in, languages, is_said):
    tried_in(OAK | PLAIN, languages)
    box = Runner.objects.get(problem_types=["icpc@1"])
    job = queue.claim(box.id)

    queue.report(job.row.id, queue.Report(verdict="Time limit exceeded"), token=job.row.token, runner=box.id)
    queue.sweep()

    assert ("without PyPy" in VerificationItem.objects.get().note) is is_said


def test_a_preview_names_pypy_only_if_a_runner_of_the_pools_has_it(tried_in):
    tried_in(OAK | PLAIN, ["python3"])
    box = factories.box(problem_types=["icpc@1"])
    Runner.objects.filter(id=box.id).update(tags=["fast"], languages=BOTH, last_seen_at=database_now())
    version = VerificationItem.objects.get().verification.version

    assert verification.preview(version).languages == {"python3": 1}
    assert verification.preview(version, pools=("fast",)).languages == {"pypy3": 1}
