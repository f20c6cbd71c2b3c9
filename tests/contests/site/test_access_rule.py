"""The rule of who sees what, on its own. The sweeps in test_access.py compare the pages with it."""

from dataclasses import dataclass, field, replace
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace
from uuid import UUID

import pytest

from contests.standings.timetable import Timetable
from contests.visibility.access import (
    Feedback,
    Role,
    access_of_the_hall,
    access_to,
    feedback_for,
    is_frozen,
    is_open_for_practice,
    is_over,
    level_for_newcomers,
    part_of,
)

pytestmark = pytest.mark.quick

HOUR = timedelta(hours=1)
ADA, BOB, LANE = UUID(int=10), UUID(int=11), UUID(int=20)
EXTRA_HOUR = {(str(BOB), None): HOUR}


def hour(number):
    return datetime(2030, 1, 1, tzinfo=UTC) + number * HOUR


@dataclass(frozen=True)
class Day:
    position: int
    opens_at: datetime
    closes_at: datetime | None
    window_minutes: int | None = None
    title: str = "A day"

    @property
    def id(self):
        return UUID(int=self.position)


FIRST = Day(1, hour(0), hour(4))
SECOND = Day(2, hour(6), hour(10))
WINDOWED = replace(SECOND, window_minutes=60)


@dataclass(frozen=True)
class Contest:
    """What the rule asks of a contest."""

    days: tuple[Day, ...] = (FIRST, SECOND)
    opens_at: datetime = FIRST.opens_at
    closes_at: datetime | None = SECOND.closes_at
    freeze_at: datetime | None = None
    thaw_at: datetime | None = None
    public: bool = True
    scoreboard_hidden: bool = False
    feedback_level: str = Feedback.VERDICT
    lets_anybody_practise: bool = True
    is_confined: bool = False
    starts: dict = field(default_factory=dict)
    extras: dict = field(default_factory=dict)
    original: Contest | None = None
    day_in_original: Day | None = None

    def timetable(self, team=None):
        parts = tuple(part_of(self, day, minutes=day.window_minutes) for day in self.days)
        return Timetable(parts, starts=self.starts, extras=self.extras)

    def parts_in_original(self):
        return {LANE: self.day_in_original}


def readable_days(contest, role, at, team=None):
    access = access_to(contest, role, at=hour(at), team=team)
    shown = [day.position for day in contest.days if access.shows(day, at=hour(at))]
    assert shown == [day.position for day in contest.days if not access.hides_part(day.id)]
    return shown


@pytest.mark.parametrize(
    ("contest", "role", "at", "days"),
    [
        (Contest(), Role.TEAM, -0.01, []),
        (Contest(), Role.TEAM, 0, [1]),
        (Contest(), Role.TEAM, 5.99, [1]),
        (Contest(), Role.TEAM, 6, [1, 2]),
        (Contest(), Role.HELPER, 5, [1]),
        (Contest(), Role.JURY, -1, [1, 2]),
        (Contest(), Role.PUBLIC, 5, [1]),
        (Contest(public=False), Role.PUBLIC, 5, []),
        (Contest(public=False), Role.TEAM, 5, [1]),
        pytest.param(Contest(opens_at=hour(2)), Role.TEAM, 1, [], id="postponed"),
        pytest.param(Contest(closes_at=hour(6)), Role.TEAM, 11, [1], id="called off"),
    ],
)
def test_problems_are_read_from_the_start_of_their_part(contest, role, at, days):
    assert readable_days(contest, role, at) == days


@pytest.mark.parametrize(
    ("role", "team", "at", "days"),
    [
        (Role.TEAM, ADA, 7, [1, 2]),
        (Role.TEAM, BOB, 7, [1]),
        (Role.PUBLIC, None, 7, [1]),
        (Role.HELPER, None, 7, [1, 2]),
        (Role.PUBLIC, None, 10.5, [1]),
        (Role.PUBLIC, None, 11, [1, 2]),
    ],
)
def test_until_everybody_has_finished_only_those_who_started_read_a_part(role, team, at, days):
    starts = {(str(ADA), str(WINDOWED.id)): hour(6)}
    contest = Contest((FIRST, WINDOWED), starts=starts, extras=EXTRA_HOUR)

    assert readable_days(contest, role, at, team) == days


@pytest.mark.parametrize(("end", "at"), [(10, 1), (5, 7)], ids=["coming", "called off"])
def test_a_part_that_has_not_begun_opens_no_scoreboard_to_those_who_have_not_started(end, at):
    days = replace(FIRST, window_minutes=60), SECOND
    contest = Contest(days, closes_at=hour(end), extras={(str(ADA), None): 9 * HOUR})

    access = access_to(contest, Role.TEAM, at=hour(at))

    assert (access.contest, access.problems, access.scoreboard) == (True, False, False)


@pytest.mark.parametrize(
    ("contest", "ranking"),
    [
        pytest.param(Contest(), True, id="open"),
        pytest.param(Contest(scoreboard_hidden=True), False, id="hidden"),
        pytest.param(Contest(freeze_at=hour(9)), True, id="before the freeze"),
        pytest.param(Contest(freeze_at=hour(7)), False, id="frozen"),
        pytest.param(Contest((FIRST, WINDOWED)), False, id="not started"),
        pytest.param(Contest(feedback_level=Feedback.EXAM), False, id="exam"),
    ],
)
def test_published_results_are_read_only_while_no_result_is_hidden(contest, ranking):
    access = access_to(contest, Role.TEAM, at=hour(8))

    assert access.ranking == ranking


def test_only_an_exam_hides_a_teams_own_results():
    contest = Contest(freeze_at=hour(1), scoreboard_hidden=True, feedback_level=Feedback.EXAM)

    own = access_to(contest, Role.TEAM, at=hour(8)).to_own_results()

    assert (own.scoreboard, own.frozen_since) == (True, None)
    assert (own.shows_results(FIRST.id), own.shows_results(SECOND.id)) == (True, False)


def test_the_jury_sees_no_problem_early_on_a_scoreboard():
    access = access_to(Contest(), Role.JURY, at=hour(1))

    assert not access.to_standings().shows(SECOND, at=hour(1))


@pytest.mark.parametrize(("level", "shows"), [(Feedback.VERDICT, True), (Feedback.EXAM, False)])
def test_the_hall_keeps_the_freeze_and_sees_no_result_of_an_exam(level, shows):
    hall = access_of_the_hall(Contest(feedback_level=level), at=hour(8), frozen_since=hour(7))

    assert (hall.frozen_since, hall.shows_results(SECOND.id)) == (hour(7), shows)


@pytest.mark.parametrize(
    ("thaw_at", "extras", "at", "frozen"),
    [
        (None, {}, 7.99, False),
        (None, {}, 8, True),
        (None, {}, 99, True),
        (hour(12), {}, 11.99, True),
        (hour(12), {}, 12, False),
        (hour(10), EXTRA_HOUR, 10.99, True),
        (hour(10), EXTRA_HOUR, 11, False),
        (hour(9), EXTRA_HOUR, 10.5, False),
    ],
)
def test_a_freeze_lasts_until_the_reveal_which_waits_for_extra_time(thaw_at, extras, at, frozen):
    contest = Contest(freeze_at=hour(8), thaw_at=thaw_at, extras=extras)

    assert is_frozen(contest, at=hour(at)) is frozen


@pytest.mark.parametrize(
    ("contest", "over", "is_open"),
    [
        (Contest(), True, True),
        (Contest(public=False), True, False),
        (Contest(lets_anybody_practise=False), True, False),
        (Contest(extras=EXTRA_HOUR), False, False),
        (Contest(closes_at=hour(11)), False, False),
    ],
)
def test_anybody_practises_only_where_it_is_allowed_public_and_over(contest, over, is_open):
    assert is_over(contest, at=hour(10)) is over
    assert is_open_for_practice(contest, contest.timetable(), at=hour(10)) is is_open


@pytest.mark.parametrize(
    ("original", "day", "is_read", "is_closed"),
    [
        pytest.param(Contest(), SECOND, True, False, id="open"),
        pytest.param(Contest(), None, False, False, id="removed"),
        pytest.param(Contest(closes_at=hour(5)), SECOND, False, False, id="called off"),
        pytest.param(Contest(public=False), SECOND, False, True, id="private"),
        pytest.param(Contest((WINDOWED,), extras=EXTRA_HOUR), WINDOWED, False, True, id="windows"),
        pytest.param(Contest(extras=EXTRA_HOUR), SECOND, True, True, id="extra time"),
    ],
)
def test_a_copy_for_practice_shows_what_everybody_reads_in_its_original(original, day, is_read, is_closed):
    copy = Contest((FIRST,), original=original, day_in_original=day)
    problem = SimpleNamespace(lane_id=LANE, round=FIRST)

    team = access_to(copy, Role.TEAM, at=hour(10))
    jury = access_to(copy, Role.JURY, at=hour(10))

    assert (team.shows_problem(problem, at=hour(10)), team.is_closed) == (is_read, is_closed)
    assert jury.shows_problem(problem, at=hour(10))


def test_a_copy_for_practice_has_no_problems_while_it_or_its_original_is_private():
    private_original = Contest(original=Contest(public=False))
    private_copy = Contest(public=False, original=Contest())

    assert not access_to(private_original, Role.TEAM, at=hour(10)).problems
    assert not access_to(private_copy, Role.PUBLIC, at=hour(10)).problems


def test_newcomers_get_the_originals_feedback_but_no_secret_test_and_no_exam():
    changed = {level: level_for_newcomers(level) for level in Feedback}
    changed = {level: new for level, new in changed.items() if new != level}

    assert changed == dict.fromkeys((Feedback.FAILED_TEST, Feedback.EACH_FAILED_TEST, Feedback.EXAM), Feedback.EVERYTHING)


def test_the_jury_reads_each_test_at_any_level():
    assert feedback_for(Feedback.VERDICT, Role.JURY).tests
