"""Set a job aside while a server cannot read one of its files.

The job waits until the file is back, or until an operator gives it up. The missing file is noted on
the job's last lease, which does not count as a try. judging/sql/matching/needs.sql reads that note.
"""

import functools
from collections.abc import Iterable
from datetime import timedelta
from typing import IO
from uuid import UUID

import structlog
from django.db.models import F, Q, QuerySet

from config.shared.database import Clock, recent
from config.shared.prepared import prepared
from judging.errors import NotFound, StorageUnavailable
from judging.files.blobs import is_whole, open_checked
from judging.files.presence import open_for_runner, this_server, wait_if_away, why_away
from judging.models import Job, Lane, LeaseToken, StoredFile, Thread
from judging.queue.in_batches import Batch, in_batches, write_batch
from judging.queue.lanes.routing import announce_work_of
from judging.queue.lock import lock_job
from judging.rules.failures import LOST_FILE
from judging.rules.states import Cause, JobState, RecordType
from judging.transactions import one_read, one_transaction

log = structlog.get_logger()
SERVER_GONE = timedelta(minutes=1)
"""A server retries its missing files every ten seconds.

If it stops for this long, others take over.
"""


def misses() -> QuerySet[LeaseToken]:
    """Return the last lease of each job that waits for a file."""
    return LeaseToken.objects.filter(missed_at__isnull=False, job__state=JobState.QUEUED)


@prepared
def _missed_ids() -> QuerySet[LeaseToken, tuple[UUID]]:
    return misses().order_by().values_list("job")


def open_sent_file(file: StoredFile, *, job: UUID, runner: UUID) -> IO[bytes]:
    """Open a file of a running job's submission, and check its digest. The caller closes it.

    Raises StorageBusy while the storage is away. If only this file is missing, sets the job aside
    and raises NotFound.
    """
    if content := open_checked(file.sha256):
        return content
    wait_if_away()
    _set_aside(job, file, runner=runner)
    raise NotFound("The server cannot read this file. The job has gone back to the queue, and waits for it.")


def open_package(file: StoredFile, *, runner: UUID) -> IO[bytes]:
    """Open a package for a runner. If it is missing, set aside the runner's jobs that need it.

    That cannot wait for their reports, which may reach another server that has the package.
    """
    try:
        return open_for_runner(file)
    except StorageUnavailable:
        held = Job.objects.filter(runner=runner, state=JobState.RUNNING, version__package=file)
        with one_read():
            leases = list(held.values_list("id", "token"))
        for job, token in leases:
            set_aside_if_missing(job, token=token, runner=runner)
        raise


def set_aside_if_missing(job: UUID, *, token: UUID | None, runner: UUID) -> bool:
    """Call this before a lease's failure is counted. Return True if a missing file explains it, and the job now waits."""
    held = Job.objects.filter(id=job, token=token, runner=runner)
    needed = held.values("submission__files__file").union(
        held.values("version__package"),
        held.values("version__image__blobs__file"),
    )
    with one_read():
        files = list(StoredFile.objects.filter(id__in=needed))
    missing = next((file for file in files if not is_whole(file)), None)
    return missing is not None and _set_aside(job, missing, runner=runner)


def _set_aside(job: UUID, file: StoredFile, *, runner: UUID) -> bool:
    log.error("file_missing", job=str(job), file=str(file.id))
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        if row.state is not JobState.RUNNING or row.runner != runner or row.waiting_outcome is not None:
            return False
        LeaseToken.objects.filter(job=job, fence=row.fence).update(missing_file=file.id, missed_by=this_server(), missed_at=Clock())
        locked.end_lease(job, RecordType.REQUEUED, actor="system", cause=Cause.FILE_MISSING)
        locked.write()
    return True


def resume_found() -> None:
    """Release the waiting jobs whose files this server can read again.

    Only the server that missed a file releases its job, as long as that server is working.
    Otherwise a job would circle between servers that disagree.
    """
    own = Q(missed_by=this_server())
    with one_read():
        if not _missed_ids():
            return
        waiting = list(misses().filter(own | ~recent("missed_at", SERVER_GONE)).values_list("job", "missing_file"))
        if not waiting or why_away():
            return
        misses().filter(own).update(missed_at=Clock())
        files = StoredFile.objects.in_bulk([file for _, file in waiting])
    is_back = functools.cache(is_whole)
    jobs = [job for job, file in waiting if file not in files or is_back(files[file])]
    list(in_batches(Job.objects.filter(id__in=jobs), _resume))


def _resume(batch: Batch) -> None:
    misses().filter(job__in=batch).update(missed_at=None)
    threads = [locked.thread for locked in batch.values()]
    # This makes the trigger compute the needs again (judging/sql/queue/keep_needs.sql).
    Thread.objects.filter(id__in=[thread.id for thread in threads]).update(head=F("head"))
    announce_work_of(Lane.objects.filter(id__in={thread.lane for thread in threads}))


def give_up_missing(jobs: Iterable[UUID], *, by: str) -> int:
    """Fail those of these jobs that still wait for a file, and return their number."""

    def give_up(batch: Batch) -> int:
        waiting = misses().filter(job__in=batch)
        lost = set(waiting.values_list("job", flat=True))
        waiting.update(missed_at=None)
        for job in lost:
            batch[job].move(
                job,
                RecordType.REQUEUED,
                actor=by,
                cause=Cause.FILE_LOST,
                reason=LOST_FILE,
            )
        write_batch(batch)
        return len(lost)

    return sum(in_batches(Job.objects.filter(id__in=jobs), give_up))
