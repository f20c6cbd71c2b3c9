"""Whatever is changed in whatever order, parts stay inside, and nothing opens or is revealed without being named."""

import random
from dataclasses import replace
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace
from uuid import uuid4

import pytest

from contests.schedule.clock_changes import GoOn, Interrupt, TakeBack
from contests.schedule.contest_changes import AddMinutes, EndNow, MoveStart, Reveal, SetTimes, StartNow
from contests.schedule.part_changes import GiveExtraTime, MoveProblem, SavePart
from contests.schedule.plan import parts_outside, plan_change
from contests.schedule.values import PartTimes, PlacedProblem, Schedule, SentSubmission
from contests.visibility.access import Role, Window, access_to, is_frozen
from judging.errors import Refusal

pytestmark = pytest.mark.quick

MINUTE, HOUR = timedelta(minutes=1), timedelta(hours=1)
START = datetime(2030, 3, 1, 9, tzinfo=UTC)
TEAM = uuid4()


def two_days():
    parts = (PartTimes(uuid4(), 1, "Day 1", None, START + 5 * HOUR), PartTimes(uuid4(), 2, "Day 2", START + 6 * HOUR, None, 120))
    problems = tuple(PlacedProblem(uuid4(), letter, part.id) for letter, part in zip("AB", parts, strict=True))
    times = (START + hours * HOUR for hours in (0, 10, 9, 10))
    return Schedule(uuid4(), "Olympiad", START - 99 * HOUR, *times, parts=parts, problems=problems)


def any_change(dice, schedule, now):
    def near():
        return now + dice.randint(-300, 600) * MINUTE

    def either():
        return dice.random() < 0.5

    part, start = dice.choice(schedule.parts), dice.choice([schedule.opens_at, near()])
    changes = [
        SetTimes(start, start + dice.randint(60, 900) * MINUTE, parts_stay=either()),
        SetTimes(near(), dice.choice([schedule.closes_at, schedule.closes_at, None])),
        SetTimes(start, start + 10 * HOUR, freeze=2 * HOUR, reveal=dice.choice([None, 0 * MINUTE, HOUR])),
        SavePart(part.id, part.title, Window(dice.choice([None, near()]), dice.choice([None, near()])), dice.choice([None, 60])),
        MoveProblem(dice.choice(schedule.problems).id, part.id),
        GiveExtraTime(TEAM, dice.randint(0, 90), part.id, from_now=either()),
        Interrupt(now - 5 * MINUTE, near(), "No power", ends_later=either()),
        GoOn(near(), moves_end=either()),
        *(TakeBack(stop.id, ends_sooner=either()) for stop in schedule.stops),
        *(StartNow(), EndNow(), Reveal(), AddMinutes(15 * MINUTE), MoveStart(near())),
    ]
    return dice.choice(changes)


def readable(schedule, now):
    """Return the letters that the pages show to a team that has started no window."""
    contest = SimpleNamespace(**vars(schedule), public=True, scoreboard_hidden=False, original=None)
    access = access_to(contest, Role.TEAM, at=now, timetable=schedule.timetable())
    return {problem.letter for problem in schedule.problems if access.shows(schedule.part(problem.part), at=now)}


@pytest.mark.parametrize("seed", range(4))
def test_a_plan_names_what_the_pages_will_show(seed):
    dice, saved = random.Random(seed), 0
    for _ in range(25):
        schedule, now = two_days(), START - HOUR
        for _ in range(20):
            now += dice.randint(1, 80) * MINUTE
            change = any_change(dice, schedule, now)
            try:
                plan = plan_change(schedule, change, (), now)
            except Refusal:
                continue
            opened = readable(plan.after, now) - readable(schedule, now)
            is_revealed = is_frozen(schedule, at=now) and not is_frozen(plan.after, at=now)

            assert parts_outside(plan.after) == []
            assert opened <= {one.problem.letter for one in plan.opened}
            assert plan.warnings or not (opened or is_revealed)
            schedule, saved = plan.after, saved + 1

    assert saved > 100


@pytest.mark.parametrize(("started", "end"), [(360, 495), (475, 610), (485, 615), (530, 615)])
def test_added_minutes_reach_a_running_window_once_also_at_the_deadline(started, end):
    schedule = two_days()
    day_2 = str(schedule.parts[1].id)
    schedule = replace(schedule, starts={(str(TEAM), day_2): START + started * MINUTE})

    times = plan_change(schedule, AddMinutes(15 * MINUTE, windows_too=True), (), START + (started + 1) * MINUTE).after.timetable()

    assert times.window(times.part(day_2), str(TEAM)).end == START + end * MINUTE


def test_a_part_that_was_called_off_stays_so_in_a_longer_contest():
    ended = plan_change(two_days(), EndNow(), (), START + HOUR).after

    longer = plan_change(ended, SetTimes(START, START + 20 * HOUR), (), START + 2 * HOUR).after

    assert readable(longer, START + 99 * HOUR) == {"A"}


def test_a_part_that_is_called_off_takes_no_extra_time_and_counts_no_late_submission():
    now = START + HOUR
    ended = plan_change(two_days(), EndNow(), (), now).after
    late = SentSubmission(uuid4(), 1, str(TEAM), ended.problems[1].id, now + MINUTE, was_late=True, counts=False)

    with pytest.raises(Refusal, match="Day 2 is called off"):
        plan_change(ended, GiveExtraTime(TEAM, 5, ended.parts[1].id), (), now)
    assert plan_change(ended, SetTimes(START, START + 10 * HOUR), [late], now + HOUR).could_count == []
