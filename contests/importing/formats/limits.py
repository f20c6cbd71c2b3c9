"""Keep limits that differ by test or by language. The problem gets the largest general ones, and `assize.yaml` the others as factors."""

import math
from collections.abc import Iterable, Mapping
from typing import Any

from contests.importing.formats.problem import Limits, Problem, Test, TestLimits
from contests.importing.formats.source import Source, Unconvertible
from runners.agent.packages.icpc.limit_factors import EVERY
from runners.agent.rules.findings import listed
from runners.agent.rules.harmless_settings import MIN_MEMORY_MB, MIN_TIME_MS
from runners.agent.rules.language_table import find_language, language_of

ENDINGS = {"py3": "py", "py2": "py", "python": "py", "cc": "cpp"}
"""Other systems' names for languages that are not the ending of a source."""

DIGITS = 9


def by_family(general: Limits, of_families: Mapping[str, Limits] | None = None) -> TestLimits:
    """Return a test's limits. A language that runners do not have, whose family is the empty text, is dropped."""
    limits = {**(of_families or {}), EVERY: general}
    if not all(own.seconds > 0 and own.memory_mib > 0 for own in limits.values()):
        raise Unconvertible("Time and memory limits must be more than 0.")
    return tuple(limits.items())


def family_called(name: str) -> str:
    """Return the family of a language that is written as `cpp`, `py3` or `cc.cc17`, or the empty text for an unknown one."""
    short = name.lower().partition(".")[0]
    language = language_of(f"a.{ENDINGS.get(short, short)}") or find_language(short)
    return language.family if language else ""


def note_default_time(system: str, default: Limits, source: Source) -> None:
    source.notes.append(f"Where the problem gives no time limit, {system}'s default of {default.seconds:g} s applies.")


def use_largest(problem: Problem, source: Source) -> None:
    """Give the problem the largest general limits of its secret tests, and note the limits that teams do not see."""
    samples = set(problem.samples)
    tests = [test for test in problem.tests if test.limits and test not in samples]
    general = {dict(test.limits)[EVERY] for test in tests}
    problem.seconds = max((limits.seconds for limits in general), default=None)
    problem.memory_mib = max((limits.memory_mib for limits in general), default=None)
    if len(general) > 1:
        source.notes.append("Its tests keep their different limits. Teams are shown the largest, so name the others in the statement.")
    # The list of problems warns of the problem's own limits, which a contest can change.
    lower = {limits for test in tests for _, limits in test.limits if limits != Limits(problem.seconds or 0, problem.memory_mib or 0)}
    if any(limits.seconds * 1000 < MIN_TIME_MS or limits.memory_mib < MIN_MEMORY_MB for limits in lower):
        text = f"Some tests allow less than {MIN_TIME_MS} ms or {MIN_MEMORY_MB} MB."
        source.warn("tiny limits", f"{text} Check the units of their limits.")
    families = _families_with_own_limits(tests)
    if families:
        source.notes.append(f"These languages keep their own limits, which only the statement can tell teams: {listed(families)}.")


def limit_factors(problem: Problem, tests: Mapping[str, Test]) -> list[dict[str, Any]]:
    """Return the rules for `assize.yaml`. `tests` are by their names in the package."""
    if problem.output_only or not problem.seconds or not problem.memory_mib:
        return []
    whole = Limits(problem.seconds, math.ceil(problem.memory_mib))
    stated = {name: dict(test.limits) for name, test in tests.items() if test.limits}
    rules = []
    for family in [EVERY, *_families_with_own_limits(tests.values())]:
        names_by_limits: dict[Limits, list[str]] = {}
        for name, own in stated.items():
            limits = own.get(family, own[EVERY])
            names_by_limits.setdefault(Limits(limits.seconds, math.ceil(limits.memory_mib)), []).append(name)
        usual = whole
        if family != EVERY:
            usual = max(names_by_limits, key=lambda limits: (limits.seconds, limits.memory_mib))
            rules.append({"language": family, **_factors(usual, whole)})
        language = {"language": family} if family != EVERY else {}
        rules += [{**language, **_factors(limits, whole), "tests": names} for limits, names in names_by_limits.items() if limits != usual]
    return rules


def _families_with_own_limits(tests: Iterable[Test]) -> list[str]:
    families: set[str] = set()
    for test in tests:
        limits = dict(test.limits)
        families.update(family for family in limits if limits[family] != limits[EVERY])
    return sorted(families)


def _factors(limits: Limits, whole: Limits) -> dict[str, float]:
    return {"time": round(limits.seconds / whole.seconds, DIGITS), "memory": round(limits.memory_mib / whole.memory_mib, DIGITS)}
