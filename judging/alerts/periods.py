"""Keep when each red alert began and ended, for the timelines of pools and contests."""

import re
from collections.abc import Mapping, Sequence
from datetime import datetime, timedelta
from uuid import UUID

from django.db.models import Q

from config.shared.database import Clock
from judging.alerts.checks.servers import NO_SERVER
from judging.alerts.kinds import Alert, FixPage, Kind
from judging.models import AlertPeriod, Incident, Installation, Lane

MOST_KEPT = 10_000
LONGEST_GAP = timedelta(minutes=5)
AWAY = Kind("away", FixPage.RUNNERS, "a-runner-takes-no-work")
"""The kind of the periods that `absences.py` stores. No alert has it."""
IS_ABSENCE = Q(kind=AWAY.name)
_NUMBER = re.compile(r"(\d+)(?: (s|min|h)\b)?")
_SECONDS = {"min": 60, "h": 3600}


def note_gap() -> None:
    """Store a period for the time in which no watch ran, because the site was down.

    Call this before a watch stores its own time.
    """
    unwatched = Installation.objects.select_for_update().filter(last_watch_at__lt=Clock() - LONGEST_GAP)
    for installation in unwatched:
        AlertPeriod.objects.create(
            key=NO_SERVER.key(),
            kind=NO_SERVER.name,
            headline="The site was down, or did not look for alerts.",
            concerns=[],
            began_at=installation.last_watch_at or Clock(),
            ended_at=Clock(),
        )


def _numbers(headline: str) -> list[int]:
    """Return a headline's numbers. Durations are in seconds, so that 2 h is more than 119 min."""
    return [int(number) * _SECONDS.get(unit, 1) for number, unit in _NUMBER.findall(headline)]


def without_numbers(words: str) -> str:
    """Blank out numbers and durations, so that two wordings of one fault compare equal."""
    return _NUMBER.sub("0", words)


def note_periods(found: Mapping[str, Alert], now: datetime) -> None:
    """Begin and end periods to match the red incidents.

    Call this in the transaction that has stored the alerts that were `found`.
    """
    red = set(Incident.objects.filter(red=True).values_list("key", flat=True))
    lasting = {period.key: period for period in AlertPeriod.objects.filter(~IS_ABSENCE, ended_at=None)}
    over = [period.id for key, period in lasting.items() if key not in red]
    alerts = [found[key] for key in sorted(red & found.keys())]
    concerned = {concern for alert in alerts for concern in alert.concerns}
    ids = {concern for concern in concerned if isinstance(concern, UUID)}
    pools_of_lanes = dict(Lane.objects.filter(id__in=ids).values_list("id", "pools"))
    begun = []
    for alert in alerts:
        period = lasting.get(alert.key)
        concerns = set(map(str, alert.concerns))
        pools = {pool for lane in pools_of_lanes.keys() & alert.concerns for pool in pools_of_lanes[lane]}
        if period and without_numbers(f"{period.headline} {period.cause}".rstrip()) == without_numbers(alert.words):
            _widen(period, alert, concerns, pools)
            continue
        # New words need a new period: they can name a contest that the earlier contest's jury must
        # not learn of.
        if period:
            over.append(period.id)
        period = AlertPeriod(
            key=alert.key,
            kind=alert.kind.name,
            headline=alert.headline,
            cause=alert.cause,
            row=alert.row,
            concerns=sorted(concerns),
            pools=sorted(pools),
            began_at=now,
        )
        begun.append(period)
    AlertPeriod.objects.bulk_create(begun)
    end_periods(over, now)


def _widen(period: AlertPeriod, alert: Alert, concerns: set[str], pools: set[str]) -> None:
    """Update a period to the highest numbers so far, and to all that its alert has concerned."""
    worst = alert if _numbers(alert.headline) > _numbers(period.headline) else period
    facts = {
        "headline": worst.headline,
        "cause": worst.cause,
        "concerns": sorted(concerns.union(period.concerns)) if period.concerns else [],
        "pools": sorted(pools.union(period.pools)),
    }
    if any(getattr(period, name) != value for name, value in facts.items()):
        AlertPeriod.objects.filter(id=period.id).update(**facts)


def end_periods(over: Sequence[int], now: datetime) -> None:
    """End these periods, and delete the oldest beyond MOST_KEPT."""
    if over:
        AlertPeriod.objects.filter(id__in=over).update(ended_at=now)
        ends = AlertPeriod.objects.exclude(ended_at=None).values_list("ended_at", flat=True)
        for too_old in ends.order_by("-ended_at")[MOST_KEPT : MOST_KEPT + 1]:
            AlertPeriod.objects.filter(ended_at__lte=too_old).delete()
            Installation.objects.update(alerts_kept_since=too_old)
