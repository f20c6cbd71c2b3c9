"""One group's ranking, with its own places, on the jury's scoreboard, in its table and for a hall."""

import io

import pytest
from django.test import Client
from openpyxl import load_workbook

from contests.models import Activity, Participant
from contests.submissions import rulings
from tests import factories
from tests.support.pages.reading import attributes, texts

DESK = "/admin/contest/cup/"
YEAR_9 = "?group=Year+9+%26+%C3%A9"


@pytest.fixture(autouse=True)
def olympiad(cup):
    cup.activity.scoring, cup.activity.scoreboard_hidden = "best", True
    cup.at("running")
    Participant.objects.filter(id=cup.otters.id).update(groups=["Year 9 & é"])
    Participant.objects.filter(id=cup.ravens.id).update(groups=["Year 12"])
    cheat = factories.ParticipantFactory(activity=cup.activity, name="Voles", groups=["Year 12"])
    rulings.disqualify(cheat.id, by="user:1", reason="Copied.")
    for team, verdict, score in ((cup.ravens, "Accepted", 1), (cup.otters, "Partial", 0.5)):
        cup.sent(team)
        cup.judge(verdict, score=score, most=1)


def test_the_jury_sees_a_group_of_a_hidden_scoreboard_and_its_links_keep_the_group(client):
    page = client.get(f"{DESK}scoreboard/{YEAR_9}")

    assert texts(page, "nav[aria-label=Groups] a") == ["All teams", "Year 12", "Year 9 & é"]
    assert (texts(page, "tbody .rank"), texts(page, "tbody .team")) == (["1"], ["Otters"])
    links = set(attributes(page, "#live a", "href"))
    assert {f"{DESK}results.csv{YEAR_9}", f"{DESK}results.xlsx{YEAR_9}", f"/contests/cup/hall{YEAR_9}"} <= links


def test_the_table_of_a_group_has_only_its_teams_and_their_places(client):
    table = client.get(f"{DESK}results.csv{YEAR_9}")
    sheet = load_workbook(io.BytesIO(client.get(f"{DESK}results.xlsx?group=Year 12").content)).active

    assert table.text.splitlines()[1:] == ["1,Otters,otters,,Year 9 & é,50,50,"]
    assert "cup-results-year-9-" in table["Content-Disposition"]
    assert [row[:2] for row in sheet.iter_rows(min_row=2, values_only=True)] == [(1, "Ravens"), (None, "Voles")]
    assert client.get(f"{DESK}results.csv").text.splitlines()[2].startswith("2,Otters")


def test_the_hall_shows_a_group_only_if_it_shows_the_scoreboard():
    assert texts(Client().get(f"/contests/cup/hall{YEAR_9}"), "tbody .team") == []
    Activity.objects.update(scoreboard_hidden=False)

    page = Client().get(f"/contests/cup/hall{YEAR_9}")

    assert texts(page, "h1") == ["Spring cup: Year 9 & é"]
    assert (texts(page, "tbody .rank"), texts(page, "tbody .team")) == (["1"], ["Otters"])


def test_an_unknown_group_is_not_taken_for_all_teams(client):
    for address in (f"{DESK}scoreboard/", f"{DESK}results.csv", "/contests/cup/hall"):
        assert client.get(address, {"group": "Year 10"}).status_code == 404
