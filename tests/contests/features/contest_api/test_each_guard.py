"""Each condition by which the Contest API hides something, or gives it its value."""

from datetime import timedelta

import pytest
from django.contrib.auth.models import User

from contests.features.clarifications import questions
from contests.features.contest_api import formats
from contests.features.contest_api.readers import reader_of, still_allowed
from contests.models import Activity, Participant, TeamProfile
from contests.standings import Scoring
from contests.standings.points import Problem
from contests.submissions import rulings
from judging.queue import exclude
from tests.factories import ParticipantFactory
from tests.support.apis.contest_api import Tool, refusal

BY = {"by": "user:1", "reason": "the jury's decision"}
TICK = timedelta(microseconds=1)


def test_the_freeze_hides_a_verdict_from_its_very_instant_on(still_clock, cup):
    cup.at("running")
    still_clock.forward(hours=3, microseconds=-1)
    cup.judged(cup.ravens, "Wrong answer")
    still_clock.forward(microseconds=1)
    cup.judged(cup.otters, "Accepted")
    readers = {
        "public": Tool(cup.activity),
        "public key": Tool.with_key(cup.activity, "public"),
        "other team": Tool.of_team(cup.ravens),
        "own team": Tool.of_team(cup.otters),
        "jury": Tool.with_key(cup.activity),
    }

    for name, reader in readers.items():
        verdicts = [one["judgement_type_id"] for one in reader.get("judgements")]
        assert verdicts == (["WA", "AC"] if name in ("own team", "jury") else ["WA"]), name
    rows = readers["public"].get("scoreboard")["rows"]
    cells = [row["problems"][0] for row in rows]
    assert sorted((cell["num_judged"], cell["num_pending"]) for cell in cells) == [(0, 1), (1, 0)]
    assert readers["public"].get("state")["frozen"] == formats.abstime(still_clock.now())
    own, others = readers["other team"].get("submissions")
    assert (len(own["files"]), others["files"]) == (1, [])


def test_a_hidden_scoreboard_tells_a_team_nothing_of_the_others(cup):
    cup.activity.scoreboard_hidden = True
    cup.at("running")
    Participant.objects.update(affiliation="North", groups=["Pupils"])
    cup.judged(cup.otters, "Accepted")
    team = Tool.of_team(cup.ravens)

    for kind in ("submissions", "judgements", "awards", "groups", "organizations"):
        assert team.get(kind) == [], kind
    assert [one["name"] for one in team.get("teams")] == ["Ravens"]


def test_a_submission_that_does_not_count_is_in_nobodys_documents(cup):
    cup.at("running")
    exclude.exclude(cup.judged(cup.otters, "Accepted").id, **BY)
    for reader in (Tool(cup.activity), Tool.with_key(cup.activity), Tool.of_team(cup.otters)):
        assert reader.get("submissions") == reader.get("judgements") == []


def test_a_private_answer_stays_with_its_team_and_a_public_one_names_none(cup):
    cup.at("running")
    for text, to_all in (("private", False), ("public", True)):
        asked = questions.ask(cup.otters, f"{text}?", about=None)
        questions.answer(asked.id, f"{text}!", by="user:1", to_all=to_all)
    questions.ask(cup.otters, "open?", about=None)

    for reader in (Tool(cup.activity), Tool.of_team(cup.ravens)):
        [shared] = reader.get("clarifications")
        assert (shared["text"], shared.get("from_team_id")) == ("> public?\n\npublic!", None)
    for reader in (Tool.with_key(cup.activity), Tool.of_team(cup.otters)):
        texts = sorted(one["text"] for one in reader.get("clarifications"))
        assert texts == ["open?", "private!", "private?", "public!", "public?"]


def test_each_key_and_team_has_only_its_own_capabilities(cup):
    cup.at("running")
    announce = {"text": "Hello"}
    for role in ("public", "analyst"):
        assert refusal(Tool.with_key(cup.activity, role).post("clarifications", **announce)) == 403
    thaw = {"id": "cup", "scoreboard_thaw_time": formats.abstime(cup.activity.closes_at)}
    for reader in (Tool.with_key(cup.activity, "judge"), Tool.of_team(cup.ravens)):
        assert refusal(reader.patch(**thaw)) == 403


@pytest.mark.parametrize(
    "event",
    [
        lambda _: User.objects.update(is_active=False),
        lambda _: User.objects.update(password="another"),
        lambda team: rulings.disqualify(team.id, **BY),
    ],
    ids=["switched off", "a new password", "disqualified"],
)
def test_a_teams_open_feed_ends(cup, event):
    cup.at("running")
    readers = {reader_of(cup.ravens.user, "cup")}
    assert still_allowed(readers) == readers
    event(cup.ravens)
    assert still_allowed(readers) == set()


def test_a_visitors_open_feed_ends_when_the_contest_becomes_private(cup):
    cup.at("running")
    readers = {reader_of(None, "cup")}
    assert still_allowed(readers) == readers
    Activity.objects.update(public=False)
    assert still_allowed(readers) == set()


def test_the_values_of_a_contest_its_teams_and_its_ranking(still_clock, cup):
    cup.activity.penalty_minutes = 7
    cup.at("running")
    Participant.objects.filter(id=cup.otters.id).update(number=1)
    TeamProfile.objects.create(team=cup.otters, label="A1", icpc_id="870001")
    guest = ParticipantFactory(activity=cup.activity, name="Guests", ranked=False, number=2)
    still_clock.forward(seconds=59)
    for team, verdict in (
        (guest, "Accepted"),
        (cup.ravens, "Wrong answer"),
        (cup.ravens, "Accepted"),
    ):
        cup.judged(team, verdict)
        still_clock.forward(microseconds=1)
    jury = Tool.with_key(cup.activity)

    contest = jury.get()
    assert (contest["duration"], contest["penalty_time"]) == ("5:00:00.000", "0:07:00.000")
    assert contest["scoreboard_freeze_duration"] == "1:00:00.000"
    teams = {one["name"]: one for one in jury.get("teams")}
    assert (teams["Otters"]["label"], teams["Otters"]["icpc_id"]) == ("A1", "870001")
    assert [name for name, one in teams.items() if one.get("hidden")] == ["Guests"]
    first, second = jury.get("scoreboard")["rows"]
    assert (first["team_id"], first["rank"], second["rank"]) == (teams["Ravens"]["id"], 1, 2)
    assert first["score"]["total_time"] == "1:07:00.000"
    assert first["problems"][0]["time"] == "1:00:00.000"
    free = {one["id"] for one in jury.get("judgement-types") if not one["penalty"]}
    assert free == {"AC", "CE"}
    assert jury.get("state")["ended"] is None
    still_clock.forward(microseconds=(cup.activity.closes_at - still_clock.now()) // TICK)
    assert jury.get("state")["ended"] == formats.abstime(cup.activity.closes_at)


@pytest.mark.parametrize(
    ("scoring", "verdict", "points", "score"),
    [
        (Scoring.ICPC, "Accepted", 40, None),
        (Scoring.BEST, "Wrong answer", 40.5, 40.5),
        (Scoring.BEST, "Accepted", -3, 0),
        (Scoring.POINTS_AND_TIME, "Accepted", 40, 7),
        (Scoring.POINTS_AND_TIME, "Wrong answer", 40, 0),
    ],
)
def test_a_judgements_score(scoring, verdict, points, score):
    assert formats.score_of(Problem("A", 7), scoring, verdict=verdict, points=points) == score
