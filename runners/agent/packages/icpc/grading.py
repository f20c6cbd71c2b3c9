"""How a folder of a legacy package says its results are graded: `testdata.yaml` and the default grader's flags. Pure."""

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from runners.agent.packages.icpc.words import words
from runners.agent.rules.judgement import Judged
from runners.agent.rules.sums import add_points
from runners.agent.rules.validation import Reading
from runners.agent.rules.verdicts import Verdict

WORST_FIRST = (
    Verdict.RUNTIME_ERROR,
    Verdict.MEMORY_LIMIT,
    Verdict.TIME_LIMIT,
    Verdict.OUTPUT_LIMIT,
    Verdict.WRONG_ANSWER,
)
AGGREGATES: Mapping[str, Callable[[Sequence[float]], float]] = {
    "sum": add_points,
    "avg": lambda scores: add_points(scores) / len(scores),
    "min": min,
    "max": max,
}
WORST, FIRST, ALWAYS = "worst_error", "first_error", "always_accept"
VERDICTS = {WORST: WORST, "no_errors": WORST, FIRST: FIRST, ALWAYS: ALWAYS}
IGNORE_SAMPLE, ANY_ACCEPTED = "ignore_sample", "accept_if_any_accepted"
ROUNDING = 1e-6
"""The format's own grader writes six decimals."""
KEYS = frozenset({"on_reject", "grading", "grader_flags", "accept_score", "reject_score", "range"})
IN_PROBLEM_YAML = {"first_error": True, "worst_error": None, "grade": False}
"""The values of `grading.on_reject` before `testdata.yaml` existed: True for break."""


@dataclass(frozen=True, slots=True)
class Grade:
    """The result of a test or of a folder."""

    verdict: Verdict
    score: float

    @property
    def accepted(self) -> bool:
        return self.verdict is Verdict.ACCEPTED


@dataclass(frozen=True, slots=True)
class Grading:
    """Of one folder; the defaults are the format's."""

    breaks: bool = True
    verdicts: str = WORST
    scores: str = "sum"
    ignores_sample: bool = False
    """At the root only: the second of its results, `secret`, is the whole one."""

    any_accepted: bool = False
    accept: float = 1
    reject: float = 0
    low: float = -math.inf
    high: float = math.inf
    custom: bool = False
    """True if the package's own grader decides."""

    flags: tuple[str, ...] = ()
    """For that grader."""

    @property
    def is_plain(self) -> bool:
        """True if the first failed test decides, which is the default."""
        return self.breaks and not self.forgives and not self.ignores_sample

    @property
    def forgives(self) -> bool:
        """True if the folder can be accepted although something in it is not."""
        return self.custom or self.any_accepted or self.verdicts == ALWAYS

    def grade_of(self, one: Judged) -> Grade:
        """Return a test's grade. A validator's points count only if it accepts."""
        verdict = one.verdict or Verdict.ACCEPTED
        if verdict is not Verdict.ACCEPTED:
            return Grade(verdict, self.reject)
        return Grade(verdict, self.accept if one.points is None else one.points)

    def verdict_of(self, grades: Sequence[Grade]) -> Verdict:
        """The default grader's."""
        bad = [grade.verdict for grade in grades if not grade.accepted]
        if not bad or self.verdicts == ALWAYS or (self.any_accepted and len(bad) < len(grades)):
            return Verdict.ACCEPTED
        return bad[0] if self.verdicts == FIRST else min(bad, key=WORST_FIRST.index)

    def snapped(self, score: float) -> float:
        """Return an end of the range for a score that misses it only by rounding: in binary, 0.1 + 0.2 is more than 0.3."""
        return next((end for end in (self.high, self.low) if abs(score - end) <= ROUNDING), score)

    def score_of(self, scores: Sequence[float]) -> float:
        """The default grader's; of nothing, nothing."""
        return AGGREGATES[self.scores](scores) if scores else 0


DEFAULT = Grading()


def read_grading(members: Mapping[str, Any], where: str, above: Grading, reading: Reading) -> Grading:
    """Return what a folder says over what the one above it says. Faults go to `reading`."""
    said: dict[str, Any] = {}
    if "on_reject" in members:
        said["breaks"] = members["on_reject"] != "continue"
        # A tuple: what a document says may be a list, which no set can be asked about.
        if members["on_reject"] not in ("break", "continue"):
            reading.fault(where, "on_reject must be break or continue")
    if "grading" in members:
        said["custom"] = members["grading"] == "custom"
    flags = words(members["grader_flags"], f"{where}: grader_flags", reading) if "grader_flags" in members else list(above.flags)
    said["flags"] = tuple(flags)
    if not said.get("custom", above.custom) and ("grader_flags" in members or above.custom):
        # Below a custom grader, the default one inherits flags that have not been read yet.
        said |= _of_flags(flags, where, reading if "grader_flags" in members else Reading())
    for key, name in (("accept_score", "accept"), ("reject_score", "reject")):
        if key in members:
            said[name] = _number(members[key], f"{where}: {key}", reading)
    if "range" in members:
        said["low"], said["high"] = _range(members["range"], f"{where}: range", reading)
    return replace(above, **said)


def general_grading(said: Mapping[str, Any], where: str, reading: Reading) -> Mapping[str, Any]:
    """Of `grading` in problem.yaml, as members that each folder is taken to say: so it was before there was `testdata.yaml`."""
    if said.get("objective", "max") != "max":
        reading.fault(
            where,
            "objective must be max, as more points are better in every ranking here: let the validator give a number minus the cost",
        )
    members = {key: said[key] for key in ("accept_score", "reject_score", "range") if said.get(key) is not None}
    breaks = IN_PROBLEM_YAML.get(str(said.get("on_reject")))
    return members if breaks is None else {**members, "on_reject": "break" if breaks else "continue"}


def _of_flags(flags: list[str], where: str, reading: Reading) -> dict[str, Any]:
    """Named anew they replace all of those above; of those that exclude each other the last counts."""
    said: dict[str, Any] = {"verdicts": DEFAULT.verdicts, "scores": DEFAULT.scores}
    for flag in flags:
        if flag in VERDICTS:
            said["verdicts"] = VERDICTS[flag]
        elif flag in AGGREGATES:
            said["scores"] = flag
        elif flag not in {IGNORE_SAMPLE, ANY_ACCEPTED}:
            reading.fault(where, f"grader_flags: the default grader knows no {flag[:50]!r}")
    return said | {"ignores_sample": IGNORE_SAMPLE in flags, "any_accepted": ANY_ACCEPTED in flags}


def _number(value: Any, where: str, reading: Reading) -> float:
    """YAML makes a text of some ways to write a number."""
    try:
        number = math.nan if isinstance(value, bool) else float(value)
    except (TypeError, ValueError):
        number = math.nan
    if math.isfinite(number) and abs(number) <= 1e9:
        return number
    reading.fault(where, "must be a number from -1000000000 to 1000000000")
    return 0


def _range(value: Any, where: str, reading: Reading) -> tuple[float, float]:
    try:
        low, high = map(float, str(value).split())
    except ValueError:
        low, high = math.inf, -math.inf
    if low <= high:
        return low, high
    reading.fault(where, "must be two numbers with the lower one first")
    return -math.inf, math.inf
