"""A scoreboard explains its order, and a large one comes in pages."""

import pytest
from django.db import connection
from django.test import Client

from contests.models import Activity, Assignment, Participant, TeamProfile
from contests.site import board_pages
from contests.standings.compute import Scoring
from contests.visibility.access import Role
from tests.factories import ParticipantFactory
from tests.support.jobs.ledger import damage
from tests.support.pages.reading import elements, links, texts, words

BOARD, JURY = "/contests/cup/scoreboard", "/admin/contest/cup/scoreboard/"


def names(page):
    return texts(page, ".board .name")


def sent_at(cup, submission, clock):
    damage("UPDATE judging_submission SET created_at = %s + %s::interval WHERE id = %s", cup.activity.opens_at, clock, submission.id)


@pytest.fixture
def large(cup, monkeypatch):
    """Three pages: Otters and Ants, Bees and Füchse, Ravens."""
    monkeypatch.setattr(board_pages, "PAGE_SIZE", 2)
    cup.at("running")
    for name in ("Ants", "Bees", "Füchse"):
        ParticipantFactory(activity=cup.activity, name=name, groups=["north"])
    cup.judged(cup.otters, "Accepted")
    return cup


@pytest.mark.parametrize(("role", "address"), [(Role.PUBLIC, BOARD), (Role.JURY, JURY)])
def test_pages_and_search_keep_the_places_of_the_whole_board(large, role, address):
    client = large.browser(role)
    second, found = client.get(address, {"page": 2}), client.get(address, {"q": " FUCH "})

    assert names(client.get(address)) == names(client.get(address, {"page": "x"})) == ["Otters", "Ants"]
    assert names(second) == ["Bees", "Füchse"]
    assert "3 to 4 of 5" in words(second)
    assert names(client.get(address, {"page": 99})) == ["Ravens"]
    assert (names(found), texts(found, "td.rank")) == (["Füchse"], ["2"])
    assert "No team found." in words(client.get(address, {"q": "<b>\0"}))


def test_the_search_needs_no_letters_with_strokes(large):
    Participant.objects.filter(name="Bees").update(affiliation="Łódź, Tromsø, Đà Nẵng")

    assert names(Client().get(BOARD, {"q": "lodz, tromso, da nang"})) == ["Bees"]


def test_a_team_has_its_own_row_on_every_page_and_a_link_to_its_neighbours(large):
    team = large.browser(Role.TEAM)
    first = team.get(BOARD)

    assert names(first) == ["Otters", "Ants", "Ravens"]
    assert texts(first, ".own .name") == names(team.get(BOARD + links(first, "Your place")[0])) == ["Ravens"]


def test_the_next_page_of_a_group_stays_in_the_group(large):
    assert names(Client().get(BOARD + links(Client().get(BOARD, {"group": "north"}), "2")[0])) == ["Füchse"]


def test_a_solve_on_another_page_changes_the_heading_of_this_one(large):
    tag = Client().get(BOARD, {"q": "otters"})["ETag"]
    large.judged(large.ravens, "Accepted")

    assert texts(Client().get(BOARD, {"q": "otters"}, headers={"If-None-Match": tag}), ".board .count") == ["2"]


def test_a_team_that_is_named_after_its_university_shows_it_once(cup):
    cup.at("running")
    Participant.objects.filter(name="Ravens").update(affiliation="Ravens")
    TeamProfile.objects.create(team=cup.ravens, country="FRA")

    assert texts(Client().get(BOARD, {"q": "ravens"}), ".from") == ["FRA"]


def test_tied_teams_stand_in_the_order_of_their_universities(cup):
    cup.at("running")
    for name, university in (("Otters", "TU Lindau"), ("Ravens", "École du Lac")):
        Participant.objects.filter(name=name).update(affiliation=university)
    page = Client().get(BOARD)
    TeamProfile.objects.create(team=cup.ravens, country="FRA")

    assert names(page) == ["Ravens", "Otters"]
    assert not elements(page, ".board-pages")
    assert texts(Client().get(BOARD, {"q": "ecole"}), ".from") == ["École du Lac · FRA"]


@pytest.mark.parametrize(("later", "times"), [("0:41:30", ["0:41:07", "0:41:30"]), ("0:41:07.5", ["0:41:07.250", "0:41:07.500"])])
def test_where_points_and_time_decide_both_are_shown_as_exactly_as_they_decide(cup, later, times):
    cup.at("running")
    Activity.objects.update(scoring=Scoring.POINTS_AND_TIME)
    Assignment.objects.update(points=500)
    sent_at(cup, cup.judged(cup.ravens, "Accepted"), "0:41:07.25")
    sent_at(cup, cup.judged(cup.otters, "Accepted"), later)

    for page in (Client().get(BOARD), Client().get("/contests/cup/hall"), cup.browser(Role.JURY).get(JURY)):
        assert texts(page, "th.solved, td.solved") == ["Points", "500", "500"]
        assert texts(page, "td.time") == times
    assert "500 points, time 0:41:07" in words(cup.browser(Role.TEAM).get("/contests/cup"))


def test_a_waiting_try_shows_beside_earlier_points(cup):
    cup.at("frozen")
    Activity.objects.update(scoring=Scoring.BEST)
    sent_at(cup, cup.judged(cup.otters, "Partial", score=40), "0:10")
    for team in (cup.otters, cup.ravens):
        cup.judged(team, "Accepted", score=100)

    page = Client().get(BOARD)

    assert texts(page, ".board .cell.waiting") == ["40 ?1", "?1"]
    assert texts(page, "td.problem .sr") == ["A, 40 points; A, 1 try waiting", "A, 1 try waiting"]


@pytest.mark.parametrize("address", [BOARD, "/contests/cup/hall"])
def test_a_frozen_board_has_the_sentence_that_finals_require(cup, address):
    cup.at("ended, still frozen")
    frozen = words(Client().get(address))
    cup.at("results shown")

    sentence = "The scoreboard was frozen with 60 minutes remaining - submissions in the last 60 minutes of the contest"
    assert f"{sentence} are still shown as pending." in frozen
    assert "was frozen" not in words(Client().get(address))


def test_a_board_that_passes_the_databases_time_limit_asks_to_come_again(cup, monkeypatch):
    def too_slow(*_, **__):
        with connection.cursor() as cursor:
            cursor.execute("SET LOCAL statement_timeout = 1; SELECT pg_sleep(60)")

    cup.at("running")
    monkeypatch.setattr("contests.site.scoreboard.board_of", too_slow)

    answer = cup.browser(Role.TEAM).get(BOARD)

    assert (answer.status_code, answer["Retry-After"]) == (503, "5")
    assert "The site is busy." in words(answer)
