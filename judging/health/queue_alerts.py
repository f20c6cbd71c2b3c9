"""PURE: the alerts about the queue itself: the reaper, the ledger, and jobs without a verdict."""

from collections.abc import Iterator
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import NamedTuple
from uuid import UUID

from django.conf import settings

from judging.health.alerts import AUDIT_LATE, SWEEP_LATE, Alert, Mend, shortened
from judging.health.blame import NOBODY, Blame
from judging.rules.failures import MORE_MEMORY
from judging.text import many

FRESH = timedelta(hours=1)


@dataclass(frozen=True, slots=True)
class AuditFacts:
    """`at` is the time of the newest audit, or else of the first verdict. `behind`: a verdict is unaudited.

    `diverged` tells of a divergence that no later audit has found mended, and `thread` where it is.
    """

    at: datetime | None
    behind: bool
    diverged: str = ""
    thread: str = ""


class GivenUp(NamedTuple):
    problem: str
    jobs: int
    first_at: datetime
    last_at: datetime
    lanes: frozenset[UUID] = frozenset()
    out_of_room: int = 0
    """For so many of the jobs, the runners had too little memory."""


@dataclass(frozen=True, slots=True)
class Facts:
    """`given_up` are the problems with jobs that failed lately, and were not tried again."""

    now: datetime
    last_sweep_at: datetime | None
    audit: AuditFacts
    pending: int = 0
    overdue: int = 0
    overtime: int = 0
    given_up: tuple[GivenUp, ...] = ()
    blame: Blame = NOBODY


def queue_alerts(facts: Facts) -> list[Alert]:
    return [*_of_the_ledger(facts), *_of_the_reaper(facts), *_of_failures(facts), *_of_the_rest(facts)]


def _of_the_ledger(facts: Facts) -> Iterator[Alert]:
    audit = facts.audit
    if audit.diverged:
        yield Alert(
            "audit diverged",
            f"The audit log diverges: {shortened(audit.diverged)}",
            f"After mending it, run “{settings.COMMAND} audit”.",
            Mend.LEDGER,
            filter=f"q={audit.thread}" if audit.thread else "",
        )
    if audit.behind and (audit.at is None or facts.now - audit.at > AUDIT_LATE):
        yield Alert(
            "audit late",
            "The audit log was not checked since the last verdicts.",
            f"Is “{settings.COMMAND} audit --since-mark” in cron?",
            Mend.LEDGER,
            red=False,
            since=audit.at,
        )


def _of_the_reaper(facts: Facts) -> Iterator[Alert]:
    if facts.last_sweep_at is None or facts.now - facts.last_sweep_at > SWEEP_LATE:
        yield Alert(
            "reaper",
            "The reaper has not run lately, so jobs of lost runners do not return to the queue.",
            f"Is “{settings.COMMAND} reap” in cron?",
            Mend.REAPER,
            since=facts.last_sweep_at,
        )
    if facts.overdue:
        yield Alert(
            "overdue",
            f"{many(facts.overdue, 'lease')} expired, and not yet ended by the reaper.",
            "Its next run returns the jobs to the queue.",
            Mend.JOBS,
            red=False,
            filter="state__exact=running",
        )


def _of_failures(facts: Facts) -> Iterator[Alert]:
    for each in facts.blame.runners:
        words = f"{each.name} brought no verdict for {many(each.failed, 'job')}, and others do better."
        yield Alert(
            f"failing {each.id}",
            f"{words} The last reason it gave: {shortened(each.reason)}",
            "Look at it, or pause it.",
            Mend.RUNNERS,
            red=False,
            row=str(each.id),
        )
    for each in facts.blame.problems:
        yield Alert(
            f"problem {each.id}",
            f"Submissions to {each.name} get no verdict, whichever runner tries.",
            "Look at its package.",
            Mend.PROBLEMS,
            row=str(each.id),
            cause=f"The last reason: {shortened(each.reason)}",
            concerns=frozenset([each.id]),
        )
    for failed in facts.given_up:
        cause, remedy = "", "Remove the cause"
        if failed.out_of_room:
            cause = f"The runners had too little memory for {many(failed.out_of_room, 'job')}."
            remedy = MORE_MEMORY
        yield Alert(
            f"given-up {failed.problem}",
            f"{many(failed.jobs, 'job')} given up at {failed.problem}.",
            f"{remedy}, then choose Judge given-up jobs again.",
            Mend.JOBS,
            cause=cause,
            red=facts.now - failed.last_at < FRESH,
            since=failed.first_at,
            filter="state__exact=failed",
            concerns=failed.lanes,
        )


def _of_the_rest(facts: Facts) -> Iterator[Alert]:
    if facts.overtime:
        jobs = many(facts.overtime, "job")
        yield Alert(
            "overtime",
            f"{jobs} taking longer than the problem allows, on runners that still answer.",
            "Cancel them, or return them to the queue.",
            Mend.JOBS,
            red=False,
            filter="state__exact=running",
        )
    if facts.pending:
        yield Alert(
            "pending",
            f"{many(facts.pending, 'runner')} waiting for approval.",
            "Compare the fingerprint first.",
            Mend.RUNNERS,
            red=False,
        )
