"""Let an operator change the priority of an open job."""

from uuid import UUID

from judging.errors import JobStateWrong
from judging.queue.lock import lock_job
from judging.rules.states import OPEN, Priority, RecordType
from judging.text import storable
from judging.transactions import one_transaction


def prioritise(job: UUID, priority: Priority, *, by: str, reason: str) -> None:
    """Give an open job another priority. Its order within its thread does not change.

    Raises NotFound, and JobStateWrong if the job is finished.
    """
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        if row.state not in OPEN:
            raise JobStateWrong(f"This job is {row.state} already.")
        if row.priority != priority:
            locked.move(job, RecordType.PRIORITISED, actor=by, priority=int(priority), reason=storable(reason))
        locked.write()
