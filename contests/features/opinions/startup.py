"""The app's alerts and periodic work. Every command imports this, so keep it light."""

from config.shared.registry import PERIODIC, Every, Periodic
from contests.features.opinions.alerts import alerts_of_opinions, doubted_runners
from contests.features.opinions.wrong_runners import pause_wrong_runners
from judging.alerts import ALERTS
from judging.capacity import DISTRUSTED
from judging.periodic.swept import Swept

ALERTS.add(alerts_of_opinions)
DISTRUSTED.add(doubted_runners)
PERIODIC.add(Periodic(Every.SWEEP, lambda: Swept(paused=pause_wrong_runners()), "pausing runners that give wrong verdicts"))
