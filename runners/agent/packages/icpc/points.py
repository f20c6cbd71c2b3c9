"""How tests become points in scoring problems of 2025-09 and of its drafts. Pure, except for the function that runs a test.

Each folder below `data/secret` has a most that it is worth and a way to add up: all its tests or nothing (`pass-fail`), their
`sum`, or the least of them (`min`). What a folder does not give to others is shared by its tests.
"""

import math
from collections.abc import Mapping, Sequence
from collections.abc import Set as AbstractSet
from dataclasses import dataclass, field

from runners.agent.packages.icpc.data import SAMPLE, SECRET, Case
from runners.agent.packages.icpc.grading import Grade
from runners.agent.packages.icpc.plans import MIN, PASS_FAIL, SUM, Plan
from runners.agent.packages.icpc.scoring import Folder, FolderScore, Play, final
from runners.agent.rules.findings import warning
from runners.agent.rules.judgement import Judged
from runners.agent.rules.sums import add_points
from runners.agent.rules.validation import Reading
from runners.agent.rules.verdicts import Verdict

SECRET_POINTS = 100
EXACT = 1e-9


class BadPoints(ValueError):
    """A validator gave points that the format excludes. The sentence says which."""


@dataclass(frozen=True, slots=True)
class Share:
    """How a folder is scored."""

    plan: Plan
    how: str
    most: float
    each: float
    """The most that one of its tests can get."""

    def points_of(self, case: Case) -> float:
        """Return the highest score of a test that lies directly in the folder."""
        return self.each if case.worth is None else case.worth


@dataclass(frozen=True, slots=True)
class Points:
    """Of a whole package: each folder's share by its path below `data/`."""

    shares: Mapping[str, Share]
    is_draft: bool
    """In 2023-07-draft `score.txt` of a bounded test holds a part of its points, and later the points themselves."""

    @property
    def needed(self) -> frozenset[str]:
        """The tests and folders whose result others wait for."""
        return frozenset(need for share in self.shares.values() for need in share.plan.needs)

    def counted(self, folder: Folder) -> Sequence[Case | Folder]:
        return folder.items

    def adds(self, folder: Folder) -> bool:
        if not folder.name:
            return True  # The samples are worth nothing.
        how = self.shares[folder.name].how
        is_unscored = all(self.shares[one.name].most == 0 for one in folder.folders)
        return how == SUM or (how == MIN and len(folder.items) == 1) or is_unscored

    def points_of(self, folder: Folder) -> float:
        return self.shares[folder.name].most

    def points_of_own_tests(self, folder: Folder) -> float:
        return add_points(self.shares[folder.name].points_of(case) for case in folder.own_cases)


def share_out(root: Folder, plans: Mapping[str, Plan], reading: Reading, *, is_draft: bool, is_validated: bool) -> Points:
    """Give each folder below `root` its points. `is_validated`: there is an output validator, which can give points itself."""
    shares: dict[str, Share] = {}
    for top in root.items:
        if isinstance(top, Folder) and top.name == SAMPLE:
            shares |= {folder.name: Share(Plan(), SUM, 0, 0) for folder in top.folders}
        elif isinstance(top, Folder):
            most = plans[top.name].most
            _share(top, SECRET_POINTS if most is None else most, shares, plans, is_draft=is_draft)
    known = shares.keys() | {case.name for case in root.cases}
    for name, share in shares.items():
        _check(name, share, known, reading, is_validated=is_validated)
    _check_order(root, shares, set(), reading)
    return Points(shares, is_draft)


def _share(folder: Folder, most: float, shares: dict[str, Share], plans: Mapping[str, Plan], *, is_draft: bool) -> None:
    """Some folders name their own points. The other folders and the tests share the rest."""
    plan = plans[folder.name]
    how = plan.how or (SUM if folder.name == SECRET else PASS_FAIL)
    below = [item for item in folder.items if isinstance(item, Folder)]
    given = [said for item in folder.items if (said := plans[item.name].most if isinstance(item, Folder) else item.worth) is not None]
    left = most if how == MIN and not is_draft else most - add_points(given)
    heirs = 1 if how == MIN else len(folder.items) - len(given)
    each = math.inf if math.isinf(most) else left / max(heirs, 1)
    shares[folder.name] = Share(plan, how, most, each)
    for item in below:
        said = plans[item.name].most
        _share(item, each if said is None else said, shares, plans, is_draft=is_draft)


def _check(name: str, share: Share, known: AbstractSet[str], reading: Reading, *, is_validated: bool) -> None:
    """Fault what no submission could be scored by."""
    where = f"data/{name}"
    if share.each < -EXACT:
        reading.fault(where, f"its folders are worth more together than its own {share.most:g} points")
    if math.isinf(share.most) and share.how == PASS_FAIL:
        reading.fault(where, "needs a max_score: it is worth all of it or nothing")
    elif math.isinf(share.each) and not is_validated:
        reading.fault(where, "its points have no bound, so an output validator must give them, and there is none")
    for need in sorted(set(share.plan.needs) - known):
        reading.fault(where, f"require_pass: there is no {need[:100]!r} in data/")


def _check_order(folder: Folder, shares: Mapping[str, Share], judged: set[str], reading: Reading) -> None:
    """Warn of a group that waits for a later one, as `group10` may for `group2`."""
    for item in folder.items:
        if isinstance(item, Folder):
            for need in sorted(set(shares[item.name].plan.needs) - judged):
                text = "{files}: nobody gets its points: it requires {detail}, which does not sort before it"
                where = [f"data/{item.name}"]
                reading.notes.append(warning("later need", text, where, detail=repr(need[:100])))
            _check_order(item, shares, judged, reading)
        judged.add(item.name)


def _is_sample(folder: Folder) -> bool:
    return folder.name.partition("/")[0] == SAMPLE


@dataclass
class Tally:
    """One judging of all tests, and what became of each folder."""

    play: Play
    points: Points
    tests: list[Judged] = field(default_factory=list)
    test_scores: dict[int, tuple[float, float]] = field(default_factory=dict)
    folders: dict[str, FolderScore] = field(default_factory=dict)
    passed: dict[str, bool] = field(default_factory=dict)
    """By the names of tests and folders."""

    def of(self, folder: Folder, *, over: bool = False, is_barred: bool = False) -> float:
        """Judge a folder and return its points. Raises BadPoints.

        `over`: nothing in it can count any more. `is_barred`: a folder around it requires something that failed.
        """
        share = self.points.shares[folder.name]
        is_barred = is_barred or not all(self.passed.get(need, False) for need in share.plan.needs)
        over = over or is_barred
        scores: list[float] = []
        own_scores: list[float] = []
        passed = True
        for item in folder.items:
            ended = (over or (not passed and share.how != SUM)) and item.name not in self.points.needed
            if isinstance(item, Folder):
                scores.append(self.of(item, over=ended, is_barred=is_barred))
            else:
                one = self.play(item, ended)
                self.tests.append(one)
                self.passed[item.name] = one.verdict is not None and not one.failed
                scores.append(self._points_of(one, item, share, is_sample=_is_sample(folder)))
                own_scores.append(0 if over else scores[-1])
            passed = passed and self.passed[item.name]
        self.passed[folder.name] = passed and not over
        total = 0 if over else self._total(folder.name, share, scores, passed=passed)
        self._note(folder, share, own_scores, total)
        return total

    def _total(self, name: str, share: Share, scores: Sequence[float], *, passed: bool) -> float:
        if share.how == PASS_FAIL:
            return share.most if passed else 0
        total = add_points(scores) if share.how == SUM else min(scores, default=0)
        if total > share.most + EXACT:
            raise BadPoints(f"data/{name} got {total:g} points of {share.most:g}")
        return share.most if abs(total - share.most) <= EXACT else total

    def _points_of(self, one: Judged, case: Case, share: Share, *, is_sample: bool) -> float:
        """Return the points of one test. Raises BadPoints for what the format calls a judge error."""
        each = share.points_of(case)
        points, part = one.points, one.part
        if is_sample or one.verdict is None:
            return 0
        if (points is not None or part is not None) and (one.failed or share.how == PASS_FAIL or (points is not None and part is not None)):
            raise BadPoints(f"{case.name}: the output validator gave points where there are none to give, or gave them twice")
        if one.failed:
            return 0
        if self.points.is_draft and math.isfinite(each):
            points, part = None, points
        if part is not None:
            points = part * each if 0 <= part <= 1 else math.nan
        if points is None:
            points = each
        if not 0 <= points <= each + EXACT or math.isinf(points):
            raise BadPoints(f"{case.name}: the output validator gave no score.txt, or one outside of 0 to {each:g}")
        return points

    def _note(self, folder: Folder, share: Share, own_scores: Sequence[float], total: float) -> None:
        """Keep the scores of a folder and of the tests that lie directly in it."""
        self.folders[folder.name] = FolderScore(total, add_points(own_scores))
        for case, score in zip(folder.own_cases, own_scores, strict=True):
            # All or nothing: a test that passed has no points if another one failed.
            is_lost = share.how == PASS_FAIL and not total
            self.test_scores[case.number] = 0 if is_lost else score, share.points_of(case)


def verdict_of(score: float, max_score: float, tests: Sequence[Judged], points: Points) -> Verdict:
    """Return the whole verdict. The format gives only a score, and calls a submission accepted if it passes every test."""
    required = tuple(f"{need}/" for need in points.needed)
    deciding = [one for one in tests if one.test.name.startswith(SECRET) or f"{one.test.name}/".startswith(required)]
    verdict, _ = final(Grade(Verdict.ACCEPTED, score), max_score, deciding)
    failed = next((one.verdict for one in tests if one.failed), None)
    if verdict is Verdict.ACCEPTED and failed:
        # The test has no points, so the score stays. But a contest must not count the problem as solved.
        return Verdict.PARTIAL if score > 0 else failed
    return verdict
