"""Stop counting a result. The submission is judged again only if the jury asks for that."""

from uuid import UUID

from judging.errors import JobStateWrong
from judging.notify import Judged, announce
from judging.queue.lock import lock_job
from judging.rules.states import JobState, RecordType
from judging.text import storable
from judging.transactions import one_transaction


def void(job: UUID, *, by: str, reason: str) -> None:
    """Stop counting a completed job's result. The job stays completed.

    Raises NotFound, and JobStateWrong if the job has no result that counts.
    """
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        if row.state is not JobState.COMPLETED or row.voided_at is not None:
            raise JobStateWrong("This job has no result that counts.")
        locked.move(job, RecordType.VOIDED, actor=by, reason=storable(reason))
        locked.write()
        announce(Judged(row.submission))
