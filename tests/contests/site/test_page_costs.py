"""A team's pages make few queries, and what a process keeps for them is never stale."""

import re

import pytest
from django.db import connection, models
from django.test.utils import CaptureQueriesContext

from contests.features.clarifications import questions as clarifications
from contests.models import Activity, Assignment, ContestOptions, Round, StatementPdf
from contests.pools.routing import assign
from contests.site import problem_set
from contests.visibility.access import Role
from contests.visibility.secrecy import OwnSubmissions
from judging.models import Lane, Problem
from runners.agent import PRODUCT
from runners.models import Runner
from tests import factories
from tests.support.pages.reading import texts, words
from tests.support.pages.site import HOUR, pdf

QUERIES = {"": 16, "/problems/A": 15, "/scoreboard": 11}
"""Two of them find the session and its account."""


def queries_of(browser, door) -> list[str]:
    browser.get(f"/contests/cup{door}")
    with CaptureQueriesContext(connection) as made:
        assert browser.get(f"/contests/cup{door}").status_code == 200
    return [query["sql"] for query in made]


@pytest.mark.exhaustive
def test_a_teams_pages_make_few_queries_however_much_they_show(cup):
    cup.at("running")
    for _ in range(9):
        cup.judged(cup.ravens, "Wrong answer")
    for position, letter in enumerate("BCD", start=2):
        assign(Round.objects.get(), Problem.objects.get(), slug=letter, position=position)
        clarifications.announce(cup.activity, f"Read {letter} again.", by="user:1")
    team = cup.browser(Role.TEAM)

    counts = {door: len(queries_of(team, door)) for door in QUERIES}

    assert counts == QUERIES


@pytest.mark.parametrize("door", QUERIES)
def test_a_teams_page_fetches_no_field_by_itself(cup, door, monkeypatch):
    cup.at("running")
    cup.judged(cup.otters, "Wrong answer")
    team = cup.browser(Role.TEAM)
    team.get(f"/contests/cup{door}")
    # Every row gets the usual mode. With this, a stray query fails and names its field.
    monkeypatch.setattr(type(models.FETCH_ONE), "fetch", models.FETCH_RAISE.fetch)

    assert team.get(f"/contests/cup{door}").status_code == 200


def test_the_prepared_queries_find_what_the_querysets_find(cup):
    cup.at("running")
    cup.judged(cup.otters, "Accepted")
    cup.judged(cup.ravens, "Wrong answer")
    cup.sent(cup.ravens)

    def facts(sent):
        return sent.id, sent.verdict, sent.contested, sent.assignment.slug, [(job.id, job.aside) for job in sent.attempts]

    for team in (cup.otters, cup.ravens):
        own = OwnSubmissions.of(team)
        expected = own.page(None)
        found = own.latest(8)

        assert list(map(facts, found)) == list(map(facts, expected))
        assert own.count() == len(expected) > 0


def test_the_stamp_names_every_table_that_the_problems_are_read_from(cup):
    factories.box()
    with CaptureQueriesContext(connection) as made:
        problem_set.read_problem_set(Activity.objects.get())

    tables = {table for query in made for table in re.findall(r'(?:FROM|JOIN) "(\w+)"', query["sql"])}

    assert "judging_versionfacts" in tables
    assert [table for table in tables if f" {table} " not in problem_set._STAMP] == []


def test_pages_follow_no_further_relation_of_the_shared_models(cup):
    """Django would keep the related row in the model, and the stamp does not cover it."""
    cup.at("running")
    ContestOptions.objects.create(activity=cup.activity, runs=True, kind="class")
    cup.judged(cup.ravens, "Wrong answer")
    for door in ("", "/problems/A", "/statements"):
        cup.browser(Role.TEAM).get(f"/contests/cup{door}")

    problems = problem_set.problem_set_of(cup.activity)
    (assignment,), (version,) = problems.assignments, problems.versions.values()

    assert set(assignment._state.fields_cache) == {"problem", "round", "lane"}
    assert set(version._state.fields_cache) == {"problem", "package", "facts"}
    assert {name for one in (assignment.problem, assignment.round, assignment.lane) for name in one._state.fields_cache} <= {"assignment"}


def test_each_change_of_the_problems_shows_on_the_next_page(cup):
    """The changes go past all of the application's code, as those of another process do."""
    cup.at("running")
    team = cup.browser(Role.TEAM)
    box = factories.box()

    def page():
        return team.get("/contests/cup/problems/A")

    assert "Zebra crossing" in words(page())
    Problem.objects.update(title="Pelican crossing")
    assert texts(page(), "#id_problem option")[1:] == ["A Pelican crossing"]

    cup.new_version({"statement.md": b"Count the pelicans."})
    assert "Count the pelicans." in words(page())

    Lane.objects.update(config='{"limits":{"timeMs":7000}}')
    assert "7 s" in words(page())

    Runner.objects.filter(id=box.id).update(product=PRODUCT, machine='{"languages":["python3","c"]}')
    assert len(texts(page(), "#id_language option")) == 3
    ContestOptions.objects.create(activity=cup.activity, languages=["python3"])
    assert len(texts(page(), "#id_language option")) == 2

    StatementPdf.objects.create(assignment=Assignment.objects.get(), file=factories.stored_file(pdf("A"), name="a.pdf"))
    assert "Count the pelicans." not in words(page())

    Round.objects.update(opens_at=cup.activity.closes_at - HOUR)
    assert page().status_code == 404
