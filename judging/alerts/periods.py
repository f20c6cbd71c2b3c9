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
"""No alert has this kind. `absences.py` keeps its periods."""
IS_ABSENCE = Q(key__startswith=f"{AWAY.name} ")
_NUMBER = re.compile(r"\d+")


def note_gap() -> None:
    """A site that is down raises no alert. Call this before a watch notes its own time."""
    unwatched = Installation.objects.select_for_update().filter(last_watch_at__lt=Clock() - LONGEST_GAP)
    for installation in unwatched:
        AlertPeriod.objects.create(
            key=NO_SERVER.key(),
            headline="The site was down, or did not look for alerts.",
            concerns=[],
            began_at=installation.last_watch_at or Clock(),
            ended_at=Clock(),
        )


def _numbers(headline: str) -> list[int]:
    return list(map(int, _NUMBER.findall(headline)))


def without_numbers(words: str) -> str:
    return re.sub(r"\d+( (s|min|h)\b)?", "0", words)


def note_periods(found: Mapping[str, Alert], now: datetime) -> None:
    """Follow the red incidents. Call it in the transaction that has stored those that were `found`."""
    red = set(Incident.objects.filter(red=True).values_list("key", flat=True))
    lasting = {period.key: period for period in AlertPeriod.objects.filter(~IS_ABSENCE, ended_at=None)}
    over = [period.id for key, period in lasting.items() if key not in red]
    alerts = [found[key] for key in sorted(red & found.keys())]
    ids = {concern for alert in alerts for concern in alert.concerns if isinstance(concern, UUID)}
    pools_of_lanes = dict(Lane.objects.filter(id__in=ids).values_list("id", "pools"))
    begun = []
    for alert in alerts:
        period = lasting.get(alert.key)
        concerns = set(map(str, alert.concerns))
        pools = {pool for lane in pools_of_lanes.keys() & alert.concerns for pool in pools_of_lanes[lane]}
        if period and without_numbers(f"{period.headline} {period.cause}".rstrip()) == without_numbers(alert.words):
            _widen(period, alert, concerns, pools)
            continue
        # Other words can name another contest, which the earlier one must not read.
        if period:
            over.append(period.id)
        facts = {"headline": alert.headline, "cause": alert.cause, "row": alert.row}
        begun.append(AlertPeriod(key=alert.key, began_at=now, concerns=sorted(concerns), pools=sorted(pools), **facts))
    AlertPeriod.objects.bulk_create(begun)
    end_periods(over, now)


def _widen(period: AlertPeriod, alert: Alert, concerns: set[str], pools: set[str]) -> None:
    """Keep the highest numbers with their own cause, and all that the alert has concerned."""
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
