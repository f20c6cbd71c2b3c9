"""Find the secrets that a change shows to new readers. `contests.access` decides, as it does for the pages."""

from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace
from datetime import UTC, datetime
from enum import Enum, auto
from typing import NamedTuple
from uuid import UUID

from contests.access import Access, Role, access_to, feedback_for
from contests.changes.setup import Setup
from contests.models import ManualGrade, options_of
from contests.standings.compute import POINTS
from judging.models import Submission

NOTHING = datetime.min.replace(tzinfo=UTC)
ALL = datetime.max.replace(tzinfo=UTC)


class Secret(Enum):
    """Something about a problem that a reader may not see. All but the first two are about its submissions."""

    STATEMENT = auto()
    MODEL_SOLUTION = auto()
    OWN_RESULTS = auto()
    SCOREBOARD = auto()
    BALLOONS = auto()
    FIRST_FAILED_TEST = auto()
    SUBTASKS = auto()
    TESTS = auto()
    FAILED_TEST_DATA = auto()
    EXACT_VERDICTS = auto()
    OUTPUT = auto()


OF_THE_PROBLEM = frozenset({Secret.STATEMENT, Secret.MODEL_SOLUTION})


class Reader(NamedTuple):
    """The public, any team, or a team that has started its window in one part."""

    role: Role
    started_part: str = ""


PUBLIC, TEAMS = Reader(Role.PUBLIC), Reader(Role.TEAM)
Sight = tuple[Reader, Secret, str]
"""A reader, a secret, and the lane of its problem."""


class Opening(NamedTuple):
    """A sight that is new for the submissions which were sent in this time."""

    sight: Sight
    since: datetime
    until: datetime


class Disclosure(NamedTuple):
    """A secret of some problems that a reader sees after the change."""

    reader: Reader
    secret: Secret
    letters: tuple[str, ...]


def openings(before: Setup, after: Setup, *, now: datetime) -> list[Opening]:
    """Return what readers see only after the change. Needs no database."""
    started = sorted(before.started_parts | after.started_parts)
    readers = [PUBLIC, TEAMS, *(Reader(Role.TEAM, part) for part in started)]
    old, new = (_sights(setup, readers, now) for setup in (before, after))
    found = [Opening(sight, old.get(sight, NOTHING), until) for sight, until in new.items()]
    return [one for one in found if one.since < one.until and _was_secret(one.sight, before)]


def _was_secret(sight: Sight, before: Setup) -> bool:
    """An operator who adds a problem means to show it, but not its solution."""
    _, secret, lane = sight
    return lane in before.problems or secret is Secret.MODEL_SOLUTION


def disclosures(after: Setup, opened: Collection[Opening]) -> list[Disclosure]:
    """Return the openings that show anything: a result is a secret only if there is a submission or a grade by hand."""
    sent = _lanes_with_submissions(opened)
    shown = {one.sight for one in opened if one.sight[1] in OF_THE_PROBLEM or one.sight[2] in sent[one.since, one.until]}
    if after.rules.scoring in POINTS:
        shown |= _sights_of_grades(after, opened)
    letters: dict[tuple[Reader, Secret], list[str]] = defaultdict(list)
    for reader, secret, lane in shown:
        if not _goes_without_saying((reader, secret, lane), shown):
            letters[reader, secret].append(after.problems[lane].slug)
    found = [Disclosure(reader, secret, tuple(sorted(named))) for (reader, secret), named in letters.items()]
    return sorted(found, key=lambda one: (one.secret.value, one.reader))


def readable_letters(setup: Setup, *, now: datetime) -> set[str]:
    """Return the problems that any team can read."""
    readers = [TEAMS, *(Reader(Role.TEAM, part) for part in setup.started_parts)]
    return {setup.problems[lane].slug for _, _, lane in _sights(setup, readers, now)}


def _sights(setup: Setup, readers: Collection[Reader], now: datetime) -> dict[Sight, datetime]:
    """Return what each reader sees, each with the moment from which submissions do not show it."""
    found: dict[Sight, datetime] = {}
    for reader in readers:
        access = _access(setup, reader, now)
        for lane, problem in setup.problems.items():
            if access.shows(problem.round, at=now):
                found |= {(reader, secret, lane): until for secret, until in _secrets_shown(setup, reader, access, lane)}
                if reader.role is Role.TEAM and setup.shows_solution(lane, at=now):
                    found[reader, Secret.MODEL_SOLUTION, lane] = ALL
    return found


def _access(setup: Setup, reader: Reader, now: datetime) -> Access:
    # `access_to` looks up the start of a reader without a team under this name.
    starts: Mapping[tuple[str | None, str | None], datetime] = {(str(None), reader.started_part): now}
    timetable = replace(setup.timetable, starts={**setup.timetable.starts, **starts})
    return access_to(setup.contest, reader.role, at=now, timetable=timetable)


def _secrets_shown(setup: Setup, reader: Reader, access: Access, lane: str) -> Iterator[tuple[Secret, datetime]]:
    problem, options = setup.problems[lane], options_of(setup.contest)
    is_team = reader.role is Role.TEAM
    yield Secret.STATEMENT, ALL
    if is_team and problem.id not in setup.hiding_output:
        yield Secret.OUTPUT, ALL
    if not access.shows_results(problem.round_id):
        return
    unfrozen = access.frozen_since or ALL
    if access.scoreboard:
        yield Secret.SCOREBOARD, unfrozen
    if not is_team:
        return
    feedback = feedback_for(setup.contest.feedback_level, reader.role)
    details = {
        Secret.OWN_RESULTS: True,
        Secret.FIRST_FAILED_TEST: feedback.first_failed,
        Secret.SUBTASKS: feedback.subtasks,
        Secret.TESTS: feedback.tests,
        Secret.FAILED_TEST_DATA: feedback.failed_test_data,
        Secret.EXACT_VERDICTS: not options.simplified_verdicts,
    }
    yield from ((secret, ALL) for secret, is_shown in details.items() if is_shown)
    yield Secret.BALLOONS, ALL if options.balloons_in_freeze else unfrozen


def _lanes_with_submissions(opened: Collection[Opening]) -> dict[tuple[datetime, datetime], set[str]]:
    """Return for each stretch of time the problems to which a team sent something in it."""
    lanes = {one.sight[2] for one in opened}
    found = {}
    for since, until in {(one.since, one.until) for one in opened}:
        sent = Submission.objects.filter(author__isnull=False, deleted_at=None)
        if since != NOTHING:
            sent = sent.filter(created_at__gte=since)
        if until != ALL:
            sent = sent.filter(created_at__lt=until)
        found[since, until] = {lane for lane in lanes if sent.filter(lane=UUID(lane)).exists()}
    return found


def _sights_of_grades(after: Setup, opened: Collection[Opening]) -> set[Sight]:
    """Return those of the openings that show a grade."""
    of_points = [one for one in opened if one.sight[1] in {Secret.OWN_RESULTS, Secret.SCOREBOARD}]
    if not of_points:
        return set()
    given: dict[str, list[datetime]] = defaultdict(list)
    for lane, at in ManualGrade.objects.filter(team__activity=after.contest.id).values_list("assignment__lane", "at"):
        given[str(lane)].append(at)
    sights = set()
    for one in of_points:
        lane_id = one.sight[2]
        if any(one.since <= at < one.until for at in given[lane_id]):
            sights.add(one.sight)
    return sights


_IMPLIED_BY = {
    Secret.FIRST_FAILED_TEST: (Secret.TESTS,),
    Secret.SUBTASKS: (Secret.TESTS,),
    Secret.EXACT_VERDICTS: (Secret.OWN_RESULTS,),
    Secret.BALLOONS: (Secret.OWN_RESULTS, Secret.SCOREBOARD),
    Secret.OUTPUT: (Secret.STATEMENT,),
}


def _goes_without_saying(sight: Sight, shown: Collection[Sight]) -> bool:
    """Return True if another new sight includes this one: that of more readers, or of a greater secret."""
    reader, secret, lane = sight
    wider = [PUBLIC, TEAMS] if reader.started_part else [PUBLIC] if reader == TEAMS else []
    if any((other, secret, lane) in shown for other in wider):
        return True
    return any((reader, greater, lane) in shown for greater in _IMPLIED_BY.get(secret, ()))
