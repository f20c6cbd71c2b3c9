"""Find the jobs without a verdict in the last hour, and the runner or problem that the facts blame.

Where they blame neither, nothing is said: wrong advice takes a good machine out of a contest.
"""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.db import connection

from judging.models import Problem
from runners.models import Runner, RunnerState

FEW = 3
"""Fewer failed jobs than this may be chance."""

_FAILED = """
SELECT d.runner_id, l.problem_id, count(DISTINCT d.job_id), (array_agg(d.failure ORDER BY d.ended_at DESC))[1], count(*)
FROM judging_delivery d JOIN judging_job j ON j.id = d.job_id JOIN judging_lane l ON l.id = j.lane_id
WHERE d.failure <> '' AND d.ended_at > (SELECT judge_now()) - interval '1 hour' GROUP BY d.runner_id, l.problem_id
"""
# Bounded by number, so that a busy hour costs no more.
_JUDGED = """
SELECT r.runner_id, l.problem_id, count(*)
FROM (SELECT id, lane_id FROM judging_job WHERE finished_at > (SELECT judge_now()) - interval '1 hour' AND state = 'completed'
      ORDER BY finished_at DESC LIMIT 5000) j
JOIN judging_result r ON r.job_id = j.id JOIN judging_lane l ON l.id = j.lane_id
WHERE r.runner_id = ANY (%s) OR l.problem_id = ANY (%s) GROUP BY r.runner_id, l.problem_id
"""


@dataclass(frozen=True, slots=True)
class Tally:
    """The numbers of jobs of one problem that one runner judged and failed at; `reason` is the last one it gave."""

    runner: UUID
    problem: UUID
    judged: int = 0
    failed: int = 0
    reason: str = ""


@dataclass(frozen=True, slots=True)
class Blamed:
    """A runner or a problem that is to blame for so many jobs without a verdict."""

    id: UUID
    name: str
    failed: int
    reason: str


@dataclass(frozen=True, slots=True)
class Blame:
    """Whom the facts blame, and how many deliveries came back without a verdict in all."""

    runners: tuple[Blamed, ...] = ()
    problems: tuple[Blamed, ...] = ()
    came_back: int = 0


NOBODY = Blame()


def lately() -> Blame:
    """Look at the last hour. Runners that are paused or revoked are not named: an operator has dealt with them."""
    failed = _rows(_FAILED)
    if not failed:
        return NOBODY
    tallies = [Tally(runner, problem, 0, jobs, reason) for runner, problem, jobs, reason, _ in failed]
    judged = _rows(_JUDGED, [tally.runner for tally in tallies], [tally.problem for tally in tallies])
    tallies += [Tally(runner, problem, number) for runner, problem, number in judged]
    culprits = blame(tallies)
    runners = Runner.objects.filter(id__in=culprits, state=RunnerState.APPROVED, paused_at=None).values_list("id", "name")
    problems = Problem.objects.filter(id__in=culprits).values_list("id", "slug")
    return Blame(_named(runners, culprits), _named(problems, culprits), sum(times for *_, times in failed))


def blame(tallies: Iterable[Tally]) -> dict[UUID, Tally]:
    """PURE: the runners and problems to blame, each with what it is blamed for. Ids of both are never alike."""
    whole = _added_up(tallies)
    found: dict[UUID, list[Tally]] = {}
    for one in whole:
        culprit = _culprit(one, whole) if one.failed else None
        if culprit is not None:
            found.setdefault(culprit, []).append(one)
    sums = {culprit: _sum(ones) for culprit, ones in found.items()}
    return {culprit: tally for culprit, tally in sums.items() if tally.failed >= FEW and _share(tally) >= 0.2}


def _culprit(one: Tally, tallies: Sequence[Tally]) -> UUID | None:
    """Return whose fault it is that this runner fails at this problem; None when nothing tells."""
    others = _sum([each for each in tallies if each.problem == one.problem and each.runner != one.runner])
    if others.judged or others.failed:
        return one.runner if _share(one) >= 2 * _share(others) else one.problem
    elsewhere = _sum([each for each in tallies if each.runner == one.runner and each.problem != one.problem])
    if elsewhere.judged or elsewhere.failed:
        return one.problem if _share(one) >= 2 * _share(elsewhere) else one.runner
    return None


def _added_up(tallies: Iterable[Tally]) -> list[Tally]:
    """One tally for each pair of runner and problem."""
    pairs: dict[tuple[UUID, UUID], list[Tally]] = {}
    for tally in tallies:
        pairs.setdefault((tally.runner, tally.problem), []).append(tally)
    return [_sum(same) for same in pairs.values()]


def _sum(tallies: Sequence[Tally]) -> Tally:
    if not tallies:
        return Tally(UUID(int=0), UUID(int=0))
    judged, failed = sum(tally.judged for tally in tallies), sum(tally.failed for tally in tallies)
    return Tally(tallies[0].runner, tallies[0].problem, judged, failed, next((tally.reason for tally in tallies if tally.reason), ""))


def _share(tally: Tally) -> float:
    """The share of jobs that came to nothing."""
    return tally.failed / max(tally.failed + tally.judged, 1)


def _named(rows: Iterable[tuple[UUID, str]], culprits: dict[UUID, Tally]) -> tuple[Blamed, ...]:
    found = [Blamed(key, name, culprits[key].failed, culprits[key].reason) for key, name in rows]
    return tuple(sorted(found, key=lambda each: (-each.failed, each.name)))


def _rows(statement: str, *values: list[UUID]) -> list[tuple[Any, ...]]:
    with connection.cursor() as cursor:
        cursor.execute(statement, values or None)
        return list(cursor.fetchall())
