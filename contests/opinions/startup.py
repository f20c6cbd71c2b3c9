"""The app's alerts. Every command imports this, so keep it light."""

from contests.opinions.alerts import alerts_of_opinions
from judging.health.alerts import ALERTS

ALERTS.add(alerts_of_opinions)
