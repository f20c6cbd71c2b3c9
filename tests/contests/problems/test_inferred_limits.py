"""The site infers a time limit by the format's rule, and first tries the solutions that this limit waits for."""

import pytest

from contests.models import Assignment
from contests.problems.contest_settings import time_limit
from judging import queue
from judging.models import VerificationItem
from judging.verification.start import MOST_BESIDE
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.jobs.queue import BROKEN
from tests.support.pages.reading import words
from tests.support.problems.tried_problems import Bench

IN_C = "int main() {}"
FAST = {"accepted/a.c": IN_C}
SLOW = "time_limit_exceeded/t.c"


@pytest.fixture
def client(cup):
    return factories.logged_in(factories.UserFactory(is_staff=True, is_superuser=True))


@pytest.fixture
def bench(cup, client):
    cup.at("before")
    return Bench(cup, client)


def limit():
    return time_limit(Assignment.objects.get(slug="B"))


@first_in_gate(
    ("name", "seconds", "rules", "expected"),
    [
        ("wrong_answer/w.c", 99, "{}", 1),
        ("wrong_answer/w.c", 1.4, "{}", 3),
        ("accepted/b.c", 1.4, "accepted/b.c: {use_for_time_limit: false}", 1),
        (SLOW, 4, f"{SLOW}: {{sample: {{permitted: [AC]}}}}", 1),
        ("mixed/m.c", 1.4, "mixed/m.c: {secret: {permitted: [AC]}}", 3),
        ("mixed/m.c", 1.4, "mixed/m.c: {secret: {permitted: [AC], use_for_time_limit: false}}", 1),
        ("brute_force/b.c", 1.4, "brute_force/b.c: {use_for_time_limit: lower}", 3),
    ],
)
def test_each_solution_bounds_the_limit_on_the_tests_where_it_may_not_time_out(bench, name, seconds, rules, expected):
    bench.add(FAST | {name: IN_C, "submissions.yaml": rules}, settings="")

    bench.work({name: seconds})

    assert limit() == expected


@pytest.mark.exhaustive
def test_a_warning_that_the_timed_solution_refutes_does_not_keep_the_limit_from_being_set(bench):
    bench.add(FAST, settings="limits: {memory: 2}")

    bench.work()

    assert limit() == 1


def test_a_correct_solution_that_was_too_large_to_try_leaves_the_limit_to_the_jury(bench):
    parts = {f"accepted/large/part{number}.c": IN_C for number in range(MOST_BESIDE + 2)}
    bench.add(FAST | parts, settings="")

    bench.work()

    assert VerificationItem.objects.get(name="accepted/large").state == "skipped"
    assert limit() is None


@pytest.mark.exhaustive
def test_a_proposal_and_each_time_name_the_language(bench, client):
    bench.add({"accepted/a.py": "print(3)", SLOW: IN_C}, settings="")
    bench.work({"accepted/a.py": 0.609})

    said = words(client.get("/admin/contest/cup/problems/"))

    assert limit() is None
    assert "the slowest correct solution's 0.609 s in PyPy 3, times 2" in said
    assert client.get("/api/v1/activities/cup/problems/B").json()["proposedLanguage"] == "pypy3"


@pytest.mark.exhaustive
def test_the_solutions_that_limits_wait_for_go_before_an_earlier_problem_s_others(bench):
    solutions = FAST | {"accepted/b.c": IN_C, "brute_force/c.c": IN_C, "wrong_answer/d.c": IN_C}
    for name in ("oak", "elm"):
        bench.add(solutions, settings="", name=name)

    order = [bench.next_item()[1].name.partition("/")[2] for _ in range(8)]

    assert order == ["a.c", "a.c", "b.c", "d.c", "b.c", "d.c", "c.c", "c.c"]


@pytest.mark.exhaustive
@pytest.mark.parametrize(("name", "expected"), [(SLOW, 1), ("accepted/b.c", None)])
def test_a_solution_that_keeps_failing_is_named_and_holds_up_only_a_limit_that_it_could_raise(bench, client, name, expected):
    bench.add(FAST | {name: IN_C}, settings="")
    bench.judge(bench.next_item()[0], 0.003, 0.003)
    bench.report(bench.next_item()[0], BROKEN)
    queue.sweep()
    assert limit() is None

    bench.report(bench.next_item()[0], BROKEN)

    assert f"The trial of {name} keeps failing: the checker crashed" in words(client.get("/admin/contest/cup/problems/"))
    queue.sweep()
    assert limit() == expected
