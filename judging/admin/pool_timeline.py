"""The timeline of pools: red alerts, absent runners and what operators did. A pool's page and a contest's account show it."""

from collections.abc import Collection, Iterable
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from django.contrib.admin.models import LogEntry
from django.contrib.admin.options import get_content_type_for_model
from django.db.models import Max, Q, QuerySet

from judging.admin.dashboard import address_of
from judging.alerts import Alert, kind_named
from judging.alerts.checks.pools import BEHIND
from judging.alerts.periods import AWAY, IS_ABSENCE, without_numbers
from judging.models import AlertPeriod
from judging.queue.runners.pool_history import RETAGGED, RunnersChange, change_in
from judging.text import listed, many
from runners.models import Pool

NEAR = timedelta(minutes=3)
"""Like events with a shorter gap share a line."""
BRIEF = timedelta(minutes=1)
"""A room's runners go and return one by one. Numbers that hold for less get no line of their own."""
SAME_REQUEST = timedelta(seconds=1)
ON_POOL_PAGE = timedelta(days=7)
MOST_LINES = 50


class Event(NamedTuple):
    """One line for like events. Without an `end`, one of them lasts."""

    start: datetime
    end: datetime | None
    words: str
    button: str = ""
    address: str = ""
    detail: str = ""
    tone: str = "warn"


def pool_timeline(pool: Pool, now: datetime) -> dict[str, Any]:
    """Return the newest lines for a pool's page."""
    start = now - ON_POOL_PAGE
    about = Q(pools__contains=[pool.name])
    for name, renamed_at in _former_names(pool):
        about |= (_of_pools([name]) | Q(pools__contains=[name])) & Q(began_at__lte=renamed_at)
    periods = periods_of([pool.name], about, start, now)
    events = [period_event(alike, start, now) for alike in folded(periods, now)]
    events += operators_events([pool.name], start, now)
    events.sort(key=lambda event: event.start)
    events.reverse()
    return {"events": events[:MOST_LINES], "earlier": len(events[MOST_LINES:])}


def _former_names(pool: Pool) -> QuerySet[Any]:
    """Return each with the time of its last entry in the history, which is that of the renaming."""
    entries = LogEntry.objects.filter(content_type=get_content_type_for_model(Pool), object_id=str(pool.pk))
    return entries.exclude(object_repr=pool.name).order_by().values_list("object_repr").annotate(Max("action_time"))


def _of_pools(pools: Collection[str]) -> Q:
    return Q(concerns__overlap=list(pools)) | Q(key__in=[BEHIND.key(pool) for pool in pools])


def periods_of(pools: Collection[str], of_work: Q, start: datetime, end: datetime, *, with_absences: bool = True) -> QuerySet[AlertPeriod]:
    """Return the periods about these pools, the whole site, or that work."""
    return AlertPeriod.objects.filter(
        _of_pools(pools) | Q(concerns=[]) | of_work,
        Q(ended_at=None) | Q(ended_at__gt=start),
        Q() if with_absences else ~IS_ABSENCE,
        began_at__lte=end,
    ).order_by("began_at", "id")


def folded(periods: Iterable[AlertPeriod], now: datetime) -> list[list[AlertPeriod]]:
    """Return the periods of each line: alerts of one kind and cause, or one pool's absences, which are near in time."""
    lines: list[list[AlertPeriod]] = []
    latest: dict[object, list[AlertPeriod]] = {}
    ends: dict[object, datetime] = {}
    for period in periods:
        is_absence = period.kind == AWAY.name
        likeness = period.key if is_absence else (period.kind, without_numbers(period.cause))
        is_near = likeness in latest and period.began_at - ends[likeness] < NEAR
        if not is_near or (is_absence and _has_other_numbers([*latest[likeness], period], now)):
            latest[likeness] = []
            lines.append(latest[likeness])
        latest[likeness].append(period)
        ends[likeness] = max(period.ended_at or now, ends.get(likeness, period.began_at))
    return lines


def _has_other_numbers(absences: list[AlertPeriod], now: datetime) -> bool:
    steady = {one.headline for one in absences if (one.ended_at or now) - one.began_at >= BRIEF}
    return len(steady) > 1


def period_event(alike: list[AlertPeriod], start: datetime, end: datetime) -> Event:
    """Return a line in the words of the period that lasted longest between these times."""
    first = alike[0]
    longest = max(alike, key=lambda one: (one.ended_at or end) - max(one.began_at, start))
    ends = [period.ended_at for period in alike if period.ended_at]
    last_at = max(ends) if len(ends) == len(alike) else None
    if first.kind == AWAY.name:
        return Event(first.began_at, last_at, longest.headline)

    words = longest.headline
    distinct = {(period.key, without_numbers(period.headline)) for period in alike}
    if others := len(distinct) - 1:
        words += f" And {others} more of this kind."
    row = first.row if all(period.row == first.row for period in alike) else ""
    alert = Alert(kind_named(first.kind), words, "", row=row)
    return Event(first.began_at, last_at, words, f"Open {alert.fix_page.page}", address_of(alert), longest.cause, "bad")


def operators_events(pools: Collection[str], start: datetime, end: datetime) -> list[Event]:
    """Return what was done to these pools and their runners. A deleted pool is found by its name, a renamed one by its id."""
    ids = Pool.objects.filter(name__in=pools).values_list("id", flat=True)
    entries = LogEntry.objects.filter(
        Q(object_repr__in=pools) | Q(object_id__in=[str(key) for key in ids]),
        content_type=get_content_type_for_model(Pool),
        action_time__range=(start, end),
    )
    lines: list[_Line] = []
    for entry in entries.select_related("user").order_by("id"):
        change = change_in(entry)
        # Only neighbours fold: pausing, resuming and pausing again are three lines.
        if not (lines and lines[-1].take(entry, change)):
            lines.append(_Line(entry, change))
    return [line.event() for line in lines]


class _Line:
    """Like entries of one operator that follow each other."""

    def __init__(self, entry: LogEntry, change: RunnersChange | None) -> None:
        self.first, self.change, self.last_at = entry, change, entry.action_time
        self.summary = ""

    def take(self, entry: LogEntry, change: RunnersChange | None) -> bool:
        """Return False if the entry needs a line of its own."""
        gap = entry.action_time - self.last_at
        if self.change is None or self.summary or entry.user_id != self.first.user_id or gap >= NEAR:
            return False
        if change is None:
            # A pool's own dialog sums up the runners that it has just retagged or resumed.
            if self.change.action in {RETAGGED, "resumed"} and gap < SAME_REQUEST:
                self.summary = entry.get_change_message()
            return bool(self.summary)
        if (change.action, change.rest) != (self.change.action, self.change.rest):
            return False
        self.change.names.update(change.names)
        self.last_at = entry.action_time
        return True

    def event(self) -> Event:
        operator, detail = self.first.user.get_username(), self.summary
        if self.change is None:
            words = f"{operator}, on {self.first.object_repr}: {self.first.get_change_message()}"
        else:
            # A reinstalled runner has had several keys under one name.
            names = sorted(set(self.change.names.values()), key=lambda name: (len(name), name))
            noun = "revoked key" if self.change.action == "forgot" else "runner"
            runners = names[0] if len(names) == 1 else many(len(names), noun)
            words = f"{operator} {self.change.action} {runners}{self.change.rest}"
            if len(names) > 1:
                detail = detail or listed(names)
        return Event(self.first.action_time, self.last_at, words, detail=detail and f"({detail})", tone="off")
