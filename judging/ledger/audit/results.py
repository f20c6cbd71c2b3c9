"""Read the results of audits. Publishing needs them."""

from collections.abc import Iterable
from dataclasses import dataclass
from uuid import UUID

from django.db import connection
from django.db.models import Q, QuerySet

from config.shared.prepared import prepared
from judging.ledger.covered import TABLES
from judging.models import Audit, AuditResult, AuditScope, LedgerRecord
from judging.rules.states import OF_SUBMISSIONS, RecordType

# An audit's snapshot says nothing after a restore or a failover. The server's name does not always tell: it is empty where the
# role cannot read it, and a dump can return to its first cluster. But a restored row has the `xmin` of the restoring transaction.
_MADE_HERE = """
SELECT EXISTS (
    SELECT FROM judging_audit a
    WHERE a.id = %(audit)s AND a.server = judge_server() AND coalesce(a.xmin = a.xid::text::xid8::xid, a.server <> ''))
"""
# Something that the audit did not see; on another server it saw none. Which transactions it saw is exact: times would
# lie about one that was under way. Nothing below the snapshot's own floor can be unseen, so the index on transactions bounds
# the look. Submissions that arrived after the end and do not count are left out.
_UNSEEN = f"""
SELECT NOT ({_MADE_HERE}) OR EXISTS (
    SELECT 1 FROM judging_ledgerrecord r LEFT JOIN judging_thread t ON t.id = r.thread
    WHERE (%(lanes)s::uuid[] IS NULL OR t.lane_id = ANY (%(lanes)s) OR r.thread = ANY (%(lanes)s)) AND r.type = ANY (%(types)s)
        AND (r.type <> 'changed' OR r.data->>'table' <> ALL (%(aside)s))
        AND r.id > %(restored)s AND r.xid >= pg_snapshot_xmin(%(seen)s::pg_snapshot)
        AND NOT pg_visible_in_snapshot(r.xid, %(seen)s::pg_snapshot)
        AND NOT EXISTS (
            SELECT FROM judging_job j JOIN judging_submission s ON s.id = j.submission_id
            WHERE j.id = r.job AND s.late AND s.excluded_at IS NOT NULL))
"""

_JUDGED = (RecordType.REPORTED, RecordType.VOIDED)
# Whatever may end an attempt can change what counts: without a verdict, a submission shows how its newest attempt ended.
_ENDED = (
    *_JUDGED,
    RecordType.FAILED,
    RecordType.EXPIRED,
    RecordType.RELEASED,
    RecordType.REQUEUED,
    RecordType.CANCELLED,
    RecordType.SUPERSEDED,
    RecordType.DISPLACED,
    RecordType.DELETE_MARKED,
    *OF_SUBMISSIONS,
    RecordType.CHANGED,
)


def last_audit() -> Audit | None:
    """Return the newest audit of any scope that ran to its end; None without one."""
    return Audit.objects.first()


def newest_mark() -> Audit | None:
    """The newest audit after which only later records are news: of everything, or going on from such a one.

    None when there was none on this server, or when the newest one diverged.
    """
    newest = Audit.objects.filter(scope__in=[AuditScope.ALL, AuditScope.RECENT]).first()
    if newest is None or newest.result == AuditResult.DIVERGED or not _made_here(newest):
        return None
    return newest


@dataclass(frozen=True, slots=True)
class Shown:
    """The result of the audits so far: the newest one of any scope, and two reasons to run another.

    `diverged` is the newest that diverged, unless a later one looked at all that it looked at and found it equal. `behind`:
    something was judged that no audit of everything, or of what was news since one, has seen.
    """

    newest: Audit | None
    diverged: Audit | None
    behind: bool


@prepared
def _newest_of_each_sort() -> QuerySet[Audit]:
    return Audit.objects.order_by("scope", "result", "-id").distinct("scope", "result")


def shown() -> Shown:
    """Asked by the dashboard every other second: in two looks, however many audits there were."""
    audits = _newest_of_each_sort()
    audits.sort(key=lambda audit: audit.id, reverse=True)
    wrong = next((audit for audit in audits if audit.result == AuditResult.DIVERGED), None)
    mended = wrong is not None and any(_mends(audit, wrong) for audit in audits)
    whole = next((audit for audit in audits if audit.scope in {AuditScope.ALL, AuditScope.RECENT}), None)
    return Shown(next(iter(audits), None), None if mended else wrong, _is_behind(whole))


def _mends(later: Audit, wrong: Audit) -> bool:
    if later.id < wrong.id or later.result == AuditResult.DIVERGED:
        return False
    same = later.scope == wrong.scope == AuditScope.LANES and set(later.lanes) >= set(wrong.lanes)
    return later.scope == AuditScope.ALL or same


def _is_behind(whole: Audit | None) -> bool:
    if whole is None:
        return LedgerRecord.objects.filter(type=RecordType.REPORTED).exists()
    return _unseen(whole, _JUDGED)


def proof_of(lanes: Iterable[UUID]) -> Audit | None:
    """The audit that proves what these lanes' results are; None when something ended since, or a later audit diverged.

    An audit of recent news alone does not count: it trusts what an earlier one saw.
    """
    wanted = list(lanes)
    covers = Q(scope=AuditScope.ALL) | Q(scope=AuditScope.LANES, lanes__contains=wanted)
    proof = Audit.objects.filter(covers).first()
    if proof is None or proof.result != AuditResult.EQUAL:
        return None
    if Audit.objects.filter(result=AuditResult.DIVERGED, id__gt=proof.id).exists():
        return None
    return None if _unseen(proof, _ENDED, wanted) else proof


def _unseen(audit: Audit, types: Iterable[RecordType], lanes: list[UUID] | None = None) -> bool:
    asked = {"lanes": lanes, "types": [str(kind) for kind in types], "seen": audit.snapshot, "audit": audit.id}
    aside = [table.name for table in TABLES if not table.decides]
    with connection.cursor() as cursor:
        cursor.execute(_UNSEEN, asked | {"aside": aside, "restored": audit.restored_through})
        unseen: bool = cursor.fetchone()[0]
    return unseen


def _made_here(audit: Audit) -> bool:
    with connection.cursor() as cursor:
        cursor.execute(_MADE_HERE, {"audit": audit.id})
        here: bool = cursor.fetchone()[0]
    return here
