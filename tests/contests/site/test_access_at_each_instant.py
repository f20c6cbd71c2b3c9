"""The start, the freeze, the end and the thaw each take effect at their very instant."""

from datetime import UTC, datetime, timedelta

import pytest

from contests.models import Activity, ContestOptions, PersonalTime
from contests.visibility.access import Feedback, Role, access_of_the_hall, access_to, is_revealed_early
from tests.factories import ActivityFactory, ParticipantFactory, RoundFactory

START = datetime(2030, 5, 4, 9, tzinfo=UTC)
HOUR, TICK = timedelta(hours=1), timedelta(microseconds=1)


def is_thawed(contest, at):
    return access_to(contest, Role.PUBLIC, at=at).frozen_since is None


def in_hall(contest, at):
    return not access_of_the_hall(contest, at=at, frozen_since=None).withheld


def second_part_shows(contest, at):
    return not access_to(contest, Role.TEAM, at=at).hides_part(contest.rounds.get(position=2).id)


CASES = {
    "problems": (0, {}, lambda it, at: access_to(it, Role.TEAM, at=at).problems),
    "a later part": (2, {}, second_part_shows),
    "the freeze": (4, {}, lambda it, at: not is_thawed(it, at)),
    "the thaw": (6, {}, is_thawed),
    "a thaw waits for extra time": (7, {"extra_minutes": 120}, is_thawed),
    "an early thaw does not": (4.5, {"extra_minutes": 120, "thaw": 4.5}, is_thawed),
    "an early thaw": (4.5, {"thaw": 4.5}, lambda it, at: is_revealed_early(it, at=at)),
    "an exam's results": (5, {"feedback": Feedback.EXAM}, in_hall),
    "an exam waits for extra time": (
        7,
        {"feedback": Feedback.EXAM, "extra_minutes": 120},
        in_hall,
    ),
}


def contest_with(thaw=6, extra_minutes=0, feedback=Feedback.VERDICT):
    hours = {"opens_at": 0, "freeze_at": 4, "closes_at": 5, "thaw_at": thaw}
    contest = ActivityFactory(public=True, **{name: START + n * HOUR for name, n in hours.items()})
    RoundFactory(activity=contest)
    RoundFactory(activity=contest, position=2, opens_at=START + 2 * HOUR)
    ContestOptions.objects.create(activity=contest, feedback=feedback)
    if extra_minutes:
        team = ParticipantFactory(activity=contest)
        PersonalTime.objects.create(activity=contest, team=team, extra_minutes=extra_minutes)
    return Activity.objects.get(id=contest.id)


@pytest.mark.parametrize(("hours", "options", "holds"), CASES.values(), ids=list(CASES))
def test_it_begins_at_its_instant(db, hours, options, holds):
    contest, instant = contest_with(**options), START + hours * HOUR
    assert [holds(contest, at) for at in (instant - TICK, instant)] == [False, True]
