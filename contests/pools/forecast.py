"""How many workers a contest needs, and how many it has. docs/operate/scaling.md has the basis."""

import math
from collections import defaultdict
from collections.abc import Collection, Iterable
from dataclasses import dataclass, field
from datetime import timedelta
from functools import cached_property
from statistics import mean
from uuid import UUID

from django.db.models import F, Q, QuerySet
from django.db.models.functions import Greatest, Least

from config.shared.database import database_now
from contests.access import window_of
from contests.models import Activity, Assignment, options_of
from contests.models.options import is_class
from contests.pools.expected import CAN_WAIT, expected_work, reserved_pools
from contests.standings.compute import ACCEPTED
from judging.health.coverage import SOON, ExpectedWork, able_kinds
from judging.health.job_times import busy_seconds, with_lease
from judging.health.queries import RunnerGroup
from judging.health.runner_states import working
from judging.health.survey import Survey
from judging.models import Result, present_versions
from judging.verification import checker_trial, wrong_programs

RUSH_SECONDS = 250
"""Near the end, each team submits once in this time."""
LONGEST_PART = timedelta(hours=24)
MOST_MEASURED = 200


@dataclass
class Forecast:
    contest: Activity
    survey: Survey = field(default_factory=Survey)

    @cached_property
    def problems(self) -> list[Assignment]:
        """A forwarded problem keeps no worker busy."""
        own = Assignment.objects.filter(round__activity=self.contest, lane__external=False)
        return list(own.select_related("lane", "round__activity").order_by("position", "slug"))

    @cached_property
    def teams(self) -> int:
        return self.contest.participants.count()

    @cached_property
    def seconds_by_problem(self) -> dict[Assignment, float]:
        return _measured(self.problems)

    @property
    def job_seconds(self) -> float | None:
        if not self.seconds_by_problem:
            return None
        return max(round(mean(self.seconds_by_problem.values()), 1), 0.1)

    @cached_property
    def has_rush(self) -> bool:
        """Return False where the formula has no basis: teams do not work towards one near end."""
        if is_class(self.contest):
            return False
        for part in self.contest.timetable().parts:
            start, end = part.period.start, part.period.end
            if part.length or not start or not end or end - start > LONGEST_PART:
                return False
        return True

    @cached_property
    def workers_needed(self) -> int | None:
        if not (self.has_rush and self.teams and self.job_seconds):
            return None
        return math.ceil(round(self.teams * self.job_seconds / RUSH_SECONDS, 6))

    @cached_property
    def able(self) -> dict[ExpectedWork, list[RunnerGroup]]:
        """Return the runners and fleets of any pool that could judge each problem and named language."""
        contest = self.contest
        works = [
            ExpectedWork(
                contest.id,
                contest.title,
                is_running=False,
                problem=problem.slug,
                lane=problem.lane_id,
                languages=(language,),
                pools=tuple(problem.lane.pools),
            )
            for problem in self.problems
            for language in options_of(contest).languages or [""]
        ]
        able = {}
        for work, kinds in able_kinds(works).items():
            able[work] = [group for group in self.survey.groups if group.sample.kind in kinds]
        # Teams cannot choose a language that the pool lacks.
        offered = {work for work in able if any(one.sample.pools & {*work.pools} for one in able[work])}
        lanes = {work.lane for work in offered}
        return {work: able[work] for work in able if work in offered or work.lane not in lanes}

    def serving(self, work: ExpectedWork) -> list[RunnerGroup]:
        return [group for group in self.able[work] if group.sample.pools.intersection(work.pools)]

    def workers_for(self, work: ExpectedWork) -> int:
        return sum(group.workers for group in working(self.serving(work)))

    @property
    def workers(self) -> int:
        """Count those of the problem that has the fewest."""
        return min(map(self.workers_for, self.able), default=0)


def _measured(problems: list[Assignment]) -> dict[Assignment, float]:
    """Return the mean seconds of each problem's accepted solutions.

    A solution's newest trial counts, if possible in the problem's own pools. Without any trial,
    accepted submissions stand in: a problem of an own type is tried with those.
    """
    versions = present_versions(problems)
    accepted = with_lease(Result.objects.filter(verdict=ACCEPTED)).only("props")
    trials = accepted.filter(submission__verified__verification__version__in=versions.values())
    tried = defaultdict(list)
    for result in trials.order_by("created_at").annotate(
        version=F("submission__verified__verification__version"),
        name=F("submission__verified__name"),
        pools=F("submission__lane__pools"),
    ):
        if not result.name.startswith((checker_trial.NAME, wrong_programs.PREFIX)):
            tried[result.version].append(result)

    found = {}
    for problem in problems:
        results = tried[versions[problem.id].id] if problem.id in versions else []
        own = [result for result in results if set(result.pools) == set(problem.lane.pools)]
        found[problem.lane_id] = list({result.name: result for result in [*results, *own]}.values())
    untried = [lane for lane, results in found.items() if not results]
    sent = Result.objects.filter(verdict=ACCEPTED, job__lane__in=untried).order_by("-created_at")
    for result in accepted.filter(id__in=sent[:MOST_MEASURED]).annotate(lane=F("job__lane")):
        found[result.lane].append(result)
    return {one: mean(map(busy_seconds, found[one.lane_id])) for one in problems if found[one.lane_id]}


def overlapping(problems: Iterable[Assignment], pools: Collection[str]) -> QuerySet[Assignment]:
    """Return the problems in these pools that are open while any of these still is, or else now."""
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
    timed = Assignment.objects.alias(
        start=Greatest("round__opens_at", "round__activity__opens_at"),
        end=Least("round__closes_at", "round__activity__closes_at"),
    )
    return timed.filter(overlaps, lane__pools__overlap=list(pools))


def needed_workers(pools: set[str], lanes: Collection[UUID]) -> dict[str, float]:
    """Return the workers that these pools must keep, while these lanes borrow from them.

    Homework, practice and drafts keep one. A reservation, or a contest without a forecast, keeps all.
    """
    borrowers = Assignment.objects.filter(lane__in=lanes).select_related("round__activity")
    rivals = overlapping(borrowers, pools).exclude(lane__in=lanes).order_by()
    needed: dict[str, float] = defaultdict(float, dict.fromkeys(reserved_pools(), math.inf))
    of_contests = defaultdict(set)
    for key, names in rivals.exclude(CAN_WAIT).values_list("round__activity", "lane__pools"):
        of_contests[key].update(names)
    for contest in Activity.objects.filter(id__in=of_contests).select_related("options"):
        forecast = Forecast(contest)
        is_draft = contest.demo or not contest.closes_at or not forecast.teams
        for name in of_contests[contest.id]:
            needed[name] += forecast.workers_needed or (1 if is_draft else math.inf)
    for names in rivals.filter(CAN_WAIT).values_list("lane__pools", flat=True).distinct():
        needed.update({name: max(needed[name], 1) for name in names})
    return needed
