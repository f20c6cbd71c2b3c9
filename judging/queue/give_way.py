"""Let a runner pause a long job of the jury's, and judge a more urgent job meanwhile.

The runner keeps the long job and its lease, so no work is lost. A runner that never asks for this
simply finishes its job.
"""

from datetime import timedelta
from uuid import UUID

from django.conf import settings

from config.shared.database import database_now
from judging.models import Job, LeaseToken
from judging.queue.claim import ClaimedJob, Nothing, Terms, claim_on
from judging.queue.long_jobs import gives_way
from judging.rules.limits import granted_lease
from judging.rules.states import JobState, Priority
from judging.transactions import one_read
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE

TURN_SECONDS = 60
"""A job that generates tests for waiting submissions lets equally urgent jobs pass for this long."""


def give_way(
    job: UUID,
    *,
    token: UUID | None,
    runner: UUID,
    lease_seconds: float | None = None,
    paused_seconds: float = 0,
) -> ClaimedJob | Nothing:
    """Lease the runner's next job, if that is urgent enough to interrupt the held `job`.

    `paused_seconds` says how long `job` has been paused already. A runner that does not hold `job`
    gets nothing. Raises RunnerNotApproved.
    """
    with one_read():
        of_caller = Job.objects.filter(id=job, token=token, runner=runner, state=JobState.RUNNING)
        held = of_caller.select_related("lane").first()
        if held is None or not gives_way(held.lane.problem_type, held.priority) or _is_short_of_time(held):
            return Nothing.WANT_OF_WORK
        takes_turns = held.priority != Priority.JURY and paused_seconds < TURN_SECONDS
        # Even if urgent work waits for the tests, running contests get their turn.
        last_class = max(held.priority, Priority.CONTEST) if takes_turns else held.priority - 1
        long_jobs = _waiting_to_generate()
    limits = settings.LIMITS
    granted = granted_lease(lease_seconds, default=limits.lease, limits=limits)
    seconds = int(granted.total_seconds())
    terms = Terms(seconds, channel=False, last_class=last_class, passed_over=long_jobs)
    answer = claim_on(runner, terms)
    if isinstance(answer, ClaimedJob):
        _note_pause(held, passing=answer)
    return answer


def _note_pause(held: Job, *, passing: ClaimedJob) -> None:
    """Count the pause as progress.

    The alert for stalled jobs finds the passing job by this time.
    """
    with one_read():
        LeaseToken.objects.filter(job=held.id, fence=held.fence, ended_at=None).update(tested_at=passing.row.claimed_at)


def _is_short_of_time(job: Job) -> bool:
    """Return True if a job on the channel has no time to spare.

    Its pauses count towards its hard limit. If it reaches that limit after a pause, it is requeued.
    Its later tries are never paused.
    """
    assert job.claimed_at is not None
    is_half_over = database_now() - job.claimed_at >= timedelta(seconds=job.timeout / 2)
    return job.channel and (job.deliveries > 1 or is_half_over)


def _waiting_to_generate() -> tuple[UUID, ...]:
    """Return the waiting jobs that generate tests. One long job must not interrupt another.

    The paused job could become urgent meanwhile, and no other runner could take it over.
    """
    generating = Job.objects.filter(lane__problem_type=GENERATING_TYPE, lane__active=True, state=JobState.QUEUED)
    return tuple(generating.values_list("id", flat=True))
