"""Find what a reader can learn of each problem, by the rules of `contests.visibility`."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import UTC, datetime
from enum import Enum, auto
from typing import NamedTuple

from contests.models import options_of
from contests.situations.setup import Setup
from contests.standings.timetable import Timetable
from contests.visibility.access import Access, FeedbackAccess, Role, access_to, feedback_for
from contests.visibility.secrecy import contested_parts, is_contested

NOTHING = datetime.min.replace(tzinfo=UTC)
ALL = datetime.max.replace(tzinfo=UTC)


class Secret(Enum):
    """Something about a problem that a reader may not see. All but the first two are about its submissions."""

    STATEMENT = auto()
    MODEL_SOLUTION = auto()
    OWN_RESULTS = auto()
    PRACTICE_RESULTS = auto()
    SCOREBOARD = auto()
    BALLOONS = auto()
    FIRST_FAILED_TEST = auto()
    SUBTASKS = auto()
    TESTS = auto()
    FAILED_TEST_DATA = auto()
    EACH_FAILED_TEST = auto()
    EXACT_VERDICTS = auto()
    OUTPUT = auto()


Readable = Mapping[Secret, datetime]
"""The secrets that a reader sees, each with the moment from which new submissions do not show it."""


class Reader(NamedTuple):
    """The public, any team, any team that has started its window in one part, or one `team`."""

    role: Role
    started_part: str = ""
    team: str | None = None


PUBLIC, TEAMS = Reader(Role.PUBLIC), Reader(Role.TEAM)


def readable_by(reader: Reader, setup: Setup, *, at: datetime) -> dict[str, Readable]:
    """Return by lane what a reader sees of each problem at a moment."""
    times = timetable_for(reader, setup, at=at)
    access = access_to(setup.contest, reader.role, at=at, timetable=times)
    going_on = contested_parts(times, at=at)
    found: dict[str, Readable] = {}
    for lane, problem in setup.problems.items():
        if not access.shows_problem(problem, at=at):
            found[lane] = {}
            continue
        readable = {Secret.STATEMENT: ALL}
        shows_results = access.shows_results(problem.round_id)
        if shows_results and access.scoreboard:
            readable[Secret.SCOREBOARD] = access.frozen_since or ALL
        if reader.role is Role.TEAM:
            hides_practice = access.is_closed or is_contested(setup.contest, problem, going_on)
            readable |= _of_the_problem(setup, lane, at=at)
            if shows_results:
                readable |= _of_own_results(setup, access, hides_practice=hides_practice)
        found[lane] = readable
    return found


def timetable_for(reader: Reader, setup: Setup, *, at: datetime) -> Timetable:
    """Return the timetable, with the start of a reader who stands for the teams that have started."""
    if not reader.started_part:
        return setup.timetable
    # `access_to` looks up the start of a reader without a team under this name.
    own: Mapping[tuple[str | None, str | None], datetime] = {(str(None), reader.started_part): at}
    return replace(setup.timetable, starts={**setup.timetable.starts, **own})


def details_of(feedback: FeedbackAccess) -> set[Secret]:
    """Return what a level of feedback tells about the secret tests."""
    details = {
        Secret.FIRST_FAILED_TEST: feedback.first_failed,
        Secret.SUBTASKS: feedback.subtasks,
        Secret.TESTS: feedback.tests,
        Secret.FAILED_TEST_DATA: feedback.failed_test_data,
        Secret.EACH_FAILED_TEST: feedback.each_failed_test,
    }
    return {secret for secret, is_shown in details.items() if is_shown}


def _of_the_problem(setup: Setup, lane: str, *, at: datetime) -> dict[Secret, datetime]:
    readable = {}
    if setup.problems[lane].id not in setup.hiding_output:
        readable[Secret.OUTPUT] = ALL
    if setup.shows_solution(lane, at=at):
        readable[Secret.MODEL_SOLUTION] = ALL
    return readable


def _of_own_results(setup: Setup, access: Access, *, hides_practice: bool) -> dict[Secret, datetime]:
    options = options_of(setup.contest)
    feedback = feedback_for(setup.contest.feedback_level, Role.TEAM)
    readable = dict.fromkeys([Secret.OWN_RESULTS, *details_of(feedback)], ALL)
    if options.practice_after_end and not hides_practice:
        readable[Secret.PRACTICE_RESULTS] = ALL
    if not options.simplified_verdicts:
        readable[Secret.EXACT_VERDICTS] = ALL
    readable[Secret.BALLOONS] = ALL if options.balloons_in_freeze else access.frozen_since or ALL
    return readable
