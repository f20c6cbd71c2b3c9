"""The app's alerts. Every command imports this, so keep it light."""

from contests.opinions.alerts import alerts_of_opinions, doubted_runners
from judging.health.alerts import ALERTS
from judging.health.spare_runners import DISTRUSTED

ALERTS.add(alerts_of_opinions)
DISTRUSTED.add(doubted_runners)
