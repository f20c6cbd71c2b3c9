"""Several people of a jury work together: they answer questions, send messages, take matters and bring balloons."""

import re
from html import unescape

import pytest
from django.contrib.admin.models import LogEntry
from django.contrib.auth.models import Group, User
from django.test import Client
from django.urls import reverse

from config.shared.database import database_now
from contests.features.clarifications import questions as clarifications
from contests.models import Activity, Clarification, Participant, TakenMatter
from contests.visibility.access import Role
from tests.factories import ActivityFactory, StaffFactory, logged_in
from tests.support.pages.reading import attributes, links, texts, words
from tests.support.pages.site import HOUR

PAGE = "/admin/contest/cup/clarifications/"


@pytest.fixture
def jury(cup):
    cup.at("running")
    return cup.browser(Role.JURY)


@pytest.fixture
def answers(transactional_db):
    """Return the browser of an account that can only answer clarifications."""
    return logged_in(StaffFactory(username="anna", role="clarifications"))


def test_a_question_is_answered_by_one_who_sees_nothing_else(cup, jury, answers):
    asked = clarifications.ask(cup.ravens, "May the sum be <b>negative</b>?", about=None)

    assert answers.get("/admin/", follow=True).request["PATH_INFO"] == PAGE
    assert re.search(r"Without an answer 1 No\. 1 · minute \d+ · Ravens", words(answers.get(PAGE)))
    dialog = answers.get(f"/admin/contests/clarification/{asked.id}/answer/")
    assert "May the sum be &lt;b&gt;negative&lt;/b&gt;?" in dialog.content.decode()

    answers.post(f"/admin/contests/clarification/{asked.id}/answer/", {"text": "Yes.", "to_all": "on"})

    page = words(answers.get(PAGE))
    assert "Every question has an answer." in page
    assert "Yes. anna, to all teams" in page
    assert answers.get("/admin/contest/cup/submissions/").status_code == 403


def test_who_answers_or_brings_balloons_reads_the_statement_and_changes_between_contests(cup, jury, answers):
    task = cup.activity.rounds.get().assignments.get()
    Activity.objects.update(public=False)
    now = database_now()
    ActivityFactory(slug="other", title="Autumn cup", opens_at=now - HOUR, closes_at=now + HOUR)
    clarifications.ask(cup.ravens, "Which animal?", about=task)

    page = answers.get(PAGE)
    statement = answers.get("/contests/cup/problems/A")

    assert "/contests/cup/problems/A" in links(page, "Statement")
    assert "Zebra crossing" in words(statement)
    assert "/admin/contest/other/clarifications/" in links(page)
    User.objects.get(username="anna").groups.set([Group.objects.get(name="balloons")])
    assert "/admin/contest/other/balloons/" in links(answers.get("/admin/contest/cup/balloons/"))
    assert answers.get("/contests/cup/problems/A").status_code == 200


def test_who_takes_a_question_is_named_to_the_others_for_a_while(cup, jury, answers, clock):
    asked = clarifications.ask(cup.ravens, "Why?", about=None)
    matter = {"matter": f"question {asked.id}", "page": "jury_clarifications"}

    assert answers.post("/admin/contest/cup/take", matter).headers["Location"] == PAGE
    assert "anna is on it" in words(jury.get("/admin/contest/cup/"))
    assert "anna is on it" in words(jury.get(PAGE))

    clock.forward(seconds=15 * 60 + 1)
    assert "anna is on it" not in words(jury.get(PAGE))
    answers.post("/admin/contest/cup/take", matter)
    answers.post("/admin/contest/cup/take", matter | {"leave": "1"})
    assert not TakenMatter.objects.exists()


def test_an_alert_is_taken_too_and_only_by_who_may_act(cup, jury, answers):
    cup.sent(cup.ravens)
    matter = f"contest {cup.activity.id}"
    watcher = logged_in(StaffFactory())

    assert watcher.post("/admin/contest/cup/take", {"matter": matter}).status_code == 403
    assert answers.get("/admin/contest/cup/take").status_code == 405
    jury.post("/admin/contest/cup/take", {"matter": matter})

    assert "Start a runner, and approve it. chief is on it" in words(jury.get("/admin/contest/cup/"))


def test_a_message_is_read_by_its_team_alone(cup, jury):
    jury.post(f"/admin/contests/participant/{cup.ravens.id}/message/", {"text": "Your screen can be seen."})

    ravens, otters = cup.browser(Role.TEAM), Client()
    otters.force_login(cup.otters.user)

    assert "The jury to your team: Your screen can be seen." in words(ravens.get("/contests/cup"))
    assert "Your screen can be seen." not in words(otters.get("/contests/cup"))
    assert "Your screen can be seen." in words(jury.get(f"/admin/contest/cup/teams/{cup.ravens.id}/"))
    assert Clarification.objects.get().answered_at


def test_a_team_s_page_shows_what_it_sent_and_how_it_stands(cup, jury):
    mine, other = cup.judged(cup.ravens, "Accepted"), cup.judged(cup.otters, "Wrong answer")

    page = words(jury.get(f"/admin/contest/cup/teams/{cup.ravens.id}/"))

    assert f"s{mine.number}" in page
    assert f"s{other.number}" not in page.split()
    assert "1 Ravens 1 60" in page


def test_a_director_changes_a_team_and_everybody_reads_why_it_got_more_minutes(cup, jury):
    cup.judged(cup.ravens, "Accepted")
    page, dialog = f"/admin/contest/cup/teams/{cup.ravens.id}/", f"/admin/contests/participant/{cup.ravens.id}/adjust/"
    said = {"name": "Ravens II", "affiliation": "Tower", "seat": "B 4", "ranked": "on", "penalty_minutes": "15"}

    assert attributes(jury.get(dialog), "[name=name]", "value") == ["Ravens"]
    assert "Say why: the teams will ask." in words(jury.post(dialog, said))
    answer = jury.post(dialog, said | {"penalty_reason": "<b>A second computer</b>"}, HTTP_HX_CURRENT_URL=page, HTTP_HX_REQUEST="true")

    assert answer.headers["HX-Redirect"] == page
    shown, board = words(jury.get(page)), jury.get("/contests/cup/scoreboard")
    assert "Added by the jury 15 min: <b>A second computer</b>" in unescape(shown)
    assert texts(board, ".penalty") == ["Ravens II: the jury added 15 min (<b>A second computer</b>)"]
    assert "1 Ravens II 1 75" in shown


def test_a_change_of_a_team_needs_a_reason_once_the_contest_has_started(cup, jury):
    dialog = f"/admin/contests/participant/{cup.ravens.id}/adjust/"

    def name_after(name, **said):
        jury.post(dialog, {"name": name, "ranked": "on", **said})
        return Participant.objects.get(id=cup.ravens.id).name

    cup.at("before")
    assert name_after("Crows") == "Crows"
    cup.at("running")
    assert name_after("Rooks") == "Crows"
    assert "This field is required." in words(jury.post(dialog, {"name": "Rooks"}))
    assert name_after("Rooks", reason="They spelt it wrong") == "Rooks"
    assert "They spelt it wrong" in LogEntry.objects.latest("action_time").change_message


def test_minutes_that_cannot_be_are_refused_and_a_reason_goes_with_its_minutes(cup, jury):
    dialog, said = f"/admin/contests/participant/{cup.ravens.id}/adjust/", {"name": "Ravens", "penalty_reason": "Noise", "reason": "x"}

    refused = [jury.post(dialog, said | {"penalty_minutes": minutes}).status_code for minutes in ("99999", "x")]
    before = Participant.objects.get(id=cup.ravens.id)
    jury.post(dialog, said | {"penalty_minutes": "0"})

    after = Participant.objects.get(id=cup.ravens.id)
    assert refused == [422, 422]
    assert (before.ranked, before.penalty_minutes) == (True, 0)
    assert (after.ranked, after.penalty_minutes, after.penalty_reason) == (False, 0, "")


def test_the_menu_counts_what_is_to_be_brought(cup, jury):
    cup.judged(cup.ravens, "Accepted")
    cup.judged(cup.otters, "Accepted")

    assert "Balloons and printing 2" in words(jury.get("/admin/contest/cup/teams/"))
    jury.post(f"/admin/contest/cup/balloons/{cup.ravens.id}/A/")
    assert "Balloons and printing 1" in words(jury.get("/admin/contest/cup/teams/"))


def test_a_dialog_says_that_the_team_reads_its_reason(cup, jury):
    sent = cup.judged(cup.ravens, "Accepted")
    leave_out, count_again = (reverse(f"admin:judging_submission_{act}", args=[sent.id]) for act in ("leave_out", "count_again"))

    asked = words(jury.get(leave_out))
    jury.post(leave_out, {"reason": "The coach helped"}, confirms=True)

    assert "The team reads this" in asked
    assert "The jury: “The coach helped”" in words(cup.browser(Role.TEAM).get("/contests/cup"))
    assert "The team reads this" not in words(jury.get(count_again)), "no team is told why"
