"""The address for tools that expect version 2023-06, such as DOMjudge and ICPC Live."""

import pytest

from contests.features.clarifications import questions as clarifications
from tests.support.apis.contest_api import Tool, changes, refusal

pytestmark = pytest.mark.quick

BASE = "/api/ccs/2023-06/"


@pytest.fixture
def older(cup):
    cup.at("running")
    tool = Tool.with_key(cup.activity, "admin")
    tool.url = f"{BASE}contests/cup"
    return tool


def test_a_token_in_both_since_id_and_since_token_continues_the_feed(cup):
    cup.at("running")
    tool = Tool.with_key(cup.activity)
    tool.follow()
    cup.sent(cup.otters)

    answer = tool.ask("event-feed", since_id=tool.token, since_token=tool.token)

    assert changes(map(tool.take, answer.getvalue().splitlines())) == ["submissions"]
    assert refusal(tool.ask("event-feed", since_id=tool.token, since_token="")) == 400


@pytest.mark.gate
def test_times_are_minutes_and_a_private_message_names_its_team(cup, older):
    cup.judged(cup.otters, "Wrong answer")
    cup.judged(cup.otters, "Accepted")
    clarifications.message([cup.ravens], "Quiet, please.", by="user:1")
    older.follow()
    documents = older.everything()
    winner, loser = older.get("scoreboard")["rows"]

    older.assert_knows(documents)
    assert older.client.get(BASE).json()["version"] == "2023-06"
    assert older.client.get(f"{BASE}contests").json() == [documents["contest"]]
    assert documents["contest"]["penalty_time"] == 20
    assert (winner["score"], winner["problems"][0]["time"]) == ({"num_solved": 1, "total_time": 80, "time": 60}, 60)
    assert loser["score"] == {"num_solved": 0, "total_time": 0}
    [message] = older.get("clarifications", to_team_id=loser["team_id"])
    assert older.get(f"clarifications/{message['id']}") == message
    assert "to_team_ids" not in message
    assert older.client.get(BASE + documents["submissions"][0]["files"][0]["href"])["Content-Type"] == "application/zip"
    assert Tool(cup.activity).get()["penalty_time"] == "0:20:00.000"


def test_a_contest_with_points_has_the_members_that_older_tools_require(cup, older):
    cup.activity.scoring = "best"
    cup.activity.save()
    older.follow()

    assert older.known["contest"][None]["penalty_time"] == 0
    assert {kind["penalty"] for kind in older.known["judgement-types"].values()} == {False}


def test_the_older_address_is_for_reading_only(cup, older):
    assert older.get("access")["capabilities"] == []
    assert refusal(older.post("clarifications", text="Hello.")) == refusal(older.patch(id="cup", start_time=None)) == 403
    assert older.get("clarifications") == []
