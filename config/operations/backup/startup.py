"""The app's periodic work and alerts. Every command imports this, so keep it light."""

from config.operations.backup import leftovers
from config.operations.backup.history import alerts_of_backups
from config.shared.registry import PERIODIC, Every, Periodic
from judging.alerts import ALERTS

ALERTS.add(alerts_of_backups)
PERIODIC.add(Periodic(Every.DAY, leftovers.remove_from_data_folder, "removing unfinished backups"))
