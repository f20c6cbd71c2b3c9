"""prioritise: an operator moves an open job to another class."""

from uuid import UUID

from judging.errors import JobStateWrong
from judging.queue.lock import lock_job
from judging.rules.states import OPEN, Priority, RecordType
from judging.text import storable
from judging.transactions import one_transaction


def prioritise(job: UUID, priority: Priority, *, by: str, reason: str) -> None:
    """Put an open job into another class; it keeps its place within its thread, which its age decides.

    Raises NotFound, and JobStateWrong when the job is finished.
    """
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        if row.state not in OPEN:
            raise JobStateWrong(f"This job is {row.state} already.")
        if row.priority != priority:
            locked.move(job, RecordType.PRIORITISED, actor=by, priority=int(priority), reason=storable(reason))
        locked.write()
