"""The jury learns before the start that its limits were tried only under PyPy."""

import json

import pytest

from config.shared.database import database_now
from contests.models import Activity, Assignment, ContestOptions
from contests.pools.routing import set_time_factors
from contests.problems.packages import set_time_limit
from judging import queue
from runners.models import Runner
from tests import factories
from tests.support.dropping import drop, problem
from tests.support.open_forms import OpenForm
from tests.support.reading import attributes, links, words

pytestmark = pytest.mark.exhaustive
OVERVIEW = "/admin/contest/cup/"
ENTRY = "ran only under PyPy. Their time under Python 3 was not measured."
PLAIN = {"submissions/accepted/sum.py": "print(3)"}
WITH_NUMPY = {"submissions/accepted/arrays.py": "import numpy"}
IN_C = {"submissions/accepted/sum.c": "int main() {}"}
BOTH = ["c", "pypy3", "python3"]


@pytest.fixture
def tried(cup, client):
    """Return a function that drops problems with these solutions, accepts each of them, and gives the overview's words."""
    cup.at("before")
    box = factories.box(problem_types=["icpc@1"])

    def overview(languages=BOTH, limits="limits: {time_limit: 2}", **solutions):
        machine = json.dumps({"languages": languages})
        Runner.objects.filter(id=box.id).update(languages=languages, machine=machine, last_seen_at=database_now())
        drop(client, cup.activity, **{letter: problem(f"Oak {letter}", limits) | files for letter, files in solutions.items()})
        client.post(f"{OVERVIEW}problems/try")
        queue.sweep()
        while isinstance(job := queue.claim(box.id), queue.ClaimedJob):
            report = queue.Report(verdict="Accepted", props=json.dumps({"timeMs": 609}))
            queue.report(job.row.id, report, token=job.row.token, runner=box.id)
        queue.sweep()
        return words(client.get(OVERVIEW))

    return overview


def test_one_entry_names_the_problems_and_leads_to_both_remedies(tried, client):
    said = tried(B=PLAIN, C=PLAIN | IN_C, D=PLAIN | WITH_NUMPY, E=IN_C)

    assert said.count(ENTRY) == 1
    assert f"The accepted Python solutions of B, C {ENTRY}" in said
    for remedy in ("Offer only PyPy", "give Python 3 more time"):
        [address] = links(client.get(OVERVIEW), remedy)
        path, _, place = address.partition("#")
        assert attributes(client.get(path), f"#{place}", "id") == [place]


def test_a_contest_without_pypy_gets_no_entry(tried):
    assert ENTRY not in tried(languages=["python3"], B=PLAIN)


@pytest.mark.parametrize(
    ("languages", "factors", "is_gone"),
    [
        (["pypy3", "c"], {}, True),
        ([], {"python3": 5}, True),
        ([], {"python": 3}, True),
        ([], {"pypy3": 2, "java": 2}, False),
        (["python3"], {}, False),
    ],
)
def test_only_a_remedy_takes_the_entry_away(tried, client, languages, factors, is_gone):
    tried(B=PLAIN)
    contest = Activity.objects.get()

    ContestOptions.objects.update_or_create(activity=contest, defaults={"languages": languages})
    set_time_factors(contest.id, factors)

    assert (ENTRY not in words(client.get(OVERVIEW))) is is_gone


def test_the_jury_can_leave_it_for_the_problems_that_it_has_read_of(tried, client, cup):
    tried(B=PLAIN)

    assert OpenForm(client, f"/admin/contests/activity/{cup.activity.id}/leave-python/").send()

    assert ENTRY not in words(client.get(OVERVIEW))
    assert f"solutions of C {ENTRY}" in tried(C=PLAIN)


def test_a_proposal_and_each_time_name_the_language(tried, client):
    slow = {"submissions/time_limit_exceeded/slow.py": "print(3)"}
    assert ENTRY in tried(limits="", B=PLAIN | slow)

    said = words(client.get(f"{OVERVIEW}problems/"))

    assert "the slowest correct solution's 0.609 s in PyPy 3, times 5" in said
    assert "accepted/sum.py in PyPy 3 0.61 s" in said
    problems = client.get("/api/v1/activities/cup/problems").json()["problems"]
    assert [one.get("proposedLanguage") for one in problems] == [None, "pypy3"]


def test_a_factor_that_pypy_needs_too_is_no_remedy(tried, client, cup):
    tried(limits="", B=PLAIN)

    set_time_limit(Assignment.objects.get(slug="B"), 0.5)
    set_time_factors(cup.activity.id, {"python": 3})

    assert ENTRY in words(client.get(OVERVIEW))
