"""Find the runners and problems to blame for the last hour's leases that brought no verdict.

If the facts are unclear, nothing is blamed, because wrong advice takes a good machine out of a
contest.
"""

from collections import defaultdict
from collections.abc import Iterable, Sequence
from typing import NamedTuple
from uuid import UUID

from django.db import connection

from judging.rules.blame import SEVERAL, EndedLease, count_programs, is_at_fault, lone_failures
from judging.rules.failures import LEASE_RAN_OUT

_FAILED = """
SELECT d.runner_id, l.problem_id, j.version_id, s.id, s.author, d.ended_at, d.failure,
    d.ending IN ('requeued', 'reported') AND d.failure <> %s, d.claimed_at, d.is_fallback
FROM judging_delivery d JOIN judging_job j ON j.id = d.job_id JOIN judging_lane l ON l.id = j.lane_id
    JOIN judging_submission s ON s.id = j.submission_id LEFT JOIN runners_runner u ON u.id = d.runner_id
WHERE judge_is_fault(d.failure) AND d.ended_at > (SELECT judge_now()) - interval '1 hour' AND (d.ended_at < u.resumed_at) IS NOT TRUE
ORDER BY d.ended_at DESC LIMIT 5000
"""
# The limit keeps this query cheap in a busy hour.
_JUDGED = """
SELECT r.runner_id, l.problem_id, j.version_id, r.submission_id, NULL, j.finished_at, ''
FROM (SELECT * FROM judging_job WHERE finished_at > (SELECT judge_now()) - interval '1 hour' AND state = 'completed'
      ORDER BY finished_at DESC LIMIT 5000) j
JOIN judging_result r ON r.job_id = j.id JOIN judging_lane l ON l.id = j.lane_id
"""


class Blamed(NamedTuple):
    """The evidence against a runner or problem: how many programs failed, and the last reason."""

    failed: int
    reason: str
    is_broken: bool = False
    """True if the runner has failed for several teams in a row."""
    others_do_better: bool = True

    @property
    def comparison(self) -> str:
        return "and others do better" if self.others_do_better else "at several problems"


def recent_leases() -> list[EndedLease]:
    """Return the last hour's failed leases, newest first, and then its successful ones.

    The list is empty if too few have failed to blame anything.
    """
    with connection.cursor() as cursor:
        cursor.execute(_FAILED, [LEASE_RAN_OUT])
        failed = [EndedLease(*row) for row in cursor.fetchall()]
        if count_programs(failed) < SEVERAL:
            return []
        cursor.execute(_JUDGED)
        return failed + [EndedLease(*row) for row in cursor.fetchall()]


def blamed_runners(leases: Sequence[EndedLease]) -> dict[UUID, Blamed]:
    """Return the runners that fail where others succeed, or that fail at several problems in a row."""
    lone = {lease for alike in _by("version", leases).values() for lease in lone_failures(alike)}
    failed = _by("problem", (lease for lease in leases if lease.failure))
    unshared = {problem for problem, alike in failed.items() if len(_by("runner", alike)) == 1}
    blamed = {}
    for runner, own in _by("runner", leases).items():
        # A machine can be broken for just one problem, for example by a damaged copy of its
        # package.
        scopes = [own, *_by("version", own).values()]
        found = [blame for scope in scopes if (blame := _blame(scope, lone))]
        row = [lease for lease in _since_last_verdict(own) if lease.problem in unshared]
        if found:
            blamed[runner] = max(found, key=lambda blame: blame.is_broken)
        elif count_programs(row) >= SEVERAL and len(_by("problem", row)) > 1:
            # No other runner has shown that these jobs can be judged, but problems rarely break
            # together.
            is_broken = len(_by("team", row)) >= SEVERAL
            blamed[runner] = Blamed(count_programs(row), row[0].failure, is_broken, others_do_better=False)
    return blamed


def _blame(own: Sequence[EndedLease], lone: set[EndedLease]) -> Blamed | None:
    alone = [lease for lease in own if lease in lone]
    judged = [lease for lease in own if not lease.failure]
    teams = {lease.team for lease in _since_last_verdict(own) if lease in lone}
    is_broken = len(teams) >= SEVERAL
    # If a machine has just broken, its earlier verdicts say nothing about it.
    compared = alone if is_broken else alone + judged
    if is_at_fault(alone=count_programs(alone), of=count_programs(compared)):
        return Blamed(count_programs(alone), alone[0].failure, is_broken)
    return None


def _since_last_verdict(own: Sequence[EndedLease]) -> list[EndedLease]:
    judged_at = max((lease.ended_at for lease in own if not lease.failure), default=None)
    return [lease for lease in own if not judged_at or lease.ended_at > judged_at]


def blamed_problems(leases: Sequence[EndedLease]) -> dict[UUID, Blamed]:
    """Return the problems that fail on several runners.

    If only one runner has tried a problem, the problem is blamed if that runner still judges
    others.
    """
    at_fault = {runner for runner, blame in blamed_runners(leases).items() if blame.others_do_better}
    sound = [lease for lease in leases if lease.runner not in at_fault and not lease.is_fallback]
    blamed = {}
    for problem, own in _by("problem", sound).items():
        judged = {lease.program for lease in own if not lease.failure}
        failed = [lease for lease in own if lease.program not in judged]
        if not is_at_fault(alone=count_programs(failed), of=count_programs(own)):
            continue
        judges = {lease.runner for lease in sound if not lease.failure and lease.ended_at > failed[-1].ended_at}
        failers = _by("runner", failed).keys()
        if len(failers) > 1 or _by("runner", own).keys() == failers & judges:
            blamed[problem] = Blamed(count_programs(failed), failed[0].failure)
    return blamed


def _by(member: str, leases: Iterable[EndedLease]) -> dict[UUID, list[EndedLease]]:
    groups = defaultdict(list)
    for lease in leases:
        groups[getattr(lease, member)].append(lease)
    return groups
