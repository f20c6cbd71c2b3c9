"""Find the rejudgings that a contest waits for, and discard one."""

from django.db.models import Q, QuerySet

from contests.models import Activity
from contests.problems.kept_verdicts import keep_verdicts
from judging import rejudging
from judging.models import ItemState, Rejudging, RejudgingItem, RejudgingState, Submission
from judging.rejudging.start import CANCELLED
from judging.transactions import joint_transaction


def held_rejudgings(activity: Activity) -> QuerySet[Rejudging]:
    """Return the rejudgings whose results are on hold, the first first. What they are about to change is not in the results."""
    here = RejudgingItem.objects.filter(submission__lane__assignment__round__activity=activity).values("rejudging")
    held = Q(state=RejudgingState.OPEN) | Q(state=RejudgingState.WORKING, aside=True)
    return Rejudging.objects.filter(held, id__in=here).order_by("created_at")


def discard(batch: Rejudging, *, by: str) -> None:
    """End a rejudging, as the jury's answer that the old verdicts stand. Raises as `rejudging.cancel` does."""
    with joint_transaction():
        rejudging.cancel(batch.id, by=by)
        # It answers nothing for a submission that it left to another rejudging.
        own = batch.items.filter(Q(state=ItemState.OPENED) | Q(note=CANCELLED))
        keep_verdicts(Submission.objects.filter(id__in=own.values("submission")))
