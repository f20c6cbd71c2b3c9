"""A problem's limits, in every format. The server's models import this, so it imports no reader."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from typing import Any


@dataclass(frozen=True, slots=True)
class Limits:
    """What a problem allows. A limit is None if the package does not say it, or if no program is run."""

    time_ms: int | None = None
    memory_bytes: int | None = None
    languages: tuple[str, ...] = ()
    """Empty for all."""

    wants_answers: bool = False
    """True if teams send answers instead of a program."""

    needs_time_limit: bool = False
    """True if runners refuse the problem until a configuration gives it a time limit."""

    @property
    def seconds(self) -> str:
        """Return the time limit in seconds, without idle digits."""
        return "" if self.time_ms is None else f"{self.time_ms / 1000:g}"

    @property
    def megabytes(self) -> str:
        """Return the memory limit in megabytes."""
        return "" if self.memory_bytes is None else f"{self.memory_bytes / 2**20:g}"

    def under(self, config: Mapping[str, Any]) -> "Limits":
        """Return the limits with a job's configuration laid over them. A value that runners would refuse gives no limit."""
        said = config.get("limits", {})
        if not isinstance(said, Mapping):
            said = {"timeMs": None, "memoryBytes": None}
        time_ms = _positive(said.get("timeMs", self.time_ms))
        needs_time_limit = time_ms is None if "timeMs" in said else self.needs_time_limit
        if self.wants_answers:
            return replace(self, needs_time_limit=needs_time_limit)
        listed = config.get("languages", list(self.languages))
        languages = tuple(map(str, listed)) if isinstance(listed, list) else ()
        memory_bytes = _positive(said.get("memoryBytes", self.memory_bytes))
        return Limits(time_ms, memory_bytes, languages, needs_time_limit=needs_time_limit)


def _positive(value: object) -> int | None:
    return value if isinstance(value, int) and value > 0 else None
