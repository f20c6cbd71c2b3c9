"""The folders of a scoring problem: played in order, and graded from the inside out. Pure, except for the function that runs a test.

A folder's results are those of its tests and folders in the order of their names. Where it breaks at the first that is
not accepted, the rest is not judged and not graded.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from runners.agent.packages.icpc.data import Case
from runners.agent.packages.icpc.grading import Grade, Grading
from runners.agent.rules.judgement import Judged
from runners.agent.rules.sums import add_points
from runners.agent.rules.verdicts import Verdict

Play = Callable[[Case, bool], Judged]
"""Judge a test; True: what it gets has no part in any grade."""

Grader = Callable[[tuple[str, ...], Sequence[Grade]], Grade]
"""The package's own, with a folder's flags for it."""


class OutOfRange(ValueError):
    """A score that the package itself says there cannot be."""


@dataclass
class Folder:
    """A folder with tests somewhere in it."""

    name: str
    """Its path below `data/`; empty for that itself."""

    grading: Grading
    items: list[Case | Folder] = field(default_factory=list)

    @property
    def folders(self) -> Iterator[Folder]:
        """This one and all below it."""
        yield self
        for item in self.items:
            if isinstance(item, Folder):
                yield from item.folders

    @property
    def cases(self) -> Iterator[Case]:
        """All tests in it and below it, in judging order."""
        for item in self.items:
            if isinstance(item, Folder):
                yield from item.cases
            else:
                yield item

    @property
    def own_cases(self) -> tuple[Case, ...]:
        """The tests that lie directly in it."""
        return tuple(item for item in self.items if not isinstance(item, Folder))

    @property
    def is_plain(self) -> bool:
        """True if the first test that fails decides."""
        return all(folder.grading.is_plain for folder in self.folders)

    @property
    def asks_for_grader(self) -> bool:
        return any(folder.grading.custom for folder in self.folders)

    @property
    def counted(self) -> list[Case | Folder]:
        """The items whose results are the folder's."""
        return self.items[-1:] if self.grading.ignores_sample and not self.name else self.items

    def graded(self, grades: Sequence[Grade]) -> Grade:
        """Raises OutOfRange."""
        if self.grading.ignores_sample and not self.name:
            # If the judging ended with the samples, their verdict stands, but never their points.
            ended_early = len(grades) < len(self.items)
            grades = [Grade(grades[-1].verdict, 0)] if ended_early else grades[-1:]
        return self.within(Grade(self.grading.verdict_of(grades), self.grading.score_of([grade.score for grade in grades])), grades)

    def within(self, grade: Grade, grades: Sequence[Grade]) -> Grade:
        """Return the grade. Raises OutOfRange if the folder says that there cannot be such a score."""
        low, high = self.grading.low, self.grading.high
        grade = replace(grade, score=self.grading.snapped(grade.score))
        if grade.accepted and grades and not low <= grade.score <= high:
            raise OutOfRange(f"data/{self.name} got {grade.score:g} points, outside of its range from {low:g} to {high:g}")
        return grade

    def bounds(self, *, by_validator: bool) -> tuple[float, float]:
        """The lowest and the highest score there can be, as far as anything says. `by_validator`: validators give points."""
        if self.grading.custom:
            return self.grading.low, self.grading.high
        found = [self.bounds_of(item, by_validator=by_validator) for item in self.counted]
        low, high = (self.grading.snapped(self.grading.score_of([ends[place] for ends in found])) for place in (0, 1))
        return max(low, self.grading.low), min(high, self.grading.high)

    def bounds_of(self, item: Case | Folder, *, by_validator: bool) -> tuple[float, float]:
        if isinstance(item, Folder):
            return item.bounds(by_validator=by_validator)
        ends = self.grading.accept, self.grading.reject
        return (-math.inf, math.inf) if by_validator else (min(ends), max(ends))


@dataclass(frozen=True, slots=True)
class Graders:
    """How the folders of the legacy format are scored. `by_validator`: validators give points."""

    by_validator: bool

    def counted(self, folder: Folder) -> Sequence[Case | Folder]:
        return folder.counted

    def adds(self, folder: Folder) -> bool:
        if folder.grading.custom:
            return False
        if folder.grading.scores == "max" and self._has_one_score(folder):
            return True  # Some packages leave out their samples so.
        # The least, the greatest and the average of one score, or of zeros, are the sum too.
        return folder.grading.scores == "sum" or len(folder.counted) == 1 or self._is_unscored(folder)

    def points_of(self, folder: Folder) -> float:
        return folder.bounds(by_validator=self.by_validator)[1]

    def points_of_own_tests(self, folder: Folder) -> float:
        return add_points(folder.bounds_of(case, by_validator=self.by_validator)[1] for case in folder.own_cases)

    def _has_one_score(self, folder: Folder) -> bool:
        """Return True if all items but one are worth nothing, and that one is never below zero."""
        scored = [item for item in folder.counted if not (isinstance(item, Folder) and self._is_unscored(item))]
        return len(scored) == 1 and folder.bounds_of(scored[0], by_validator=self.by_validator)[0] >= 0

    def _is_unscored(self, folder: Folder) -> bool:
        if self.by_validator or folder.asks_for_grader:
            return False
        return all(one.grading.accept == one.grading.reject == 0 for one in folder.folders if one.own_cases)


@dataclass(frozen=True, slots=True)
class FolderScore:
    """A folder's score in one judging, and the sum of the tests that lie directly in it."""

    total: float
    of_own_tests: float


def folders(cases: Sequence[Case], gradings: Mapping[str, Grading], groups: set[str] | None = None) -> Folder:
    """All of them from the root on. A test's group is the folder it lies in, or the nearest of `groups` around it."""
    root = Folder("", gradings[""])
    made = {"": root}
    for case in cases:
        path = case.name.rpartition("/")[0]
        while groups and path and path not in groups:
            path = path.rpartition("/")[0]
        _folder(path, made, gradings).items.append(replace(case, group=path))
    return root


def _folder(path: str, made: dict[str, Folder], gradings: Mapping[str, Grading]) -> Folder:
    if path not in made:
        above = _folder(path.rpartition("/")[0], made, gradings)
        made[path] = Folder(path, gradings[path])
        above.items.append(made[path])
    return made[path]


@dataclass
class Round:
    """One judging of all tests, and what became of each test and folder."""

    play: Play
    grader: Grader | None = None
    tests: list[Judged] = field(default_factory=list)
    test_scores: dict[int, tuple[float, float]] = field(default_factory=dict)
    folders: dict[str, FolderScore] = field(default_factory=dict)

    def of(self, folder: Folder, *, over: bool = False) -> Grade:
        """The folder's grade. `over`: the judging has ended before it. Raises OutOfRange."""
        grades: list[Grade] = []
        ended = over
        for item in folder.items:
            grade = self.of(item, over=ended) if isinstance(item, Folder) else self._test(item, folder, over=ended)
            if not ended:
                grades.append(grade)
                ended = folder.grading.breaks and not grade.accepted
        grade = Grade(Verdict.ACCEPTED, 0) if over else self._graded(folder, grades)
        of_own_tests = add_points(self.test_scores[case.number][0] for case in folder.own_cases)
        self.folders[folder.name] = FolderScore(grade.score, of_own_tests)
        return grade

    def _graded(self, folder: Folder, grades: Sequence[Grade]) -> Grade:
        if self.grader is None or not folder.grading.custom or not grades:
            return folder.graded(grades)
        return folder.within(self.grader(folder.grading.flags, grades), grades)

    def _test(self, case: Case, folder: Folder, *, over: bool) -> Grade:
        one = self.play(case, over)
        self.tests.append(one)
        grade = folder.grading.grade_of(one)
        score = 0 if over or one.verdict is None else grade.score
        self.test_scores[case.number] = score, folder.grading.accept
        return grade


def final(root: Grade, most: float, tests: Sequence[Judged]) -> tuple[Verdict, float]:
    """The whole verdict and score. What is not accepted is worth nothing, and accepted for nothing is what went wrong first."""
    if not root.accepted:
        return root.verdict, 0
    failed = next((one.verdict for one in tests if one.failed and one.verdict), None)
    if root.score >= most and (most > 0 or failed is None):
        return Verdict.ACCEPTED, root.score
    if math.isinf(most) and failed is None:
        return Verdict.ACCEPTED, root.score
    return (failed if root.score <= 0 and failed else Verdict.PARTIAL), root.score
