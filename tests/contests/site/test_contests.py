"""The list of contests: where to go now, and who won before."""

from concurrent.futures import ThreadPoolExecutor
from threading import Event

import pytest
from django.db import connections
from django.urls import reverse

from config.shared.database import database_now
from contests import publishing
from contests.models import Activity, Participant
from contests.publishing import Override, published
from contests.publishing.standings import digest
from contests.standings.compute import NO_TIME
from contests.visibility.access import Role
from judging.ledger.audit import audit
from tests.factories import ActivityFactory, ParticipantFactory
from tests.support.pages.reading import attributes, links, words
from tests.support.pages.site import HOUR


@pytest.mark.parametrize(("role", "own"), [(Role.PUBLIC, False), (Role.TEAM, True)])
def test_a_running_contest_leads_to_its_scoreboard_and_a_team_to_its_own_page(cup, role, own):
    cup.at("running")

    page = cup.browser(role).get("/")

    assert "/contests/cup/scoreboard" in links(page)
    assert ("My contest" in words(page)) is own


@pytest.mark.parametrize(
    ("verdict", "thaw", "named"), [("Accepted", HOUR, False), ("Accepted", NO_TIME, True), ("Wrong answer", NO_TIME, False)]
)
def test_a_past_contest_names_its_winner_once_results_are_shown(cup, verdict, thaw, named):
    cup.at("running")
    cup.judged(cup.ravens, verdict)
    now = database_now()
    Activity.objects.update(closes_at=now, freeze_at=now - HOUR, thaw_at=now + thaw)
    audit()
    made = publishing.publish(cup.activity.id, by="user:1", reason="over", despite=[Override.OPEN])

    assert ("Won by Ravens" in words(cup.browser(Role.PUBLIC).get("/"))) is named

    board = "/contests/cup/scoreboard"
    assert ("Confirmed by the jury" in words(cup.browser(Role.PUBLIC).get(board))) is (thaw == NO_TIME)

    publishing.withdraw(made.id, by="user:1", reason="a mistake")
    assert "Confirmed by the jury" not in cup.browser(Role.PUBLIC).get(board).content.decode()
    assert "Won by" not in cup.browser(Role.PUBLIC).get("/").content.decode()


def test_results_that_changed_after_they_were_published_are_not_called_final(cup):
    cup.at("running")
    sent = cup.judged(cup.ravens, "Accepted")
    cup.at("results shown")
    jury, team = cup.browser(Role.JURY), cup.browser(Role.TEAM)
    publish = reverse("admin:contests_activity_publish", args=[cup.activity.id])

    def told():
        return (
            "Confirmed by the jury" in words(team.get("/contests/cup/scoreboard")),
            "The results have changed since they were published as number 1 Publish them anew" in words(jury.get("/admin/contest/cup/")),
        )

    jury.post(publish, {"reason": "over"})
    assert told() == (True, False)
    jury.post(reverse("admin:judging_submission_leave_out", args=[sent.id]), {"reason": "copied"})
    assert told() == (False, True)
    jury.post(publish, {"reason": "one was copied"})
    assert told() == (True, False)


def test_one_reader_compares_changed_results_and_the_others_do_not_wait(cup, monkeypatch):
    cup.at("results shown")
    cup.publish(winner="Ravens")
    assert reads_confirmed(cup)
    comparing, answered = Event(), Event()

    def compared_after_the_other_answer(basis):
        comparing.set()
        assert answered.wait(60), "the other reader waited"
        return digest(basis)

    monkeypatch.setattr(published, "digest", compared_after_the_other_answer)
    Participant.objects.filter(id=cup.ravens.id).update(name="Crows")
    with ThreadPoolExecutor(1) as pool:
        first = pool.submit(reads_confirmed, cup)
        assert comparing.wait(60)
        meanwhile = reads_confirmed(cup)
        answered.set()
        pool.submit(connections.close_all)

    assert (meanwhile, first.result(), reads_confirmed(cup)) == (False, False, False)


def reads_confirmed(cup):
    """Return whether the public's scoreboard says that the jury has confirmed it."""
    return "Confirmed by the jury" in words(cup.browser(Role.PUBLIC).get("/contests/cup/scoreboard"))


def test_the_dialog_that_publishes_names_each_rejudging_on_hold(cup):
    cup.at("running")
    cup.judged(cup.ravens, "Wrong answer")
    cup.at("results shown")
    jury = cup.browser(Role.JURY)
    publish = reverse("admin:contests_activity_publish", args=[cup.activity.id])
    before = words(jury.get(publish))

    jury.post("/admin/contest/cup/rejudge/?problem=A", {"reason": "test 2 was wrong", "aside": "on"})

    assert "on hold" not in before
    assert "A rejudging is on hold: test 2 was wrong . Its verdicts are not in these results." in words(jury.get(publish))


def test_a_team_finds_its_own_contest_at_the_top_though_another_runs(cup):
    cup.at("before")
    now = database_now()
    ActivityFactory(title="Open marathon", public=True, opens_at=now - HOUR, closes_at=now + HOUR)

    tops = {role: cup.browser(role).get("/").context["next"].title for role in (Role.PUBLIC, Role.TEAM)}

    assert tops == {Role.PUBLIC: "Open marathon", Role.TEAM: "Spring cup"}


def test_a_login_leads_to_the_contest_that_runs_else_to_the_next_else_to_the_last(cup):
    """Times of a warm-up, the finals and a course without a start, in hours from now, and where the Ravens are led."""
    others = [ActivityFactory(slug=slug) for slug in ("finals", "course")]
    for contest in others:
        ParticipantFactory(activity=contest, user=cup.ravens.user)

    def led(cup_at, finals_at, course_ends):
        now = database_now()
        Activity.objects.filter(slug="cup").update(opens_at=now + cup_at * HOUR, closes_at=now + (cup_at + 2) * HOUR)
        Activity.objects.filter(slug="finals").update(opens_at=now + finals_at * HOUR, closes_at=now + (finals_at + 2) * HOUR)
        Activity.objects.filter(slug="course").update(closes_at=now + course_ends * HOUR)
        return cup.browser(Role.TEAM).get("/login")["Location"].removeprefix("/contests/")

    assert led(-1, 20, 90) == "cup", "it runs, and the finals are tomorrow"
    assert led(-2.5, -0.5, 90) == "finals", "the warm-up is over"
    assert led(-1.5, -0.5, 90) == "finals", "both run, and the finals began later"
    assert led(5, 20, -1) == "cup", "it is the next to begin"
    assert led(-30, -9, -1) == "finals", "all are over"


def test_after_a_wrong_password_the_cursor_stands_in_its_field(cup):
    client = cup.browser(Role.PUBLIC)

    def focused(answer):
        return attributes(answer, "input[autofocus]", "name")

    assert focused(client.get("/login")) == ["username"]
    assert focused(client.post("/login", {"username": "ravens", "password": "wrong"})) == ["password"]
