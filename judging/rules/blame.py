"""PURE: the one rule that says a machine is at fault, and the leases at which a runner stands alone."""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from datetime import datetime
from typing import NamedTuple
from uuid import UUID

from judging.rules.failures import LEASE_RAN_OUT

SEVERAL = 3
"""judging/sql/matching/held_back.sql repeats this number."""
ONE_IN = 5
WITNESSES = 5
"""So many verdicts on other programs show that a problem can be judged."""


def is_at_fault(*, alone: int, of: int) -> bool:
    """A machine is at fault if it stands alone on several different programs.

    Among thousands, a sound one does that by chance. So they must also be a fifth `of` those that were compared.
    """
    return alone >= SEVERAL and alone * ONE_IN >= of


def was_ever_at_fault(teams: Sequence[UUID | None]) -> bool:
    """Apply the rule to each short stretch of programs, so that a sound past hides no new fault.

    `teams` has each program's team if the machine stood alone on it, and else None.
    """
    stretch = SEVERAL * ONE_IN
    for start in range(len(teams)):
        alone = set(teams[start : start + stretch]) - {None}
        if is_at_fault(alone=len(alone), of=stretch):
            return True
    return False


class EndedLease(NamedTuple):
    """It brought a verdict unless it has a `failure`. All work without an author counts as one `team`."""

    runner: UUID
    problem: UUID
    version: UUID
    program: UUID
    team: UUID | None
    ended_at: datetime
    failure: str
    was_reported: bool = False
    """Its runner reported the failure in a way that lets another runner try the program."""
    claimed_at: datetime | None = None
    """Known only for a failure."""
    is_fallback: bool = False
    """Known only for a failure. A fallback's machines may differ, so that says nothing about the problem."""


def count_programs(leases: Iterable[EndedLease]) -> int:
    """Return how many programs the leases were for. Expired ones that were held at the same time, as in a power cut, count as one."""
    expired, others = [], set()
    for lease in leases:
        if lease.failure == LEASE_RAN_OUT and lease.claimed_at:
            expired.append((lease.ended_at, lease.claimed_at, lease.program))
        else:
            others.add(lease.program)

    in_turn, free_at = 0, None
    for ended_at, claimed_at, _ in sorted(expired):
        if free_at is None or claimed_at >= free_at:
            in_turn += 1
            free_at = ended_at
    only_expired = {program for _, _, program in expired} - others
    return len(others) + min(in_turn, len(only_expired))


def lone_failures(leases: Sequence[EndedLease]) -> Iterator[EndedLease]:
    """Yield the failures where other runners did better. The leases are of one version of a problem."""
    failed = [lease for lease in leases if lease.failure]
    judged = [lease for lease in leases if not lease.failure]
    judges = {lease.program: lease.runner for lease in judged}
    failers: dict[UUID | None, set[UUID]] = defaultdict(set)
    for lease in failed:
        failers[lease.team].add(lease.runner)

    # A team whose programs fail on several runners says nothing of a machine.
    suspicious = [lease for lease in _without_strays(leases) if len(failers[lease.team]) == 1]
    suspects = {lease.runner for lease in suspicious}
    # No other runner gets a job that failed on the channel, so other programs must do for a comparison.
    began_at = min((lease.ended_at for lease in suspicious), default=None)
    witnesses = [lease.runner for lease in judged if began_at and lease.ended_at > began_at and lease.runner not in suspects]
    is_problem_sound = len(witnesses) >= WITNESSES and len(set(witnesses)) >= len(suspects)
    for lease in suspicious:
        if is_problem_sound or judges.get(lease.program, lease.runner) not in suspects:
            yield lease


def _without_strays(leases: Sequence[EndedLease]) -> list[EndedLease]:
    """Return the failures, but not those for a team or two after which their runner judged soundly."""
    failures: dict[UUID, list[EndedLease]] = defaultdict(list)
    verdicts_since: Counter[UUID] = Counter()
    for lease in sorted(leases, key=lambda lease: lease.ended_at):
        own = failures[lease.runner]
        if lease.failure:
            own.append(lease)
            verdicts_since[lease.runner] = 0
            continue
        verdicts_since[lease.runner] += 1
        if verdicts_since[lease.runner] == WITNESSES and len({one.team for one in own}) < SEVERAL:
            own.clear()
    return [lease for own in failures.values() for lease in own]
