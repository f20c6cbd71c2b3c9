"""Ask the ledger which submissions and contests may have changed since the last look.

Unlike `judging.ledger.feed`, this does not wait for an older transaction that is still open, such as an import.
A position is stored in the database that it describes, so after a restore both are from the same moment.
"""

from collections import defaultdict
from datetime import datetime
from typing import Any, NamedTuple
from uuid import UUID

from django.db import connection
from django.db.models import Q, QuerySet

from contests.models import Activity, Assignment, Webhook
from contests.scoreboard.changes import Changes, changes_among
from judging.ledger.restarts import SERVER_RUN
from judging.models import Submission
from judging.rules.states import RecordType

WITHOUT_EFFECT = (
    *(RecordType.SUBMITTED, RecordType.LEASED, RecordType.RENEWED, RecordType.STARTED, RecordType.HEARD, RecordType.ADMITTED),
    *(RecordType.REFUSED, RecordType.PRIORITISED, RecordType.RECLAIMED, RecordType.RESTORED, RecordType.BASELINE),
    *(RecordType.UPGRADED, RecordType.ERASED, RecordType.AMENDED),
)
OF_A_SUBMISSION = (RecordType.EXCLUDED, RecordType.INCLUDED, RecordType.WITHDRAWN)
LAST_TRANSACTION = 2**64 - 1
MOST_RECORDS = 20_000
"""For one look, so that catching up after a long stop never runs into a statement's time limit."""

_POSITION = f"SELECT pg_current_snapshot()::text, (SELECT coalesce(max(id), 0) FROM judging_ledgerrecord), {SERVER_RUN}"

# Transactions commit in any order, so a record is new if its id is higher, or if the last snapshot could not see its transaction.
# A dump keeps the records' transaction numbers, and later records get higher ids, so this holds across a restore too.
_IS_NEW = """(r.id > %(last_id)s AND r.id <= %(newest_id)s
    OR r.id <= %(last_id)s AND (r.xid >= %(since)s::xid8 AND r.xid < %(until)s::xid8
        OR r.xid = ANY (%(running)s::xid8[])))"""

_THREADS = f"""
SELECT DISTINCT r.thread FROM judging_ledgerrecord r
WHERE {_IS_NEW} AND (r.type = 'changed' OR %(with_jobs)s)
"""

# A job or a verdict by hand names its submission in its first record. The second column is the job if the record only matters
# while that job is the one that counts. A hold that begins or ends after its job has finished is an undone or applied rejudging.
_TOUCHED = f"""
WITH new AS MATERIALIZED (
    SELECT r.job, r.type, r.at, r.data->>'table' AS name FROM judging_ledgerrecord r
    WHERE {_IS_NEW}
        AND r.at >= %(not_before)s AND r.type <> ALL (%(without_effect)s))
SELECT job, NULL::uuid FROM new WHERE type = ANY (%(of_a_submission)s)
UNION
SELECT (SELECT coalesce(f.data->'now'->>'submission_id', f.data->>'submission')::uuid
        FROM judging_ledgerrecord f WHERE f.job = new.job ORDER BY f.id + 0 LIMIT 1),
    CASE WHEN type = 'voided' OR name = 'manual_verdict' THEN NULL
        WHEN name = 'hold' AND EXISTS (SELECT FROM judging_result x JOIN judging_job j ON j.id = x.job_id
            WHERE x.job_id = new.job AND j.finished_at <= new.at) THEN NULL
        ELSE job END
FROM new WHERE type <> ALL (%(of_a_submission)s) AND (type <> 'changed' OR name IN ('hold', 'manual_verdict'))
"""


class Position(NamedTuple):
    """The records up to `last_id` that this snapshot could see."""

    snapshot: str
    last_id: int
    server: str


def current_position() -> Position:
    with connection.cursor() as cursor:
        cursor.execute(_POSITION)
        return Position(*cursor.fetchone())


def position_after(was: Position) -> Position:
    """Return how far the next look goes."""
    now = current_position()
    return now._replace(last_id=min(now.last_id, was.last_id + MOST_RECORDS))


def touched_between(was: Position, now: Position, *, not_before: datetime) -> dict[UUID, set[UUID | None]]:
    """Return the submissions with new records, and for each the jobs that those were about. None stands for a decision of the jury."""
    values: dict[str, Any] = _bounds(was, now) | {
        "not_before": not_before,
        "without_effect": [kind.value for kind in WITHOUT_EFFECT],
        "of_a_submission": [kind.value for kind in OF_A_SUBMISSION],
    }
    touched: dict[UUID, set[UUID | None]] = defaultdict(set)
    with connection.cursor() as cursor:
        cursor.execute(_TOUCHED, values)
        for submission, job in cursor.fetchall():
            if submission is not None:
                touched[submission].add(job)
    return touched


def contests_of(webhook: Webhook) -> QuerySet[Activity]:
    contests = Activity.objects.all()
    return contests.filter(id=webhook.activity_id) if webhook.activity_id else contests


def changes_between(was: Position, now: Position, webhook: Webhook) -> dict[Activity, Changes]:
    """Return what has changed in the webhook's contests, by the rule that scoreboards follow."""
    bounds = _bounds(was, now)
    with connection.cursor() as cursor:
        cursor.execute(_THREADS, bounds | {"with_jobs": webhook.tells_scores})
        threads = [thread for (thread,) in cursor.fetchall()]
    if not threads:
        return {}

    # A thread is that of a contest, a lane, a problem or a submission.
    sent_to = set(Submission.objects.filter(thread__in=threads).values_list("lane", flat=True))
    problems = Assignment.objects.filter(Q(lane__in=[*threads, *sent_to]) | Q(problem__in=threads))
    touched = {*threads, *problems.values_list("round__activity", flat=True)}
    found = {}
    for contest in contests_of(webhook).filter(id__in=touched):
        lanes = Assignment.objects.filter(round__activity=contest).values_list("lane", flat=True)
        found[contest] = changes_among(_IS_NEW, bounds, contest.id, [str(lane) for lane in lanes])
    return found


def _bounds(was: Position, now: Position) -> dict[str, Any]:
    _, since, running = was.snapshot.split(":")
    _, until, _ = now.snapshot.split(":")
    return {
        "last_id": was.last_id,
        "newest_id": now.last_id,
        "since": since,
        # Another server's numbers cannot be compared with the old ones.
        "until": until if now.server == was.server else str(LAST_TRANSACTION),
        "running": f"{{{running}}}",
    }
