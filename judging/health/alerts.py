"""PURE: what on the dashboard needs a person, in order of how much."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import NamedTuple
from uuid import UUID

from django.conf import settings

from judging.health.blame import NOBODY, Blame
from judging.text import many

SWEEP_LATE = timedelta(minutes=2)
"""Cron sweeps every minute: two without one mean that neither it nor a server's ticker lives."""
AUDIT_LATE = timedelta(hours=2)
"""Long enough for a site whose cron audits only once an hour."""
LONGEST_REASON = 200
LONG_WAIT = timedelta(minutes=10)


class Mend(StrEnum):
    """The page that mends it."""

    MAINTENANCE = "maintenance"
    REAPER = "reaper"
    RUNNERS = "runners"
    PROBLEMS = "problems"
    CONTEST = "contest"
    LANES = "lanes"
    JOBS = "jobs"
    LEDGER = "ledger"

    @property
    def page(self) -> str:
        """Return what the menu calls it."""
        return _PAGES[self]


_PAGES = {
    Mend.MAINTENANCE: "maintenance",
    Mend.REAPER: "the reaper",
    Mend.RUNNERS: "runners",
    Mend.PROBLEMS: "the problem library",
    Mend.CONTEST: "problems",
    Mend.LANES: "queues",
    Mend.JOBS: "jobs",
    Mend.LEDGER: "the audit log",
}


@dataclass(frozen=True, slots=True)
class Alarm:
    """One alert. A `red` one needs a person now; the others are for information.

    `filter` narrows the page down; `row` is the id of what has a page of its own.
    """

    words: str
    mend: Mend
    red: bool = True
    filter: str = ""
    row: str = ""


@dataclass(frozen=True, slots=True)
class AuditFacts:
    """The result of the audits. `at` is the time of the newest, None without one; `behind`: it did not see the latest judgements.

    `diverged` tells of a divergence that no later audit has looked at and found mended, empty without one; `thread` is where.
    """

    at: datetime | None
    behind: bool
    diverged: str = ""
    thread: str = ""


class PausedRunner(NamedTuple):
    """A runner that is given no work, and why."""

    id: UUID
    name: str
    reason: str


@dataclass(frozen=True, slots=True)
class Facts:
    """The facts that alerts follow from."""

    now: datetime
    level: str
    last_sweep_at: datetime | None
    pending: int
    paused_lanes: int
    stuck: tuple[Alarm, ...]
    oldest: datetime | None
    overdue: int
    failed: int
    audit: AuditFacts
    external_waits: bool = False
    overtime: int = 0
    blame: Blame = NOBODY
    paused: tuple[PausedRunner, ...] = ()
    late_fleets: tuple[tuple[UUID, str], ...] = ()


def alarms(facts: Facts) -> list[Alarm]:
    """Everything worth a line above the numbers, the red ones first."""
    found = [*_of_the_ledger(facts), *_of_the_fleet(facts), *_of_the_problems(facts), *_of_the_queue(facts)]
    return sorted(found, key=lambda alarm: not alarm.red)


def _of_the_ledger(facts: Facts) -> Iterable[Alarm]:
    if facts.audit.diverged:
        where = f"q={facts.audit.thread}" if facts.audit.thread else ""
        yield Alarm(
            f"The audit log diverges: {facts.audit.diverged} After mending it: `{settings.COMMAND} audit`.", Mend.LEDGER, filter=where
        )
    if facts.audit.behind and (facts.audit.at is None or facts.now - facts.audit.at > AUDIT_LATE):
        words = f"The audit log was not checked since the last verdicts. Is `{settings.COMMAND} audit --since-mark` in cron?"
        yield Alarm(words, Mend.LEDGER, red=False)


def _of_the_fleet(facts: Facts) -> Iterable[Alarm]:
    yield from facts.stuck
    for fleet, name in facts.late_fleets:
        yield Alarm(f"The fleet {name} has work, but no member has joined for it. Check its autoscaler.", Mend.RUNNERS, row=str(fleet))
    for runner in facts.paused:
        yield Alarm(f"{runner.name} is paused. {_short(runner.reason)}", Mend.RUNNERS, red=False, row=str(runner.id))
    for each in facts.blame.runners:
        words = f"{each.name} brought no verdict for {many(each.failed, 'job')}, and others do better: look at it, or pause it."
        yield Alarm(f"{words} The last reason it gave: {_short(each.reason)}", Mend.RUNNERS, red=False, row=str(each.id))
    if facts.pending:
        yield Alarm(f"{many(facts.pending, 'runner')} waiting for approval.", Mend.RUNNERS, red=False)


def _of_the_problems(facts: Facts) -> Iterable[Alarm]:
    for each in facts.blame.problems:
        words = f"Submissions to {each.name} get no verdict, whichever runner tries: look at its package."
        yield Alarm(f"{words} The last reason: {_short(each.reason)}", Mend.PROBLEMS, row=str(each.id))


def _short(reason: str) -> str:
    """A runner's reason, which may be as long as a compiler's log, for one line."""
    return reason if len(reason) <= LONGEST_REASON else f"{reason[:LONGEST_REASON]}…"


def _of_the_queue(facts: Facts) -> Iterable[Alarm]:
    if facts.last_sweep_at is None or facts.now - facts.last_sweep_at > SWEEP_LATE:
        yield Alarm(
            f"The reaper has not run lately, so jobs of lost runners do not return to the queue. Is `{settings.COMMAND} reap` in cron?",
            Mend.REAPER,
        )
    if facts.external_waits:
        yield Alarm("Submissions wait to be judged elsewhere, and judging elsewhere is switched off.", Mend.MAINTENANCE)
    if facts.overdue:
        yield Alarm(
            f"{many(facts.overdue, 'lease')} expired, and not yet ended by the reaper.",
            Mend.JOBS,
            filter="state__exact=running",
        )
    if facts.overtime:
        words = f"{many(facts.overtime, 'job')} taking longer than the problem allows, on runners that still answer."
        yield Alarm(f"{words} Cancel them, or return them to the queue.", Mend.JOBS, red=False, filter="state__exact=running")
    if facts.oldest is not None and facts.now - facts.oldest > LONG_WAIT:
        yield Alarm("Submissions have been waiting for more than ten minutes.", Mend.LANES)
    if facts.failed:
        yield Alarm(f"{many(facts.failed, 'job')} given up in the last hour.", Mend.JOBS, filter="state__exact=failed")
    if facts.level == "closed":
        yield Alarm("Judging is closed for maintenance.", Mend.MAINTENANCE)
    if facts.level == "draining":
        yield Alarm("Judging is stopping for maintenance: runners get no new submissions.", Mend.MAINTENANCE, red=False)
    if facts.paused_lanes:
        yield Alarm(f"{many(facts.paused_lanes, 'queue')} paused with work waiting.", Mend.LANES, red=False)
