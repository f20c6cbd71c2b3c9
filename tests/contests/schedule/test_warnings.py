"""Each warning of a plan, with a change that raises it and a similar one that does not."""

from dataclasses import dataclass, replace
from datetime import UTC, datetime, timedelta
from uuid import uuid4

import pytest

from contests.schedule.part_changes import GiveExtraTime
from contests.schedule.plan import Plan, plan_change
from contests.schedule.values import Change, PartTimes, PlacedProblem, Schedule, SentSubmission
from contests.standings.late import LatePenalty

pytestmark = pytest.mark.quick

NOW = datetime(2030, 3, 1, 12, tzinfo=UTC)
CONTEST, PART, PROBLEM, TEAM = (uuid4() for _ in range(4))
OWN = (str(TEAM), str(PART))


def at(hours: float | None) -> datetime | None:
    return None if hours is None else NOW + timedelta(hours=hours)


def times(start=-4, end=4, *, part=(None, None), window=None, late=None, freeze=None, started=None, extra=0, **more):
    """Return a contest with one part and one problem. All moments are hours from now."""
    penalty = LatePenalty(late, days=1) if late else None
    return Schedule(
        CONTEST,
        "Cup",
        created_at=at(-99),
        opens_at=at(start),
        closes_at=at(end),
        freeze_at=at(freeze),
        parts=(PartTimes(PART, 1, "Day 1", *map(at, part), window, penalty),),
        problems=(PlacedProblem(PROBLEM, "A", PART),),
        starts={} if started is None else {OWN: at(started)},
        extra_minutes={OWN: extra} if extra else {},
        **more,
    )


def sent(hours: float, *, counts: bool = True) -> SentSubmission:
    return SentSubmission(uuid4(), 1, str(TEAM), PROBLEM, at(hours), was_late=not counts, counts=counts)


@dataclass(frozen=True)
class Becomes(Change):
    """Any change at all, so that a plan's rules are tested without the limits of one dialog."""

    wanted: Schedule
    may_drop_submissions = True

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        return self.wanted


def plan(before: Schedule, after: Schedule | Change, *submissions: SentSubmission) -> Plan:
    change = Becomes(after) if isinstance(after, Schedule) else after
    return plan_change(before, change, submissions, NOW)


EXAM, PUBLISHED = {"feedback_level": "exam"}, {"is_published": True}
IN_WINDOW = times(window=120, started=-1)
CALLED_OFF = times(part=(4, None))
MORE_TIME = GiveExtraTime(TEAM, 600)
UNTIL_LATER = GiveExtraTime(TEAM, 0, until=at(6))
LATE_WORK = times(part=(None, -2), late=10)

# The warning, the arguments of a plan that has it, and those of a plan that does not.
CASES = [
    ("opened", (times(1), times(-1)), (times(2), times(1))),
    ("opened", (times(window=60), times()), (times(window=60), times(window=90))),
    ("hidden", (times(), times(1)), (times(), times(-1))),
    ("cancelled", (times(part=(2, None)), times(end=1, part=(2, None))), (CALLED_OFF, times(end=3, part=(3, None)))),
    ("still cancelled", (CALLED_OFF, times(end=5, part=(5, None))), (times(part=(2, None)), CALLED_OFF)),
    ("cut short", (times(part=(None, 3)), times(end=2, part=(None, 3))), (times(part=(None, 1)), times(end=2, part=(None, 1)))),
    ("long windows", (times(window=360), times(end=1, window=360)), (times(window=360), times(end=2, window=360))),
    ("restarted", (IN_WINDOW, times(1, window=120, started=-1)), (IN_WINDOW, times(-2, window=120, started=-1))),
    ("windows shorter", (times(extra=30), times(extra=20)), (times(extra=30), times(extra=40))),
    ("windows shorter", (times(extra=30), times()), (times(end=-2, extra=30), times(end=-2))),
    ("date changes window", (IN_WINDOW, UNTIL_LATER), (times(), UNTIL_LATER)),
    ("date changes window", (IN_WINDOW, UNTIL_LATER), (IN_WINDOW, MORE_TIME)),
    ("parts end", (times(), times(part=(None, -1))), (times(), times(part=(None, 1)))),
    ("parts end", (times(), times(end=-1)), (times(part=(None, -1)), times(part=(None, -2)))),
    ("parts move", (times(part=(None, 2)), times(-3, part=(None, 3))), (times(1, part=(None, 2)), times(2, part=(None, 3)))),
    ("parts move", (times(part=(None, 2)), times(-3, part=(None, 3))), (times(part=(None, 2)), times(part=(None, 3)))),
    ("parts move", (times(part=(None, 2)), times(-3, part=(None, 3))), (times(part=(None, 2)), times(-3, part=(None, 2)))),
    ("ends", (times(), times(end=0)), (times(), times(end=1))),
    ("ends", (times(), times(end=-1)), (times(end=-2), times(end=-1))),
    ("reopens", (times(end=-1), times()), (times(end=1), times())),
    ("reopens", (times(part=(None, -1)), times()), (times(end=-2), times(end=-1))),
    ("reopens", (times(end=-1, **PUBLISHED), MORE_TIME), (times(end=-1), MORE_TIME)),
    ("reopens published", (times(end=-1, **PUBLISHED), times(**PUBLISHED)), (times(end=-1), times())),
    ("reopens published", (times(end=-1, **PUBLISHED), MORE_TIME), (times(**PUBLISHED), MORE_TIME)),
    ("windows over", (times(end=-1), GiveExtraTime(TEAM, 30)), (times(end=-1), MORE_TIME)),
    ("stop counting", (times(), times(end=-2), sent(-1)), (times(), times(end=-2), sent(-3))),
    ("could count", (times(end=-2), times(), sent(-1, counts=False)), (times(), times(end=5), sent(-1, counts=False))),
    ("ends freeze", (times(freeze=-2), times()), (times(freeze=2), times())),
    ("ends freeze", (times(freeze=-2), times(freeze=-1)), (times(freeze=-2), times(freeze=-3))),
    ("ends freeze", (times(freeze=-2), times(freeze=1)), (times(freeze=-2), times(end=5, freeze=-2))),
    ("hides results", (times(), times(freeze=-2), sent(-1)), (times(), times(freeze=-2), sent(-3))),
    (
        "deductions raised",
        (LATE_WORK, times(part=(None, -2), late=20), sent(-1)),
        (LATE_WORK, times(part=(None, -2), late=5), sent(-1)),
    ),
    ("reveals exam", (times(**EXAM), times(end=0, **EXAM), sent(-1)), (times(), times(end=0), sent(-1))),
    ("reopens exam", (times(end=0, **EXAM), times(**EXAM), sent(-1)), (times(end=0, **EXAM), times(**EXAM))),
    ("freeze meets windows", (IN_WINDOW, replace(IN_WINDOW, freeze_at=at(2))), (times(), times(freeze=2))),
    (
        "freeze meets windows",
        (times(freeze=2), times(freeze=2, window=60)),
        (times(freeze=2, window=60), times(freeze=3, window=60)),
    ),
]


@pytest.mark.parametrize(("warning", "risky", "harmless"), CASES, ids=[case[0] for case in CASES])
def test_a_plan_warns_only_where_the_condition_holds(warning, risky, harmless):
    assert warning in plan(*risky).warnings
    assert warning not in plan(*harmless).warnings


def test_a_later_end_of_a_running_contest_has_no_warning():
    assert plan(times(), times(end=5), sent(-1)).warnings == {}


def test_a_freeze_that_begins_later_reveals_the_results_in_between():
    later = plan(times(freeze=-3), times(freeze=-1), sent(-2), sent(-0.5))

    assert (later.results_revealed, later.has_side_effects) == (1, True)
