"""The app's periodic work, and what follows a login. Every command imports this, so keep it light."""

from config.shared.registry import HASH_RENEWED, PERIODIC, Every, Periodic
from config.shared.scratch_folders import tidy_data_folder
from judging.health.fleets import time_starts
from judging.models.answers import forget_old_answers
from judging.models.tokens import keep_tokens
from judging.queue import forget_gone, learn_abilities

PERIODIC.add(Periodic(Every.SWEEP, forget_gone))
PERIODIC.add(Periodic(Every.SWEEP, learn_abilities))
PERIODIC.add(Periodic(Every.SWEEP, time_starts))
PERIODIC.add(Periodic(Every.DAY, tidy_data_folder))
PERIODIC.add(Periodic(Every.DAY, forget_old_answers))
HASH_RENEWED.add(keep_tokens)
