"""Give a job that generates tests the priority of the most urgent work that waits for those tests."""

from functools import partial
from uuid import UUID

from django.db.models import Exists, Min, OuterRef

from judging.models import (
    ItemState,
    Job,
    Lane,
    LedgerRecord,
    Rejudging,
    RejudgingItem,
    RejudgingState,
    present_versions,
)
from judging.models.facts import versions_without_tests
from judging.queue.background.batches import each_safely
from judging.queue.lock import lock_job
from judging.queue.submit import WAITED_FOR
from judging.rules.states import OPEN, JobState, Priority, RecordType
from judging.transactions import one_read, one_transaction
from runners.agent.packages.icpc.generating_plan import GENERATING_TYPE

NOT_WAITED_FOR = "that work waits for it no longer"


def lend_priority() -> int:
    """Raise or restore the priority of each open job that generates tests.

    Return how many changed.
    """
    with one_read():
        lanes = list(Lane.objects.filter(problem_type=GENERATING_TYPE).values_list("id", flat=True))
        jobs = list(Job.objects.filter(lane__in=lanes, state__in=OPEN).select_related("version"))
        wanted = {job.id: _most_urgent_waiter(job) for job in jobs}
    return each_safely(wanted, partial(_settle, wanted), of="lend_priority")


def _most_urgent_waiter(job: Job) -> int:
    """Return the priority of the most urgent job or rejudging that waits for this job's tests."""
    of_problem = Lane.objects.filter(problem=job.version.problem_id).exclude(problem_type=GENERATING_TYPE)
    lanes = [lane for lane, version in present_versions(of_problem).items() if version.id == job.version_id]
    waiting = Job.objects.filter(lane__in=lanes, state=JobState.QUEUED, version__in=versions_without_tests())
    classes = [waiting.aggregate(first=Min("priority", default=int(Priority.JURY)))["first"]]
    unopened = RejudgingItem.objects.filter(rejudging=OuterRef("id"), state=ItemState.WAITING, submission__lane__in=lanes)
    for rejudging in Rejudging.objects.filter(Exists(unopened), state=RejudgingState.WORKING):
        chosen = Priority.REJUDGE if rejudging.priority is None else rejudging.priority
        classes.append(Priority.URGENT if rejudging.urgent else chosen)
    return int(min(classes))


def _settle(wanted: dict[UUID, int], job: UUID) -> bool:
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        due = min(_own_priority(job), wanted[job])
        if row.state not in OPEN or row.priority == due:
            return False
        reason = WAITED_FOR if due < row.priority else NOT_WAITED_FOR
        locked.move(job, RecordType.PRIORITISED, actor="system", priority=due, reason=reason)
        locked.write()
    return True


def _own_priority(job: UUID) -> int:
    """Return the priority that a job was opened with, or that an operator last gave it."""
    chosen = LedgerRecord.objects.filter(job=job, type__in=[RecordType.SUBMITTED, RecordType.PRIORITISED])
    last = chosen.exclude(type=RecordType.PRIORITISED, actor="system").latest("n")
    return int(last.data["priority"])
