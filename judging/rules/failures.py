"""PURE: when a delivery brought no verdict and why, and when that is the runner's fault."""

from dataclasses import dataclass

from judging.rules.job import JobRow, Move
from judging.rules.states import Cause, JobState, RecordType

OUT_OF_TIME = "it gave way to other jobs, and so ran out of time"
OVER_LIMIT = "the run exceeded its limit"
LEASE_RAN_OUT = "the lease ran out"
MORE_MEMORY = "Give a runner more memory, or lower the memory limit in the problem's package"
LONGEST = 500
_LOST = {Cause.INFRASTRUCTURE, Cause.SILENT, Cause.UNDONE}


def failure_of(move: Move, before: JobRow, after: JobRow) -> str:
    """Return why the delivery that this move ended brought no verdict.

    Empty if it brought one, if it was given back at no cost, if an operator or an author ended it, or if no runner can judge
    the job: none of these says anything about the runner. A lease that ran out always does, even when the delivery is given back.
    """
    if after.state in {JobState.COMPLETED, JobState.CANCELLED} or move.data.get("unjudgeable"):
        return ""
    cause = move.data.get("cause")
    if move.type is RecordType.EXPIRED or cause == Cause.SILENT:
        return LEASE_RAN_OUT
    if after.deliveries < before.deliveries or (move.type is RecordType.REQUEUED and cause not in _LOST):
        return ""
    return str(move.data.get("reason") or cause or move.type)[:LONGEST]


@dataclass(frozen=True, slots=True)
class RecentDeliveries:
    """How a runner's latest deliveries ended.

    `refuted` counts the jobs of the last hour that it alone failed at and that others judged. Of its last `ended` deliveries, ten
    at most, `failed` brought no verdict.
    """

    refuted: int
    failed: int
    ended: int


def is_broken(recent: RecentDeliveries) -> bool:
    """Return True if others prove that the fault is the runner's, and it hardly brings a verdict any more.

    One that lacks a compiler, or is short of disk for some jobs, judges the rest: it stays.
    """
    return recent.refuted >= 3 and 5 * recent.failed >= 4 * recent.ended


def may_pause(*, running: int, paused: int) -> bool:
    """Return True if at least half of the connected runners go on without this one.

    A fault that most runners show is not the fault of one machine.
    """
    return running - 1 >= paused + 1
