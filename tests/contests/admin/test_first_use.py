"""Small things that a new director meets: the first part's name, the first teams, and what verdicts and submissions are called."""

import pytest

from contests.models import Participant, Round
from contests.schedule.prepare import ONLY_PART
from judging import queue, rejudging
from judging.rejudging import Wanted
from tests.support.pages.reading import attributes, elements, texts, words


def dialog(contest, name):
    return f"/admin/contests/activity/{contest.id}/{name}/"


@pytest.mark.parametrize(("typed", "first"), [({"first_title": "Week 1"}, "Week 1"), ({}, ONLY_PART)], ids=["named", "older program"])
def test_the_first_part_gets_its_name_when_a_second_is_added(cup, client, typed, first):
    Round.objects.update(title=ONLY_PART)
    address = dialog(cup.activity, "add-part")
    assert attributes(client.get(address), "[name=first_title]", "value") == ["Day 1"]

    client.post(address, {"title": "Week 2", **typed})

    assert list(cup.activity.rounds.values_list("title", flat=True)) == [first, "Week 2"]
    assert not elements(client.get(address), "[name=first_title]")


@pytest.mark.quick
def test_the_first_teams_of_a_running_contest_need_no_reason(cup, client):
    cup.at("running")
    address = dialog(cup.activity, "take-in")
    assert elements(client.get(address), "[name=reason]")
    Participant.objects.all().delete()

    client.post(address, {"table": "team\nOtters", "sure": "on"})

    assert [team.name for team in Participant.objects.all()] == ["Otters"]


def test_the_jury_reads_the_teams_verdict_and_a_rejudging_names_submissions_by_number(cup, client):
    cup.at("running")
    sent = cup.judged(cup.ravens, "Compilation error")
    listed = words(client.get("/admin/contest/cup/submissions/"))

    made = rejudging.begin([sent.id], by="user:1", wanted=Wanted(reason="again"))
    queue.work_off()
    cup.judge("Accepted")

    assert "Compilation error" in listed
    assert f"s{sent.number}" in texts(client.get(f"/admin/contest/cup/rejudgings/{made}/"), "td a")
