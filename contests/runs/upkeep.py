"""Cancel the runs that no runner will take soon, and remove the output of old ones."""

from datetime import timedelta

from django.conf import settings
from django.db.models import Q

from judging import queue
from judging.models import Job, Lane
from judging.queue.batches import each_safely, ended
from judging.rules.states import JobState
from judging.transactions import one_read
from runners.agent.running import RUN_TYPE
from runners.database import Clock, database_now

NOT_TAKEN = "no runner took the run in time"
KEPT = timedelta(hours=25)


def cancel_waiting() -> bool:
    """Cancel the runs that have waited too long, or whose problem is paused or gone. Return True if there were any."""
    is_old = Q(created_at__lt=Clock() - settings.LIMITS.run_wait)
    is_paused = Q(lane__paused_at__isnull=False) | Q(lane__runs_of__assignment__lane__paused_at__isnull=False)
    # A run's thread is claimable exactly while it waits, and those threads have an index.
    waiting = Job.objects.filter(lane__problem_type=RUN_TYPE, thread__claimable=True, state=JobState.QUEUED)
    with one_read():
        jobs = list(waiting.filter(is_old | is_paused | Q(lane__runs_of=None)).values_list("id", flat=True))
    return each_safely(jobs, lambda job: ended(job, by="system", reason=NOT_TAKEN), of="runs") > 0


def prune_runs() -> int:
    """Remove the jobs of old runs with their output, and return their number. The ledger keeps the programs."""
    lanes = Lane.objects.filter(problem_type=RUN_TYPE).values_list("id", flat=True)
    return queue.prune(before=database_now() - KEPT, lanes=list(lanes))
