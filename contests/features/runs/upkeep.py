"""Cancel the runs that no runner will take soon, and remove expired ones."""

from datetime import timedelta

from django.conf import settings
from django.db.models import BooleanField, OuterRef, Q, Subquery
from django.db.models.expressions import RawSQL

from config.shared.database import Clock
from contests.features.runs.limits import LIMITS
from judging import queue
from judging.models import Job, Lane, Submission
from judging.queue.background.batches import cancel_safely
from judging.rules.states import JobState
from judging.transactions import one_read
from runners.agent.running import RUN_TYPE

NOT_TAKEN = "no runner took the run in time"
KEPT = timedelta(hours=25)
"""Longer than a day, because the daily limit counts the runs that are stored."""
IN_A_SWEEP = 20
"""So few that the next sweep is not late for a lease."""
# A new machine can need longer than a run may wait. So while a fleet starts from zero, the wait counts from its first member.
_WAKES_A_FLEET = """
judging_job.created_at > (SELECT judge_now()) - %s AND EXISTS (
    SELECT FROM judge_runners_for(judging_job.lane_id, '{}', %s) f WHERE f.can_start AND f.approved AND NOT f.paused
        AND NOT EXISTS (SELECT FROM runners_runner m WHERE m.fleet_id = f.id AND m.state = 'approved' AND m.paused_at IS NULL
            AND NOT judge_is_unwell(m.fault, m.product, m.version, m.max_members)
            AND m.approved_at < (SELECT judge_now()) - %s
            AND judge_answers(m.id, m.product, m.last_seen_at, %s, %s)))
"""


def cancel_waiting() -> bool:
    """Cancel the runs that have waited too long, or whose problem is paused or gone. Return True if there were any."""
    limits = settings.LIMITS
    connected = limits.connected_within
    lengths = [LIMITS.run_wait + limits.fleet_start, connected, LIMITS.run_wait, limits.silent_after, connected]
    wakes_a_fleet = RawSQL(_WAKES_A_FLEET, lengths, BooleanField())
    is_old = Q(created_at__lt=Clock() - LIMITS.run_wait) & ~Q(wakes_a_fleet)
    is_paused = Q(lane__paused_at__isnull=False) | Q(lane__runs_of__assignment__lane__paused_at__isnull=False)
    # A run's thread is claimable exactly while it waits, and those threads have an index.
    waiting = Job.objects.filter(lane__problem_type=RUN_TYPE, thread__claimable=True, state=JobState.QUEUED)
    with one_read():
        jobs = list(waiting.filter(is_old | is_paused | Q(lane__runs_of=None)).values_list("id", flat=True))
    return cancel_safely(jobs, by="system", reason=NOT_TAKEN, of="runs") > 0


def prune_runs(*, most: int | None = None) -> int:
    """Remove expired runs with their programs, inputs and outputs, and return their number. Raises StorageUnavailable."""
    # Lane by lane, so that a sweep without work reads one index entry for each, and never the old submissions of contests.
    first = Submission.objects.filter(lane=OuterRef("id")).order_by("created_at").values("created_at")[:1]
    of_runs = Lane.objects.filter(problem_type=RUN_TYPE).annotate(oldest=Subquery(first))
    with one_read():
        oldest = dict(of_runs.filter(oldest__lt=Clock() - KEPT).values_list("id", "oldest"))
    if not oldest:
        return 0
    # Without the lower bound, the search for the oldest runs can begin at the site's first submission.
    expired = Submission.objects.filter(lane__in=list(oldest), created_at__gte=min(oldest.values()), created_at__lt=Clock() - KEPT)
    return queue.erase_whole(expired, by="system", most=most)


def prune_some_runs() -> bool:
    """Do a sweep's share of `prune_runs`, and return True if there were any."""
    return prune_runs(most=IN_A_SWEEP) > 0
