"""The app's periodic work. Every command imports this, so keep it light."""

from config.shared.registry import PERIODIC, Every, Periodic
from contests.features.writing.drafts import forget_ended_drafts

PERIODIC.add(Periodic(Every.DAY, forget_ended_drafts, "forgetting ended drafts"))
