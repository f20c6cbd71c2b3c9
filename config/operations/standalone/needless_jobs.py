"""Tell whether a periodic job would find nothing to do. Starting Python for one costs more than an idle minute of the servers."""

from datetime import timedelta

from django.db import connection

from config.db_backend.call import limited
from config.shared.database import recent
from config.shared.registry import PERIODIC, Every
from judging.errors import StorageBusy, StorageUnavailable
from judging.ledger.audit import Scope, newest_mark
from judging.ledger.audit.unique_ids import guards
from judging.models import AuditScope, Installation
from judging.periodic.step_runs import failing_steps
from judging.transactions import one_read

LATELY = timedelta(seconds=30)
"""Shorter than SERVER_LATE, so that no `reap` is skipped which would find that no server answers."""
ANSWER_SECONDS = 3


def is_needless(job: str) -> bool:
    test = {"reap": _servers_are_on_time, "audit --since-mark": _ledger_is_as_audited}.get(job)
    try:
        with limited(ANSWER_SECONDS), one_read():
            return test is not None and test()
    except StorageBusy, StorageUnavailable:
        return False  # the job then reports that, and `reap` tells the receivers


def _servers_are_on_time() -> bool:
    if failing_steps(step for step in PERIODIC if step.every is not Every.DAY):
        return False
    on_time = [recent(column, LATELY) for column in ("last_server_at", "last_sweep_at", "last_watch_at")]
    return Installation.objects.filter(*on_time).exists()


def _ledger_is_as_audited() -> bool:
    """Return True if there is no new record, and the ledger's triggers are in place. Such an audit looks at nothing else."""
    mark = newest_mark()
    if mark is None:
        return False
    is_new, parameters = Scope(AuditScope.RECENT, since=mark).condition()
    with connection.cursor() as cursor:
        cursor.execute(f"SELECT 1 FROM judging_ledgerrecord WHERE thread {is_new} LIMIT 1", parameters)
        return cursor.fetchone() is None and not list(guards())
