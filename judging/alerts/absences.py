"""Record when a pool's runners were away, and how many, for the pool's timeline."""

from collections import Counter
from collections.abc import Sequence
from datetime import datetime
from uuid import UUID

from django.conf import settings
from django.db.models import QuerySet

from config.shared.prepared import Parameter, prepared
from judging.alerts.checks.runners import SILENT
from judging.alerts.checks.servers import is_without_server
from judging.alerts.kinds import Alert
from judging.alerts.periods import AWAY, IS_ABSENCE, end_periods
from judging.capacity.runner_states import present, status_of
from judging.capacity.survey import Survey
from judging.models import AlertPeriod, Installation
from judging.text import many
from judging.transactions import one_read, one_transaction
from runners.models import Runner, RunnerState


def note_absences(survey: Survey, alerts: Sequence[Alert]) -> None:
    """End a pool's period and begin another whenever its numbers change."""
    with one_read():
        found = _absences(survey)
        headlines = {AWAY.key(pool): headline for pool, headline in found.items()}
        if headlines == dict(_lasting_headlines()):
            return
    with one_transaction():
        # Two watches take turns.
        list(Installation.objects.select_for_update())
        known = {period.key: period for period in _lasting()}
        for pool, headline in found.items():
            earlier = known.pop(AWAY.key(pool), None)
            if earlier and earlier.headline == headline:
                continue
            began_at = _fell_silent_at(pool, alerts, survey.now, earlier)
            if earlier:
                end_periods([earlier.id], began_at)
            AlertPeriod.objects.create(
                key=AWAY.key(pool),
                kind=AWAY.name,
                headline=headline,
                concerns=[pool],
                began_at=began_at,
            )
        end_periods([period.id for period in known.values()], survey.now)


def _lasting() -> QuerySet[AlertPeriod]:
    return AlertPeriod.objects.filter(IS_ABSENCE, ended_at=None)


@prepared
def _lasting_headlines() -> QuerySet[AlertPeriod, tuple[str, str]]:
    return _lasting().values_list("key", "headline")


@prepared
def _one_quiet(before: Parameter) -> QuerySet[Runner, tuple[UUID]]:
    unpaused = Runner.objects.filter(state=RunnerState.APPROVED, paused_at=None)
    return unpaused.filter(last_seen_at__lt=before).order_by().values_list("id")[:1]


def _absences(survey: Survey) -> dict[str, str]:
    """Return a headline for each pool with absent runners. Usually that costs one small query."""
    if is_without_server(survey) or not _one_quiet(survey.now - settings.LIMITS.silent_after):
        return {}
    runners: Counter[str] = Counter()
    away: Counter[str] = Counter()
    for group in present(survey.groups):
        if group.sample.is_fleet or group.sample.state != RunnerState.APPROVED:
            continue
        counts = dict.fromkeys(group.sample.pools, len(group))
        runners.update(counts)
        if status_of(group.sample) == "away":
            away.update(counts)
    headlines = {}
    for pool, count in away.items():
        verb = "was" if count == 1 else "were"
        headlines[pool] = f"{count} of {many(runners[pool], 'runner')} in {pool} {verb} away."
    return headlines


def _fell_silent_at(pool: str, alerts: Sequence[Alert], now: datetime, earlier: AlertPeriod | None) -> datetime:
    """Return the last call of the runners that have just gone silent, or else `now`."""
    since = now - 2 * settings.LIMITS.connected_within
    if earlier:
        since = max(since, earlier.began_at)
    calls = [alert.since for alert in alerts if alert.kind is SILENT and pool in alert.concerns]
    return max((call for call in calls if call and call > since), default=now)
