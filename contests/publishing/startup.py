"""The app's periodic work. Every command imports this, so keep it light."""

from config.shared.registry import PERIODIC, Every, Periodic
from contests.publishing.corrections import compare_points

# Packages that an upgrade could not read are read later, and their facts can change points.
PERIODIC.add(Periodic(Every.MINUTE, compare_points, "comparing points after an upgrade"))
