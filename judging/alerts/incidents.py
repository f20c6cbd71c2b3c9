"""Remember the alerts between two watches, and find what a listener has not heard yet."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import NamedTuple

import structlog
from django.db import transaction
from django.db.models import Max
from django.db.models.functions import Coalesce

from config.shared.database import Clock, database_now
from judging.alerts.checks.pools import misses_runners
from judging.alerts.checks.servers import NO_SERVER, this_host
from judging.alerts.checks.work import CONTEST, HELPED, MAINTENANCE, REPLACED, STATES, helped_key, pools_told_by
from judging.alerts.current import kind_for
from judging.alerts.kinds import NO_PROOF, SWEEP_LATE, Alert, Level, kind_of, subject_of
from judging.alerts.periods import note_gap, note_periods
from judging.capacity.survey import Survey
from judging.files.presence import this_server
from judging.models import AlertPeriod, Incident, Installation
from judging.transactions import one_transaction

log = structlog.get_logger()
GRACE = timedelta(seconds=35)
"""A fault is told once it has been seen for so long. A runner retries within 30 seconds."""
HOST_SILENT, HOST_GONE = timedelta(minutes=3), timedelta(hours=1)
"""What a server has found on its machine becomes a note, and is then dropped, when it no longer says so."""
RECOVERED_AFTER = timedelta(minutes=3)
"""A pool that has judged again for this long is no longer known as stopped, even if it still lacks runners."""
COLUMNS = ("words", "cause", "remedy", "red", "stops_contest", "host")


class Ending(NamedTuple):
    """The end of a red alert. `why_not_fixed` is empty if it was."""

    key: str
    headline: str
    why_not_fixed: str = ""


@dataclass(frozen=True, slots=True)
class News:
    """What a listener has not heard yet."""

    begun: Sequence[Incident]
    ended: Sequence[Ending]

    def __bool__(self) -> bool:
        return bool(self.begun or self.ended)

    @property
    def headlines(self) -> dict[str, str]:
        """Of all that it is about, by the key."""
        changes: list[Incident | Ending] = [*self.begun, *self.ended]
        return {change.key: change.headline for change in changes}

    def left_of(self, known: Mapping[str, str]) -> dict[str, str]:
        """Return the known alerts that this is not about."""
        changed = self.headlines
        return {key: headline for key, headline in known.items() if key not in changed}

    def added_to(self, told: Mapping[str, str]) -> dict[str, str]:
        """Return what a listener knows after hearing this."""
        return self.left_of(told) | {incident.key: incident.headline for incident in self.begun}


def record(alerts: Sequence[Alert]) -> None:
    """Make the table of incidents equal to these alerts. Other servers keep those about their machines."""
    with one_transaction():
        note_gap()
        # The update also makes two watches take turns.
        kept_since = Coalesce("alerts_kept_since", Clock())
        while not Installation.objects.update(last_watch_at=Clock(), alerts_kept_since=kept_since):
            Installation.objects.get_or_create(id=1)
        known = Incident.objects.in_bulk()
        if not known and not alerts:
            return
        now, own_hosts = database_now(), ["", this_host(), this_server()]
        stored = {key: incident for key, incident in known.items() if incident.host in own_hosts}
        found = {alert.key: alert for alert in alerts if alert.host in own_hosts}
        Incident.objects.filter(key__in=stored.keys() - found.keys()).delete()

        # A pool that has only improved has been in trouble for as long as before, so flickering cannot keep it untold.
        ended, survey = [key for key, incident in stored.items() if incident.red and key not in found], Survey(now)
        changed = {key: alert for key, alert in found.items() if _differs(alert, stored.get(key))}
        earlier = {key: stored.get(key) or stored.get(_improved_from(ended, key, survey)) for key in changed}
        _store([_incident(alert, earlier[key], now) for key, alert in changed.items()])

        of_others = Incident.objects.exclude(host__in=own_hosts)
        of_others.filter(seen_at__lt=now - HOST_GONE).delete()
        of_others.filter(seen_at__lt=now - HOST_SILENT, red=True).update(red=False, stops_contest=False)
        if any(alert.red for alert in alerts) or any(one.red for one in known.values()):
            note_periods(found, now)


def record_storage(alert: Alert | None) -> None:
    """Store or end the alert that this server's storage is away, and leave all others."""
    with one_transaction():
        known = Incident.objects.filter(host=this_server()).first()
        if alert:
            _store([_incident(alert, known, database_now())])
        elif known:
            known.delete()


def _store(incidents: Sequence[Incident]) -> None:
    updated = [*COLUMNS, "began_at", "seen_at"]
    Incident.objects.bulk_create(incidents, update_conflicts=True, unique_fields=["key"], update_fields=updated)


def _differs(alert: Alert, known: Incident | None) -> bool:
    return bool(alert.host) or known is None or any(getattr(known, name) != getattr(alert, name) for name in COLUMNS)


def _incident(alert: Alert, known: Incident | None, now: datetime) -> Incident:
    began_at = known.began_at if known and (known.red or not alert.red) else now
    columns = {name: getattr(alert, name) for name in COLUMNS}
    return Incident(key=alert.key, began_at=began_at, seen_at=now, **columns)


def news_for(told: Mapping[str, str], unsure: Mapping[str, str]) -> News:
    """Return what has changed for a listener. It knows the `told` alerts as red, and the `unsure` ones perhaps."""
    survey = Survey()
    incidents = survey.incidents
    red = {key: incident for key, incident in incidents.items() if incident.red}
    recovered = _recovered([key for key in told if key not in incidents], survey)
    ended = [key for key in told if key not in red and key not in recovered]
    untold = [incident for key, incident in red.items() if key not in told and not _improved_from(ended, key, survey)]
    watched_at = Installation.read().last_watch_at if untold else None
    begun = [incident for incident in untold if _has_lasted(incident, watched_at)]

    over = {key: headline for key, headline in sorted({**told, **unsure}.items()) if key not in red}
    # One fault may just have turned into another. Without a server, little can be known.
    if len(begun) < len(untold) or NO_SERVER.key() in incidents:
        over = {}
    if MAINTENANCE.key() in incidents:
        over = {key: headline for key, headline in over.items() if not kind_for(key).hidden_by_maintenance}
    endings = [_ending(key, headline, survey, is_recovered=key in recovered) for key, headline in over.items()]
    return News(begun, [ending for ending in endings if ending])


def _recovered(ended: Iterable[str], survey: Survey) -> set[str]:
    """Return those of the ended alerts that told of a stop which has been over for some minutes."""

    def is_stop(key: str) -> bool:
        return STATES.get(kind_of(key)) is Level.STOPPED and not key.endswith(HELPED)

    stops = list(filter(is_stop, ended))
    if not stops:
        return set()
    still_stopped = {pool for key in filter(is_stop, survey.incidents) for pool in pools_told_by(key, survey)}
    periods = AlertPeriod.objects.filter(key__in=stops).values_list("key").annotate(last_end=Max("ended_at"))
    long_over = periods.filter(last_end__lte=survey.now - RECOVERED_AFTER)
    return {key for key, _ in long_over if still_stopped.isdisjoint(pools_told_by(key, survey))}


def _improved_from(ended: Iterable[str], key: str, survey: Survey) -> str:
    """Return the key of an ended alert that said as much or worse about the same pools. A contest that stops is always news."""
    level = STATES.get(kind_of(key))
    if level is None or kind_of(key) == CONTEST.name or key == helped_key(key):
        return next((other for other in ended if helped_key(other) == key), "")
    worse = [other for other in ended if STATES.get(kind_of(other), 0) >= level]
    return next((other for other in worse if pools_told_by(other, survey) & pools_told_by(key, survey)), "")


def _is_fine(key: str, survey: Survey) -> bool:
    """Return False while a pool that this alert was about has only improved: it has another such alert, or misses runners."""
    pools = pools_told_by(key, survey)
    if not pools:
        # The same part of the work may only have passed to the fallback, or back from it.
        siblings = [other for other in survey.incidents if other != key and helped_key(other) == helped_key(key)]
        return not any(each.endswith(HELPED) for other in siblings for each in (key, other))
    works = [work for work in survey.without_idle_trials(survey.expected) if pools.intersection(work.pools)]
    # A note about homework can last for days, and must not hide the next contest's outage.
    notes_count = any(work.is_urgent for work in works)
    others = [other for other, incident in survey.incidents.items() if incident.red or notes_count]
    if any(pools & pools_told_by(other, survey) for other in others):
        return False
    return not (works and misses_runners(pools, survey))


def _ending(key: str, headline: str, survey: Survey, *, is_recovered: bool) -> Ending | None:
    kind, subject = kind_for(key), subject_of(key)
    try:
        with transaction.atomic():
            if not _is_fine(key, survey):
                return _partial_recovery(key, headline, survey) if is_recovered else None
            if key in survey.incidents:
                return Ending(key, headline, "It is not fixed, and stays on Health as a note.")
            why_not_fixed = kind.why_not_fixed(subject, survey)
    except Exception:
        log.exception("fix_not_checked", alert=key)
        why_not_fixed = NO_PROOF
    if kind.good_news and not why_not_fixed:
        headline = kind.good_news(subject, survey)
    return Ending(key, headline, why_not_fixed)


def _partial_recovery(key: str, headline: str, survey: Survey) -> Ending:
    kind, subject = kind_for(key), subject_of(key)
    if kind.why_not_fixed(subject, survey) == REPLACED:
        return Ending(key, headline, REPLACED)
    if kind.good_news:
        return Ending(key, f"{kind.good_news(subject, survey)} Its pool is still short of runners.")
    return Ending(key, headline, "They are judged again, but their pool is still short of runners.")


def _has_lasted(incident: Incident, watched_at: datetime | None) -> bool:
    """A fault must be seen again. Its age alone could mean that nobody has looked since."""
    seen_at = incident.seen_at if incident.host else watched_at
    return seen_at is not None and seen_at - incident.began_at >= GRACE


def red_count() -> int:
    """Return how many red alerts the last watch found, in one query.

    A watch that has stopped counts as one: then the reaper has stopped too.
    """
    red = Incident.objects.filter(red=True).order_by().values_list("key")
    stopped = Installation.objects.filter(last_watch_at__lt=Clock() - SWEEP_LATE).values_list("level")
    return len(red.union(stopped, all=True).order_by())
