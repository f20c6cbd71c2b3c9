"""List everything that is wrong. Pages, `doctor`, the metrics and messages all use this list."""

from collections.abc import Iterator
from dataclasses import replace

import structlog

from config.db_backend import call
from judging.alerts.checks import clock, late_jobs, missing_files, old_runners, queue, runners, servers, stalled_jobs, unequal_judges
from judging.alerts.checks.pools import BEHIND, TOO_FEW
from judging.alerts.checks.work.kinds import MAINTENANCE
from judging.alerts.checks.work.source import of_work
from judging.alerts.kinds import ALERTS, Alert, FixPage, Kind, Source, known_alerts, measured_again
from judging.alerts.recent import Recent
from judging.capacity.survey import Survey
from judging.periodic.step_runs import error_line
from judging.transactions import one_read, require_database

log = structlog.get_logger()
SOURCE_SECONDS = 10
UNCHECKED = Kind("unchecked", FixPage.SERVER, "the-server-is-in-trouble", measured_again)
SOURCES = (
    servers.of_servers,
    of_work,
    missing_files.of_missing_files,
    runners.of_runners,
    old_runners.of_releases,
    unequal_judges.of_judges,
    late_jobs.of_late_jobs,
    stalled_jobs.of_stalled_jobs,
    clock.of_the_clock,
    queue.of_the_ledger,
    queue.of_the_reaper,
    queue.of_failures,
    servers.of_receivers,
)


class Kinds:
    """The kinds that other apps word or weigh in their own way."""

    BEHIND = BEHIND
    TOO_FEW = TOO_FEW
    GIVEN_UP = queue.GIVEN_UP
    PAUSED = runners.PAUSED
    SILENT = runners.SILENT
    NO_SERVER = servers.NO_SERVER
    MAINTENANCE = MAINTENANCE
    UNCHECKED = UNCHECKED


def declared_kinds() -> dict[str, Kind]:
    of_sources = [kind for source in (*SOURCES, *ALERTS) for kind in source.kinds]
    return {kind.name: kind for kind in (UNCHECKED, *of_sources)}


def kind_named(name: str) -> Kind:
    """Return the kind with this name, or a stand-in if its feature has been removed."""
    return declared_kinds().get(name) or Kind(name, FixPage.SERVER, "")


def current_alerts(survey: Survey | None = None) -> list[Alert]:
    """Return all alerts, the gravest first. Pass a `survey` to share what it reads."""
    survey = survey or Survey()
    began = {key: incident.began_at for key, incident in survey.incidents.items()}
    found = {alert.key: alert for source in (*SOURCES, *ALERTS) for alert in _ask(source, survey)}
    if UNCHECKED.key(of_work.name) in found:
        # It is now unknown whether other runners can do a silent runner's work.
        found |= {key: replace(alert, red=True) for key, alert in found.items() if alert.kind is runners.SILENT}
    dated = [replace(alert, since=alert.since or began.get(key, survey.now)) for key, alert in found.items()]
    return sorted(dated, key=lambda alert: (not alert.red, not alert.stops_contest, not alert.waiting))


RECENT_ALERTS = Recent(current_alerts)


def _ask(source: Source, survey: Survey) -> Iterator[Alert]:
    """Yield a check's alerts. If the check fails, report that, and keep its earlier alerts."""
    try:
        # A source that waits for a lock must not use up the others' time.
        with call.limited(min(call.current().left, SOURCE_SECONDS)), one_read():
            yield from source.find(survey)
    except Exception as error:
        require_database()
        log.exception("alerts_not_found", source=source.name)
        headline = f"Assize cannot check {source.name}, so alerts may be missing or outdated."
        # The uptime check and the ping must not say that all is well when they cannot know.
        is_vital = source in (servers.of_servers, of_work)
        yield Alert(UNCHECKED, headline, "The log says more.", source.name, cause=error_line(error), stops_contest=is_vital)
        # The lanes of stored alerts are unknown, so hide them from every contest's overview.
        yield from (replace(alert, concerns=frozenset([source.name])) for alert in known_alerts(survey, *source.kinds))
