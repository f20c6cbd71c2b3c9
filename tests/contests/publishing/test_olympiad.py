"""An olympiad has contestants, a deadline and a total for each day, medals in its table, and balloons only if asked for."""

import csv
import io
from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.models import Activity, ContestOptions, Round
from contests.pools.routing import assign
from contests.schedule.prepare import ONLY_PART
from contests.visibility.access import Role
from tests import factories
from tests.support.harness.levels import first_in_gate
from tests.support.pages.reading import attributes, elements, texts, words
from tests.support.pages.site import package
from tests.support.scenes.operators import client

__all__ = ["client"]

OVERVIEW = "/admin/contest/cup/"


@pytest.fixture
def olympiad(cup, monkeypatch):
    """The Ravens have 40 points from the first day. The second has a problem too."""
    monkeypatch.setattr("contests.submissions.submit.LONGEST_UPLOAD", timedelta())
    cup.activity.scoring = "best"
    cup.at("running")
    ContestOptions.objects.create(activity=cup.activity, kind="olympiad", gold_medals=1)
    cup.sent(cup.ravens)
    cup.judge("Partial", score=0.4, most=1)
    cup.sent(cup.otters)
    cup.judge("Accepted", score=1, most=1)
    Round.objects.update(title="Day 1")
    second = Round.objects.create(activity=cup.activity, title="Day 2", position=9)
    problem = factories.ProblemFactory(organization=cup.activity.organization_id)
    factories.ProblemVersionFactory(problem=problem, package=factories.package(package("B")))
    assign(second, problem, slug="B")
    return cup


@pytest.mark.quick
def test_the_scoreboard_has_contestants_and_the_total_of_each_day(olympiad):
    page = olympiad.browser(Role.PUBLIC).get("/contests/cup/scoreboard")

    assert texts(page, "thead .team, thead .day-total") == ["Contestant", "Day 1", "Day 2"]
    assert texts(page, "td.day-total") == ["100", "0", "40", "0"]

    ContestOptions.objects.update(kind="icpc")
    assert not elements(olympiad.browser(Role.TEAM).get("/contests/cup/scoreboard"), ".day-total")


def test_the_final_results_and_the_table_have_days_and_medals(olympiad, client):
    Activity.objects.update(closes_at=database_now(), freeze_at=None, thaw_at=None)
    client.post(f"/admin/contests/activity/{olympiad.activity.id}/publish/", {"reason": "Over."})

    results = olympiad.browser(Role.PUBLIC).get("/contests/cup/results")
    table = csv.DictReader(io.StringIO(client.get(f"{OVERVIEW}results.csv").content.decode("utf-8-sig")))

    assert texts(results, ".results th") == ["#", "Contestant", "Day 1", "Day 2", "Points"]
    assert texts(results, ".results tbody tr:last-child td")[2:] == ["40", "0", "40"]
    assert [(row["team"], row["Day 1: total"], row["medal"]) for row in table] == [("Otters", "100", "gold"), ("Ravens", "40", "silver")]


def test_balloons_come_only_when_asked_for(olympiad, client):
    assert "Balloons" not in words(client.get(OVERVIEW))
    assert not elements(client.get(f"{OVERVIEW}balloons/"), ".az-deliveries")
    assert "Balloons are brought" in words(client.get(f"{OVERVIEW}settings/"))

    ContestOptions.objects.update(olympiad_balloons=True)

    assert texts(client.get(f"{OVERVIEW}balloons/"), ".az-deliveries bdi") == ["Otters"]


def test_a_verdict_has_its_colour_and_a_question_can_name_its_submission(olympiad, client):
    contestant = olympiad.browser(Role.TEAM)
    sent = olympiad.activity.submissions.get(team=olympiad.ravens)
    page = contestant.get(f"/contests/cup/submissions/{sent.id}")
    assert texts(page, "h1.verdict.half") == ["Partial"]
    assert texts(page, ".facts data") == [str(sent)]

    [asking] = attributes(page, "a[href*='submission=']", "href")
    [opening] = texts(contestant.get(asking), "textarea")
    contestant.post(asking, {"about": "A", "question": f"{opening} Why?"})

    assert f"Open {sent}" in words(client.get(f"{OVERVIEW}clarifications/"))


@pytest.mark.parametrize(("answer", "is_hidden"), [({"scoreboard": "hidden"}, True), ({"scoreboard": "live"}, False), ({}, False)])
def test_a_new_olympiad_is_asked_about_its_scoreboard(client, answer, is_hidden):
    client.post("/admin/contests/activity/add/", {"title": "New", "kind": "olympiad", "opens_at": "2099-03-15T10:00", **answer})

    assert Activity.objects.get().scoreboard_hidden is is_hidden


@first_in_gate(("deadline", "overlaps"), [("", True), ("2099-03-16T11:00", True), ("2099-03-15T15:00", False)])
def test_the_first_day_gets_its_deadline_with_the_second_and_an_overlap_is_named(client, deadline, overlaps):
    client.post("/admin/contests/activity/add/", {"title": "Cup", "kind": "olympiad", "opens_at": "2099-03-15T10:00", "length": "2 days"})
    address = f"/admin/contests/activity/{Activity.objects.get().id}/add-part/"
    second = {"title": "Day 2", "first_title": "Day 1", "opens_at": "2099-03-16T10:00", "closes_at": "2099-03-16T15:00"}

    too_late = client.post(address, second | {"first_closes_at": "2099-04-01T10:00"})
    assert "The contest ends at" in too_late.context["form"].errors["first_closes_at"][0]
    assert Round.objects.get().title == ONLY_PART
    assert client.post(address, second | {"first_closes_at": deadline}).status_code == 302

    assert ("Day 1 and Day 2 overlap" in words(client.get(OVERVIEW, {"step": "ready"}))) is overlaps
