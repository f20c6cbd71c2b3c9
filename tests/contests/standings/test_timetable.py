"""When each team may work, and what waits for the last of them."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta

import pytest

from contests.standings.compute import NO_TIME, TeamClock
from contests.standings.late import Lateness, LatePenalty, LateWork
from contests.standings.timetable import Part, Phase, Timetable, Window, team_clock

pytestmark = pytest.mark.quick

HOUR = timedelta(hours=1)
TERMS = LatePenalty(percent_per_day=10, days=2)


def hour(number):
    return datetime(2030, 1, 1, tzinfo=UTC) + number * HOUR


PLAIN = Part("day", 1, "Day", Window(hour(0), hour(10)))
WINDOWED = replace(PLAIN, length=3 * HOUR)
HOMEWORK = replace(PLAIN, late=TERMS)


def part_in(contest, own, *, length=None):
    return Part.within(contest, own, id_="day", position=1, title="Day", length=length, late=TERMS)


@pytest.mark.parametrize(("at", "phase"), [(-1, Phase.COMING), (0, Phase.OPEN), (10, Phase.OVER)])
def test_the_start_is_in_time_and_the_end_is_not(at, phase):
    assert PLAIN.period.phase(hour(at)) is phase


def test_a_part_lies_within_its_contest():
    part = part_in(Window(hour(0), hour(10)), Window(hour(2), hour(12)))

    assert part.period == Window(hour(2), hour(10))


def test_late_work_needs_a_deadline_no_windows_and_a_part_that_takes_place():
    unbounded = Window(None, None)

    assert part_in(PLAIN.period, unbounded).late == TERMS
    assert part_in(unbounded, unbounded).late is None
    assert part_in(PLAIN.period, unbounded, length=HOUR).late is None
    assert part_in(PLAIN.period, Window(hour(10), None)).late is None


@pytest.mark.parametrize(
    ("started", "extra", "stops", "end"),
    [
        pytest.param(1, 0, (), 4, id="its length"),
        pytest.param(9, 0, (), 10, id="the deadline at the latest"),
        pytest.param(1, 1, (), 5, id="extra time lengthens it"),
        pytest.param(9, 1, (), 11, id="extra time moves the deadline"),
        pytest.param(1, 0, ((hour(2), hour(4)),), 6, id="an interruption"),
    ],
)
def test_a_personal_window_ends_by_its_length_or_the_deadline(started, extra, stops, end):
    times = Timetable(
        (WINDOWED,),
        stops,
        starts={("ada", "day"): hour(started)},
        extras={("ada", "day"): extra * HOUR},
    )

    assert times.window(WINDOWED, "ada") == Window(hour(started), hour(end))


def test_extra_time_for_one_part_takes_the_place_of_that_for_each():
    other = replace(PLAIN, id="other")
    times = Timetable((PLAIN, other), extras={("ada", None): 2 * HOUR, ("ada", "day"): HOUR})

    assert times.window(PLAIN, "ada").end == hour(11)
    assert times.window(other, "ada").end == hour(12)
    assert times.window(PLAIN, "bob").end == hour(10)


def test_extra_time_moves_the_days_for_late_work():
    times = Timetable((HOMEWORK,), extras={("ada", "day"): 5 * HOUR})

    assert times.lateness(HOMEWORK, "ada", at=hour(14)) is None
    assert times.lateness(HOMEWORK, "ada", at=hour(15)) == Lateness(days=1, percent=10)
    assert times.next_deduction(HOMEWORK, "ada", at=hour(15)) == hour(39)
    assert times.next_deduction(HOMEWORK, "ada", at=hour(39)) is None
    assert times.counting_window(HOMEWORK, "ada").end == hour(63)


@pytest.mark.parametrize(
    ("part", "disqualified", "end"),
    [
        (PLAIN, [], 13),
        (PLAIN, ["bob"], 11),
        (HOMEWORK, [], 61),
        (HOMEWORK, ["ada", "bob"], 58),
        (replace(PLAIN, is_cancelled=True), [], 10),
    ],
)
def test_a_part_is_over_with_the_last_team_that_is_not_disqualified(part, disqualified, end):
    extras = {("ada", "day"): HOUR, ("bob", "day"): 3 * HOUR}
    times = Timetable((part,), extras=extras, disqualified=frozenset(disqualified))

    assert not times.is_over(at=hour(end - 0.5))
    assert times.is_over(at=hour(end))


@pytest.mark.parametrize(
    ("team", "at", "may_start"),
    [("cy", -1, False), ("cy", 0, True), ("cy", 10, False), ("bob", 10, True), ("ada", 5, False)],
)
def test_a_team_starts_once_between_the_start_and_its_own_deadline(team, at, may_start):
    times = Timetable((WINDOWED,), starts={("ada", "day"): hour(1)}, extras={("bob", "day"): HOUR})

    assert times.may_start(WINDOWED, team, at=hour(at)) is may_start


def test_a_part_is_still_coming_for_a_team_that_has_not_started_or_if_it_is_called_off():
    called_off = replace(PLAIN, is_cancelled=True)
    times = Timetable((WINDOWED,), starts={("ada", "day"): hour(1)})

    assert times.phase(WINDOWED, "ada", at=hour(2)) is Phase.OPEN
    assert times.phase(WINDOWED, "bob", at=hour(2)) is Phase.COMING
    assert times.phase(called_off, "bob", at=hour(2)) is Phase.COMING


def test_a_part_without_a_deadline_is_never_over():
    endless = replace(PLAIN, period=Window(None, None))

    assert not Timetable((PLAIN, endless)).is_over(at=hour(99))


@pytest.mark.parametrize(("at", "until"), [(9, None), (10, hour(13)), (13, None)])
def test_overtime_lasts_from_the_last_deadline_to_the_last_extra_time(at, until):
    morning = Part("morning", 1, "Morning", Window(hour(0), hour(5)))
    extras = {("ada", "morning"): 8 * HOUR, ("bob", "day"): HOUR}

    assert Timetable((morning, PLAIN), extras=extras).overtime_until(hour(at)) == until


def test_the_ranking_gets_own_times_and_deadlines_counted_from_the_contests_start():
    times = Timetable((WINDOWED,), starts={("ada", "day"): hour(1)}, extras={("bob", "day"): HOUR})
    homework = Timetable((HOMEWORK, replace(PLAIN, id="other")))

    clocks = {own.team: team_clock(own.started_at, own.ends_at, since=hour(0)) for own in times.personal()}

    assert clocks == {"ada": TeamClock(HOUR, 4 * HOUR), "bob": TeamClock(NO_TIME, 11 * HOUR)}
    assert homework.late_work(since=hour(0)) == {"day": LateWork(10 * HOUR, TERMS)}
