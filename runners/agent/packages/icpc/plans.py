"""The points of a folder of `data/` in scoring problems of 2025-09 and of its drafts. Pure."""

import math
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from runners.agent.packages.icpc.words import words
from runners.agent.rules.validation import Reading

PASS_FAIL, SUM, MIN = "pass-fail", "sum", "min"
KEYS = frozenset({"scoring", "max_score", "score_aggregation", "require_pass"})
STATIC_KEYS = frozenset({"static_validation_score", "static_validation", "static_validator_args"})


@dataclass(frozen=True, slots=True)
class Plan:
    """A folder's settings for points; None where it has none."""

    most: float | None = None
    how: str | None = None
    needs: tuple[str, ...] = ()
    """The tests and folders that must pass before this one is judged."""


NOTHING = Plan()


def read_plan(members: Mapping[str, Any], where: str, reading: Reading) -> Plan:
    """Return what a folder's settings say. The draft has the same below `scoring`, under shorter names."""
    draft = members.get("scoring")
    draft = draft if isinstance(draft, Mapping) else {}
    most = members.get("max_score", draft.get("score"))
    how = members.get("score_aggregation", draft.get("aggregation"))
    needs = members.get("require_pass", draft.get("require-pass", draft.get("require_pass", [])))
    if how not in (PASS_FAIL, SUM, MIN, None):
        reading.fault(where, f"score_aggregation must be {PASS_FAIL}, {SUM} or {MIN}")
    return Plan(_most(most, where, reading), how, tuple(str(need) for need in (needs if isinstance(needs, list) else [needs])))


def _most(said: Any, where: str, reading: Reading) -> float | None:
    if said is None or said == "unbounded":
        return said and math.inf
    return reading.points(said, f"{where}: max_score")


@dataclass(frozen=True, slots=True)
class StaticTest:
    """A test of a submission's sources, by the package's static validator."""

    args: tuple[str, ...]
    worth: float | None
    """None: a share like any other test's."""


def read_static(members: Mapping[str, Any], where: str, reading: Reading) -> StaticTest | None:
    """Return the static test that a folder's settings define, if they do."""
    draft = members.get("static_validation", False)
    score, args = members.get("static_validation_score"), members.get("static_validator_args")
    if draft is not False:
        said = draft if isinstance(draft, Mapping) else {}
        score, args = said.get("score", PASS_FAIL), said.get("args")
    if score is None:
        return None
    worth = None if score == PASS_FAIL else reading.points(score, f"{where}: static_validation_score")
    return StaticTest(tuple(words(args, f"{where}: static_validator_args", reading)), worth)
