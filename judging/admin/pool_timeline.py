"""The timeline of pools: red alerts, absent runners and what operators did. A pool's page and a contest's account show it."""

from collections.abc import Collection, Iterable, Iterator
from datetime import datetime, timedelta
from typing import Any, NamedTuple

from django.contrib.admin.models import LogEntry
from django.contrib.admin.options import get_content_type_for_model
from django.db.models import Q, QuerySet

from judging.admin.dashboard import address_of
from judging.health.alert_periods import AWAY, without_numbers
from judging.health.alerts import Alert, kind_of
from judging.health.current_alerts import kind_for
from judging.health.pool_alerts import BEHIND
from judging.models import AlertPeriod
from judging.queue.pool_history import RunnersChange, change_in
from judging.text import listed, many
from runners.models import Pool

NEAR = timedelta(minutes=2)
"""Like events with a longer gap get a line each."""
BRIEF = timedelta(minutes=1)
"""A room's runners go and return one by one. Numbers that hold for less get no line of their own."""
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


def pool_timeline(pool: str, now: datetime) -> dict[str, Any]:
    """Return the newest lines for a pool's page."""
    start = now - ON_POOL_PAGE
    periods = periods_of([pool], Q(pools__contains=[pool]), start, now)
    events = [period_event(alike, start, now) for alike in folded(periods, now)]
    events += operators_events([pool], start, now)
    events.sort(key=lambda event: event.start)
    events.reverse()
    return {"events": events[:MOST_LINES], "earlier": len(events[MOST_LINES:])}


def periods_of(pools: Collection[str], of_work: Q, start: datetime, end: datetime) -> QuerySet[AlertPeriod]:
    """Return the periods about these pools, the whole site, or that work."""
    of_pools = Q(concerns__overlap=list(pools)) | Q(key__in=[BEHIND.key(pool) for pool in pools])
    return AlertPeriod.objects.filter(
        of_pools | Q(concerns=[]) | of_work,
        Q(ended_at=None) | Q(ended_at__gt=start),
        began_at__lte=end,
    ).order_by("began_at", "id")


def folded(periods: Iterable[AlertPeriod], now: datetime) -> list[list[AlertPeriod]]:
    """Return the periods of each line: alerts of one kind and cause, or one pool's absences, which are near in time."""
    lines: list[list[AlertPeriod]] = []
    latest: dict[object, list[AlertPeriod]] = {}
    ends: dict[object, datetime] = {}
    for period in periods:
        is_absence = kind_of(period.key) == AWAY.name
        likeness = period.key if is_absence else (kind_of(period.key), without_numbers(period.cause))
        is_near = likeness in latest and period.began_at - ends[likeness] <= NEAR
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
    if kind_of(first.key) == AWAY.name:
        return Event(first.began_at, last_at, longest.headline)

    words = longest.headline
    if others := len({period.key for period in alike}) - 1:
        words += f" And {others} more of this kind."
    row = first.row if all(period.row == first.row for period in alike) else ""
    alert = Alert(kind_for(first.key), words, "", row=row)
    return Event(first.began_at, last_at, words, f"Open {alert.mend.page}", address_of(alert), longest.cause, "bad")


def operators_events(pools: Collection[str], start: datetime, end: datetime) -> Iterator[Event]:
    """Yield what was done to these pools and their runners. Pools are found by name, since giving back deletes one."""
    entries = LogEntry.objects.filter(
        content_type=get_content_type_for_model(Pool),
        object_repr__in=pools,
        action_time__range=(start, end),
    )
    lines: list[list[tuple[LogEntry, RunnersChange | None]]] = []
    last_likeness = None
    for entry in entries.select_related("user").order_by("id"):
        change = change_in(entry)
        likeness = (entry.user_id, (change.verb, change.rest) if change else entry.change_message)
        # Only neighbours fold: pausing, resuming and pausing again are three lines.
        if likeness != last_likeness or entry.action_time - lines[-1][-1][0].action_time > NEAR:
            lines.append([])
        lines[-1].append((entry, change))
        last_likeness = likeness
    return map(_operator_event, lines)


def _operator_event(alike: list[tuple[LogEntry, RunnersChange | None]]) -> Event:
    (first, change), (last, _) = alike[0], alike[-1]
    operator = first.user.get_username()
    line = Event(first.action_time, last.action_time, "", tone="off")
    if change is None:
        return line._replace(words=f"{operator}, on {first.object_repr}: {first.get_change_message()}")
    runners = {key: name for _, each in alike if each for key, name in each.names.items()}
    names = listed(sorted(runners.values(), key=lambda name: (len(name), name)))
    if len(runners) == 1:
        return line._replace(words=f"{operator} {change.verb} {names}{change.rest}")
    return line._replace(words=f"{operator} {change.verb} {many(len(runners), 'runner')}{change.rest}", detail=names)
