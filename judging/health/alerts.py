"""An alert: one thing that is wrong, and its remedy. `current_alerts.py` makes the list of them."""

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from enum import StrEnum
from typing import TYPE_CHECKING
from uuid import UUID

from django.utils.text import Truncator

from config.shared.hooks import StartupHook
from judging.health.troubles_page import section_for
from judging.health.why_waiting import Obstacle

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

SWEEP_LATE = timedelta(minutes=2)
"""Cron sweeps every minute: two without one mean that neither it nor a server's ticker lives."""
AUDIT_LATE = timedelta(hours=2)
"""Long enough for a site whose cron audits only once an hour."""
LONGEST_REASON = 300
MAINTENANCE = "maintenance"
NO_SERVER = "server"
"""The keys of the two alerts that stand for all others about work."""


class Mend(StrEnum):
    """The page that mends it."""

    MAINTENANCE = "maintenance"
    REAPER = "reaper"
    RUNNERS = "runners"
    POOLS = "pools"
    PROBLEMS = "problems"
    CONTEST = "contest"
    LANES = "lanes"
    JOBS = "jobs"
    SUBMISSION = "submission"
    LEDGER = "ledger"
    HEALTH = "health"
    WEBHOOKS = "webhooks"
    BACKUPS = "backups"
    SERVER = "server"
    """No page mends it."""

    @property
    def page(self) -> str:
        """Return what the menu calls it."""
        return _PAGES.get(self, self.value)


_PAGES = {
    Mend.REAPER: "the reaper",
    Mend.PROBLEMS: "the problem library",
    Mend.CONTEST: "problems",
    Mend.LANES: "queues",
    Mend.SUBMISSION: "the submission",
    Mend.LEDGER: "the audit log",
    Mend.HEALTH: "the addresses",
    Mend.SERVER: "the manual",
}


@dataclass(frozen=True, slots=True)
class Alert:
    """A `red` one needs a person now, and is sent to the receivers. The others are notes.

    `key` stays the same for as long as the fault lasts: the kind of alert, then its subject.
    `stops_contest`: teams cannot submit, or a running contest cannot be judged, because of it.
    The link leads to `address`, or else to the page of `mend`: to one `row` there, or with a `filter`.
    """

    key: str
    headline: str
    remedy: str
    mend: Mend
    red: bool = True
    since: datetime | None = None
    stops_contest: bool = False
    filter: str = ""
    row: str = ""
    address: "StrOrPromise" = ""

    cause: str = ""
    """Follows the headline. Several alerts can have the same, and a message then names it once."""

    concerns: frozenset[UUID | str] = frozenset()
    """The contests, problems and lanes by their ids, and the pools by their names. Empty for the whole site."""

    obstacle: Obstacle | None = None
    waiting: int = 0
    """Of work that no runner takes: why, and how many submissions wait for that reason."""

    host: str = ""
    """The server that found it, if others cannot."""

    @property
    def words(self) -> str:
        return f"{self.headline} {self.cause}".rstrip()

    @property
    def kind(self) -> str:
        return kind_of(self.key)

    @property
    def manual_section(self) -> str:
        return section_for(self.kind)


ALERTS = StartupHook[Callable[[datetime], Iterable[Alert]]]()
"""Each returns further alerts at a moment. `reap` asks too, so addresses must be lazy."""


def kind_of(key: str) -> str:
    return key.partition(" ")[0]


def subject_of(key: str) -> str:
    return key.partition(" ")[2]


def first_of_each_kind(alerts: Sequence[Alert], most: int) -> list[tuple[Alert, int]]:
    """Shorten a list for a page. Each alert comes with the number of like ones that are left out after it."""
    totals = Counter((alert.kind, alert.red) for alert in alerts)
    seen: Counter[tuple[str, bool]] = Counter()
    shown = []
    for alert in alerts:
        kind = alert.kind, alert.red
        seen[kind] += 1
        if seen[kind] <= most:
            shown.append((alert, totals[kind] - most if seen[kind] == most else 0))
    return shown


def shortened(reason: str) -> str:
    """Return a reason, which may be as long as a compiler's log, for one line."""
    return Truncator(reason).chars(LONGEST_REASON)
