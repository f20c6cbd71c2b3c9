"""PURE: what the opinions on one verdict show, and who should give another."""

import math
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from uuid import UUID

from contests.models.opinions import Finding, Opinion
from contests.standings.compute import ACCEPTED, FREE
from contests.standings.points import TOLERANCE

STEADY = 10
"""Equal runs on each of two runners. A program that tosses a coin splits them so twice in a million."""
UNANSWERED = 50
"""Equal runs against a runner that does not repeat its own, such as another maker's."""
MOST_FAILURES = 3


def agree(one: Opinion, other: Opinion) -> bool:
    """Return True if both would count alike. Runners may name the same failure differently."""
    if (one.verdict == ACCEPTED) != (other.verdict == ACCEPTED):
        return False
    if (one.verdict in FREE) != (other.verdict in FREE):
        return False
    if one.score is None or other.score is None:
        return True
    if one.max_score and other.max_score:
        # Another maker's runner may give 100 of 100 where ours gives 1 of 1.
        shares = one.score / one.max_score, other.score / other.max_score
        coarsest = min(abs(one.max_score), abs(other.max_score))
        return math.isclose(*shares, abs_tol=TOLERANCE / coarsest)
    return math.isclose(one.score, other.score, abs_tol=TOLERANCE)


@dataclass
class Evidence:
    """All that is known of one verdict. `first` is the verdict itself, as an opinion of its runner.

    `promises_kept` says for each of the jury's solutions whether a runner judged it as expected.
    """

    first: Opinion
    opinions: Sequence[Opinion]
    promises_kept: Mapping[UUID, Mapping[UUID, bool]] = field(default_factory=dict)

    @cached_property
    def runs(self) -> list[Opinion]:
        """Return the verdicts on the team's program."""
        repeats = [one for one in self.opinions if one.solution_id is None]
        return [self.first, *(one for one in repeats if one.verdict)]

    @cached_property
    def dissent(self) -> list[Opinion]:
        return [run for run in self.runs if not agree(run, self.first)]

    @cached_property
    def runs_for(self) -> Counter[UUID]:
        return Counter(run.runner_id for run in self.runs if agree(run, self.first))

    @cached_property
    def runs_against(self) -> Counter[UUID]:
        return Counter(run.runner_id for run in self.dissent)

    @cached_property
    def conclusion(self) -> tuple[Finding, set[UUID]]:
        """Return the finding, and the runners that are or may be wrong."""
        if not self.dissent:
            return Finding.CONFIRMED if len(self.runs_for) > 1 else Finding.ASKED, set()
        if self._varies() or any(run.is_near_limit for run in self.runs):
            return Finding.UNSTEADY, set()

        supporters, opponents = _steady(self.runs_for), _steady(self.runs_against)
        is_repeated = bool(supporters) or len(self.dissent) >= UNANSWERED
        if not opponents or not is_repeated:
            return Finding.DOUBTED, set()

        supporters.add(self.first.runner_id)
        if len(supporters) != len(opponents):
            return Finding.DECIDED, min(supporters, opponents, key=len)
        wrong_sides = [side for side in (supporters, opponents) if side & self._promise_breakers()]
        if len(wrong_sides) == 1:
            return Finding.DECIDED, wrong_sides[0]
        return Finding.TIED, supporters | opponents

    def needs_run_of(self, runner: UUID) -> bool:
        """Return True if another run of the team's program on this runner could change the finding."""
        finding, _ = self.conclusion
        failures = [one for one in self.opinions if not one.verdict and one.solution_id is None]
        if sum(one.runner_id == runner for one in failures) >= MOST_FAILURES:
            return False
        lacks_runs = self.runs_for[runner] + self.runs_against[runner] < STEADY
        if finding is Finding.DOUBTED:
            return lacks_runs or runner in self.runs_against
        return lacks_runs and finding is Finding.TIED

    def _varies(self) -> bool:
        if self.runs_for.keys() & self.runs_against.keys():
            return True
        return not all(agree(run, self.dissent[0]) for run in self.dissent)

    def _promise_breakers(self) -> set[UUID]:
        """Return the runners that misjudged a jury's solution which another judged as expected."""
        breakers: set[UUID] = set()
        for kept_by in self.promises_kept.values():
            if any(kept_by.values()):
                breakers.update(runner for runner, is_kept in kept_by.items() if not is_kept)
        return breakers


def _steady(runs: Counter[UUID]) -> set[UUID]:
    return {runner for runner, count in runs.items() if count >= STEADY}
