"""The app's periodic work. Every command imports this, so keep it light."""

from config.shared.registry import PERIODIC, Every, Periodic
from contests.features.colleagues import invitations

PERIODIC.add(Periodic(Every.DAY, invitations.delete_expired, "deleting expired invitations"))
