"""The subtasks of an ICPC package: the parts whose points add up to the score. Judging and the server's facts both use them.

The search goes down through the folders that add up what they hold. Any other folder is one subtask, with all that lies below it.
"""

from collections.abc import Iterator, Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass
from typing import Protocol

from runners.agent.packages.icpc.data import SAMPLE, SECRET, Case
from runners.agent.packages.icpc.scoring import Folder, FolderScore
from runners.agent.rules.judgement import Group, GroupScore, Judged, Subtask
from runners.agent.rules.verdicts import SKIPPED, Verdict

ROOT_NAME = "data"
"""The name of the only subtask where the root does not add."""


class Scoring(Protocol):
    """How a version of the format turns folders into points."""

    def counted(self, folder: Folder) -> Sequence[Case | Folder]:
        """Return the items that have a part in the folder's score."""

    def adds(self, folder: Folder) -> bool:
        """Return True if the folder's score is always the sum of those items' scores."""

    def points_of(self, folder: Folder) -> float:
        """Return the folder's highest score."""

    def points_of_own_tests(self, folder: Folder) -> float:
        """Return the highest score of the tests that lie directly in a folder that adds."""


@dataclass(frozen=True, slots=True)
class FolderSubtask(Subtask):
    """A folder below `data/`, or a part of it."""

    folder: str
    own_tests_only: bool = False
    """True if the folders in it are subtasks of their own."""

    ignored: bool = False
    """True if the root leaves it out. It is still listed, without points, since reports are matched by position."""


def pass_fail_subtasks(cases: Sequence[Case]) -> tuple[FolderSubtask, ...]:
    """Return the samples, worth nothing, and the secret tests, worth the one point. Without these, the samples are worth it."""
    by_folder = {name: tuple(case for case in cases if case.group == name) for name in (SAMPLE, SECRET)}
    deciding = SECRET if by_folder[SECRET] else SAMPLE
    return tuple(FolderSubtask(name, int(name == deciding), tests, name) for name, tests in by_folder.items() if tests)


def scoring_subtasks(folder: Folder, scoring: Scoring, undivided: AbstractSet[str]) -> Iterator[FolderSubtask]:
    """Yield the subtasks of a folder in the order of a report: a folder's own tests come after the folders in it.

    The `undivided` folders are one subtask each, even if they add.
    """
    inner = [item for item in folder.items if isinstance(item, Folder)]
    if not inner or folder.name in undivided or not scoring.adds(folder):
        yield FolderSubtask(folder.name or ROOT_NAME, scoring.points_of(folder), tuple(folder.cases), folder.name)
        return
    counted = {item.name for item in scoring.counted(folder)}
    for item in inner:
        if item.name in counted:
            yield from scoring_subtasks(item, scoring, undivided)
        else:
            yield from _ignored(item)
    if folder.own_cases:
        yield FolderSubtask(folder.name, scoring.points_of_own_tests(folder), folder.own_cases, folder.name, own_tests_only=True)


def _ignored(folder: Folder) -> Iterator[FolderSubtask]:
    for item in folder.items:
        if isinstance(item, Folder):
            yield from _ignored(item)
    if folder.own_cases:
        yield FolderSubtask(folder.name, 0, folder.own_cases, folder.name, own_tests_only=True, ignored=True)


def score_subtask(subtask: FolderSubtask, folders: Mapping[str, FolderScore], tests: Sequence[Judged]) -> GroupScore:
    """Return a subtask's result, from those of all folders and of all tests in judging order."""
    result = folders[subtask.folder]
    if subtask.ignored:
        score = 0.0
    elif subtask.own_tests_only:
        score = result.of_own_tests
    else:
        score = result.total
    own = [tests[test.number - 1] for test in subtask.tests]
    group = Group(subtask.name, subtask.points, examples=subtask.folder.partition("/")[0] == SAMPLE)
    return GroupScore(group, _status(own, score, subtask.points), score)


def _status(tests: Sequence[Judged], score: float, points: float) -> str:
    """Return the word for a subtask. A failed test names it, unless the subtask got its points all the same."""
    if all(one.verdict is None for one in tests):
        return SKIPPED
    if 0 < points <= score:
        return Verdict.ACCEPTED
    for one in tests:
        if one.failed:
            return one.status
    if tests[-1].verdict is None:
        return SKIPPED
    return Verdict.PARTIAL if score < points < float("inf") else Verdict.ACCEPTED
