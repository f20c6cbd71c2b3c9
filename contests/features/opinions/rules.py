"""PURE: what the opinions on one verdict show, and who should give another."""

import math
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from functools import cached_property
from uuid import UUID

from contests.models.opinions import Finding, Opinion
from contests.standings.compute import FREE
from contests.standings.points import ACCEPTED, TOLERANCE
from runners.agent.rules.near_limit import OVER_A_LIMIT

STEADY = 10
"""Equal runs on each of two runners. A program that tosses a coin splits them so twice in a million."""
UNANSWERED = 200
"""Equal runs against a runner that does not repeat its own, such as another maker's. One random program in 20,000 has them."""
MOST_RUNS = 50
"""Of an unsteady program on one runner. A fault of three runs in ten nearly always shows STEADY times by then."""
MOST_FAILURES = 3
PANEL = 2
"""So many runners besides the first repeat a disagreement. Many with one run each would prove nothing."""


def _outcome(run: Opinion) -> tuple[bool, bool]:
    return run.verdict == ACCEPTED, run.verdict in FREE


def agree(one: Opinion, other: Opinion) -> bool:
    """Return True if both would count alike. Runners may name the same failure differently."""
    if _outcome(one) != _outcome(other):
        return False
    if one.score is None or other.score is None:
        return True
    if one.max_score and other.max_score:
        # Another maker's runner may give 100 of 100 where ours gives 1 of 1.
        shares = one.score / one.max_score, other.score / other.max_score
        coarsest = min(abs(one.max_score), abs(other.max_score))
        return math.isclose(*shares, abs_tol=TOLERANCE / coarsest)
    return math.isclose(one.score, other.score, abs_tol=TOLERANCE)


@dataclass(frozen=True, slots=True)
class Loner:
    """The only runner whose runs of an unsteady program differ. `odd` of its `runs` do, and all the `others` agree."""

    runner: UUID
    runs: int
    odd: int
    others: int
    gave_verdict: bool = False
    """The verdict itself is among its odd runs."""

    @property
    def rests_on_one_run(self) -> bool:
        """It may be unable to repeat its run. And a sound repeat does not mend a wrong verdict."""
        return self.runs == 1 or (self.gave_verdict and self.odd < STEADY)

    @property
    def others_needed(self) -> int:
        """With as many runs as it has, chance gives it all ten odd ones once in a thousand times."""
        return MOST_RUNS if self.rests_on_one_run else max(self.runs, STEADY)

    @property
    def stands_alone(self) -> bool:
        return (self.odd >= STEADY or self.rests_on_one_run) and self.others >= self.others_needed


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
    def is_near_limit(self) -> bool:
        """Return True if a limit can explain the disagreement. A score also has tests that its verdict does not name."""
        is_over = any(run.verdict in OVER_A_LIMIT for run in self.runs)
        differs_in_score = len({_outcome(run) for run in self.runs}) == 1
        return (is_over or differs_in_score) and any(run.is_near_limit for run in self.runs)

    @cached_property
    def loner(self) -> Loner | None:
        for runner in self.runs_for + self.runs_against:
            own = [run for run in self.runs if run.runner_id == runner]
            others = [run for run in self.runs if run.runner_id != runner]
            if not others or not all(agree(run, others[0]) for run in others):
                continue
            odd = sum(not agree(run, others[0]) for run in own)
            # Near a limit, a sound machine is a little slower now and then. A slow one always is.
            if odd and (not self.is_near_limit or all(run.verdict in OVER_A_LIMIT for run in own)):
                return Loner(runner, len(own), odd, len(others), not agree(self.first, others[0]))
        return None

    @cached_property
    def is_open(self) -> bool:
        """Return True if more runs of an unsteady program can show or refute that a runner stands alone."""
        if self.conclusion[0] is not Finding.UNSTEADY or self.loner is None:
            return False
        if self.loner.stands_alone:
            return len(self.runs_for + self.runs_against) <= PANEL
        return self.loner.odd >= STEADY or self.loner.runs < MOST_RUNS or self.loner.gave_verdict

    @cached_property
    def conclusion(self) -> tuple[Finding, set[UUID]]:
        """Return the finding, and the runners that are or may be wrong."""
        if not self.dissent:
            return Finding.CONFIRMED if len(self.runs_for) > 1 else Finding.ASKED, set()
        if self._varies() or self.is_near_limit:
            return Finding.UNSTEADY, {self.loner.runner} if self.loner and self.loner.stands_alone else set()

        supporters, opponents = _steady(self.runs_for), _steady(self.runs_against)
        is_repeated = bool(supporters) or len(self.dissent) >= UNANSWERED
        if not opponents or not is_repeated:
            return Finding.DOUBTED, set()

        supporters.add(self.first.runner_id)
        if len(supporters) != len(opponents):
            return Finding.DECIDED, min(supporters, opponents, key=len)
        wrong_sides = [side for side in (supporters, opponents) if side & self.promise_breakers()]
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
        if self.is_open and self.loner:
            if runner == self.loner.runner:
                return self.loner.odd < STEADY and self.loner.runs < MOST_RUNS
            return lacks_runs or self.loner.others < self.loner.others_needed
        if finding is Finding.UNSTEADY and self.loner:
            # It may only have been busy, and one repeat can clear it.
            return runner == self.loner.runner and self.loner.runs == 1
        if finding is Finding.DOUBTED:
            return lacks_runs or runner in self.runs_against
        return lacks_runs and finding is Finding.TIED

    def _varies(self) -> bool:
        if self.runs_for.keys() & self.runs_against.keys():
            return True
        return not all(agree(run, self.dissent[0]) for run in self.dissent)

    def promise_breakers(self) -> set[UUID]:
        """Return the runners that misjudged a jury's solution which another judged as expected."""
        breakers: set[UUID] = set()
        for kept_by in self.promises_kept.values():
            if any(kept_by.values()):
                breakers.update(runner for runner, is_kept in kept_by.items() if not is_kept)
        return breakers


def _steady(runs: Counter[UUID]) -> set[UUID]:
    return {runner for runner, count in runs.items() if count >= STEADY}
