"""The app's periodic work. Every command imports this, so keep it light."""

from config.shared.registry import PERIODIC, Every, JobsRemoved, Periodic
from contests.features.runs.troubles import troubles
from contests.features.runs.upkeep import cancel_waiting, prune_runs, prune_some_runs
from contests.notices import ALERTED


def _prune() -> JobsRemoved:
    return JobsRemoved(prune_runs())


PERIODIC.add(Periodic(Every.SWEEP, cancel_waiting, "cancelling runs that waited too long"))
PERIODIC.add(Periodic(Every.SWEEP, prune_some_runs, "deleting some old runs"))
PERIODIC.add(Periodic(Every.DAY, _prune, "deleting all old runs"))
ALERTED.add(troubles)
