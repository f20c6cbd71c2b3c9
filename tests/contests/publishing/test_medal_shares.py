"""Medals as shares of the teams."""

import json
from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests import publishing
from contests.models import Activity, ContestOptions, Participant
from contests.publishing.medals import medals_by_shares
from contests.standings.awards import Medals
from contests.submissions import rulings
from tests import factories
from tests.support.apis.contest_api import Tool
from tests.support.pages.reading import attributes, texts, words
from tests.support.scenes.checker import checked
from tests.support.scenes.operators import client

__all__ = ["client"]

SETTINGS = "/admin/contest/cup/settings/"
FORM = {"title": "Cup", "scoring": "best", "penalty_minutes": 20, "time_zone": "UTC", "reason": "The rules say so."}
IOI = "1/12, 1/4, 1/2"


def medals():
    return publishing.medals_of(Activity.objects.get())


@pytest.mark.quick
@pytest.mark.parametrize(
    ("shares", "teams", "numbers"),
    [
        (IOI, 0, (0, 0, 0)),
        (IOI, 1, (1, 0, 0)),
        (IOI, 6, (1, 1, 1)),
        (IOI, 12, (1, 2, 3)),
        (IOI, 30, (3, 5, 7)),
        ("7 % 14%; 28%", 100, (7, 7, 14)),
        ("0 1 / 3 1", 9, (0, 3, 6)),
    ],
)
def test_each_share_includes_the_better_medals_and_is_rounded_up(shares, teams, numbers):
    assert medals_by_shares(shares, teams) == Medals(*numbers)


def test_what_is_not_three_rising_shares_is_refused(cup, client):
    refusals = {
        "1/12, 1/4": "Give three shares",
        "1/2, 1/4, 1/12": "includes the better medals",
        "4, 8, 12": "is not a share",
        "1/0 1/4 1/2": "is not a share",
        "8,5% 25% 50%": "is not a share",
        "10% 50% 101%": "more than all teams",
    }
    for shares, sentence in refusals.items():
        assert sentence in words(client.post(SETTINGS, FORM | {"medal_shares": shares}))
    assert medals() == Medals(4, 4, 4)


def test_numbers_are_never_stored_without_effect(cup, client):
    client.post(SETTINGS, FORM | {"medal_shares": IOI})
    assert "To use your numbers, empty this field" in words(client.post(SETTINGS, FORM | {"medal_shares": IOI, "gold_medals": 2}))
    client.post(SETTINGS, FORM)
    assert medals() == Medals(1, 0, 0)

    client.post(SETTINGS, FORM | {"gold_medals": 2, "medal_shares": ""})

    assert medals() == Medals(2, 4, 4)


@pytest.fixture
def olympiad(cup, monkeypatch):
    """Thirteen ranked teams, of which seven have no points. A guest and a disqualified team lead."""
    monkeypatch.setattr("contests.submissions.submit.LONGEST_UPLOAD", timedelta())
    cup.activity.scoring = "best"
    cup.at("running")
    ContestOptions.objects.create(activity=cup.activity, medal_shares=IOI)
    factories.ParticipantFactory.create_batch(5, activity=cup.activity)
    scores = {"Guest": 1, "Cheat": 1, "A": 0.9, "B": 0.8, "C": 0.8, "D": 0.6, "E": 0.5, "F": 0.25}
    for name, score in scores.items():
        cup.sent(factories.ParticipantFactory(activity=cup.activity, name=name, ranked=name != "Guest"))
        cup.judge("Partial", score=100 * score, most=100)
    rulings.disqualify(Participant.objects.get(name="Cheat").id, by="user:1", reason="Copied.")
    Activity.objects.update(closes_at=database_now(), freeze_at=None, thaw_at=None)
    return f"/admin/contests/activity/{cup.activity.id}/publish/"


def test_shares_are_published_as_numbers_with_their_cut_offs_shown(cup, olympiad, client, tmp_path):
    assert texts(client.get(olympiad), ".az-effects li")[-3:] == [
        "Gold, places 1 to 2 of 13: 3 teams, down to 80 points.",
        "Silver, places 3 to 4 of 13: 1 team, down to 60 points.",
        "Bronze, places 5 to 7 of 13: 2 teams, down to 25 points.",
    ]
    live = {award["id"]: len(award["team_ids"]) for award in Tool.with_key(cup.activity).get("awards") if "medal" in award["id"]}
    assert live == {"gold-medal": 3, "silver-medal": 1, "bronze-medal": 2}

    client.post(olympiad, {"reason": "Over."})

    document = json.loads(publishing.newest(cup.activity).document)
    assert document["medals"] == {"gold": 2, "silver": 2, "bronze": 3, "extraBronze": 0}
    assert {award["kind"]: len(award["teams"]) for award in document["awards"] if "medal" in award["kind"]} == live
    assert checked(document, tmp_path).startswith("equal")


def test_published_numbers_stay_until_the_number_of_teams_changes(cup, olympiad, client):
    client.post(olympiad, {"reason": "Over.", "gold": 3, "extra_bronze": 1})
    assert medals() == Medals(3, 2, 3, extra_bronze=1)

    rulings.disqualify(cup.otters.id, by="user:1", reason="Copied.")

    assert medals() == Medals(1, 2, 3, extra_bronze=1)
    assert attributes(client.get(olympiad), "input[type=number]", "value") == ["1", "2", "3", "1"]


def test_the_settings_show_the_cut_offs_only_to_those_who_see_all_results(olympiad, client, staff):
    assert texts(client.get(SETTINGS), "#cut-offs li")[0] == "Gold, places 1 to 2 of 13: 3 teams, down to 80 points."
    assert attributes(client.get(SETTINGS), "[name=medal_shares]", "value") == [IOI]

    page = staff("contests.view_activity").get(SETTINGS)

    assert (page.status_code, texts(page, "#cut-offs")) == (200, [])
