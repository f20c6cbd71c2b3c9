"""A teacher sets a penalty for late work, and every page, file and API agrees on the points."""

import csv
import io
from datetime import timedelta

import pytest

from config.shared.database import database_now
from contests.models import ContestOptions
from contests.models.contests import LatePeriod
from contests.standings import Scoring
from contests.visibility.access import Role
from judging.ledger.audit import audit
from judging.queue.exclude import include
from tests.factories import RoundFactory
from tests.support.pages.reading import texts, words
from tests.support.scenes.checker import checked, publish, publish_altered
from tests.support.scenes.parts import give_extra_time
from tests.system.jury import dialogs

API = "/api/v1/activities/cup"


@pytest.fixture
def jury(cup, clock):
    """The contest gives points, and ends in an hour."""
    now = database_now()
    cup.activity.scoring = Scoring.BEST
    cup.activity.opens_at, cup.activity.closes_at = now - timedelta(days=1), now + timedelta(hours=1)
    cup.activity.save()
    browser = cup.browser(Role.JURY)
    browser.cookies["time_zone"] = "UTC"
    return browser


def change_part(cup, jury, **typed):
    return dialogs.send(jury, f"/admin/contests/round/{cup.activity.rounds.first().id}/adjust/", typed)


def solved(cup, team):
    sent = cup.sent(team)
    cup.judge("Accepted", score=100, most=100)
    return sent


def grades(jury):
    table = jury.get("/admin/contest/cup/results.csv").content.decode("utf-8-sig")
    return {row["team"]: (row["points"], row["notes"]) for row in csv.DictReader(io.StringIO(table))}


def test_a_pupil_reads_the_rule_before_and_the_deduction_after(cup, jury, clock, tmp_path):
    assert change_part(cup, jury, late_days=3, late_percent=10).says("Late work counts until .*, and loses 10% for each begun day")
    pupil = cup.browser(Role.TEAM)
    assert "Late work loses 10% of its points for each begun day" in words(pupil.get("/contests/cup"))
    assert pupil.get(API).json()["rounds"][0]["lateWork"].items() >= {"percentPerDay": 10, "days": 3}.items()
    solved(cup, cup.otters)

    clock.forward(hours=26)
    assert "Work that you send now loses 20% of its points" in words(pupil.get("/contests/cup/problems/A"))
    assert "Late work counts until" in words(jury.get("/admin/contest/cup/"))
    sent = solved(cup, cup.ravens)

    assert texts(pupil.get(f"/contests/cup/submissions/{sent.id}"), ".facts span")[::2] == ["80 of 100 points", "2 days late: 20% deducted"]
    assert "A, 80 points" in words(pupil.get("/contests/cup/scoreboard"))
    told = pupil.get(f"{API}/submissions/{sent.id}").json()
    assert (told["score"], told["points"], told["daysLate"], told["deductionPercent"], told.get("late")) == (100, 80, 2, 20, None)
    assert [one["score"] for one in pupil.get("/api/ccs/contests/cup/judgements").json()] == [100, 80]
    assert "Late work 2 days: 20% is deducted" in words(jury.get(f"/admin/contest/cup/submissions/{sent.id}/"))
    assert grades(jury) == {"Otters": ("100", ""), "Ravens": ("80", "late work: A")}
    document = publish(cup.activity)
    assert (document["version"], document["despite"]) == (11, ["open"])
    assert [row["score"] for row in document["standings"]] == ["100.0", "80.0"]
    assert "equal: " in checked(document, tmp_path)


def test_the_checker_finds_another_penalty_than_the_ledger_has(cup, jury, clock, tmp_path):
    assert "late" not in publish(cup.activity)["rules"]
    change_part(cup, jury, late_days=3, late_percent=10)
    clock.forward(hours=2)
    solved(cup, cup.ravens)

    milder = publish_altered(cup.activity, lambda document: document["rules"]["late"][0].update(percentPerDay=5))
    assert "the rule for late work is published as" in checked(milder, tmp_path)
    assert not audit().diverged


def test_after_the_last_day_work_is_practice_and_costs_that_day_if_it_is_counted(cup, jury, clock):
    ContestOptions.objects.create(activity=cup.activity, practice_after_end=True)
    change_part(cup, jury, late_days=2, late_percent=25)
    clock.forward(days=5)
    sent = solved(cup, cup.ravens)
    assert "Practice, not counted" in words(cup.browser(Role.TEAM).get(f"/contests/cup/submissions/{sent.id}"))
    assert grades(jury)["Ravens"][0] == "0"

    include(sent.id, by="user:1", reason="She was ill.")
    assert grades(jury)["Ravens"][0] == "50"
    give_extra_time(cup.ravens, minutes=5 * 24 * 60)
    assert grades(jury)["Ravens"] == ("100", "")


def test_the_dialog_says_whose_points_change_and_strands_no_late_work(cup, jury, clock):
    change_part(cup, jury, late_days=3, late_percent=10)
    solved(cup, cup.ravens)

    earlier = change_part(cup, jury, closes_at=dialogs.typed_moment(database_now() - timedelta(hours=1)))
    assert earlier.says("The deduction for late work rises for 1 submission")
    assert grades(jury)["Ravens"][0] == "90"
    assert "1 submission would be outside" in change_part(cup, jury, late_days="", late_percent="").errors
    assert change_part(cup, jury, late_percent=0).says("The deduction for late work falls for 1 submission")
    assert grades(jury)["Ravens"][0] == "100"


def test_terms_must_be_whole_and_stay_unless_they_are_sent(cup, jury):
    first = cup.activity.rounds.get()
    RoundFactory(activity=cup.activity, title="Second", position=2)
    assert "Enter what a late day costs" in change_part(cup, jury, late_days=3).errors
    assert "Enter for how many days" in change_part(cup, jury, late_percent=10).errors
    assert "less than or equal to 100" in change_part(cup, jury, late_days=3, late_percent=101).errors
    with_windows = {"title": "First", "late_days": 3, "late_percent": 10, "length": "1:00", "reason": "An exam"}
    assert "personal windows takes no late work" in words(jury.post(f"/admin/contests/round/{first.id}/adjust/", with_windows))

    assert change_part(cup, jury, late_days=3, late_percent=10, late_in_all_parts=True).is_saved
    assert jury.post(f"/admin/contests/round/{first.id}/adjust/", {"title": "Week 1", "reason": "A name"}).status_code == 302
    assert dialogs.send(jury, f"/admin/contests/activity/{cup.activity.id}/add-part/", {"title": "Week 3"}).is_saved
    assert list(LatePeriod.objects.values_list("days", "percent_per_day")) == [(3, 10)] * 3
