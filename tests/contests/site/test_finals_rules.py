"""What the World Finals want teams to read: contest time, and a shorter list of verdicts."""

import json
from datetime import timedelta

import pytest

from contests.features.clarifications import questions as clarifications
from contests.models import Activity, ContestOptions
from contests.visibility.access import Role
from tests.support.apis.contest_api import Tool
from tests.support.pages.reading import texts, words
from tests.support.pages.site import judged_with


def test_lists_show_the_contest_minute_where_time_counts(cup):
    cup.at("running")
    start, minute, team = cup.activity.opens_at, timedelta(minutes=1), cup.browser(Role.TEAM)
    cup.activity.interruptions.create(starts_at=start + minute, ends_at=start + 11 * minute, reason="No power")
    clarifications.ask(cup.ravens, "Why?", about=None)
    moments = (cup.sent(cup.ravens).created_at, cup.ravens.questions.get().asked_at)

    assert texts(team.get("/contests/cup"), ".sent-at small") == [f"minute {(at - start) // minute - 10}" for at in moments]
    Activity.objects.update(scoring="subtasks")
    assert texts(team.get("/contests/cup"), ".sent-at small") == []


@pytest.mark.parametrize(
    ("exact", "simple", "codes"),
    [("Memory limit exceeded", "Runtime error", ("MLE", "RTE")), ("Output limit exceeded", "Wrong answer", ("OLE", "WA"))],
)
def test_teams_read_simplified_verdicts_only_if_the_contest_says_so(cup, exact, simple, codes):
    cup.at("running")
    sent = judged_with(cup, {"details": json.dumps({"tests": [{"no": 1, "status": exact, "timeMs": 5}]}).encode()}, verdict=exact)
    team, tool = cup.browser(Role.TEAM), Tool(cup.activity)

    def read():
        tool.follow()
        pages = ("/contests/cup", f"/contests/cup/submissions/{sent.id}", "/api/v1/activities/cup/submissions")
        types = {one["judgement_type_id"] for kind in ("judgements", "runs") for one in tool.known[kind].values()}
        return [word for text in map(words, map(team.get, pages)) for word in (exact, simple) if word in text], types

    assert read() == ([exact] * 3, {codes[0]})
    ContestOptions.objects.create(activity=cup.activity, simplified_verdicts=True)
    assert read() == ([simple] * 3, {codes[1]})
    assert Tool.with_key(cup.activity).get("judgements")[0]["judgement_type_id"] == codes[0]


def test_only_the_jury_reads_the_description_of_a_test(cup):
    cup.at("running")
    report = json.dumps({"tests": [{"no": 1, "status": "Wrong answer", "timeMs": 5, "description": "A <star>"}]}).encode()
    sent = judged_with(cup, {"details": report, "jury": report})

    assert "A <star>" in texts(cup.browser(Role.JURY).get(f"/admin/contest/cup/submissions/{sent.id}/"), "#test p")
    assert "<star>" not in words(cup.browser(Role.TEAM).get(f"/contests/cup/submissions/{sent.id}"))
