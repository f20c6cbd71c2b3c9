"""The rule for points at a problem without facts, whose judge alone knows the possible points.

A result's points follow from that result and from what operators have set. Other results only change the maximum that is shown.
Standard library only: the site and the checker of results share it.
"""

import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from datetime import datetime
from functools import cached_property
from typing import NamedTuple, Self

from contests.standings.earlier_rule import as_scaled
from contests.standings.points import ACCEPTED, DIGITS, PASS_FAIL, BestSubtasks, EarlierProblem, Judged, Measure, Problem, add_points

OUR_REJECTIONS = frozenset(
    {
        "Partial",
        "Wrong answer",
        "Time limit exceeded",
        "Memory limit exceeded",
        "Output limit exceeded",
        "Runtime error",
        "Compilation error",
        "PolicyViolation",
    }
)
"""Any other word may be a judge's way to say that all is right."""


class RecordedWorth(NamedTuple):
    """A problem's worth at the upgrade. `contests.models.problems.EarlierWorth` describes the members."""

    since: datetime
    max_score: float | None
    points: float
    ignores_scaling: bool
    is_for_accepted: bool


class Maximum(NamedTuple):
    """The points of a full result. `measure` says whether they follow the problem's points."""

    points: float
    measure: Measure


@dataclass(frozen=True)
class ProblemWithoutFacts(Problem):
    """`maxima` are those that judges named in the results that one reader sees. No result's points depend on them."""

    is_scaled: bool = False
    recorded: RecordedWorth | None = None
    maxima: frozenset[Maximum] = frozenset()
    sees_earlier: bool = False
    """True if the reader sees points that a judge gave before the upgrade."""

    @property
    def has_facts(self) -> bool:
        return False

    @property
    def shown(self) -> Maximum:
        """Return the maximum that this reader is shown."""
        if self.maxima:
            # Of two equal maxima, that of the problem's points sorts last.
            return max(self.maxima)
        if self.sees_earlier and self.as_recorded.worth is not None:
            return self._earlier_maximum(self.as_recorded.worth)
        return Maximum(self.points, Measure.POINTS)

    @property
    def worth(self) -> float | None:
        is_unbounded = self.sees_earlier and self.as_recorded.worth is None
        return None if is_unbounded else self.shown.points

    def worth_of(self, result: Judged) -> float | None:
        own = self.maximum_of(result)
        return own.points if own else self.worth

    def seeing(self, results: Iterable[Judged]) -> Self:
        of_judges = [result for result in results if not result.by_hand]
        maxima = self.maxima.union(filter(None, map(self.maximum_of, of_judges)))
        sees_earlier = any(self.is_earlier(result) and self.points_of(result) is not None for result in of_judges)
        return replace(self, maxima=maxima, sees_earlier=self.sees_earlier or sees_earlier)

    def maximum_of(self, result: Judged) -> Maximum | None:
        """Return a result's own maximum, as points. None if it names none."""
        has_no_numbers = result.score is None and result.max_score is None
        # Judges of any scale give this to a program that does not compile.
        has_nothing_of_one = result.max_score == PASS_FAIL and not result.score
        if result.verdict != ACCEPTED and not result.by_hand and (has_no_numbers or has_nothing_of_one):
            return None
        if not self.is_earlier(result):
            return self._maximum_of(result)
        full = self.full_points_of(result)
        return None if full is None else self._earlier_maximum(full)

    def _earlier_maximum(self, full: float) -> Maximum:
        is_share = self.as_recorded.is_pass_fail and full == self.points
        return Maximum(full, Measure.POINTS if is_share else Measure.OWN)

    def reported(self, result: Judged, at: datetime) -> Judged:
        is_earlier = self.recorded is not None and at < self.recorded.since
        return super().reported(result, at)._replace(measure=Measure.EARLIER if is_earlier else "")

    def points_for(self, score: float, max_score: float | None, *, by_hand: bool = False, version: object = None) -> float:
        return self.points_of(Judged(None, score, max_score, by_hand, str(version))) or 0

    def points_of(self, result: Judged) -> float | None:
        if earlier := self._earlier_problem(result):
            return earlier.points_of(result)
        score, max_score = result.score, result.max_score
        full = self._maximum_of(result)
        if score is None and result.verdict != ACCEPTED:
            return None
        if full is None:
            # Out of a maximum of 0, a judge can give nothing.
            return score if max_score is None or result.by_hand else min(score or 0, 0)
        if score is None or not max_score:
            return full.points

        # The jury may give more than its form showed. Only scaling a judge's numbers must not multiply that.
        is_bounded = not result.by_hand or (self.is_scaled and result.measure == Measure.OWN)
        if is_bounded:
            score = min(score, max_score)
        # Dividing first makes a full score exactly the full points.
        return score if full.points == max_score else score / max_score * full.points

    def full_points_of(self, result: Judged) -> float | None:
        if earlier := self._earlier_problem(result):
            is_a_number = result.score is None or earlier.is_one_test(result)
            return earlier.points_of(result) if is_a_number else earlier.full_points_of(result)
        full = self._maximum_of(result)
        return full.points if full else None

    def _maximum_of(self, result: Judged) -> Maximum | None:
        """Return what all of a new result's maximum gives; None for a score without one."""
        of_points = Maximum(self.points, Measure.POINTS)
        max_score = result.max_score
        if max_score is None:
            return self._for_accepted() if result.score is None else None
        if max_score <= 0:
            # The judge found nothing to count. If it accepts, there is nothing missing either.
            is_all = self.is_scaled and result.verdict == ACCEPTED and not result.by_hand
            return of_points if is_all else None
        if self.is_one_test(result):
            return Maximum(max_score, Measure.OWN)
        if result.by_hand:
            is_share = result.measure != Measure.OWN
        else:
            is_share = max_score == PASS_FAIL and result.version not in self.one_point_versions
        return of_points if is_share or self.is_scaled else Maximum(max_score, Measure.OWN)

    def _for_accepted(self) -> Maximum:
        """Return what Accepted gives without numbers."""
        if self.worth_from_upgrade is None:
            return Maximum(self.points, Measure.POINTS)
        return Maximum(self.worth_from_upgrade, Measure.OWN)

    @property
    def worth_from_upgrade(self) -> float | None:
        """Return the recorded worth while Accepted without numbers gives that, and not the problem's points."""
        recorded = self.recorded
        if recorded is None or not recorded.is_for_accepted or self.is_scaled or recorded.max_score == PASS_FAIL:
            return None
        return recorded.max_score

    def is_one_test(self, result: Judged) -> bool:
        if earlier := self._earlier_problem(result):
            return earlier.is_one_test(result)
        has_all_of_one = result.max_score == PASS_FAIL and (result.score or 0) >= PASS_FAIL
        return has_all_of_one and result.verdict in OUR_REJECTIONS and not result.by_hand

    def is_solved_by(self, result: Judged, points: float) -> bool:
        earlier = self._earlier_problem(result)
        if earlier and earlier.worth != 0:
            return earlier.is_solved_by(result, points)
        if result.verdict != ACCEPTED:
            return False
        full = self.full_points_of(result)
        if full is None:
            full = self.points_of(result) or 0
        # The team's points can be another result's, or have lost a share for being late.
        least = min(points, self.points_of(result) or 0)
        return round(least, DIGITS) >= round(full, DIGITS)

    def best_subtasks(self) -> BestSubtasks:
        return _SubtasksInPoints(self)

    def is_earlier(self, result: Judged) -> bool:
        """Return True if a result counts against the worth that the upgrade recorded."""
        if self.recorded is None:
            return False
        return not result.measure if result.by_hand else result.measure == Measure.EARLIER

    def _earlier_problem(self, result: Judged) -> EarlierProblem | None:
        """Return the problem as the upgrade found it, if this result counts against that."""
        if self.recorded is None or not self.is_earlier(result):
            return None
        if result.score is not None and result.max_score is None and self.recorded.points > self.points:
            # Such a score is never scaled, so fewer points must not cut it.
            return replace(self.as_recorded, points=self.recorded.points)
        return self.as_recorded

    @cached_property
    def as_recorded(self) -> EarlierProblem:
        """Return the problem with the worth that the upgrade recorded, and with today's points and scaling."""
        highest = self.recorded.max_score if self.recorded else PASS_FAIL
        if self.is_scaled and self.recorded and not self.recorded.ignores_scaling:
            highest = as_scaled(highest)
        return EarlierProblem(self.id, self.points, highest, one_point_versions=self.one_point_versions)


class _SubtasksInPoints(BestSubtasks):
    """Each result can have another maximum, so subtasks combine after they have become points."""

    def __init__(self, problem: ProblemWithoutFacts) -> None:
        super().__init__(problem.as_recorded)
        self._present = problem
        self._best_points: dict[str, float] = {}
        self._bounds: dict[tuple[str, ...], float] = {}
        """For each list of subtasks, the highest full points of its results."""
        self._with_new_results: set[tuple[str, ...]] = set()

    def add(self, subtasks: Mapping[str, float], result: Judged) -> None:
        ids = tuple(subtasks)
        if self._present.is_earlier(result):
            super().add(subtasks, result)
        else:
            self._with_new_results.add(ids)

        full = self._present.full_points_of(result)
        factor, bound = 1.0, math.inf
        if result.max_score is not None:
            bound = full or 0
            factor = bound / result.max_score if result.max_score else 0
        self._bounds[ids] = max(self._bounds.get(ids, 0.0), bound)
        for subtask, score in subtasks.items():
            self._best_points[subtask] = max(self._best_points.get(subtask, 0.0), score * factor)

    @property
    def total(self) -> float:
        totals = [super().total]
        for ids in self._with_new_results:
            points = add_points(self._best_points[subtask] for subtask in ids)
            totals.append(min(points, self._bounds[ids]))
        return max(totals)
