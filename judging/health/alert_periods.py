"""Keep when each red alert began and ended, for the account of a contest."""

import re
from collections.abc import Mapping
from datetime import datetime, timedelta

from config.shared.database import Clock
from judging.health.alerts import Alert
from judging.health.server_alerts import NO_SERVER
from judging.models import AlertPeriod, Incident, Installation

MOST_KEPT = 10_000
LONGEST_GAP = timedelta(minutes=5)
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


def note_periods(found: Mapping[str, Alert], now: datetime) -> None:
    """Follow the red incidents. Call it in the transaction that has stored those that were `found`."""
    red = set(Incident.objects.filter(red=True).values_list("key", flat=True))
    lasting = {period.key: period for period in AlertPeriod.objects.filter(ended_at=None)}
    over = [period.id for key, period in lasting.items() if key not in red]
    begun = []
    for key in sorted(red & found.keys()):
        alert, period = found[key], lasting.get(key)
        concerns = set(map(str, alert.concerns))
        if period and _NUMBER.split(period.headline) == _NUMBER.split(alert.headline):
            worst = max(period.headline, alert.headline, key=_numbers)
            every = sorted(concerns.union(period.concerns)) if period.concerns else []
            if (worst, every) != (period.headline, period.concerns):
                AlertPeriod.objects.filter(id=period.id).update(headline=worst, concerns=every)
            continue
        # Other words can name another contest, which the earlier one must not read.
        if period:
            over.append(period.id)
        facts = {"headline": alert.headline, "row": alert.row, "concerns": sorted(concerns)}
        begun.append(AlertPeriod(key=key, began_at=now, **facts))
    AlertPeriod.objects.bulk_create(begun)

    if over:
        AlertPeriod.objects.filter(id__in=over).update(ended_at=now)
        ends = AlertPeriod.objects.exclude(ended_at=None).values_list("ended_at", flat=True)
        for too_old in ends.order_by("-ended_at")[MOST_KEPT : MOST_KEPT + 1]:
            AlertPeriod.objects.filter(ended_at__lte=too_old).delete()
            Installation.objects.update(alerts_kept_since=too_old)
