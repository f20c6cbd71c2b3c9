"""Nothing follows `end_of_updates` but a correction, and no reader gets an event for what it may not see."""

import pytest

from contests.features.clarifications import questions as clarifications
from contests.features.contest_api.feed import pages
from contests.models import Activity, Assignment, ContestOptions
from contests.submissions import rulings
from tests import factories
from tests.support.apis.contest_api import Tool, changes


@pytest.fixture
def readers(cup, clock):
    """The jury, the public and the Ravens, after the end, in the freeze, with published results."""
    ContestOptions.objects.create(activity=cup.activity, practice_after_end=True)
    cup.at("running")
    cup.judged(cup.otters, "Accepted")
    clock.forward(hours=4.5)
    cup.publish(winner="Otters")
    tools = Tool.with_key(cup.activity), Tool(cup.activity), Tool.of_team(cup.ravens)
    for tool in tools:
        assert tool.follow()[-1]["data"]["finalized"]
    return tools


def thaw(readers, clock):
    clock.forward(hours=1)
    for tool in readers:
        assert tool.follow()[-1]["data"]["end_of_updates"]


@pytest.mark.exhaustive
def test_practice_questions_and_new_colours_send_nothing_after_the_end_of_updates(cup, readers, clock):
    thaw(readers, clock)
    cup.judged(cup.ravens, "Accepted")
    question = clarifications.ask(cup.ravens, "Why?", about=None)
    assert [tool.follow() for tool in readers] == [[], [], []]

    clarifications.answer(question.id, "Because.", by="user:1", to_all=True)
    Assignment.objects.update(color="#123456")
    assert [tool.follow() for tool in readers] == [[], [], []]
    assert [len(tool.get("clarifications")) for tool in readers] == [2, 1, 2]


def test_only_its_team_gets_the_judgement_of_practice(cup, readers, clock):
    thaw(readers, clock)
    sent = cup.judged(cup.ravens, "Wrong answer")

    found = [[one["judgement_type_id"] for one in tool.get("judgements") if one["submission_id"] == str(sent.number)] for tool in readers]

    assert found == [[], [], ["WA"]]


@pytest.mark.exhaustive
@pytest.mark.parametrize("page", [3, 1000])
def test_a_new_reader_gets_the_final_state_last_and_then_nothing(cup, readers, clock, monkeypatch, page):
    monkeypatch.setattr(pages, "PAGE", page)
    thaw(readers, clock)
    clarifications.ask(cup.ravens, "Why?", about=None)
    late = Tool.with_key(cup.activity, "judge")
    late.follow(most=5)
    clarifications.announce(cup.activity, "Goodbye.", by="user:1")

    events = late.follow()

    assert events[-1]["data"]["end_of_updates"]
    assert changes(events).count("state") == 1
    assert late.follow() == []


@pytest.mark.exhaustive
def test_a_correction_opens_the_feed_again_and_brings_what_was_kept_back(cup, readers, clock):
    thaw(readers, clock)
    clarifications.ask(cup.ravens, "Did the Otters copy?", about=None)
    assert [tool.follow() for tool in readers] == [[], [], []]

    rulings.disqualify(cup.otters.id, by="user:1", reason="Copied.")

    for tool in readers:
        assert "-teams" in changes(tool.follow())
        assert tool.known["state"][None]["end_of_updates"] is None
        tool.assert_knows(tool.everything())
    cup.publish(winner="Ravens")
    for tool in readers:
        assert [bool(event["data"]["end_of_updates"]) for event in tool.follow()] == [True]


def test_in_the_freeze_a_private_change_does_not_repeat_the_final_state(cup, readers):
    cup.sent(cup.ravens)
    clarifications.ask(cup.ravens, "Why?", about=None)

    assert [changes(tool.follow()) for tool in readers] == [["clarifications"], [], ["submissions", "clarifications"]]


def test_a_hidden_scoreboard_keeps_the_feed_open_until_it_is_shown(cup, readers, clock):
    jury, public, _ = readers
    Activity.objects.update(scoreboard_hidden=True)
    clock.forward(hours=1)
    assert jury.follow()[-1]["data"]["end_of_updates"]
    public.follow()
    assert public.known["state"][None]["end_of_updates"] is None

    Activity.objects.update(scoreboard_hidden=False)

    assert public.follow()[-1]["data"]["end_of_updates"]
    assert len(public.known["judgements"]) == 1


def test_a_hidden_scoreboard_tells_nothing_of_a_new_guest(cup):
    cup.activity.scoreboard_hidden = True
    cup.at("running")
    readers = Tool(cup.activity), Tool.of_team(cup.ravens)
    for tool in readers:
        tool.follow()

    cup.judged(factories.ParticipantFactory(activity=cup.activity, ranked=False), "Accepted")

    assert [tool.follow() for tool in readers] == [[], []]
