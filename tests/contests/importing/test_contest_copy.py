"""A whole contest or class is copied to a new start, or its problems come with their parts."""

from datetime import datetime, timedelta
from zoneinfo import ZoneInfo

import pytest

from config.shared.database import database_now
from contests.importing.contest_copy import CONTEST_SETTINGS, OPTIONS
from contests.importing.copying import PROBLEM_SETTINGS
from contests.models import Activity, Assignment, ContestOptions, Reservation, Round
from contests.pools.routing import assign, configure
from contests.schedule.clock_changes import Interrupt
from contests.schedule.part_changes import SavePart
from contests.schedule.store import change_times, schedule_of
from contests.standings.late import LatePenalty
from contests.visibility.access import Role, Window
from tests import factories
from tests.factories import ActivityFactory, OperatorFactory, ParticipantFactory, RoundFactory, StaffFactory, logged_in
from tests.support.pages.dialogs import filled
from tests.support.pages.reading import words
from tests.support.scenes.classes import as_class
from tests.support.scenes.operators import client
from tests.support.scenes.parts import save_part

__all__ = ["client"]

BERLIN = ZoneInfo("Europe/Berlin")
WEEK = timedelta(days=7)

COPIED = {
    Activity: {
        *CONTEST_SETTINGS,
        "pools",
        "opens_at",
        "closes_at",
        "freeze_at",
        "thaw_at",
        "ContestOptions",
        "Round",
        "WindowLength",
        "LatePeriod",
    },
    ContestOptions: set(OPTIONS),
    Round: {"position", "title", "opens_at", "closes_at", "pools", "Assignment", "WindowLength", "LatePeriod"},
    Assignment: {
        *PROBLEM_SETTINGS,
        "problem_id",
        "version_id",
        "slug",
        "position",
        "HiddenOutput",
        "PyPyByDefault",
        "StatementPdf",
        "AssignmentProfile",
    },
}
NEW_OR_LEFT_BEHIND = {
    *("id", "slug", "title", "created_at", "activity_id", "round_id", "lane_id", "joining_code", "sheet_made_at", "OwnJudge"),
    *("practice_for_id", "Activity", "Reservation", "ApiKey", "EventFeed", "Shadow", "CountdownPause", "Interruption"),
    *("Participant", "GroupProfile", "PersonalTime", "ContestSubmission", "Clarification", "TakenMatter", "DeliveredBalloon"),
    *("Publication", "ManualVerdict", "PointsCorrection", "SimilarityReport", "Drop", "DropCandidate", "ProblemDraft", "RunLane"),
    *("CheckedWarnings", "ManualGrade", "ReadSolution", "PracticeCopy", "PracticeProblem", "Colleague", "Invitation", "Webhook"),
    *("EarlierWorth", "JoinRequest", "AllowedTwin", "MissedProblem", "UnlistedTeam", "LanguageVersion", "InheritedHiding", "demo"),
}


@pytest.mark.quick
def test_every_column_and_table_of_a_contest_is_copied_or_left_behind_on_purpose():
    undecided = []
    for model, copied in COPIED.items():
        for field in model._meta.get_fields(include_hidden=True):
            name = field.attname if field.concrete else field.related_model.__name__
            if name not in copied | NEW_OR_LEFT_BEHIND:
                undecided.append(f"{model.__name__}: {name}")

    assert undecided == [], "Copy each in contests/importing/contest_copy.py, or leave it behind, and list it above."


def local(text):
    return datetime.fromisoformat(text).replace(tzinfo=BERLIN)


def copied(client, source, start):
    """Copy a contest through its dialog, by a browser in Berlin."""
    client.cookies["time_zone"] = "Europe/Berlin"
    answer = client.post(f"/admin/contests/activity/{source.id}/copy-contest/", {"title": "Next", "opens_at": start})
    assert answer.status_code == 302, words(answer)
    assert answer.url == "/admin/contest/next/problems/"
    return Activity.objects.get(slug="next")


def test_a_class_is_copied_with_its_deadlines_at_the_same_local_time(cup, client):
    source = as_class(cup).activity
    Activity.objects.update(time_zone="Europe/Berlin", opens_at=local("2026-09-07 08:13"), submissions_per_minute=3, pools=["school"])
    second = RoundFactory(activity=source, position=2, opens_at=local("2026-09-14 08:00"), closes_at=local("2026-09-20 23:59"))
    save_part(second, title="Week 2", period=Window(second.opens_at, second.closes_at), minutes=90)
    first_week = Window(None, local("2026-09-13 23:59"))
    change_times(source.id, SavePart(source.rounds.first().id, "Week 1", first_week, late=LatePenalty(10, 3)))
    task = assign(second, factories.work().problem, slug="Loops", position=4, submission_limit=5)
    configure(task, config='{"timeLimitMs":3000}')
    Assignment.objects.filter(id=task.id).update(points=15)
    source = Activity.objects.get()

    copy = copied(client, source, "2027-03-15T10:00")

    first, second = schedule_of(copy).parts
    assert (copy.opens_at, copy.closes_at) == (local("2027-03-15 10:00"), None)
    assert (first.opens_at, first.closes_at) == (None, local("2027-03-21 23:59"))
    assert (second.opens_at, second.closes_at) == (local("2027-03-22 08:00"), local("2027-03-28 23:59"))
    assert first.late == LatePenalty(10, 3)
    assert (second.title, second.minutes) == ("Week 2", 90)
    loops = Assignment.objects.get(round=second.id)
    assert (loops.slug, loops.points, loops.submission_limit) == ("Loops", 15, 5)
    assert (loops.lane.config, loops.lane.pools) == ('{"timeLimitMs":3000}', ["school"])
    assert all(getattr(copy, name) == getattr(source, name) for name in CONTEST_SETTINGS)
    assert all(getattr(copy.options, name) == getattr(source.options, name) for name in OPTIONS)
    assert copy.options.joining_code not in ("", source.options.joining_code)
    assert not copy.participants.exists()


@pytest.mark.quick
def test_a_sitting_keeps_its_length_and_freeze_but_not_the_reveal_that_the_jury_chose(cup, client):
    cup.at("results shown")

    copy = copied(client, cup.activity, "2027-03-28T00:30")

    assert copy.closes_at - copy.opens_at == timedelta(hours=4)
    assert copy.closes_at - copy.freeze_at == timedelta(hours=1)
    assert copy.thaw_at is None


def test_the_dialog_warns_that_an_interruption_makes_the_copy_longer(cup, client):
    cup.at("running")
    dialog = f"/admin/contests/activity/{cup.activity.id}/copy-contest/"
    assert "interrupted" not in words(client.get(dialog))
    stopped = cup.activity.opens_at + timedelta(minutes=10)
    change_times(cup.activity.id, Interrupt(stopped, stopped + timedelta(minutes=20), "No power.", ends_later=True))

    assert "The original was interrupted." in words(client.get(dialog))
    copy = copied(client, cup.activity, "2027-03-27T10:00")
    assert copy.closes_at - copy.opens_at == timedelta(hours=5, minutes=20)


@pytest.mark.quick
def test_the_days_of_an_olympiad_move_with_the_hour_of_its_start(cup, client):
    Activity.objects.update(time_zone="Europe/Berlin", opens_at=local("2026-05-02 09:00"), closes_at=local("2026-05-03 14:00"))
    RoundFactory(activity=cup.activity, position=2, opens_at=local("2026-05-03 09:00"))

    copy = copied(client, cup.activity, "2027-03-27T10:00")

    assert copy.rounds.get(position=2).opens_at == local("2027-03-28 10:00")
    assert copy.closes_at == local("2027-03-28 15:00")


@pytest.mark.quick
def test_reserved_runners_stay_with_the_original(cup, client):
    Activity.objects.update(pools=["hall"])
    Reservation.objects.create(activity=cup.activity, pool="hall", pools_before=["school"])

    assert copied(client, cup.activity, "2027-03-27T10:00").pools == ["school"]


def test_an_operator_of_one_organizer_copies_its_contests_without_their_pools(cup):
    Activity.objects.update(pools=["school"])
    own = OperatorFactory(user=StaffFactory(role="contest operator"), organization=cup.activity.organization).user
    foreign = OperatorFactory(user=StaffFactory(role="contest operator")).user
    address = f"/admin/contests/activity/{cup.activity.id}/copy-contest/"

    assert logged_in(foreign).get(address).status_code == 404
    assert logged_in(StaffFactory(role="judge")).get(address).status_code == 403
    assert "The usual runners will judge the copy" in words(logged_in(own).get(address))
    copy = copied(logged_in(own), cup.activity, "2027-03-27T10:00")
    assert (copy.pools, copy.organization) == ([], cup.activity.organization)


@pytest.mark.exhaustive
def test_last_terms_problems_come_with_their_weeks(cup, client):
    now = database_now()
    Activity.objects.update(opens_at=now - 30 * WEEK)
    second = RoundFactory(activity=as_class(cup).activity, position=2, title="Week 2", opens_at=now - 29 * WEEK)
    assign(second, factories.work().problem, slug="B")
    running = RoundFactory(activity=ActivityFactory(slug="now", opens_at=now, closes_at=now + WEEK / 2)).activity
    ParticipantFactory(activity=running, user=cup.ravens.user)
    address = f"/admin/contests/activity/{running.id}/copy-problems/"
    typed = filled(client.get(address)) | {"source": cup.activity.id}

    assert "Week 2 would not fit before the end." in words(client.post(address, typed))
    Activity.objects.filter(id=running.id).update(closes_at=None)
    asked = client.post(address, typed)
    assert "Problem A opens now." in words(asked)
    assert client.post(address, typed | filled(asked)).status_code == 302

    assert list(running.rounds.values_list("title", "opens_at")) == [("First", None), ("Week 2", now + WEEK)]
    pupil = cup.browser(Role.TEAM)
    assert [pupil.get(f"/contests/now/problems/{letter}").status_code for letter in "AB"] == [200, 404]
