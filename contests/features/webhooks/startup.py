"""The app's periodic work and alerts. Every command imports this, so keep it light."""

from config.shared.registry import AFTER_RESTORE, PERIODIC, Every, Periodic
from contests.features.webhooks.upkeep import alerts_of_webhooks, delete_old_messages, paused_by_restore
from judging.alerts import ALERTS

AFTER_RESTORE.add(paused_by_restore)
ALERTS.add(alerts_of_webhooks)
PERIODIC.add(Periodic(Every.DAY, delete_old_messages, "deleting old messages of webhooks"))
