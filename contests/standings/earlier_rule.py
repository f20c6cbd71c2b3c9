"""The rule for points up to release 0.8.0, in which runners' reports told what a problem without facts is worth.

It holds for published results up to version 9, and for the results that were stored at the upgrade. It must never change.
Standard library only.
"""

from collections.abc import Sequence
from typing import NamedTuple, Self

ACCEPTED = "Accepted"
PASS_FAIL = 1


class ReportedScore(NamedTuple):
    """A score from a runner, and the highest score that it reported with it."""

    score: float
    max_score: float | None
    version: str = ""
    is_accepted_by_own_judge: bool = False

    @classmethod
    def of(
        cls,
        score: float | None,
        max_score: float | None,
        version: str,
        own_verdict: str | None,
    ) -> Self | None:
        """Return what a runner's result tells about the problem's highest score, if anything."""
        is_accepted = own_verdict == ACCEPTED
        if max_score is not None and (score is not None or is_accepted):
            # Beside a maximum the score tells nothing more. Leaving it out makes most reports equal.
            return cls(0, max_score, version, is_accepted)
        if score is None and not is_accepted:
            return None
        return cls(score or 0, None, version, is_accepted)


def as_scaled(highest: float | None) -> float | None:
    """Return the highest score of a problem whose scores are scaled to its points."""
    return None if highest is None else PASS_FAIL


def highest_score(
    reported: list[ReportedScore],
    present: str | None,
    points: float,
) -> float | None:
    """Return the highest score that these reports tell, or None without a bound.

    The versions before the latest one whose own judge has accepted something are left out.
    A rejection does not lower a problem's worth: its judge may have found only some of the tests.
    """

    def recency(report: ReportedScore) -> tuple[bool, str]:
        # Ids sort by their time, but an earlier version can be pinned.
        return report.version == present, report.version

    accepted = [one for one in reported if one.is_accepted_by_own_judge]
    with_maximum = [recency(one) for one in accepted if one.max_score]
    if with_maximum:
        first = max(with_maximum)
        reported = [one for one in reported if recency(one) >= first]
    highest = _highest_reported(reported, points)
    if not accepted or highest is None:
        return highest

    # Later versions have only rejections, which may name the problem's first maximum.
    last = max(map(recency, accepted))
    before = _highest_reported([one for one in reported if recency(one) <= last], points)
    if before == PASS_FAIL and highest != PASS_FAIL:
        return max(highest, points)
    return None if before is None else highest


def _highest_reported(reported: Sequence[ReportedScore], points: float) -> float | None:
    """Return the highest maximum. If runners name none, the contest's `points` are taken for it, until a score is above them."""
    maxima = [report.max_score for report in reported if report.max_score and report.max_score != PASS_FAIL]
    if maxima:
        return max(maxima)
    is_unbounded = any(report.max_score is None and report.score > points for report in reported)
    return None if is_unbounded else PASS_FAIL
