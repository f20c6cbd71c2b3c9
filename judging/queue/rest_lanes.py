"""rest_lanes: mark the lanes without work, so that claims pass them by."""

from judging.models import Lane, Thread
from judging.transactions import one_read, one_transaction

_BATCH = 500


def rest_lanes() -> int:
    """Clear `active` on lanes with nothing claimable; how many.

    The lane is locked first and looked at again in a new statement: work that becomes claimable holds the
    lane FOR KEY SHARE until it commits, so it is either seen here, or sets `active` again after us.
    """
    with one_read():
        idle = list(Lane.objects.filter(active=True).exclude(threads__claimable=True).values_list("id", flat=True)[:_BATCH])
    rested = 0
    for lane in idle:
        with one_transaction():
            free = Lane.objects.select_for_update(skip_locked=True).filter(id=lane, active=True).first()
            if free and not Thread.objects.filter(lane=lane, claimable=True).exists():
                rested += Lane.objects.filter(id=lane, active=True).update(active=False)
    return rested
