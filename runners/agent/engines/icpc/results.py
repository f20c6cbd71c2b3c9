"""From the results of an ICPC package's tests to a verdict, a score and subtasks. Pure, except for the functions that run programs."""

from collections.abc import Sequence
from dataclasses import replace

from runners.agent.errors import InfrastructureFailure
from runners.agent.packages.features import EXTRA_TESTS
from runners.agent.packages.icpc.data import SAMPLE
from runners.agent.packages.icpc.package import Package
from runners.agent.packages.icpc.points import BadPoints, Points, Tally, verdict_of
from runners.agent.packages.icpc.scoring import Folder, Grader, OutOfRange, Play, Round, final
from runners.agent.packages.icpc.subtasks import ROOT_NAME, score_subtask
from runners.agent.rules.judgement import Group, Judged, Judgement
from runners.agent.rules.scoring import overall, score_group
from runners.agent.rules.verdicts import Verdict

EXTRA_TEST_POINTS = 3


def with_results(judgement: Judgement, package: Package, play: Play, grader: Grader | None = None) -> Judgement:
    """Play the tests and return the judgement with their results. Raises InfrastructureFailure for points that the package excludes."""
    if package.points:
        return _tallied(judgement, package, package.points, play)
    if package.is_graded:
        return _graded(judgement, package, play, grader)
    return _passed(judgement, package, play)


def _passed(judgement: Judgement, package: Package, play: Play) -> Judgement:
    """Up to the first test that fails: it decides."""
    failed = False
    tests: list[Judged] = []
    for case in package.cases:
        tests.append(play(case, failed))
        failed = failed or tests[-1].failed
    return _pass_fail(judgement, package, overall(tests), tests)


def _graded(judgement: Judgement, package: Package, play: Play, grader: Grader | None) -> Judgement:
    """As the folders of the legacy format say. Raises InfrastructureFailure for a score that they exclude."""
    turn = Round(play, grader)
    try:
        grade = turn.of(package.root_folder)
    except OutOfRange as error:
        raise InfrastructureFailure(str(error)) from error
    if not package.metadata.scoring:
        return _pass_fail(judgement, package, grade.verdict, turn.tests)
    verdict, score = final(grade, package.max_score, turn.tests)
    judgement = _with_subtasks(replace(judgement, verdict=verdict, total=score), package, turn)
    if not grade.accepted and any(group.score for group in judgement.groups):
        groups = tuple(replace(group, score=0) for group in judgement.groups)
        return replace(judgement, groups=groups, reason="this problem gives no points to a submission that it rejects")
    return judgement


def _tallied(judgement: Judgement, package: Package, points: Points, play: Play) -> Judgement:
    """As the folders of 2025-09 say. Raises InfrastructureFailure for points that they exclude."""
    tally = Tally(play, points)
    score = 0.0
    try:
        for top in package.root_folder.items:
            if isinstance(top, Folder):
                score = tally.of(top)
    except BadPoints as error:
        raise InfrastructureFailure(str(error)) from error
    verdict = verdict_of(score, package.max_score, tally.tests, points)
    if EXTRA_TESTS in package.declared.features and verdict is not Verdict.ACCEPTED and score == package.max_score:
        score = max(score - EXTRA_TEST_POINTS, 0)
    return _with_subtasks(replace(judgement, verdict=verdict, total=score), package, tally)


def _pass_fail(judgement: Judgement, package: Package, verdict: Verdict, tests: Sequence[Judged]) -> Judgement:
    """Return the judgement of a problem without points. Only the whole verdict gives its one point."""
    score = int(verdict is Verdict.ACCEPTED)
    grouped = _by_subtask(package, tests)
    groups = []
    for subtask in package.subtasks:
        group = score_group(Group(subtask.name, subtask.points, examples=subtask.name == SAMPLE), grouped)
        groups.append(replace(group, score=score * subtask.points))
    return replace(judgement, verdict=verdict, tests=grouped, groups=tuple(groups), total=score)


def _with_subtasks(judgement: Judgement, package: Package, scored: Round | Tally) -> Judgement:
    """Return the judgement of a scoring problem with the results of its tests, folders and subtasks."""
    return replace(
        judgement,
        tests=_by_subtask(package, scored.tests),
        groups=tuple(score_subtask(subtask, scored.folders, scored.tests) for subtask in package.subtasks),
        test_scores=scored.test_scores,
        folder_scores={name: folder.total for name, folder in scored.folders.items() if name},
    )


def _by_subtask(package: Package, tests: Sequence[Judged]) -> tuple[Judged, ...]:
    """Return the results with the name of its subtask as each test's group."""
    names = {test.number: subtask.name for subtask in package.subtasks for test in subtask.tests}
    grouped = []
    for one in tests:
        name = names[one.test.number]
        if name == ROOT_NAME and one.test.name.startswith(f"{SAMPLE}/"):
            name = SAMPLE  # Teams may learn more about a sample, which they know by its group.
        grouped.append(replace(one, test=replace(one.test, group=name)))
    return tuple(grouped)
