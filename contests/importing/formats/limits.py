"""Reduce limits by test and by language to the one time and memory limit of an ICPC package, and say what that changes."""

import json
import math
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from contests.importing.formats.problem import Problem
from contests.importing.formats.source import Source
from runners.agent.judging.language_table import find_language, language_of

ENDINGS = {"py3": "py", "py2": "py", "python": "py", "cc": "cpp"}
"""Other systems' names for languages that are not the ending of a source."""


@dataclass(frozen=True, slots=True)
class Limits:
    seconds: float
    memory_mib: float


def use_largest(problem: Problem, of_tests: Iterable[Limits], source: Source) -> bool:
    """Give the problem the largest limits of its tests, so that no right program fails. Return True if the tests' limits differ."""
    limits = set(of_tests)
    times = sorted({one.seconds for one in limits})
    memories = sorted({one.memory_mib for one in limits})
    problem.seconds = max(times, default=None)
    problem.memory_mib = max(memories, default=None)
    for values, name, unit in ((times, "time", "s"), (memories, "memory", "MB")):
        if len(values) > 1:
            source.notes.append(
                f"warning: Its tests have {name} limits from {values[0]:g} to {values[-1]:g} {unit}. Here all have the largest, "
                "so a program can earn points that it would not get in the original system."
            )
    return len(limits) > 1


def note_languages(problem: Problem, by_language: Mapping[str, Limits], source: Source) -> set[str]:
    """Warn of the languages that have other limits than the problem, with the setting that restores them. Return their families."""
    overrides: dict[str, dict[str, int]] = {}
    for name, limits in by_language.items():
        own = {}
        if limits.seconds != problem.seconds:
            own["timeMs"] = math.ceil(limits.seconds * 1000)
        if limits.memory_mib != problem.memory_mib:
            own["memoryBytes"] = math.ceil(limits.memory_mib) << 20
        family = family_called(name)
        if own and family:
            overrides[family] = own
    if overrides:
        source.notes.append(
            "warning: Some languages have limits of their own, which are not carried over. To keep them, "
            f"add this to the problem's configuration: {json.dumps({'overrideLimits': overrides})}"
        )
    return set(overrides)


def family_called(name: str) -> str:
    """Return the family of a language that is written as `cpp`, `py3` or `cc.cc17`, or the empty text for an unknown one."""
    short = name.lower().partition(".")[0]
    language = language_of(f"a.{ENDINGS.get(short, short)}") or find_language(short)
    return language.family if language else ""
