"""A job that ran out of memory below its limit waits for a runner with more room."""

from django.db import connection

from judging.models import LeaseToken
from judging.rules.job import JobRow
from runners.models import Runner

LARGEST_MARGIN_MIB = 128
_LEAST_ROOM = "SELECT judge_least_room(%s, judge_needs(%s))"


def ask_for_larger_runner(row: JobRow, *, room_mib: int) -> bool:
    """Note on the held lease how much room the job needs. Return True if a runner has that much.

    The job's thread must be locked. judging/sql/needs.sql reads the note.
    """
    leases = LeaseToken.objects.filter(job=row.id)
    if leases.exclude(needs_mib=None).exists():
        # A crowded runner reports less than it declares. It gets one more try, and not all of them.
        declared = Runner.objects.filter(id=str(row.runner)).values_list("room_mib", flat=True).first()
        room_mib = max(room_mib, declared or 0)
    # Equal machines differ a little, and must not each take one of the job's leases.
    margin = min(room_mib // 10 + 1, LARGEST_MARGIN_MIB)
    leases.filter(fence=row.fence).update(needs_mib=room_mib + margin)
    with connection.cursor() as cursor:
        cursor.execute(_LEAST_ROOM, [row.lane, row.id])
        return bool(cursor.fetchone()[0])
