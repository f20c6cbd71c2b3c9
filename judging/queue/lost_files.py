"""open_sent_file: the server gives up a job whose submission has lost a file, so that it holds up no other."""

import json
from typing import IO
from uuid import UUID

import structlog

from judging.errors import NotFound
from judging.files.presence import open_whole
from judging.models import StoredFile
from judging.queue.lock import lock_job
from judging.queue.report import Report, give_up
from judging.rules.failures import LOST_FILE
from judging.rules.states import JobState
from judging.transactions import one_read, one_transaction

log = structlog.get_logger()


def open_sent_file(file: StoredFile, *, job: UUID, runner: UUID) -> IO[bytes]:
    """Return the checked content of a file of the held job's submission, which the caller closes.

    Raises NotFound after giving the job up, and what `open_whole` raises.
    """
    with one_read():
        content = open_whole(file)
    if content is not None:
        return content

    log.error("file_lost", job=str(job), file=str(file.id))
    # The reason is public, so only the result's `extra` names the file.
    extra = json.dumps({"lostFile": str(file.id)}, separators=(",", ":"))
    said = Report(infrastructure_failure=True, unjudgeable=True, failure_reason=LOST_FILE, extra=extra)
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        if row.state is JobState.RUNNING and row.runner == runner and row.outcome is None:
            give_up(locked, row, said, reason=LOST_FILE, actor="system")
            locked.write()
    raise NotFound(LOST_FILE)
