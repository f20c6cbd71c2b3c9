"""The pools in which a contest is about to bring work, so that their fleets have a member ready."""

from datetime import timedelta

from django.db.models import F, Q
from django.db.models.functions import Coalesce

from config.shared.database import Clock
from contests.models import Activity, Round
from runners.models import pools_of

BEFORE_THE_START = timedelta(minutes=15)
SHORT = timedelta(hours=24)
"""What ends within this time keeps a member until its end. A class of months must not."""
AFTER_THE_START = timedelta(hours=1)


def awaited_pools() -> set[str]:
    """Return the pools of the contests and parts that start soon, have just started, or are short and running."""
    is_near = Q(start__lte=Clock() + BEFORE_THE_START) & (Q(end=None) | Q(end__gt=Clock()))
    is_busy = Q(start__gt=Clock() - AFTER_THE_START) | Q(end__lte=F("start") + SHORT)
    parts = Round.objects.annotate(
        start=Coalesce("opens_at", "activity__opens_at"),
        end=Coalesce("closes_at", "activity__closes_at"),
    )
    without_parts = Activity.objects.filter(rounds=None).annotate(start=F("opens_at"), end=F("closes_at"))
    tags = [own or of_contest for own, of_contest in parts.filter(is_near, is_busy).values_list("pools", "activity__pools")]
    tags += without_parts.filter(is_near, is_busy).values_list("pools", flat=True)
    return {pool for each in tags for pool in pools_of(each)}
