"""Decide what a finished contest keeps: its jobs always, because its pages read them, and its evidence until an operator deletes it."""

from datetime import datetime, timedelta

from django.conf import settings

from config.shared.database import database_now
from contests.models import Assignment, EventFeed
from judging import queue, verification

SHORTEST = timedelta(hours=25)
"""Nothing is deleted sooner, so a client that slept through a day still finds what it asked for."""


def restore_pruned() -> int:
    """Bring back the jobs that earlier releases removed from contests, and return their number."""
    return queue.restore(lanes=Assignment.objects.values_list("lane", flat=True))


def delete_evidence(*, keep: timedelta | None = None) -> int:
    """Delete the files that runners left in contests that ended longer ago than `keep`, and return their number.

    A contest without an end keeps them. Those of a later rejudge are kept for as long after that rejudge.
    """
    before = _cutoff(keep)
    lanes = Assignment.objects.filter(round__activity__closes_at__lt=before).values_list("lane", flat=True)
    deleted = queue.delete_evidence(before=before, lanes=lanes)
    # Event feeds have copies of the tests' results. The next reader builds a feed again.
    EventFeed.objects.filter(activity__closes_at__lt=before).delete()
    return deleted


def prune_verifications(*, keep: timedelta | None = None) -> int:
    """Remove the jobs of verifications that ended longer ago than `keep`, and return their number. The findings stay."""
    return queue.prune(before=database_now() - SHORTEST, lanes=verification.settled_lanes(before=_cutoff(keep)))


def _cutoff(keep: timedelta | None) -> datetime:
    return database_now() - max(keep if keep is not None else settings.LIMITS.ticket, SHORTEST)
