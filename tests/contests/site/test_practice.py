"""A team that waits for the start sends a program in a practice contest, and nothing of it touches the real one."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from django.db import connections

from contests.models import Activity, Assignment, Participant
from contests.pools.routing import retag_activity
from contests.schedule import practice
from contests.schedule.contest_changes import SetTimes
from contests.schedule.store import change_times
from contests.submissions.erase import erase_participant
from contests.visibility.access import Role
from judging.errors import NotFound
from judging.models import Submission
from tests.support.pages.reading import words
from tests.support.pages.site import key_in

TRY = "/contests/cup/practice"
PROGRAM = "a, b = map(int, input().split())\nprint(a + b)\n"


@pytest.fixture
def team(cup):
    cup.at("before")
    return cup.browser(Role.TEAM)


def test_a_team_tries_out_a_submission_before_the_start(cup, team):
    page = team.post(TRY, follow=True)
    address = page.redirect_chain[-1][0]
    said = {"key": key_in(page), "code": PROGRAM, "language": "python3", "problem": "A"}

    assert "Nothing here counts" in words(page)
    assert team.post(f"{address}/submit", said).status_code == 302
    cup.judge("Accepted")
    assert "Accepted" in words(team.get(address))
    assert not Submission.objects.filter(lane__assignment__round__activity=cup.activity).exists()


def test_a_practice_contest_ends_at_the_start_even_if_that_moves(cup, team):
    team.post(TRY)
    later = cup.activity.opens_at + (cup.activity.closes_at - cup.activity.opens_at) / 2

    change_times(cup.activity.id, SetTimes(later, cup.activity.closes_at))

    assert Activity.objects.get(practice_for=cup.activity).closes_at == later


def test_once_the_contest_runs_there_is_no_practice(cup, team):
    cup.at("running")

    assert team.post(TRY)["Location"] == "/contests/cup"
    assert not Activity.objects.filter(practice_for=cup.activity).exists()


def test_only_teams_of_the_contest_practise(cup):
    cup.at("before")

    assert cup.browser(Role.PUBLIC).post(TRY)["Location"] == "/contests/cup"
    assert not Activity.objects.filter(practice_for=cup.activity).exists()


def test_teams_that_ask_at_once_share_one_practice_contest(cup, team):
    def enter(one: Participant) -> Activity:
        try:
            return practice.enter(one)
        finally:
            connections.close_all()

    with ThreadPoolExecutor(4) as pool:
        found = set(pool.map(enter, [cup.ravens, cup.otters] * 4))

    assert len(found) == 1
    assert Assignment.objects.filter(round__activity__in=found).count() == 1
    assert Participant.objects.filter(activity__in=found).count() == 2


def test_the_real_contest_is_where_a_login_leads_and_what_the_list_shows(cup, team):
    team.post(TRY)

    assert "Practice: Spring cup" not in team.get("/").content.decode()
    assert team.get("/login")["Location"] == "/contests/cup"


def test_machines_of_the_contest_judge_its_practice_too(cup, team):
    team.post(TRY)

    retag_activity(cup.activity.id, pools=["hall"])

    assert Assignment.objects.get(round__activity__practice_for=cup.activity).lane.pools == ["hall"]


def test_who_is_erased_is_erased_in_the_practice_too(cup, team):
    team.post(TRY)

    erase_participant(cup.ravens.id, by="user:1", reason="asked for it")

    assert not Participant.objects.filter(user=cup.ravens.user).exists()
    with pytest.raises(NotFound):
        erase_participant(cup.ravens.id, by="user:1", reason="again")
