"""Remember the alerts between two watches, and find what a listener has not heard yet."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import timedelta

from django.db.models import Q

from config.shared.database import Clock, database_now
from judging.health.alerts import MAINTENANCE, SWEEP_LATE, Alert
from judging.models import Incident, Installation
from judging.transactions import one_transaction

GRACE = timedelta(seconds=35)
"""A fault is told once it has been seen for so long. A runner retries within 30 seconds."""


@dataclass(frozen=True, slots=True)
class News:
    """`ended` has the words of the incidents that are over. `told` is all that is known afterwards."""

    begun: Sequence[Incident]
    ended: Sequence[str]
    told: Mapping[str, str]

    def __bool__(self) -> bool:
        return bool(self.begun or self.ended)

    @property
    def lines(self) -> list[str]:
        begun = [f"{incident.words} {incident.remedy}".strip() for incident in self.begun]
        return [*begun, *(f"Resolved: {words}" for words in self.ended)]


def record(alerts: Sequence[Alert]) -> None:
    """Make the table of incidents equal to these alerts."""
    with one_transaction():
        # The update also makes two watches take turns.
        Installation.objects.get_or_create(id=1)
        Installation.objects.update(last_watch_at=Clock())
        now = database_now()
        stored = Incident.objects.in_bulk()
        found = {alert.key: alert for alert in alerts}
        Incident.objects.filter(key__in=stored.keys() - found.keys()).delete()
        for key, alert in found.items():
            columns = {"words": alert.words, "remedy": alert.remedy, "red": alert.red}
            known = stored.get(key)
            if known is None or (alert.red and not known.red):
                Incident.objects.update_or_create(key=key, defaults={**columns, "began_at": now})
            elif any(getattr(known, name) != value for name, value in columns.items()):
                Incident.objects.filter(key=key).update(**columns)


def news_for(told: Mapping[str, str]) -> News:
    """Return what has changed for a listener that knows these incidents, by key and words."""
    found = Incident.objects.annotate(is_due=Q(began_at__lte=Clock() - GRACE))
    lasting = {incident.key: incident for incident in found}
    untold = [incident for key, incident in lasting.items() if incident.red and key not in told]
    begun = [incident for incident in untold if incident.is_due]
    over = told.keys() - lasting.keys()
    # One fault may just have turned into another, and maintenance hides them all.
    if len(begun) < len(untold) or MAINTENANCE in lasting:
        over = set()
    known = {key: words for key, words in told.items() if key not in over}
    known |= {incident.key: incident.words for incident in begun}
    return News(begun, [told[key] for key in sorted(over)], known)


def red_count() -> int:
    """Return how many red alerts the last watch found, in one query.

    A watch that has stopped counts as one: then the reaper has stopped too.
    """
    red = Incident.objects.filter(red=True).order_by().values_list("key")
    stopped = Installation.objects.filter(last_watch_at__lt=Clock() - SWEEP_LATE).values_list("level")
    return len(red.union(stopped, all=True))
