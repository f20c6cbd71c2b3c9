"""Read what a contest has judged, and has waiting, in one language."""

from collections import Counter
from collections.abc import Collection
from dataclasses import dataclass
from uuid import UUID

from django.core.cache import cache
from django.db import connection
from django.db.models import Count, Q, QuerySet

from contests.language_versions.lanes import lanes_of, with_practice
from contests.models import Assignment
from contests.models.options import ContestKind
from contests.visibility.access import ended_now, in_exam_mode, started_now
from judging.models import Lane, Result, Verification, VerificationState
from runners.agent.rules.language_versions import language_and_version, names_of_compiler, tool_pattern

FIXED_FOR_SECONDS = 60
"""Each sweep would search for a verdict again. Only a reset or an erasure takes the last one away."""

_WAITS = """
SELECT EXISTS (
    SELECT FROM judging_lane l, judge_waiting_needs(l.id) w
    WHERE l.id = ANY (%(lanes)s::uuid[]) AND l.active AND w.needs->>'language' = ANY (%(names)s))
"""
_RUNS = """
SELECT EXISTS (
    SELECT FROM judging_job j
    WHERE j.state = 'running' AND j.lane_id = ANY (%(lanes)s::uuid[]) AND judge_needs(j.id)->>'language' = ANY (%(names)s))
"""


@dataclass(frozen=True, slots=True)
class LanguageUse:
    """The database's answers to `rules.Use`."""

    contest: UUID
    language: str

    def verdicts(self) -> QuerySet[Result]:
        """Return the teams' results from this language's compilers, also replaced ones."""
        lanes = Assignment.objects.filter(round__activity=self.contest).values("lane")
        of_teams = Result.objects.filter(submission__lane__in=lanes, submission__author__isnull=False, submission__deleted_at=None)
        return of_teams.filter(compiler__iregex=tool_pattern(self.language)).order_by()

    def has_verdicts(self) -> bool:
        key = f"fixed-version-{self.contest}-{self.language}"
        if cache.get(key):
            return True
        # A job that is judged now has its version already. It is asked first, so that one which ends meanwhile is not missed.
        if self._asks(_RUNS, self._teams_lanes()):
            return True
        is_fixed = self.verdicts().exists()
        cache.set(key, is_fixed, FIXED_FOR_SECONDS)
        return is_fixed

    def most_judged(self) -> str:
        counts: Counter[str] = Counter()
        for compiler, count in self.verdicts().values_list("compiler").annotate(Count("id")).order_by("compiler"):
            counts[language_and_version(compiler)[1]] += count
        del counts[""]
        return max(counts, key=counts.__getitem__, default="")

    def has_waiting_job(self) -> bool:
        problems, runs = lanes_of(with_practice(self.contest))
        trials = Verification.objects.filter(begun_for__in=problems.values("id"), state=VerificationState.WORKING)
        lanes = problems.values("id").union(runs.values("id"), trials.order_by().values("lane"))
        return self._asks(_WAITS, [lane["id"] for lane in lanes])

    def has_waiting_team(self) -> bool:
        return self._asks(_WAITS, self._teams_lanes())

    def is_running(self) -> bool:
        contest = "round__activity__"
        is_open = started_now(contest) & ~ended_now(contest) & started_now("round__") & ~ended_now("round__")
        is_homework = Q(round__activity__options__kind=ContestKind.CLASS) & ~in_exam_mode(contest)
        # Leave out trial runs, and contests without an end, which are only practice.
        has_end = Q(round__activity__closes_at__isnull=False) | Q(round__closes_at__isnull=False)
        problems = Assignment.objects.filter(is_open, has_end, round__activity=self.contest, round__activity__demo=False)
        return problems.exclude(is_homework).exists()

    def _teams_lanes(self) -> list[UUID]:
        return list(Lane.objects.filter(assignment__round__activity=self.contest).values_list("id", flat=True))

    def _asks(self, query: str, lanes: Collection[UUID]) -> bool:
        with connection.cursor() as cursor:
            cursor.execute(query, {"lanes": list(lanes), "names": names_of_compiler(self.language)})
            return bool(cursor.fetchone()[0])
