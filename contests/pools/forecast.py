"""How many workers a contest needs, and how many it has. docs/operate/scaling.md has the basis."""

import math
from collections import defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from datetime import timedelta
from functools import cached_property
from statistics import fmean
from typing import Any
from uuid import UUID

from django.contrib.postgres.expressions import ArraySubquery
from django.db.models import Exists, F, Func, IntegerField, OuterRef, Q, QuerySet, Subquery
from django.db.models.functions import Greatest, Least

from config.shared.database import database_now
from config.shared.prepared import InArray, Parameter, prepared
from contests.models import Activity, Assignment, Participant, Round
from contests.models.options import ContestKind
from contests.pools.expected import CAN_WAIT, END, START, expected_work, reserved_pools, work_of
from contests.standings.points import ACCEPTED
from contests.visibility.access import window_of
from judging.capacity import SOON, Demand, Survey
from judging.models import Job, Lane, Result
from judging.models.job_times import busy_seconds, with_lease
from judging.models.present import present_version_id
from judging.verification import checker_trial, wrong_programs

RUSH_SECONDS = 250
"""Near the end, each team submits once in this time."""
LONGEST_PART = timedelta(hours=24)
MOST_MEASURED = 10
"""Of each problem's submissions."""


@dataclass
class Forecast:
    contest: Activity
    survey: Survey = field(default_factory=Survey)

    @cached_property
    def problems(self) -> QuerySet[Assignment]:
        """A forwarded problem keeps no worker busy."""
        own = Assignment.objects.filter(round__activity=self.contest, lane__external=False)
        return own.select_related("round__activity").order_by("position", "slug")

    @cached_property
    def teams(self) -> int | None:
        """Return None if the contest has no rush."""
        return dict(_teams_in_rush([self.contest.id])).get(self.contest.id)

    @cached_property
    def seconds_by_lane(self) -> dict[UUID, float]:
        return _measured([self.contest.id])[self.contest.id]

    @property
    def job_seconds(self) -> float | None:
        return _job_seconds(self.seconds_by_lane)

    @property
    def workers_needed(self) -> int | None:
        return _workers_needed(self.teams, self.job_seconds) if self.teams else None

    @cached_property
    def demands(self) -> list[Demand]:
        return self.survey.demands_of(work_of(self.problems))

    @property
    def workers(self) -> int:
        """Count those of the problem that has the fewest."""
        return min((demand.workers for demand in self.demands), default=0)


def forecasts(contests: Collection[UUID]) -> dict[UUID, int]:
    """Return the workers of those contests that have a forecast, in four queries at most."""
    teams = {contest: count for contest, count in _teams_in_rush(list(contests)) if count}
    measured = _measured(list(teams)) if teams else {}
    found = {key: _workers_needed(teams[key], _job_seconds(seconds)) for key, seconds in measured.items()}
    return {contest: workers for contest, workers in found.items() if workers}


def _job_seconds(seconds_by_lane: dict[UUID, float]) -> float | None:
    return max(round(fmean(seconds_by_lane.values()), 1), 0.1) if seconds_by_lane else None


def _workers_needed(teams: int | None, job_seconds: float | None) -> int | None:
    return math.ceil(round(teams * job_seconds / RUSH_SECONDS, 6)) if teams and job_seconds else None


@prepared
def _teams_in_rush(contests: Parameter) -> QuerySet[Any]:
    """Leave out the contests where the formula has no basis: teams do not work towards one near end."""
    parts = Round.objects.filter(activity=OuterRef("id")).alias(
        length=Least("closes_at", "activity__closes_at") - Greatest("opens_at", "activity__opens_at"),
    )
    unhurried = parts.filter(Q(length=None) | Q(length__gt=LONGEST_PART) | Q(window_length__minutes__gt=0))
    found = Activity.objects.filter(InArray(F("id"), contests), ~Exists(unhurried))
    count = Func("id", function="count", output_field=IntegerField())
    teams = Participant.objects.filter(activity=OuterRef("id")).order_by().values_list(count)
    return found.exclude(options__kind=ContestKind.CLASS).values_list("id", Subquery(teams))


def _measured(contests: list[UUID]) -> dict[UUID, dict[UUID, float]]:
    """Return the mean seconds of each problem's accepted solutions, by contest and lane.

    A solution's newest trial counts, if possible in the problem's own pools. Without any trial,
    accepted submissions stand in: a problem of an own type is tried with those.
    """
    lanes = _lanes(contests)
    tried = defaultdict(list)
    for result in _trials([version for *_, version in lanes]):
        if not result.name.startswith((checker_trial.NAME, wrong_programs.PREFIX)):
            tried[result.tried_version].append(result)

    found = {}
    for _, lane, pools, version in lanes:
        own = [result for result in tried[version] if set(result.pools) == set(pools)]
        found[lane] = list({result.name: result for result in [*tried[version], *own]}.values())
    if untried := [lane for lane, results in found.items() if not results]:
        for result in _sent(untried):
            found[result.lane].append(result)

    seconds: dict[UUID, dict[UUID, float]] = defaultdict(dict)
    for contest, lane, *_ in lanes:
        if found[lane]:
            seconds[contest][lane] = fmean(map(busy_seconds, found[lane]))
    return seconds


@prepared
def _lanes(contests: Parameter) -> QuerySet[Any]:
    lanes = Lane.objects.annotate(contest=F("assignment__round__activity"))
    own = lanes.filter(InArray(F("contest"), contests), external=False)
    return own.values_list("contest", "id", "pools", present_version_id())


@prepared
def _trials(versions: Parameter) -> QuerySet[Any]:
    results = with_lease(Result.objects.filter(verdict=ACCEPTED)).annotate(
        tried_version=F("submission__verified__verification__version"),
        name=F("submission__verified__name"),
        pools=F("submission__lane__pools"),
    )
    return results.filter(InArray(F("tried_version"), versions)).only("props").order_by("created_at")


@prepared
def _sent(lanes: Parameter) -> QuerySet[Any]:
    accepted = Job.objects.filter(lane=OuterRef("id"), result__verdict=ACCEPTED).order_by("-created_at")
    newest = Func(ArraySubquery(accepted.values("result")[:MOST_MEASURED]), function="unnest")
    ids = Lane.objects.filter(InArray(F("id"), lanes)).values_list(newest)
    return with_lease(Result.objects.filter(id__in=ids)).annotate(lane=F("job__lane")).only("props")


def overlapping(problems: Iterable[Assignment]) -> QuerySet[Assignment]:
    """Return the problems that are open while any of these still is, or else now."""
    now = database_now()
    windows = {window_of(problem.round.activity, problem.round) for problem in problems}
    periods = [(max(window.start or now, now), window.end) for window in windows]
    overlaps = Q()
    for start, end in periods or [(now, None)]:
        until = end if end and end > start else start + SOON
        overlaps |= (Q(start=None) | Q(start__lt=until)) & (Q(end=None) | Q(end__gt=start))
    if min((start for start, _ in periods), default=now) == now:
        # Extra time outlasts a contest's end.
        overlaps |= Q(lane__in=[work.lane for work in expected_work(timedelta())])
    return Assignment.objects.alias(start=START, end=END).filter(overlaps)


def needed_workers(pools: set[str], lanes: Collection[UUID]) -> dict[str, float]:
    """Return the workers that these pools must keep, while these lanes borrow from them.

    Homework, practice and drafts keep one. A reservation, or a contest without a forecast, keeps all.
    """
    borrowers = Assignment.objects.filter(lane__in=lanes).select_related("round__activity")
    rivals = overlapping(borrowers).filter(lane__pools__overlap=list(pools)).exclude(lane__in=lanes).order_by()
    needed: dict[str, float] = defaultdict(float, dict.fromkeys(reserved_pools(), math.inf))
    of_contests = defaultdict(set)
    for key, names in rivals.exclude(CAN_WAIT).values_list("round__activity", "lane__pools"):
        of_contests[key].update(names)
    known = forecasts(of_contests)
    is_draft = Q(demo=True) | Q(closes_at=None) | Q(participants=None)
    unknown = Activity.objects.filter(id__in=of_contests.keys() - known.keys())
    drafts = set(unknown.filter(is_draft).values_list("id", flat=True))
    for contest, its_pools in of_contests.items():
        for name in its_pools:
            needed[name] += known.get(contest, 1 if contest in drafts else math.inf)
    for names in rivals.filter(CAN_WAIT).values_list("lane__pools", flat=True).distinct():
        needed.update({name: max(needed[name], 1) for name in names})
    return needed
