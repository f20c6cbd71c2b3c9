"""Remove a contest's queue rows some time after its end."""

from datetime import timedelta

from django.conf import settings

from contests.models import Activity
from judging import queue, verification
from judging.models import Lane
from runners.database import database_now

SHORTEST = timedelta(hours=25)
"""A ticket lives at least this long, so that a client that slept through a day still finds its receipt."""


def prune_activities(*, keep: timedelta | None = None) -> int:
    """Remove the finished jobs of activities that ended longer ago than the ticket lifetime; how many.

    An activity without an end never ends: its jobs stay. `keep` shortens or lengthens the lifetime
    (LIMITS.ticket), never under 25 hours. What was judged to verify a problem version belongs to no activity: it goes
    when its verification has been over for as long.
    """
    now = database_now()
    before = now - max(keep if keep is not None else settings.LIMITS.ticket, SHORTEST)
    removed = queue.prune(before=now - SHORTEST, lanes=verification.settled_lanes(before=before))
    for activity in Activity.objects.filter(closes_at__lt=before).order_by("closes_at"):
        lanes = Lane.objects.filter(assignment__round__activity=activity).values_list("id", flat=True)
        removed += queue.prune(before=now - SHORTEST, lanes=list(lanes))
    return removed
