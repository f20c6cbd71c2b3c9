"""A team is told of a changed result until it has read that."""

from importlib import import_module

import pytest
from django.conf import settings
from django.db import connection

from config.shared.database import database_now
from contests.models import Activity, ContestOptions
from contests.submissions import rulings
from contests.visibility.access import Role
from judging import queue, rejudging
from tests.factories import logged_in
from tests.support.pages.reading import attributes, texts, words

JURY = {"by": "user:1", "reason": "New tests"}
LOST = ["Your result for A has changed. Accepted → Wrong answer"]


@pytest.fixture
def team(cup):
    cup.at("running")
    return cup.browser(Role.TEAM)


def news(team, page=""):
    return texts(team.get(f"/contests/cup{page}"), "#changed-results p")


def seen(team):
    [mark] = attributes(team.get("/contests/cup"), "#changed-results [name=seen]", "value")
    return {"seen": mark}


def judge_again(cup, sent, verdict, **result):
    queue.rejudge(sent.id, **JURY)
    cup.judge(verdict, **result)


def test_an_applied_rejudging_is_news_until_it_is_read_and_so_is_its_undoing(cup, team):
    sent = cup.judged(cup.ravens, "Accepted")
    held = rejudging.begin([sent.id], by="user:1", wanted=rejudging.Wanted("New tests", aside=True))
    queue.sweep()
    cup.judge("Wrong answer")
    assert news(team) == []

    rejudging.apply(held, by="user:1")
    pages = ("", "/problems/A", "/submissions", "/statements", "/clarifications", "/scoreboard")
    for page in pages:
        assert news(team, page) == LOST, page
    assert news(logged_in(cup.otters.user)) == []
    assert "Announce" in words(cup.browser(Role.JURY).get(f"/admin/contest/cup/rejudgings/{held}/"))

    team.post(f"/contests/cup/submissions/{sent.id}/read", seen(team))
    assert news(team) == []

    rejudging.undo(held, by="user:1")
    assert news(team) == ["Your result for A has changed. Wrong answer → Accepted"]


def test_a_browser_does_not_keep_a_scoreboard_whose_news_was_read(cup, team):
    sent = cup.judged(cup.ravens, "Accepted")
    judge_again(cup, sent, "Wrong answer")
    mark = seen(team)
    kept = {"If-None-Match": team.get("/contests/cup/scoreboard")["ETag"]}

    team.post(f"/contests/cup/submissions/{sent.id}/read", mark)

    assert team.get("/contests/cup/scoreboard", headers=kept).status_code == 200


def test_a_change_that_the_page_did_not_show_stays_unread(cup, team):
    sent = cup.judged(cup.ravens, "Accepted")
    judge_again(cup, sent, "Runtime error")
    old_page = seen(team)
    rulings.set_verdict(sent.id, verdict="Wrong answer", points=[0], max_score=None, **JURY)

    team.post(f"/contests/cup/submissions/{sent.id}/read", old_page)

    assert news(team) == LOST


def test_other_points_are_news_only_where_points_decide(cup, team):
    sent = cup.sent(cup.ravens)
    cup.judge("Partial", score=40, most=100)
    judge_again(cup, sent, "Partial", score=20, most=100)
    assert news(team) == []

    Activity.objects.update(scoring="best")
    assert news(team) == ["Your result for A has changed. 20 of 100 points"]


@pytest.mark.parametrize("hidden_by", ["an exam", "the times", "simpler verdicts"])
def test_what_the_team_may_not_know_is_no_news(cup, team, hidden_by):
    sent = cup.judged(cup.ravens, "Memory limit exceeded")
    judge_again(cup, sent, "Runtime error")
    assert news(team)

    if hidden_by == "the times":
        Activity.objects.update(closes_at=sent.created_at, freeze_at=None, thaw_at=None)
    elif hidden_by == "an exam":
        ContestOptions.objects.create(activity=cup.activity, feedback="exam")
    else:
        ContestOptions.objects.create(activity=cup.activity, simplified_verdicts=True)

    assert news(team) == []


@pytest.mark.parametrize("by_hand", [False, True])
def test_an_exam_tells_only_of_changes_after_its_end(cup, team, by_hand):
    ContestOptions.objects.create(activity=cup.activity, feedback="exam")
    sent = cup.judged(cup.ravens, "Runtime error")
    judge_again(cup, sent, "Accepted")
    other = cup.judged(cup.ravens, "Runtime error")
    if by_hand:
        rulings.set_verdict(other.id, verdict="Wrong answer", points=[0], max_score=None, **JURY)
    Activity.objects.update(closes_at=database_now(), freeze_at=None, thaw_at=None)
    assert news(team) == []

    judge_again(cup, sent, "Wrong answer")
    assert news(team) == LOST


def test_changes_before_the_upgrade_are_no_news_and_are_not_loaded(cup, team, monkeypatch):
    sent, by_hand = (cup.judged(cup.ravens, "Runtime error") for _ in range(2))
    judge_again(cup, sent, "Accepted")
    rulings.set_verdict(by_hand.id, verdict="Wrong answer", points=[0], max_score=None, **JURY)
    held = rejudging.begin([sent.id], by="user:1", wanted=rejudging.Wanted("New tests", aside=True))
    queue.sweep()
    cup.judge("Wrong answer")

    [file] = settings.BASE_DIR.glob("contests/migrations/*_told_results_and_defaults.py")
    with connection.cursor() as cursor:
        cursor.execute(import_module(f"contests.migrations.{file.stem}").READ_SO_FAR)
    with monkeypatch.context() as patch:
        patch.setattr("contests.visibility.secrecy.OwnSubmissions.some", None)
        assert news(team) == []

    rejudging.apply(held, by="user:1")
    assert news(team) == LOST
