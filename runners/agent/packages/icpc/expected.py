"""The verdicts that an example submission must get: by its folder, by `submissions.yaml`, by a tag in it. Pure."""

import itertools
import math
import re
from collections.abc import Mapping
from functools import lru_cache
from typing import Any

from runners.agent.errors import Invalid
from runners.agent.packages.expected import AC, RTE, TLE, WA, Demand, Range
from runners.agent.rules.verdicts import Verdict

MAX_GLOBS = 2000
MAX_GLOB_LENGTH = 500
MAX_GLOB_CHOICES = 256
TAG = re.compile(rb"@EXPECTED_(?:RESULTS|SCORE)@:[ \t]*([^\r\n]*)", re.IGNORECASE)
SCORE = re.compile(r"[0-9]+(?:\.[0-9]+)?", re.ASCII)
TAG_WORDS: dict[str, frozenset[Verdict]] = {
    "CORRECT": frozenset({Verdict.ACCEPTED}),
    "ACCEPTED": frozenset({Verdict.ACCEPTED}),
    "WRONG_ANSWER": frozenset({Verdict.WRONG_ANSWER}),
    "NO_OUTPUT": frozenset({Verdict.WRONG_ANSWER}),
    "TIMELIMIT": frozenset({Verdict.TIME_LIMIT}),
    "TIME_LIMIT_EXCEEDED": frozenset({Verdict.TIME_LIMIT}),
    "RUN_ERROR": frozenset({Verdict.RUNTIME_ERROR, Verdict.MEMORY_LIMIT}),
    "RUN_TIME_ERROR": frozenset({Verdict.RUNTIME_ERROR, Verdict.MEMORY_LIMIT}),
    "RUNTIME_ERROR": frozenset({Verdict.RUNTIME_ERROR, Verdict.MEMORY_LIMIT}),
    "MEMORY_LIMIT": frozenset({Verdict.MEMORY_LIMIT}),
    "MEMORY_LIMIT_EXCEEDED": frozenset({Verdict.MEMORY_LIMIT}),
    "OUTPUT_LIMIT": frozenset({Verdict.OUTPUT_LIMIT}),
    "OUTPUT_LIMIT_EXCEEDED": frozenset({Verdict.OUTPUT_LIMIT}),
    "PARTIALLY_ACCEPTED": frozenset({Verdict.PARTIAL}),
    "COMPILER_ERROR": frozenset({Verdict.COMPILATION_ERROR}),
    "COMPILE_ERROR": frozenset({Verdict.COMPILATION_ERROR}),
    "COMPILATION_ERROR": frozenset({Verdict.COMPILATION_ERROR}),
}
"""DOMjudge's words, old and new, with either dashes or underscores. It calls a memory limit a run error."""


ACCEPTED = Demand(permitted=frozenset({AC}))
NEW_FOLDERS = {
    "accepted": ACCEPTED,
    "rejected": Demand(required=frozenset({RTE, TLE, WA})),
    "wrong_answer": Demand(frozenset({AC, WA}), frozenset({WA})),
    "time_limit_exceeded": Demand(frozenset({AC, TLE}), frozenset({TLE})),
    "run_time_error": Demand(frozenset({AC, RTE}), frozenset({RTE})),
    "brute_force": Demand(frozenset({AC, RTE, TLE}), frozenset({RTE, TLE})),
}
LEGACY_FOLDERS = {
    "accepted": ACCEPTED,
    "partially_accepted": Demand(results=frozenset({Verdict.PARTIAL})),
    "wrong_answer": Demand(frozenset({AC, WA}), frozenset({WA})),
    "time_limit_exceeded": Demand(frozenset({AC, WA, TLE}), frozenset({TLE})),
    "run_time_error": Demand(required=frozenset({RTE})),
}


def by_folder(name: str, *, new: bool) -> Demand | None:
    """Return what a folder of `submissions/` promises; None for one that promises nothing known."""
    name = name.lower()
    known = (NEW_FOLDERS if new else LEGACY_FOLDERS).get(name)
    results = TAG_WORDS.get(name.upper())
    return known or (Demand(results=results) if results else None)


def by_tags(source: bytes) -> list[Demand]:
    """Return what DOMjudge's tags in a source promise: verdicts, scores or both. Tags that leave it to people promise nothing."""
    found = [_by_tag(tag[1].decode("utf-8", "replace")) for tag in TAG.finditer(source)]
    if any(demand.scores for demand in found):
        # DOMjudge calls a program correct even if the validator gave it only a part of the points.
        found = [Demand(results=one.results | {Verdict.PARTIAL}) if Verdict.ACCEPTED in one.results else one for one in found]
    return [demand for demand in found if demand.results or demand.scores]


def _by_tag(said: str) -> Demand:
    """Either tag may hold either: a number is a score."""
    words = re.split(r"[\s,]+", said.upper().replace("-", "_"))
    results = frozenset(verdict for word in words for verdict in TAG_WORDS.get(word, ()))
    scores = tuple(_rounded(word) for word in words if SCORE.fullmatch(word))
    return Demand(results=results) if results else Demand(scores=scores)


def _rounded(word: str) -> Range:
    """Return the scores that are written so: `74.42` stands for all that are rounded to it, and `75` for 75 alone."""
    digits = word.partition(".")[2]
    half = 0.5 * 10.0 ** -len(digits) if digits else 0
    return float(word) - half, float(word) + half


def by_map(said: Mapping[str, Any], base: Demand, tests: re.Pattern[str] | None = None) -> Demand:
    """One entry of `submissions.yaml`, over what its folder demands by default."""
    return Demand(
        permitted=_classes(said.get("permitted"), base.permitted),
        required=_classes(said.get("required"), base.required),
        tests=tests,
        message=str(said.get("message") or ""),
    )


def by_score(said: Mapping[str, Any], tests: re.Pattern[str] | None = None) -> Demand | None:
    """Return what an entry of `submissions.yaml` demands of the score: a number, or the lowest and the highest one."""
    ends = said.get("score")
    ends = ends if isinstance(ends, list) else [ends, ends]
    if len(ends) == 2 and all(isinstance(end, int | float) and not isinstance(end, bool) for end in ends):
        return Demand(tests=tests, scores=((ends[0], ends[1]),))
    return None


def _classes(value: Any, default: frozenset[str]) -> frozenset[str]:
    listed = [value] if isinstance(value, str) else value
    return frozenset(str(item) for item in listed) if isinstance(listed, list) else default


@lru_cache(maxsize=MAX_GLOBS)
def glob(pattern: str) -> re.Pattern[str]:
    """The format's globs: `*` within a name, `{a,b}` for either, and a match of a folder matches all below it. Raises Invalid."""
    pieces = re.split(r"(\{[^{}]*\})", pattern)
    # The pieces at odd places are the braces.
    choices = [piece[1:-1].split(",") if place % 2 else [piece] for place, piece in enumerate(pieces)]
    if len(pattern) > MAX_GLOB_LENGTH or math.prod(map(len, choices)) > MAX_GLOB_CHOICES:
        raise Invalid("package", [f"{pattern[:100]!r}: a glob can have {MAX_GLOB_LENGTH} characters and {MAX_GLOB_CHOICES} choices"])
    either = "|".join(_with_stars("".join(chosen)) for chosen in itertools.product(*choices))
    return re.compile(rf"(?:{either})(?:/.*)?")


def _with_stars(pattern: str) -> str:
    """Every star but the last takes as little as it can, and keeps that. Trying all ways would take exponential time."""
    first, *others = map(re.escape, pattern.split("*"))
    if not others:
        return first
    inner = "".join(f"(?>[^/]*?{text})" for text in others[:-1])
    return f"{first}{inner}[^/]*{others[-1]}"
