"""Decide whether programs for a problem can be run now, and on which samples."""

from dataclasses import dataclass
from uuid import UUID

from django.conf import settings

from config.shared.database import prepared_cursor
from contests.models import Assignment
from contests.problems.statements import Sample, statement_of
from judging.models import ProblemVersion
from judging.rules.job_needs import JobNeeds
from runners.agent.packages import icpc, standard_io
from runners.agent.running import MOST_SAMPLES, RUN_TYPE

RUNNABLE_TYPES = (icpc.TYPE, standard_io.TYPE)

# Both lanes have the same pools and configuration, and pausing either stops runs.
_HAS_RUNNER = """
SELECT EXISTS (
    SELECT FROM judge_runners_for(%(lane)s, %(needs)s, %(seen)s::interval) m JOIN runners_runner u ON u.id = m.id
    WHERE m.approved AND NOT m.paused AND (m.can_start OR m.seen_at > (SELECT judge_now()) - %(seen)s::interval)
        AND %(type)s = ANY (u.problem_types) AND m.fits = 'yes')
    AND EXISTS (SELECT FROM judging_lane l WHERE l.id = %(lane)s AND l.paused_at IS NULL AND NOT l.external)
    AND NOT EXISTS (SELECT FROM contests_runlane r JOIN judging_lane l ON l.id = r.lane_id
        WHERE r.assignment_id = %(assignment)s AND l.paused_at IS NOT NULL)
    AND NOT EXISTS (SELECT FROM judging_installation i WHERE i.level <> 'open')
"""
_WITHOUT_RUNS = """
WITH seen AS MATERIALIZED (
    SELECT DISTINCT kind FROM runners_runner WHERE last_seen_at > (SELECT judge_now()) - %(seen)s::interval)
SELECT l.id FROM judging_lane l, judge_kinds_for(l.id, '{}', %(seen)s::interval) m JOIN runners_runner u ON u.id = m.id
WHERE l.id = ANY (%(lanes)s::uuid[]) AND NOT l.external AND NOT m.paused AND (m.can_start OR m.kind IN (TABLE seen))
GROUP BY l.id HAVING NOT bool_or(%(type)s = ANY (u.problem_types))
"""


@dataclass(frozen=True, slots=True)
class Runnable:
    """A problem whose programs can be run. `samples` are those that a run reads, by their numbers on the problem's page."""

    assignment: Assignment
    version: ProblemVersion
    samples: dict[int, Sample]

    @property
    def calls_functions(self) -> bool:
        return statement_of(self.version).calls_functions


def runnable(assignment: Assignment, version: ProblemVersion | None, *, language: str = "") -> Runnable | None:
    """Return None if the problem takes no program that reads an input, or if no runner would take a run now.

    `version` is the present one. Without a `language`, a runner with any will do. One query, if the assignment's lane is loaded.
    """
    if version is None or assignment.lane.problem_type not in RUNNABLE_TYPES:
        return None
    statement = statement_of(version, assignment.lane.config)
    # An interactor's input is the jury's secret, and a team's own input must never reach the jury's programs.
    if statement.own_program == "interactor" or statement.wants_answers:
        return None
    # An input could name any of the unit tests, and get its result.
    if statement.runs_unit_tests:
        return None
    if not statement.tests or statement.needs_limit or not _has_runner(assignment, version, language):
        return None
    return Runnable(assignment, version, samples_of(version))


def samples_of(version: ProblemVersion) -> dict[int, Sample]:
    """Return the samples that a run reads: the first ones that the problem's page shows just as programs get them."""
    numbered = enumerate(statement_of(version).samples, 1)
    shown = [(number, sample) for number, sample in numbered if sample.is_test]
    return dict(shown[:MOST_SAMPLES])


def lanes_without_runs(lanes: list[UUID]) -> list[UUID]:
    """Return those of these problems' lanes that runners judge, although none of them takes runs."""
    if not lanes:
        return []
    with prepared_cursor() as cursor:
        cursor.execute(_WITHOUT_RUNS, {"lanes": lanes, "type": RUN_TYPE, "seen": str(settings.LIMITS.connected_within)})
        return [lane for (lane,) in cursor.fetchall()]


def _has_runner(assignment: Assignment, version: ProblemVersion, language: str) -> bool:
    values: dict[str, UUID | str] = {
        "assignment": assignment.id,
        "lane": assignment.lane_id,
        "type": RUN_TYPE,
        "needs": JobNeeds(str(version.id), language.lower(), is_of_team=True).to_json(),
        "seen": str(settings.LIMITS.connected_within),
    }
    with prepared_cursor() as cursor:
        cursor.execute(_HAS_RUNNER, values)
        return bool(cursor.fetchone()[0])
