"""Tell if a program ended so near a limit that a sound machine may give it another verdict."""

from collections.abc import Iterable, Mapping
from typing import Any

from runners.agent.rules.verdicts import Verdict

NEAR = {"timeMs": 0.5, "memoryBytes": 0.8}
"""Shares of the limits. The time differs more between machines than the memory does."""
OVER_A_LIMIT = (Verdict.TIME_LIMIT, Verdict.MEMORY_LIMIT)


def is_near_limit(tests: Iterable[Mapping[str, Any]], limits: Mapping[str, Any]) -> bool:
    """Take the members of `details`. A test that was stopped at a limit does not tell how far it would have gone."""
    within_limits = [test for test in tests if test.get("status") not in OVER_A_LIMIT]
    for name, share in NEAR.items():
        used = [test[name] for test in within_limits if isinstance(test.get(name), int | float)]
        if limits.get(name) and max(used, default=0) >= share * limits[name]:
            return True
    return False
