"""The ICPC format's rule for a package that names no time limit. The site and `verify` both apply it. Pure."""

import math
import re
from collections.abc import Sequence

from runners.agent.rules.judgement import Judged, Judgement
from runners.agent.rules.limits import MAX_TIME_MS
from runners.agent.rules.verdicts import Verdict

TimedTests = Sequence[re.Pattern[str]]
"""The names of the tests on which a solution may not run out of time."""

EVERY_TEST = re.compile(r"(?s).*")
LEAST_MS = 100


def inferred_ms(slowest_ms: float, *, multiplier: float, resolution_s: float) -> int:
    """Return the smallest multiple of the resolution that leaves the slowest solution its margin."""
    needed_s = min(max(slowest_ms, 1) * max(multiplier, 1), MAX_TIME_MS) / 1000
    resolution_s = max(resolution_s, 0.001)
    # The tiny amounts keep a rounding error from adding a whole unit.
    units = max(math.ceil(needed_s / resolution_s - 1e-9), 1)
    limit_ms = math.ceil(min(units * resolution_s * 1000, MAX_TIME_MS) - 1e-6)
    return max(limit_ms, LEAST_MS)


def lower_bound_ms(timed: TimedTests, judgement: Judgement) -> int | None:
    """Return a solution's time on the slowest of these tests. None if none of them ran, or one ran out of time."""
    run = [one for one in _among(timed, judgement) if one.verdict is not None]
    if any(one.verdict is Verdict.TIME_LIMIT for one in run):
        return None
    return max((one.time_ms for one in run), default=None)


def misses_timed_tests(timed: TimedTests, judgement: Judgement) -> bool:
    """Return True if the judging stopped before a test whose time could raise the limit."""
    verdicts = {one.verdict for one in _among(timed, judgement)}
    has_compiled = judgement.verdict is not Verdict.COMPILATION_ERROR
    return has_compiled and None in verdicts and Verdict.TIME_LIMIT not in verdicts


def _among(timed: TimedTests, judgement: Judgement) -> list[Judged]:
    return [one for one in judgement.tests if any(names.fullmatch(one.test.name) for names in timed)]
