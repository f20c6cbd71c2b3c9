"""The app's periodic work. Every command imports this, so keep it light."""

from config.backup import leftovers
from config.shared.registry import PERIODIC, Every, Periodic

PERIODIC.add(Periodic(Every.DAY, leftovers.remove_from_data_folder))
