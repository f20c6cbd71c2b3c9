"""The limits of an ICPC package, from all places that name them. Pure, except that it reads two small files."""

import math
import re
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from runners.agent.packages.icpc.domjudge import INI, read_ini, read_text
from runners.agent.packages.icpc.metadata import FILE, Version
from runners.agent.rules.judgement import RunLimits
from runners.agent.rules.validation import Reading

MIB = 1 << 20
MEMORY_MIB, OUTPUT_MIB = 2048, 8
"""The format calls these the typical system defaults."""

VALIDATION_MS, VALIDATION_MIB, VALIDATION_OUTPUT_MIB = 60_000, 2048, 8
"""A package may ask for more: a limit of validation says what is needed, not what must not be had."""

LEGACY_LIMITS = frozenset({"time_multiplier", "time_safety_margin"})
NEW_LIMITS = frozenset({"time_multipliers", "time_limit", "time_resolution", "validation_passes"})
SHARED_LIMITS = frozenset(
    {"memory", "output", "code", "compilation_time", "compilation_memory", "validation_time", "validation_memory", "validation_output"}
)
PC2_TIME_LIMIT = "timeout"
TIMELIMIT = ".timelimit"


@dataclass(frozen=True, slots=True)
class PackageLimits:
    """The limits of runs for this package's problem."""

    time_ms: int | None
    """None when the package does not say: then the job's configuration must."""

    memory_bytes: int
    output_bytes: int
    validation: RunLimits
    passes: int
    multiplier: float
    """From the slowest accepted submission to the time limit, where that must be found out."""

    resolution_s: float = 1.0
    slow_multiplier: float = 1.5
    """From the time limit to the least that a too slow submission should take."""

    code_bytes: int = 0
    """Of a submission's files together; 0 for no limit."""

    compilation: RunLimits | None = None
    """Of a submission's compiler; 0 where the package says none."""


def read_limits(said: Mapping[str, Any], version: Version, root: Path, reading: Reading) -> PackageLimits:
    """Of `limits` in problem.yaml and of what DOMjudge keeps beside it."""
    numbers = _Numbers(said, reading)
    numbers.known(SHARED_LIMITS | NEW_LIMITS | {PC2_TIME_LIMIT} | (frozenset() if version.is_new else LEGACY_LIMITS))
    seconds = _time_limit(numbers.seconds("time_limit"), root, reading) or numbers.seconds(PC2_TIME_LIMIT)
    return PackageLimits(
        time_ms=None if seconds is None else math.ceil(seconds * 1000 - 1e-6),
        memory_bytes=numbers.whole("memory", MEMORY_MIB, most=1 << 16) * MIB,
        output_bytes=numbers.whole("output", OUTPUT_MIB, most=256) * MIB,
        validation=RunLimits(
            time_ms=max(numbers.whole("validation_time", 0, least=0, most=3600) * 1000, VALIDATION_MS),
            memory_bytes=max(numbers.whole("validation_memory", 0, least=0, most=1 << 16), VALIDATION_MIB) * MIB,
            output_bytes=max(numbers.whole("validation_output", 0, least=0, most=1024), VALIDATION_OUTPUT_MIB) * MIB,
        ),
        passes=numbers.whole("validation_passes", 2, least=2, most=1000),
        multiplier=numbers.margin("ac_to_time_limit", 2.0) if version.is_new else numbers.seconds("time_multiplier") or 5.0,
        resolution_s=numbers.seconds("time_resolution") or 1.0,
        slow_multiplier=numbers.margin("time_limit_to_tle", 1.5),
        code_bytes=numbers.optional("code", 1024),
        compilation=RunLimits(numbers.optional("compilation_time", 1000), numbers.optional("compilation_memory", MIB)),
    )


class _Numbers:
    """The numbers among the limits."""

    def __init__(self, said: Mapping[str, Any], reading: Reading) -> None:
        self._said = said
        self._reading = reading

    def known(self, names: frozenset[str]) -> None:
        for name in self._said:
            if name not in names:
                self._reading.note_key(f"{FILE}: limits", name)

    def whole(self, name: str, default: int, *, least: int = 1, most: int) -> int:
        value = self._said.get(name, default)
        # Old packages write 1024.0 where a whole number is meant.
        if _is_number(value) and float(value).is_integer() and least <= value <= most:
            return int(value)
        self._reading.fault(f"{FILE}: limits.{name}", f"must be a whole number from {least} to {most}")
        return default

    def optional(self, name: str, unit: int) -> int:
        """Return a limit that judging can do without; 0 if there is none."""
        value = self._said.get(name, 0)
        if _is_number(value) and 0 <= value <= 1 << 20:
            return int(value * unit)
        self._reading.note(f"{FILE}: limits.{name}", f"not a number from 0 to {1 << 20}, ignored")
        return 0

    def margin(self, name: str, default: float) -> float:
        margins = self._said.get("time_multipliers")
        return float(margins[name]) if isinstance(margins, Mapping) and _is_number(margins.get(name)) else default

    def seconds(self, name: str) -> float | None:
        value = self._said.get(name)
        if value is None or (_is_number(value) and 0 < value <= 600):
            return None if value is None else float(value)
        self._reading.fault(f"{FILE}: limits.{name}", "must be a number above 0, at most 600")
        return None


def _is_number(value: Any) -> bool:
    return isinstance(value, int | float) and not isinstance(value, bool) and math.isfinite(value)


def _time_limit(in_yaml: float | None, root: Path, reading: Reading) -> float | None:
    """The one time limit, in seconds. Two places that disagree are a fault: the right one cannot be known."""
    said = {f"{FILE}: limits.time_limit": in_yaml, TIMELIMIT: _timelimit_file(root, reading), INI: _ini(root, reading)}
    found = {where: seconds for where, seconds in said.items() if seconds is not None}
    if len({round(seconds, 9) for seconds in found.values()}) > 1:
        reading.fault("time limit", "; ".join(f"{where} says {seconds:g} s" for where, seconds in found.items()))
    return next(iter(found.values()), None)


def _timelimit_file(root: Path, reading: Reading) -> float | None:
    path = root / TIMELIMIT
    return _seconds(read_text(path), TIMELIMIT, reading) if path.is_file() else None


def _ini(root: Path, reading: Reading) -> float | None:
    members = read_ini(root)
    return _seconds(members["timelimit"], INI, reading) if members.get("timelimit") else None


def _seconds(text: str, where: str, reading: Reading) -> float | None:
    if re.fullmatch(r"\s*[0-9]{1,4}(\.[0-9]{0,9})?\s*", text) and 0 < float(text) <= 600:
        return float(text)
    reading.fault(where, f"{text.strip()[:50]!r} is no number of seconds, above 0 and at most 600")
    return None
