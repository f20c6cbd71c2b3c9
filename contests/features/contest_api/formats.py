"""PURE: the standard's forms of times, verdicts, scores and colours."""

import hashlib
import math
from datetime import UTC, datetime, timedelta
from functools import lru_cache
from typing import Any

from PIL.ImageColor import colormap, getrgb

from contests.standings.compute import Scoring
from contests.standings.late import Lateness
from contests.standings.points import DIGITS, Problem
from runners.agent import VERSION
from runners.agent.rules.verdicts import Verdict

Document = dict[str, Any]

API_INFORMATION = {
    "version": "2026-01",
    "version_url": "https://ccs-specs.icpc.io/2026-01/contest_api",
    "provider": {"name": "Assize", "version": VERSION},
}
VERDICTS: dict[str, str] = {
    "AC": Verdict.ACCEPTED,
    "WA": Verdict.WRONG_ANSWER,
    "TLE": Verdict.TIME_LIMIT,
    "MLE": Verdict.MEMORY_LIMIT,
    "OLE": Verdict.OUTPUT_LIMIT,
    "RTE": Verdict.RUNTIME_ERROR,
    "CE": Verdict.COMPILATION_ERROR,
    "RE": "Rejected",
}
SIMPLIFIED = {"MLE": "RTE", "OLE": "WA"}
"""How the World Finals report these verdicts."""
_TYPES = {verdict: code for code, verdict in VERDICTS.items()} | {Verdict.PARTIAL: "WA"}


def judgement_type(verdict: str) -> str:
    """Return the standard's id for a runner's word. Any unknown word is a rejection."""
    return _TYPES.get(verdict, "RE")


def max_score_of(problem: Problem, scoring: Scoring) -> float | None:
    """Return what a full solution gives. None in a pass-fail contest, and for a problem without a highest score."""
    if scoring is Scoring.ICPC:
        return None
    points = problem.points if scoring is Scoring.POINTS_AND_TIME else problem.worth
    return None if points is None else round(points, DIGITS)


def score_of(problem: Problem, scoring: Scoring, *, verdict: str, points: float | None, lateness: Lateness | None = None) -> float | None:
    """Return the score of a judgement that gives `points` where points decide. The standard has no negative score."""
    if scoring is Scoring.ICPC:
        return None
    if scoring is Scoring.POINTS_AND_TIME:
        points = problem.points if verdict == Verdict.ACCEPTED else 0
    if lateness:
        points = lateness.deduct(points or 0)
    return round(max(points or 0, 0), DIGITS)


def abstime(moment: datetime | None) -> str | None:
    """Return a moment such as 2026-12-17T09:30:00.000+00:00."""
    return moment.astimezone(UTC).isoformat(timespec="milliseconds") if moment else None


def reltime(length: timedelta) -> str:
    """Return a length such as 4:30:00.000. It is never rounded up, which could change the minute."""
    seconds, milliseconds = divmod(abs(length) // timedelta(milliseconds=1), 1000)
    return f"{'-' if length < timedelta() else ''}{seconds // 3600}:{seconds // 60 % 60:02}:{seconds % 60:02}.{milliseconds:03}"


@lru_cache(maxsize=256)
def color_name(rgb: str) -> str:
    """Return the name of the nearest colour of CSS; of two names the later, so cyan and not aqua."""
    return min(sorted(colormap, reverse=True), key=lambda name: math.dist(getrgb(name), getrgb(rgb)))


def without_nulls(**members: Any) -> Document:
    return {name: value for name, value in members.items() if value is not None}


def digest(*values: object) -> str:
    """Return a short text that is the same in every process for the same values. Sets must be sorted first."""
    return hashlib.sha256(repr(values).encode()).hexdigest()[:16]
