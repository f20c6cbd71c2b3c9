"""The app's periodic work. Every command imports this, so keep it light."""

from config.shared.registry import PERIODIC, Every, Periodic
from contests.importing.drops.states import forget_old_drops
from contests.importing.generating.jobs import follow_jobs
from contests.importing.generating.troubles import troubles
from contests.matters import TROUBLES

PERIODIC.add(Periodic(Every.SWEEP, follow_jobs, "following the generating of tests"))
PERIODIC.add(Periodic(Every.DAY, forget_old_drops, "forgetting old imports"))
TROUBLES.add(troubles)
