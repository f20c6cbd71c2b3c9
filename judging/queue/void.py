"""void: a result no longer counts. The submission is judged again only if the jury asks for it."""

from uuid import UUID

from judging.errors import JobStateWrong
from judging.notify import Judged, announce
from judging.queue.lock import lock_job
from judging.rules.states import JobState, RecordType
from judging.text import storable
from judging.transactions import one_transaction


def void(job: UUID, *, by: str, reason: str) -> None:
    """Take a completed job's result out of the count; the job stays finished and admitted.

    Raises NotFound, and JobStateWrong without a result that counts.
    """
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        if row.state is not JobState.COMPLETED or row.voided_at is not None:
            raise JobStateWrong("This job has no result that counts.")
        locked.move(job, RecordType.VOIDED, actor=by, reason=storable(reason))
        locked.write()
        announce(Judged(row.submission))
