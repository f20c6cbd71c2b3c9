"""Find the rejudgings that a contest waits for."""

from django.db.models import Q, QuerySet

from contests.models import Activity
from judging.models import Rejudging, RejudgingItem, RejudgingState


def held_rejudgings(activity: Activity) -> QuerySet[Rejudging]:
    """Return the rejudgings whose results are on hold, the first first. What they are about to change is not in the results."""
    here = RejudgingItem.objects.filter(submission__lane__assignment__round__activity=activity).values("rejudging")
    held = Q(state=RejudgingState.OPEN) | Q(state=RejudgingState.WORKING, aside=True)
    return Rejudging.objects.filter(held, id__in=here).order_by("created_at")
