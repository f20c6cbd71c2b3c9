"""Limits by test and by language, which the ICPC format lacks. `assize.yaml` gives them as factors of the problem's limits:

    limit_factors:
    - {tests: [secret/1/a, secret/1/b], time: 0.5}
    - {language: python, time: 3, memory: 2}

As factors they follow the problem's limits when a director changes those.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from functools import cached_property
from typing import Any

from runners.agent.rules.judgement import RunLimits
from runners.agent.rules.languages import Language
from runners.agent.rules.limits import MAX_MEMORY, MAX_TIME_MS, MIN_MEMORY, Allowance
from runners.agent.rules.validation import Reading

EVERY = ""
"""In place of a language family or of a test's name."""

KEYS = frozenset({"language", "tests", "time", "memory"})


@dataclass(frozen=True, slots=True)
class Factors:
    time: float = 1
    memory: float = 1


@dataclass(frozen=True)
class LimitFactors:
    """The factors by language family and test."""

    rules: Mapping[tuple[str, str], Factors] = field(default_factory=dict)

    @property
    def largest_time(self) -> float:
        return max([1, *(factors.time for factors in self.rules.values())])

    @cached_property
    def own_times(self) -> dict[str, float]:
        """The general factor of each family with a rule for its time. Other rules change only its memory."""
        found = {}
        for (family, test), own in self.rules.items():
            usual = self.rules.get((EVERY, test), Factors())
            if family != EVERY and (own.time != usual.time or (test == EVERY and own == usual)):
                found[family] = self.rules.get((family, EVERY), Factors()).time
        return found

    def limits_of(self, allowance: Allowance, language: Language, test: str = EVERY) -> RunLimits:
        """Return the limits of a run. The most exact rule counts, and a configuration's limits for the language win over it."""
        if language.family in self.own_times:
            allowance = replace(allowance, factors={})
        keys = ((language.family, test), (language.family, EVERY), (EVERY, test))
        factors = next((self.rules[key] for key in keys if key in self.rules), None)
        if factors is None:
            return allowance.limits_of(language)
        time_ms = round(min(allowance.limits.time_ms * factors.time, MAX_TIME_MS))
        memory_bytes = round(min(allowance.limits.memory_bytes * factors.memory, MAX_MEMORY))
        return allowance.limits_of(language, {"timeMs": max(time_ms, 1), "memoryBytes": max(memory_bytes, MIN_MEMORY)})


def read_limit_factors(value: Any, where: str, reading: Reading) -> LimitFactors:
    """Read the list of rules. Faults go to `reading`."""
    rules = {}
    for item in reading.items(value, where):
        rule = reading.members(item, where, known=KEYS)
        factors = Factors(reading.points(rule.get("time", 1), f"{where}: time"), reading.points(rule.get("memory", 1), f"{where}: memory"))
        family = reading.text(rule["language"], f"{where}: language") if "language" in rule else EVERY
        tests = [reading.text(name, f"{where}: tests") for name in reading.items(rule.get("tests", []), f"{where}: tests")]
        for test in tests or [EVERY]:
            rules[family, test] = factors
    return LimitFactors(rules)
