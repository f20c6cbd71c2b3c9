"""The app's periodic work, and what follows a login. Every command imports this, so keep it light."""

from datetime import timedelta

from django.core.management import call_command

from config.shared.registry import HASH_RENEWED, PERIODIC, Every, Periodic
from config.shared.scratch_folders import tidy_data_folder
from judging.alerts.checks.clock import correct_future_times
from judging.alerts.ping import ping_if_due
from judging.alerts.watch import note_alerts, tell_receivers
from judging.capacity.fleets import time_starts
from judging.files import collect_unattached
from judging.models.answers import forget_old_answers
from judging.models.tokens import keep_tokens
from judging.periodic.run import ENDING_LEASES, FINDING_ALERTS
from judging.periodic.swept import Swept
from judging.queue import close_if_drained, forget_gone, learn_abilities, verify, work_off
from judging.queue.channel.process_outcome import process_left_over
from judging.queue.lanes.idle import rest_lanes
from judging.queue.missing_files import resume_found
from judging.queue.reap import end_expired_leases, take_back_orphans
from judging.queue.runners.pause_failing import pause_failing
from judging.queue.runners.unapproved_keys import forget_unapproved
from judging.text import many
from runners.authentication import drop_expired


def _remove_uploads() -> str:
    # An upload that was left is due after a day. Older ones were removed before, or are left to `prune`.
    removed = collect_unattached(looking_back=timedelta(days=7))
    return f"{many(removed, 'unused upload')} removed" if removed else ""


# The steps of a pace run in this order, before those in the other apps' startup.py.
PERIODIC.add(Periodic(Every.SWEEP, end_expired_leases, ENDING_LEASES))
PERIODIC.add(Periodic(Every.SWEEP, take_back_orphans, "taking jobs from revoked runners"))
PERIODIC.add(Periodic(Every.SWEEP, lambda: Swept(processed=process_left_over()), "reading results of the channel"))
PERIODIC.add(Periodic(Every.SWEEP, lambda: Swept(idle_lanes=rest_lanes()), "marking idle queues"))
PERIODIC.add(Periodic(Every.SWEEP, close_if_drained, "closing a drained site"))
PERIODIC.add(Periodic(Every.SWEEP, lambda: Swept(paused=pause_failing()), "pausing failing runners"))
PERIODIC.add(Periodic(Every.SWEEP, lambda: Swept(rejudged=work_off()), "continuing rejudgings"))
PERIODIC.add(Periodic(Every.SWEEP, lambda: Swept(verified=verify()), "judging jury solutions"))
PERIODIC.add(Periodic(Every.SWEEP, forget_gone, "forgetting gone members of fleets"))
PERIODIC.add(Periodic(Every.SWEEP, learn_abilities, "noting what fleets can judge"))
PERIODIC.add(Periodic(Every.SWEEP, time_starts, "timing the starts of fleets"))
PERIODIC.add(Periodic(Every.REAP, _remove_uploads, "removing unused uploads"))
PERIODIC.add(Periodic(Every.REAP, resume_found, "looking for missing files"))
PERIODIC.add(Periodic(Every.WATCH, correct_future_times, "correcting times in the future"))
PERIODIC.add(Periodic(Every.WATCH, note_alerts, FINDING_ALERTS))
PERIODIC.add(Periodic(Every.WATCH, tell_receivers, "sending alerts"))
PERIODIC.add(Periodic(Every.WATCH, ping_if_due, "sending the ping"))
PERIODIC.add(Periodic(Every.DAY, tidy_data_folder, "tidying the data folder"))
PERIODIC.add(Periodic(Every.DAY, forget_old_answers, "forgetting kept answers of the API"))
PERIODIC.add(Periodic(Every.DAY, forget_unapproved, "forgetting unapproved keys"))
PERIODIC.add(Periodic(Every.DAY, drop_expired, "removing expired secrets"))
PERIODIC.add(Periodic(Every.DAY, lambda: call_command("clearsessions"), "removing expired sessions"))
HASH_RENEWED.add(keep_tokens)
