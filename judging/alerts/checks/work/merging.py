"""Join the alerts that have one cause, and add what fallbacks and pauses change about them."""

from collections.abc import Sequence
from dataclasses import replace

from judging.alerts.checks.pools import BEHIND, TOO_FEW
from judging.alerts.checks.work.kinds import MAINTENANCE
from judging.alerts.kinds import Alert, Level
from judging.capacity.fallback_pools import helps_with
from judging.capacity.fallbacks import fallback_words
from judging.capacity.survey import Survey
from judging.capacity.why_waiting import ABOUT_RUNNERS, Obstacle


def with_fallback(alert: Alert, survey: Survey) -> Alert:
    """Add to an alert's cause what the fallbacks do for its work."""
    if alert.level is not Level.BEHIND and alert.obstacle not in ABOUT_RUNNERS:
        return alert
    does = "judges, but does not keep up" if alert.level is Level.BEHIND else "judges meanwhile"
    sentences = [alert.cause, fallback_words(helps_with(alert.concerns, survey), does)]
    # The contests that it delays come last, so that a page can leave them out.
    return replace(alert, cause=" ".join(reversed(sentences) if alert.kind is BEHIND else sentences).strip())


def with_shortage(alerts: Sequence[Alert], short: Alert) -> list[Alert]:
    """Add a shortage to the alerts. If the pool is behind too, it becomes that alert's cause."""
    merged, left = [], short.concerns
    for alert in alerts:
        if alert.level is not Level.BEHIND or alert.pools.isdisjoint(short.pools):
            merged.append(alert)
            continue
        # A contest that overtakes the backlog is told only of the shortage.
        left -= alert.concerns
        cause, remedy = f"{short.headline} {alert.cause}".strip(), f"{short.remedy} {alert.remedy}"
        is_red = alert.red or short.obstacle is not Obstacle.POOL_PAUSED
        merged.append(replace(alert, red=is_red, cause=cause, remedy=remedy, obstacle=short.obstacle))
    return [*merged, replace(short, concerns=left)] if left else merged


def of_paused_pool(alert: Alert, survey: Survey) -> Alert:
    """Make an alert about a paused pool a note, unless a contest or an exam runs there."""
    if alert.obstacle is not Obstacle.POOL_PAUSED or alert.level is Level.BEHIND:
        return alert
    works = [work for work in survey.expected if work.lane in alert.concerns]
    if any(work.is_running and work.is_timed for work in works):
        return alert
    return replace(alert, red=False, stops_contest=False)


def without_absences(alerts: list[Alert]) -> list[Alert]:
    """Put one note in the place of the alerts about runners that have not come back yet."""
    others = [alert for alert in alerts if alert.obstacle is not Obstacle.NONE_CONNECTED and alert.kind is not TOO_FEW]
    if len(others) == len(alerts):
        return alerts
    note = Alert(MAINTENANCE, "Judging has just been reopened.", "Its runners connect within a minute.", "reopened", red=False)
    return [note, *others]
