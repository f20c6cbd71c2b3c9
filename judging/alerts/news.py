"""Work out which alerts have begun or ended since a receiver was last told."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import NamedTuple

import structlog
from django.db import transaction
from django.db.models import Max

from judging.alerts.checks.pools import misses_runners
from judging.alerts.checks.servers import NO_SERVER
from judging.alerts.checks.work.kinds import CONTEST, MAINTENANCE, REPLACED, STATES, pools_in_trouble
from judging.alerts.current import kind_named
from judging.alerts.kinds import NO_PROOF, Level
from judging.capacity.survey import Survey
from judging.models import AlertFacts, AlertPeriod, Extent, Incident, Installation

log = structlog.get_logger()
GRACE = timedelta(seconds=35)
"""A fault is sent once it has lasted this long. A runner retries within 30 seconds."""
RECOVERED_AFTER = timedelta(minutes=3)
"""A pool that has judged again for this long has recovered, even if it still lacks runners."""

Known = Mapping[str, AlertFacts]
"""The red alerts that a receiver knows of, by their keys."""


class Ending(NamedTuple):
    """The end of a red alert. `why_not_fixed` is empty if the fault was fixed."""

    facts: AlertFacts
    why_not_fixed: str = ""


@dataclass(frozen=True, slots=True)
class News:
    """The changes that a receiver has not been told yet."""

    begun: Sequence[Incident]
    ended: Sequence[Ending]

    def __bool__(self) -> bool:
        return bool(self.begun or self.ended)

    @property
    def changed(self) -> dict[str, AlertFacts]:
        """Return the alerts that have begun or ended."""
        changes: list[Incident | Ending] = [*self.begun, *self.ended]
        return {change.facts.key: change.facts for change in changes}

    def left_of(self, known: Known) -> dict[str, AlertFacts]:
        """Return the known alerts that have neither begun nor ended."""
        changed = self.changed
        return {key: facts for key, facts in known.items() if key not in changed}

    def added_to(self, told: Known) -> dict[str, AlertFacts]:
        """Return what a receiver knows once this news has arrived."""
        return self.left_of(told) | {incident.key: incident.facts for incident in self.begun}


def news_for(told: Known, unsure: Known) -> News:
    """Return the news for a receiver. Its last message about the `unsure` alerts may be lost."""
    survey = Survey()
    incidents = survey.incidents
    red = {key: incident for key, incident in incidents.items() if incident.red}
    recovered = _recovered([facts for key, facts in told.items() if key not in incidents], survey)
    ended = [facts for key, facts in told.items() if key not in red and key not in recovered]

    new = [incident for key, incident in red.items() if key not in told]
    untold = [incident for incident in new if not improved_from(ended, incident.facts, survey)]
    watched_at = Installation.read().last_watch_at if untold else None
    begun = [incident for incident in untold if _has_lasted(incident, watched_at)]

    # Endings wait while a new fault is in its grace time, because one fault may just have turned
    # into the other. They also wait while no server answers, because little is known then.
    if len(begun) < len(untold) or NO_SERVER.key() in incidents:
        return News(begun, [])

    known = {**told, **unsure}
    over = [known[key] for key in sorted(known) if key not in red]
    if any(incident.facts.kind == MAINTENANCE.name for incident in incidents.values()):
        over = [facts for facts in over if not kind_named(facts.kind).hidden_by_maintenance]
    endings = [_ending(facts, survey, is_recovered=facts.key in recovered) for facts in over]
    return News(begun, [ending for ending in endings if ending])


def improved_from(ended: Iterable[AlertFacts], new: AlertFacts, survey: Survey) -> AlertFacts | None:
    """Return an ended alert that said the same or worse about the same work, if there is one."""
    if new.extent is Extent.HELPED:
        return next(filter(new.is_about_same_work, ended), None)
    # A contest that stops is always news.
    if new.kind not in STATES or new.kind == CONTEST.name:
        return None
    for old in ended:
        is_as_bad = STATES.get(old.kind, Level.FINE) >= STATES[new.kind]
        if is_as_bad and pools_in_trouble(old, survey) & pools_in_trouble(new, survey):
            return old
    return None


def _is_stop(facts: AlertFacts) -> bool:
    return STATES.get(facts.kind) is Level.STOPPED and facts.extent is not Extent.HELPED


def _recovered(ended: Iterable[AlertFacts], survey: Survey) -> set[str]:
    """Return the keys of the ended stops whose pools have judged again for some minutes."""
    stops = {facts.key: facts for facts in ended if _is_stop(facts)}
    if not stops:
        return set()
    still_stopped: set[str] = set()
    for incident in survey.incidents.values():
        if _is_stop(incident.facts):
            still_stopped |= pools_in_trouble(incident.facts, survey)

    periods = AlertPeriod.objects.filter(key__in=list(stops))
    last_ends = periods.values_list("key").annotate(last_end=Max("ended_at"))
    long_over = [stops[key] for key, _ in last_ends.filter(last_end__lte=survey.now - RECOVERED_AFTER)]
    return {stop.key for stop in long_over if not still_stopped & pools_in_trouble(stop, survey)}


def _has_only_improved(ended: AlertFacts, survey: Survey) -> bool:
    """Return True if the work of an ended alert has another alert now, or still misses runners."""
    pools = pools_in_trouble(ended, survey)
    if not pools:
        # The same part of the work may only have passed to the fallback, or back from it.
        others = [incident.facts for key, incident in survey.incidents.items() if key != ended.key]
        siblings = filter(ended.is_about_same_work, others)
        return any(Extent.HELPED in (ended.extent, sibling.extent) for sibling in siblings)

    expected = survey.without_idle_trials(survey.expected)
    works = [work for work in expected if pools.intersection(work.pools)]
    # A note about homework can last for days, and must not hide the next contest's outage.
    notes_count = any(work.is_urgent for work in works)
    for incident in survey.incidents.values():
        if (incident.red or notes_count) and pools & pools_in_trouble(incident.facts, survey):
            return True
    return bool(works) and misses_runners(pools, survey)


def _ending(ended: AlertFacts, survey: Survey, *, is_recovered: bool) -> Ending | None:
    """Return how an alert has ended, or None if it is too early to say."""
    kind = kind_named(ended.kind)
    try:
        with transaction.atomic():
            if _has_only_improved(ended, survey):
                return _partial_recovery(ended, survey) if is_recovered else None
            if ended.key in survey.incidents:
                return Ending(ended, "It is not fixed, and stays on Health as a note.")
            why_not_fixed = kind.why_not_fixed(ended, survey)
    except Exception:
        log.exception("fix_not_checked", alert=ended.key)
        why_not_fixed = NO_PROOF
    if kind.good_news and not why_not_fixed:
        return Ending(replace(ended, headline=kind.good_news(ended, survey)))
    return Ending(ended, why_not_fixed)


def _partial_recovery(ended: AlertFacts, survey: Survey) -> Ending:
    kind = kind_named(ended.kind)
    if kind.why_not_fixed(ended, survey) == REPLACED:
        return Ending(ended, REPLACED)
    if kind.good_news:
        headline = f"{kind.good_news(ended, survey)} Its pool is still short of runners."
        return Ending(replace(ended, headline=headline))
    return Ending(ended, "They are judged again, but their pool is still short of runners.")


def _has_lasted(incident: Incident, watched_at: datetime | None) -> bool:
    """Return True if the fault was seen again after the grace time.

    Its age alone is not enough, because no watch may have run since.
    """
    seen_at = incident.seen_at if incident.host else watched_at
    return seen_at is not None and seen_at - incident.began_at >= GRACE
