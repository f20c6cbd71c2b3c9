"""A team's open page fetches only what changes, and its submissions only when they would read differently."""

import pytest

from contests import clarifications
from contests.access import Role
from contests.models import Activity, ContestOptions, ManualVerdict
from contests.models.options import Feedback
from contests.standings.compute import Scoring
from judging import queue
from judging.queue import exclude
from tests.support.reading import attributes, elements, texts

pytestmark = pytest.mark.slow


def refreshed(client, page):
    return client.get(attributes(page, "#sent", "hx-get")[0], headers={"HX-Request": "true"})


def test_the_verdict_of_another_team_changes_place_and_problems_but_not_the_submissions(cup):
    cup.at("running")
    cup.judged(cup.ravens, "Wrong answer")
    team = cup.browser(Role.TEAM)
    page = team.get("/contests/cup")

    cup.judged(cup.otters, "Accepted")

    parts = refreshed(team, page)
    assert texts(parts, "#place b, [hx-swap-oob]") == ["Place 2 of 2", "1 of 2 solved it"]
    assert (parts["HX-Reswap"], elements(parts, "#sent, form")) == ("none", [])


def test_whatever_changes_the_list_of_submissions_brings_it_again(cup):
    cup.at("running")
    cup.judged(cup.ravens, "Accepted")
    sent = cup.judged(cup.ravens, "Wrong answer", score=3, props={"failedTest": 2, "tests": 9})
    team, signed = cup.browser(Role.TEAM), {"by": "user:1", "reason": "A test was wrong."}
    ruling = {"verdict": "Partial", "score": 0, "max_score": 1, "at": sent.created_at, **signed}
    page = team.get("/contests/cup")

    for change in (
        lambda: ContestOptions.objects.create(activity=cup.activity, feedback=Feedback.VERDICT),
        lambda: Activity.objects.update(scoring=Scoring.BEST),
        lambda: (queue.rejudge(sent.id, **signed), cup.judge("Runtime error")),
        lambda: ManualVerdict.objects.create(activity=cup.activity, submission=sent, **ruling),
        lambda: exclude.exclude(sent.id, **signed),
        lambda: cup.sent(cup.ravens),
        lambda: cup.judge("Accepted"),
    ):
        change()
        before, page = page, refreshed(team, page)

        assert texts(before, "#sent") != texts(page, "#sent") == texts(team.get("/contests/cup"), "#sent")
        assert "HX-Reswap" not in page


def test_an_announcement_reaches_the_list_of_clarifications(cup):
    cup.at("running")
    cup.judged(cup.ravens, "Accepted")
    team = cup.browser(Role.TEAM)
    page = team.get("/contests/cup")

    clarifications.announce(cup.activity, "Lunch is served.", by="user:1")

    assert texts(refreshed(team, page), "#asked b") == ["Lunch is served."]
