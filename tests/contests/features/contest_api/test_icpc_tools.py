"""What the ICPC tools need to compute the same scoreboard."""

import pytest

from contests.features.contest_api.feed.open_feeds import KEEP_ALIVE_SECONDS, LONGEST_POLL_SECONDS
from tests.factories import ParticipantFactory
from tests.support.apis.contest_api import Tool

pytestmark = pytest.mark.quick


def test_guests_are_hidden_and_tied_teams_are_in_alphabetical_order(cup):
    cup.at("running")
    for name in ("Foxes", "Écureuils", "bats", "Guest"):
        ParticipantFactory(activity=cup.activity, name=name, ranked=name != "Guest")
    tool = Tool(cup.activity)
    teams = {team["id"]: team for team in tool.get("teams")}

    assert [team["name"] for team in teams.values() if team.get("hidden")] == ["Guest"]
    names = [teams[row["team_id"]]["name"] for row in tool.get("scoreboard")["rows"]]
    assert [name for name in names if name not in ("Otters", "Ravens")] == ["bats", "Écureuils", "Foxes"]


def test_an_idle_feed_is_silent_longer_than_check_api_reads_and_shorter_than_the_tools_wait():
    assert 10 < KEEP_ALIVE_SECONDS < 15 - LONGEST_POLL_SECONDS
