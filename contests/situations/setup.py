"""Read the setup that a contest's points, deadlines and secrets follow from, in a few small queries."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from datetime import datetime
from functools import cached_property
from uuid import UUID

from contests.models import Activity, Assignment, options_of
from contests.models.problems import HiddenOutput, ReadSolution
from contests.problems.model_solutions import is_due
from contests.problems.offered import allowed, taken_by
from contests.problems.statements import statement_of
from contests.problems.twins import Twin, read_twins
from contests.scoreboard.facts import PresentVersion, present_points
from contests.scoreboard.stored import assignments_of, rules_of
from contests.scoreboard.submissions import Reading
from contests.standings.compute import Rules
from contests.standings.timetable import Timetable
from contests.visibility.access import clock_start
from judging.models import ProblemVersion, present_versions


@dataclass(frozen=True)
class Setup:
    """A contest as it is stored. `problems`, `versions` and `languages` are keyed by lane.

    The `timetable` and the `rules` know only the teams with extra time, because thousands can have started a window.
    """

    contest: Activity = field(compare=False)
    problems: Mapping[str, Assignment] = field(compare=False)
    start: datetime
    timetable: Timetable
    rules: Rules
    versions: Mapping[str, PresentVersion]
    languages: Mapping[str, tuple[str, ...]]
    twins: tuple[Twin, ...]
    started_parts: frozenset[str]
    """The parts in which any team has started its window."""
    hiding_output: frozenset[UUID]
    offered_solutions: frozenset[UUID]
    """The problems that have a model solution, if the contest shows those afterwards."""
    read_solutions: frozenset[UUID]
    columns: tuple[object, ...]
    """The rows of the contest, its options and its problems, so that two setups are equal only if these are."""

    @property
    def reading(self) -> Reading:
        return Reading.of(self.versions, self.rules.scoring)

    @cached_property
    def teams_with_own_time(self) -> frozenset[str]:
        return frozenset(team for team, _ in (*self.timetable.extras, *self.timetable.starts) if team)

    def may_have_shown_solution(self, lane: str, *, at: datetime) -> bool:
        """Return True if its model solution is shown now, or if a team has opened it earlier."""
        return self.problems[lane].id in self.read_solutions or self.shows_solution(lane, at=at)

    def shows_solution(self, lane: str, *, at: datetime) -> bool:
        """Return True if a team that can read this problem can read its model solution too."""
        problem = self.problems[lane]
        return problem.id in self.offered_solutions and is_due(problem, self.problems.values(), self.timetable, at=at)

    def grading(self, lanes: Collection[str]) -> object:
        """Return all that turns submissions to these problems into points. While it stays equal, no ranking need be computed."""
        rules = replace(
            self.rules,
            personal={key: clock for key, clock in self.rules.personal.items() if key[1] in lanes},
            late_work={lane: work for lane, work in self.rules.late_work.items() if lane in lanes},
        )
        problems = {lane: self._worth(lane) for lane in lanes}
        return self.start, rules, problems

    def _worth(self, lane: str) -> object:
        problem = self.problems[lane]
        part = self.timetable.part(problem.round_id)
        # The clocks of the teams that have started follow from these, and are not in the rules.
        window = (part.id, part.period, part.length) if part.length else None
        version = self.versions[lane]
        return version.problem(problem), version.facts, self.reading.groups[lane], window


def read_setup(contest_id: UUID, *, with_twins: bool = True) -> Setup | None:
    """Return None if there is no such contest."""
    contest = Activity.objects.select_related("options").filter(id=contest_id).first()
    if contest is None:
        return None
    assignments = list(assignments_of(contest).select_related("lane"))
    versions = present_versions(assignments)
    start = clock_start(contest)
    timetable = contest.timetable()
    started = contest.personal_times.filter(started_at__isnull=False).values_list("round", flat=True)
    hiding = HiddenOutput.objects.filter(assignment__in=assignments).values_list("assignment", flat=True)
    read = ReadSolution.objects.filter(assignment__in=assignments).values_list("assignment", flat=True)
    rows = [contest, options_of(contest), *assignments]
    return Setup(
        contest=contest,
        problems={str(one.lane_id): one for one in assignments},
        start=start,
        timetable=timetable,
        rules=rules_of(contest, start, timetable=timetable),
        versions=present_points(assignments, versions),
        languages=_languages(contest, assignments, versions),
        twins=read_twins(contest.id) if with_twins else (),
        started_parts=frozenset(map(str, started.distinct())),
        hiding_output=frozenset(hiding),
        offered_solutions=_offered_solutions(contest, versions),
        read_solutions=frozenset(read),
        columns=tuple(getattr(row, column.attname) for row in rows for column in row._meta.concrete_fields),
    )


def _languages(
    contest: Activity,
    assignments: Collection[Assignment],
    versions: Mapping[UUID, ProblemVersion],
) -> dict[str, tuple[str, ...]]:
    ticked = allowed(contest)
    found = {}
    for problem in assignments:
        taken = taken_by(problem, versions.get(problem.id), ticked)
        found[str(problem.lane_id)] = tuple(language.id for language in taken)
    return found


def _offered_solutions(contest: Activity, versions: Mapping[UUID, ProblemVersion]) -> frozenset[UUID]:
    if not options_of(contest).model_solutions:
        return frozenset()
    return frozenset(problem for problem, version in versions.items() if statement_of(version).model_solution)
