"""The limits and languages that an assignment allows. They are written alike in all configurations."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from runners.agent.rules.judgement import RunLimits
from runners.agent.rules.languages import Language
from runners.agent.rules.validation import Reading

MAX_TIME_MS = 600_000
MIN_MEMORY, MAX_MEMORY = 1 << 20, 1 << 36
MAX_OUTPUT = 1 << 28
LIMITS = frozenset({"timeMs", "memoryBytes", "outputBytes"})
FACTORS = "contestTimeFactors"
MEMBERS = frozenset({"type", "limits", "overrideLimits", "languages", FACTORS})


@dataclass(frozen=True, slots=True)
class Allowance:
    """Limits, general and by language, and the languages."""

    limits: RunLimits
    override_limits: Mapping[str, Mapping[str, int]]
    languages: tuple[str, ...]
    """Ids or families allowed; empty means any."""
    factors: Mapping[str, float] = field(default_factory=dict)

    def limits_of(self, language: Language, over: Mapping[str, int] | None = None) -> RunLimits:
        """The general limits, `over` (a group's own) over them, then the language family's, then the language's own.

        The language comes last because its allowance answers how slow the language is, and a group that
        asks for more time than the others must not thereby give a slow language less.
        """
        limits = self.limits.overridden(over or {})
        time_ms = min(round(limits.time_ms * self.factor_of(language)), MAX_TIME_MS)
        return limits.overridden({"timeMs": time_ms, **self.own_limits(language)})

    def own_limits(self, language: Language) -> dict[str, int]:
        limits = dict(self.override_limits.get(language.family, {}))
        for name, own in self.override_limits.items():
            if name != language.family and language.is_called(name):
                limits |= own
        return limits

    def factor_of(self, language: Language) -> float:
        """Return the contest's factor for its time. A time in `overrideLimits` is absolute."""
        factor = self.factors.get(language.id, self.factors.get(language.family, 1))
        return 1 if "timeMs" in self.own_limits(language) else max(factor, 1)

    def allows(self, language: Language) -> bool:
        """Return True if the language or its family is listed, or nothing is."""
        return not self.languages or language.is_listed(self.languages)


def read_allowance(top: Mapping[str, Any], reading: Reading) -> Allowance:
    """Of a configuration's top-level members; faults are noted in `reading`."""
    listed = reading.items(top.get("languages", []), "config.languages")
    limits = _general_limits(top.get("limits", {}), reading)
    overrides = _object(top, "overrideLimits", reading)
    return Allowance(
        limits=limits,
        override_limits={str(name): read_limits(item, f"config.overrideLimits.{name}", reading) for name, item in overrides.items()},
        languages=tuple(reading.text(item, f"config.languages[{at}]") for at, item in enumerate(listed)),
        factors={name: reading.points(one, f"config.{FACTORS}") for name, one in _object(top, FACTORS, reading).items()},
    )


def read_limits(value: Any, where: str, reading: Reading) -> dict[str, int]:
    """Some of the limits, for laying over others."""
    bounds = {"timeMs": (1, MAX_TIME_MS), "memoryBytes": (MIN_MEMORY, MAX_MEMORY), "outputBytes": (1, MAX_OUTPUT)}
    members = reading.members(value, where, known=LIMITS)
    return {name: reading.whole(item, f"{where}.{name}", low=bounds[name][0], high=bounds[name][1]) for name, item in members.items()}


def _general_limits(value: Any, reading: Reading) -> RunLimits:
    said = read_limits(value, "config.limits", reading)
    for name in ("timeMs", "memoryBytes"):
        if name not in said:
            reading.fault("config.limits", f"{name!r} is missing")
    return RunLimits(1, MIN_MEMORY).overridden(said)


def _object(top: Mapping[str, Any], name: str, reading: Reading) -> Mapping[str, Any]:
    if isinstance(value := top.get(name, {}), Mapping):
        return value
    reading.fault(f"config.{name}", "must be an object")
    return {}
