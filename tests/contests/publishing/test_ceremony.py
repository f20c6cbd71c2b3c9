"""The ceremony is the jury's alone, follows its rulings, and reveals only the results that it showed."""

import json

from contests.models import Activity, Participant
from contests.submissions.rulings import disqualify, set_verdict
from contests.visibility.access import Role
from tests.support.pages.reading import elements, links, texts
from tests.support.scenes.ceremony import CEREMONY


def script_in(page):
    return json.loads(elements(page, "#script")[0].string)


def places(page):
    script = script_in(page)
    return [(script["teams"][step["team"]]["name"], step["place"]) for step in script["steps"] if "place" in step]


def reveal(client, page):
    return client.post(f"{CEREMONY}reveal", {"digest": page["Results-Digest"]})


def test_only_the_jury_sees_the_ceremony_and_looking_reveals_nothing(cup, winning):
    Participant.objects.filter(id=cup.otters.id).update(affiliation="Otters")
    jury = cup.browser(Role.JURY)
    page = jury.get(CEREMONY)

    assert {team["name"]: team["affiliation"] for team in script_in(page)["teams"]} == {"Otters": "", "Ravens": "Lakes <b>University</b>"}
    assert links(jury.get("/admin/contest/cup/"), "Award ceremony") == [CEREMONY]
    assert texts(page, "#title .warning") == ["1 submission without a verdict: places and awards can still change."]
    assert "no-store" in page["Cache-Control"]
    assert jury.get(f"{CEREMONY}reveal").status_code == 405
    for role in (Role.PUBLIC, Role.TEAM, Role.HELPER):
        other = cup.browser(role)
        assert {other.get(CEREMONY).status_code, reveal(other, page).status_code} <= {302, 403}
    assert Activity.objects.get().thaw_at is None


def test_after_a_ruling_only_a_reloaded_ceremony_reveals(cup, winning):
    jury = cup.browser(Role.JURY)
    old = jury.get(CEREMONY)
    assert places(old) == [("Otters", 2), ("Ravens", 1)]
    set_verdict(winning.id, verdict="Wrong answer", points=[0], max_score=1, by="user:1", reason="An appeal")
    assert places(jury.get(CEREMONY)) == [("Ravens", 1), ("Otters", 1)]
    disqualify(cup.ravens.id, by="user:1", reason="Outside help")
    new = jury.get(CEREMONY)

    assert places(new) == [("Otters", 1)]
    assert "results have changed" in reveal(jury, old).json()["message"]
    assert [reveal(jury, new).status_code for _ in range(2)] == [200, 409]


def test_a_rehearsal_warns_and_cannot_reveal(cup):
    cup.at("frozen")
    jury = cup.browser(Role.JURY)
    page = jury.get(CEREMONY)

    running, timed = texts(page, "#title .warning")
    assert "not over" in running
    assert "reveals itself" in timed
    assert not elements(page, "#ask-reveal")
    assert reveal(jury, page).json() == {"message": "The contest is not over."}
