"""Each pool with its runners and its backlog. Health, Pools, the API and the metrics all show these."""

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from typing import Any

from judging.health.backlogs import Backlog
from judging.health.runner_states import STATUSES
from judging.health.survey import Survey

NOTICEABLE = 60
"""Seconds of waiting."""


@dataclass
class PoolState:
    """`runners` has fleets, their members, and keys that wait."""

    runners: list[Any] = field(default_factory=list)
    backlog: Backlog = field(default_factory=Backlog)
    is_crowded_out: bool = False
    """All its working runners are busy, and serve another pool that has a long queue."""

    @property
    def counts(self) -> dict[str, int]:
        counted = Counter(runner.status for runner in self.runners if not runner.is_fleet)
        return {status: counted[status] for status in STATUSES}

    @property
    def summary(self) -> str:
        counted = [f"{count} {status}" for status, count in self.counts.items() if count]
        return ", ".join(counted) or ("at zero" if self.working else "no runner")

    @property
    def approved(self) -> list[Any]:
        """Return its approved runners, of which a fleet is one."""
        return [runner for runner in self.runners if runner.fleet_id is None and runner.status in STATUSES]

    @property
    def working(self) -> int:
        return sum(runner.status in {"busy", "idle"} for runner in self.approved)

    @property
    def wait(self) -> int | None:
        """Return the seconds that a new job would wait for a runner, or None if nothing tells."""
        if self.backlog.estimate:
            return round(self.backlog.estimate.wait)
        if self.backlog.has_claimable or self.is_crowded_out:
            return None
        is_served = self.counts["idle"] or self.counts["busy"]
        return 0 if is_served else None

    @property
    def trend(self) -> str:
        estimate = self.backlog.estimate
        if estimate and estimate.wait >= NOTICEABLE:
            return "rising" if estimate.catch_up() is None else "falling"
        return "unknown" if self.wait is None else "steady"


def pool_states(survey: Survey) -> dict[str, PoolState]:
    found: dict[str, PoolState] = defaultdict(PoolState)
    for runner in survey.runners:
        for pool in runner.pools:
            found[pool].runners.append(runner)
    for pool, backlog in survey.backlogs.items():
        found[pool].backlog = backlog
    crowded = {pool for pool, state in found.items() if (state.wait or 0) >= NOTICEABLE}
    for state in found.values():
        if state.counts["busy"] and not state.counts["idle"] and not state.backlog.estimate:
            state.is_crowded_out = all(runner.pools & crowded for runner in state.runners if runner.status == "busy")
    return found
