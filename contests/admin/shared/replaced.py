"""Count the outdated verdicts without an open job or a live rejudging, for a polled page."""

from collections import Counter
from collections.abc import Mapping
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, Subquery

from contests.models import ContestSubmission
from contests.problems.earlier_limits import CHANGES
from contests.problems.same_judging import outdated_in
from judging.models import ItemState, Job, ProblemVersion, RejudgingItem, Submission, facts_of
from judging.rejudging.start import LIVE
from judging.rules.states import OPEN


def awaiting_rejudge(present: Mapping[UUID, ProblemVersion]) -> Counter[UUID]:
    """Count them by lane, given each lane's version. One query if no problem has changed."""
    if not present:
        return Counter()
    jobs = Job.objects.filter(submission=OuterRef("id"))
    # Finding a verdict is costly, so only submissions that have seen a change are asked for it.
    saw_change = Q(Exists(jobs.exclude(version=OuterRef("version"))))
    for lane, version in present.items():
        changes = CHANGES.filter(thread=lane)
        facts = facts_of(version)
        if not (facts and facts.limits.time_ms):
            # Without a time limit, nothing was judged.
            changes = changes.exclude(data__was=None)
        configured_at = Subquery(changes.order_by("-n").values("at")[:1])
        saw_change |= Q(lane=lane) & (~Q(version=version) | Q(created_at__lte=configured_at))
    items = RejudgingItem.objects.filter(submission=OuterRef("id"), rejudging__state__in=LIVE)
    idle = Submission.objects.filter(
        saw_change,
        ~Exists(jobs.filter(state__in=OPEN)),
        ~Exists(items.exclude(state=ItemState.SKIPPED)),
        lane__in=list(present),
    )
    outdated = outdated_in(ContestSubmission.objects.among(idle.values("id")), present)
    return Counter(sent.lane_id for sent in outdated)
