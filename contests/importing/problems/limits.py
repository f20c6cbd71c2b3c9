"""The limits in a contest's list of problems, which override those of the packages."""

import json
from contextlib import suppress

from contests.errors import PackageRefused
from contests.importing.problems.listing import Entry
from contests.models import Assignment
from contests.pools.routing import configure
from judging.json_documents import read_object
from runners.agent.rules.harmless_settings import MAX_SECONDS

MAX_MEMORY_MIB = 65536
MAX_POINTS = 10**9


def limits_of(entry: Entry) -> dict[str, int]:
    limits = {}
    if entry.time_limit:
        limits["timeMs"] = round(1000 * _number(entry.time_limit, "time_limit", 0.001, MAX_SECONDS))
    if entry.memory_limit:
        limits["memoryBytes"] = round(2**20 * _number(entry.memory_limit, "memory_limit", 1, MAX_MEMORY_MIB))
    return limits


def points_of(entry: Entry) -> float | None:
    return _number(entry.max_score, "max_score", 0, MAX_POINTS) if entry.max_score else None


def _number(text: str, key: str, least: float, most: int) -> float:
    with suppress(ValueError):
        if least <= float(text) <= most:
            return float(text)
    raise PackageRefused(f"{key} must be a number from {least} to {most}.")


def set_limits(task: Assignment, limits: dict[str, int]) -> bool:
    """Override the package's limits in this contest. Return True if that changed them."""
    config = dict(read_object(task.lane.config))
    stored = config.get("limits")
    before = stored if isinstance(stored, dict) else {}
    if before | limits == before:
        return False
    task.lane.config = json.dumps(config | {"limits": before | limits}, separators=(",", ":"))
    configure(task, config=task.lane.config)
    return True
