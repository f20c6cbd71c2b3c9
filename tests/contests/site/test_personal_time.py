"""Windows that each team starts, extra minutes, and practice after the end."""

import json
from datetime import timedelta

import pytest

from contests import publishing
from contests.errors import ActivityClosed, ActivityOpen, ExtraTimeRuns, SentOutside
from contests.features.clarifications import questions as clarifications
from contests.models import Assignment, ContestOptions, PersonalTime
from contests.schedule.clock_changes import Interrupt, TakeBack
from contests.schedule.prepare import reveal
from contests.schedule.store import change_times, start_window
from contests.scoreboard.board import board_of
from contests.serving.newcomers import newcomers
from contests.standings.compute import MINUTE
from contests.submissions.erase import erase_participant, reset_rehearsal
from contests.visibility.access import EVERYTHING, Role, is_frozen
from judging.ledger.audit import audit
from judging.queue.exclude import include
from tests.support.pages.reading import texts, words
from tests.support.scenes.checker import checked
from tests.support.scenes.parts import give_extra_time

API = "/api/v1/activities/cup"


@pytest.fixture(autouse=True)
def _four_hours_left(cup, clock):
    cup.at("running")


def publish(cup):
    publishing.check_log(cup.activity.id)
    return publishing.publish(cup.activity.id, by="user:1", reason="It is over.")


def allow_practice(cup, *, scoring="icpc", tries=None):
    ContestOptions.objects.create(activity=cup.activity, practice_after_end=True)
    Assignment.objects.update(submission_limit=tries)
    cup.activity.scoring = scoring
    cup.activity.save()


def test_a_team_starts_once_and_then_reads_what_was_kept_from_it(cup, clock):
    cup.use_windows(60)
    clarifications.announce(cup.activity, "Stripes count twice.", by="user:1")
    client = cup.browser(Role.TEAM)
    assert "You have 60 min from the moment you start." in words(client.get("/contests/cup"))
    assert newcomers("cup", [(client.session.session_key, "")]) == ["Ravens"]
    with pytest.raises(ActivityClosed):
        cup.sent(cup.ravens)

    first = client.post(f"{API}/rounds/1/start").json()["rounds"][0]
    clock.forward(minutes=10)
    page = client.post("/contests/cup/parts/1/start", follow=True)

    assert first["problems"][0]["title"] == "Zebra crossing"
    assert client.get(API).json()["rounds"][0]["window"] == first["window"]
    assert texts(page, ".time-row .clock")[0].startswith("0:4")
    assert "Stripes count twice." in words(page)
    assert newcomers("cup", [(client.session.session_key, "")]) == [None], "its pages are no longer those of the others"
    assert client.post("/contests/cup/parts/2/start").status_code == 404


def test_the_jury_sees_who_has_started_and_who_has_extra_time(cup, clock):
    cup.use_windows(60, started=(cup.ravens,))
    give_extra_time(cup.otters, minutes=15)
    jury = cup.browser(Role.JURY)

    assert "1 team has started" in texts(jury.get("/admin/contest/cup/"), "#parts")[0]
    rows = texts(jury.get("/admin/contest/cup/teams/"), "tbody tr")
    assert {("Ravens" in row, "started First" in row, "+15 min" in row) for row in rows} == {(True, True, False), (False, False, True)}
    clock.forward(hours=4, minutes=5)
    assert "A team has extra time until" in words(jury.get("/admin/contest/cup/"))


def test_a_window_lies_within_its_period(cup, clock):
    cup.use_windows(60)
    client = cup.browser(Role.TEAM)
    for phase in ("before", "results shown"):
        cup.at(phase)
        assert client.post(f"{API}/rounds/1/start").json()["code"] == "window.closed"
    cup.at("running")
    clock.forward(hours=3, minutes=30)

    start_window(cup.ravens, position=1)
    clock.forward(minutes=31)

    assert cup.sent(cup.ravens).late


def test_each_team_is_ranked_by_its_own_clock_and_the_checker_agrees(cup, clock, tmp_path):
    cup.use_windows(60, started=(cup.otters,))
    change_times(cup.activity.id, Interrupt(clock.now(), clock.now() + 30 * MINUTE, "No power", ends_later=False))
    clock.forward(minutes=81)
    assert not cup.judged(cup.otters, "Accepted").late, "the window stood still"
    start_window(cup.ravens, position=1)
    clock.forward(minutes=11)
    cup.judged(cup.ravens, "Accepted")
    assert cup.sent(cup.otters).late
    clock.forward(hours=5)

    table = board_of(cup.activity, EVERYTHING, now=clock.now()).table
    document = json.loads(publish(cup).document)

    assert [(row.team.name, row.time // (10 * MINUTE)) for row in table.rows] == [("Ravens", 1), ("Otters", 5)]
    assert list(table.first.values()) == [str(cup.ravens.id)]
    assert [row["time"] for row in document["standings"]] == [str(row.time) for row in table.rows]
    assert checked(document, tmp_path).startswith("equal")
    document["rules"]["personal"].pop()
    assert checked(document, tmp_path).startswith("different: personal time")


def test_an_interruption_is_not_taken_back_if_a_window_would_lose_a_submission(cup, clock):
    cup.use_windows(60, started=(cup.otters,))
    stop = Interrupt(clock.now(), clock.now() + 30 * MINUTE, "No power", ends_later=False)
    change_times(cup.activity.id, stop)
    clock.forward(minutes=81)
    cup.sent(cup.otters)

    with pytest.raises(SentOutside):
        change_times(cup.activity.id, TakeBack(stop.id, ends_sooner=False))

    assert cup.activity.interruptions.exists()


def test_a_late_submission_that_the_jury_counts_is_scored_at_the_end_of_the_window(cup, clock):
    cup.use_windows(60, started=(cup.otters,))
    clock.forward(hours=6)

    include(cup.judged(cup.otters, "Accepted").id, by="user:1", reason="The network was down.")

    assert board_of(cup.activity, EVERYTHING, now=clock.now()).table.rows[0].time == 59 * MINUTE
    assert json.loads(publish(cup).document)["standings"][0]["time"] == "0:59:00"


def test_the_reveal_and_the_results_wait_for_a_team_with_extra_time(cup, clock):
    give_extra_time(cup.ravens, minutes=120)
    clock.forward(hours=5, minutes=30)

    assert not cup.judged(cup.ravens, "Accepted").late
    assert cup.sent(cup.otters).late
    assert "with 120 min of extra time" in words(cup.browser(Role.TEAM).get("/contests/cup"))
    assert is_frozen(cup.activity, at=clock.now())
    with pytest.raises(ExtraTimeRuns):
        reveal(cup.activity.id)
    with pytest.raises(ActivityOpen):
        publish(cup)
    with pytest.raises(SentOutside):
        give_extra_time(cup.ravens, minutes=0)

    clock.forward(minutes=31)
    assert not is_frozen(cup.activity, at=clock.now())
    assert [(row["name"], row["solved"]) for row in json.loads(publish(cup).document)["standings"]] == [("Ravens", 1), ("Otters", 0)]


def test_a_part_stays_sealed_while_a_team_with_extra_time_can_start(cup, clock):
    cup.use_windows(60)
    give_extra_time(cup.ravens, minutes=30)
    stranger = cup.browser(Role.PUBLIC)

    clock.forward(hours=4, minutes=1)
    assert stranger.get("/contests/cup/problems/A").status_code == 404
    clock.forward(minutes=30)
    assert stranger.get("/contests/cup/problems/A").status_code == 200


def test_a_reset_rehearsal_and_an_erased_team_leave_no_start_behind(cup):
    cup.activity.demo = True
    cup.activity.save()
    cup.use_windows(60, started=(cup.otters, cup.ravens))

    erase_participant(cup.otters.id, by="user:1", reason="They asked.")
    reset_rehearsal(cup.activity.id, by="user:1", reason="Once more.")

    assert list(PersonalTime.objects.values_list("team", "started_at")) == [(cup.ravens.id, None)]
    assert not audit().diverged


def test_practice_gets_verdicts_and_changes_no_result(cup, clock, tmp_path):
    allow_practice(cup, tries=1)
    cup.judged(cup.ravens, "Wrong answer")
    clock.forward(hours=6)
    sent, client = cup.sent(cup.ravens), cup.browser(Role.TEAM)
    final = publish(cup)

    cup.judge("Accepted")

    assert texts(client.get("/contests/cup"), "#sent .said")[0].startswith("Accepted Practice, not counted")
    assert client.get(f"{API}/submissions/{sent.id}").json()["verdict"] == "Accepted"
    assert texts(cup.browser(Role.JURY).get("/admin/contest/cup/submissions/"), ".az-rows .az-badge.az-off") == ["practice"]
    assert not board_of(cup.activity, EVERYTHING, now=clock.now()).has_results
    assert publishing.superseded(final) == ""
    assert checked(json.loads(final.document), tmp_path).startswith("equal")


def test_practice_uses_up_no_try(cup, clock):
    allow_practice(cup, tries=1)
    clock.forward(hours=5)
    assert cup.sent(cup.ravens).late

    give_extra_time(cup.ravens, minutes=timedelta(days=1) // MINUTE)

    assert not cup.sent(cup.ravens).late


@pytest.mark.parametrize(("scoring", "tries", "is_shown"), [("icpc", None, False), ("best", 5, False), ("best", None, True)])
def test_a_team_that_has_finished_cannot_save_tries_for_the_others(cup, clock, scoring, tries, is_shown):
    allow_practice(cup, scoring=scoring, tries=tries)
    cup.use_windows(60, started=(cup.ravens,))
    clock.forward(minutes=61)
    sent, client = cup.judged(cup.ravens, "Runtime error"), cup.browser(Role.TEAM)
    addresses = [f"{root}/submissions/{sent.id}" for root in ("/contests/cup", API)]

    assert [b"Runtime error" in client.get(address).content for address in addresses] == [is_shown] * 2
    clock.forward(hours=3)
    assert all(b"Runtime error" in client.get(address).content for address in addresses)
