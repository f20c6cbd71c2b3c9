"""An alert: one thing that is wrong, and its remedy. `current_alerts.py` makes the list of them."""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from enum import IntEnum
from typing import TYPE_CHECKING, NamedTuple
from uuid import UUID

from django.utils.text import Truncator

from config.shared.hooks import StartupHook
from judging.capacity.spare_runners import Offer
from judging.capacity.survey import Survey
from judging.capacity.why_waiting import Obstacle

if TYPE_CHECKING:
    from django_stubs_ext import StrOrPromise

SWEEP_LATE = timedelta(minutes=2)
"""Cron sweeps every minute: two without one mean that neither it nor a server's ticker lives."""
AUDIT_LATE = timedelta(hours=2)
"""Long enough for a site whose cron audits only once an hour."""
LONGEST_REASON = 300
FRESH = timedelta(hours=1)
NO_PROOF = "Nothing shows that it was fixed."


class Level(IntEnum):
    """The states of a pool, from the best to the worst."""

    FINE = 0
    SHORT = 1
    BEHIND = 2
    STOPPED = 3


class Link(NamedTuple):
    """`page` completes "Open …". Without a `route`, an alert needs its own address, or leads to the manual."""

    page: str
    route: str = ""


class FixPage:
    """The pages that mend most faults. A feature declares a Link to its own."""

    MAINTENANCE = Link("maintenance", "admin:judging_installation_changelist")
    REAPER = Link("the reaper", "reaper")
    RUNNERS = Link("runners", "admin:runners_runner_changelist")
    POOLS = Link("pools", "admin:runners_pool_changelist")
    PROBLEMS = Link("the problem library", "admin:judging_problem_changelist")
    CONTEST = Link("problems")
    LANES = Link("queues", "admin:judging_lane_changelist")
    JOBS = Link("jobs", "admin:judging_job_changelist")
    LEDGER = Link("the audit log", "admin:judging_ledgerrecord_changelist")
    HEALTH = Link("the addresses")
    SERVER = Link("the manual")


@dataclass(frozen=True, slots=True)
class Kind:
    """A kind of alert, with the page that mends it and its `section` of docs/operate/troubles.md. Its name is stored."""

    name: str
    fix_page: Link
    section: str
    why_not_fixed: Callable[[str, Survey], str] = lambda *_: NO_PROOF
    """Gets the subject of an alert that has ended. Only an empty answer makes that "Resolved"."""
    good_news: Callable[[str, Survey], str] | None = None
    """Words a mended fault, in place of its headline."""
    for_colleagues: bool = False
    """Its headline names no runner, and nothing of the whole site."""
    hidden_by_maintenance: bool = False
    level: Level = Level.FINE
    has_own_check: bool = False
    """`doctor` lists it under its own name."""

    def key(self, subject: object = "") -> str:
        return f"{self.name} {subject}".rstrip()

    @property
    def manual_section(self) -> str:
        return f"operate/troubles.html#{self.section}".rstrip("#")


def measured_again(_subject: str, _survey: Survey) -> str:
    """The proof for a kind whose source measures the fault itself, so that only a mend ends its alert."""
    return ""


@dataclass(frozen=True, slots=True)
class Alert:
    """A `red` one needs a person now, and is sent to the receivers. The others are notes.

    `subject` tells alerts of one kind apart, and stays the same for as long as the fault lasts.
    `stops_contest`: teams cannot submit, or a running contest cannot be judged, because of it.
    The link leads to `address`, or else to its kind's or its own `page`: to one `row` there, or with a `filter`.
    """

    kind: Kind
    headline: str
    remedy: str
    subject: UUID | str = ""
    page: Link | None = None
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

    pools: frozenset[str] = frozenset()
    """The pools whose state it tells. Empty if it is about one problem, language or limit."""

    obstacle: Obstacle | None = None
    waiting: int = 0
    """Of work that no runner takes: why, and how many submissions wait for that reason."""

    host: str = ""
    """The server that found it, if others cannot."""

    button: str = ""
    dialog: "StrOrPromise" = ""
    permission: str = ""
    """The button opens this dialog, for those who have the permission."""

    @property
    def words(self) -> str:
        return f"{self.headline} {self.cause}".rstrip()

    @property
    def key(self) -> str:
        return self.kind.key(self.subject)

    @property
    def level(self) -> Level:
        return self.kind.level if self.pools else Level.FINE

    @property
    def fix_page(self) -> Link:
        return self.page or self.kind.fix_page

    def with_offer(self, offer: Offer, sentence: str) -> "Alert":
        """Return this alert with a sentence and a button that offer another pool's runners."""
        return replace(
            self,
            remedy=f"{self.remedy} {sentence} {offer.warning}".strip(),
            button=offer.button,
            dialog=offer.dialog,
            permission=offer.permission,
        )


Find = Callable[[Survey], Iterable[Alert]]


@dataclass(slots=True)
class Source:
    """A function that finds alerts of these kinds. Its name completes "Assize cannot check …"."""

    name: str
    kinds: Sequence[Kind]
    find: Find


def source(name: str, *kinds: Kind) -> Callable[[Find], Source]:
    return lambda find: Source(name, kinds, find)


ALERTS = StartupHook[Source]()
"""The sources of other apps. `reap` asks them too, so addresses must be lazy."""


def kind_of(key: str) -> str:
    return key.partition(" ")[0]


def subject_of(key: str) -> str:
    return key.partition(" ")[2]


def known_alerts(survey: Survey, *kinds: Kind) -> Iterator[Alert]:
    """Yield the alerts of these kinds as they were last stored."""
    by_name = {kind.name: kind for kind in kinds}
    for key, known in survey.incidents.items():
        if kind := by_name.get(kind_of(key)):
            alert = Alert(kind, known.headline, known.remedy, subject_of(key), cause=known.cause)
            yield replace(alert, red=known.red, stops_contest=known.stops_contest, host=known.host)


def first_of_each_kind(alerts: Sequence[Alert], most: int) -> list[tuple[Alert, int]]:
    """Shorten a list for a page. Each alert comes with the number of like ones that are left out after it."""
    totals = Counter((alert.kind, alert.red) for alert in alerts)
    seen: Counter[tuple[Kind, bool]] = Counter()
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


def as_sentence(reason: str) -> str:
    """A remedy follows, and a reason may have no full stop."""
    line = shortened(reason)
    return f"{line}." if line[-1:].isalnum() else line
