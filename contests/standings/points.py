"""The rule for points: what a problem is worth, what a result gives of that, and which subtasks are the same.

Standard library only: the site and the checker of results share it.
"""

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

PASS_FAIL = 1
"""The maximum score that runners report for a problem without points of its own."""
DIGITS = 2
"""So many decimals decide places."""
TOLERANCE = 0.005
"""Subtasks add up to a score if they differ by less than this. Runners may round each of them."""


class Subtask(NamedTuple):
    """A subtask of a problem. Two versions give it the same `id` only if it is the same one. `points` is None without a bound."""

    id: str
    points: float | None


class VersionPoints(NamedTuple):
    """What one version of a problem gives. `max_score` is None without a bound. The subtasks stand as runners report them."""

    max_score: float | None
    subtasks: tuple[Subtask, ...]


@dataclass(frozen=True, slots=True)
class Problem:
    """A problem in a contest. `max_score` is that of its present version; None if it has no highest score.

    `points` are the contest's. They count for a pass-fail problem, and for every problem under POINTS_AND_TIME.
    """

    id: str
    points: float = 0
    max_score: float | None = None

    @property
    def worth(self) -> float | None:
        """Return the points of a full solution, where points decide. None if there is no highest score."""
        return self.points if self.max_score == PASS_FAIL else self.max_score

    def points_for(self, score: float, max_score: float | None, *, by_hand: bool = False) -> float:
        """Return what a result of `score` out of `max_score` gives here. That is never more than the problem is worth."""
        if max_score is not None:
            score = min(score, max_score)
        full = self._full_points(max_score, by_hand=by_hand)
        if max_score and full is not None and full != max_score:
            # Dividing first makes a full score exactly the full points.
            score = score / max_score * full
        return score if self.worth is None else min(score, self.worth)

    def _full_points(self, max_score: float | None, *, by_hand: bool) -> float | None:
        """Return what a full `max_score` gives here."""
        if by_hand:
            # No rejudging corrects the jury's points, so they keep their share of whatever the problem is worth.
            return self.worth
        if PASS_FAIL in (max_score, self.max_score):
            return self.points if self.worth is None else min(self.points, self.worth)
        if max_score is None or self.worth is None:
            return max_score
        # A result from a replaced package shrinks with the problem. It does not grow: the added points may be for new tests.
        return min(max_score, self.worth)


def highest_score(present: VersionPoints | None, reported: Iterable[float | None]) -> float | None:
    """Return a problem's `max_score`. Without facts of its `present` version, the maxima that runners `reported` decide."""
    if present is not None:
        return present.max_score
    maxima = set(reported)
    own_points = [maximum for maximum in maxima if maximum and maximum != PASS_FAIL]
    if own_points:
        return max(own_points)
    return None if maxima == {None} else PASS_FAIL


def overrides_points(config: Mapping[str, object]) -> bool:
    """Return True if a contest's configuration of a problem replaces the package's points, so that its facts do not hold."""
    return "groups" in config


def identify_subtasks(scores: Sequence[float], score: float | None, *, version: str, facts: VersionPoints | None) -> dict[str, float]:
    """Return a result's points by the identity of each subtask. Empty if it counts only as a whole.

    That is so if the `scores` do not add up to the `score`, or are not those of the subtasks of the `version` that judged.
    """
    if score is None or not math.isclose(sum(scores), score, abs_tol=TOLERANCE):
        return {}
    if facts is None:
        # Only the position is known, and it means the same only within one version.
        return {f"{version}/{len(scores)}/{position}": each for position, each in enumerate(scores)}
    subtasks = facts.subtasks
    if len(scores) != len(subtasks):
        # A runner or the jury may leave out what gives no points, such as the samples.
        subtasks = tuple(subtask for subtask in subtasks if subtask.points != 0)
    if len(scores) != len(subtasks):
        return {}
    pairs = list(zip(subtasks, scores, strict=True))
    if any(subtask.points is not None and each > subtask.points + TOLERANCE for subtask, each in pairs):
        return {}
    return {subtask.id: each for subtask, each in pairs}


def format_points(points: float) -> str:
    """Return points as people read them everywhere: all digits before the point, and at most the decimals that decide places."""
    text = f"{points:.{DIGITS}f}".rstrip("0").rstrip(".")
    return "0" if text == "-0" else text
