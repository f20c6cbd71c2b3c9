"""Find the submissions whose verdicts are outdated: their basis is unlike the present one."""

from collections.abc import Iterable
from uuid import UUID

from django.db.models import Exists, OuterRef, QuerySet

from contests.models import ContestSubmission
from contests.problems.basis import unlike_present
from contests.problems.kept_verdicts import kept_among
from judging.models import ItemState, Job, RejudgingItem, Result, Submission
from judging.rejudging.start import LIVE
from judging.rules.states import OPEN


def outdated_of(submissions: QuerySet[Submission]) -> list[ContestSubmission]:
    """Return those that count with such a verdict. A rejudging that is on hold changes nothing."""
    results = unlike_present(Result.objects.filter(submission__in=submissions))
    # Finding the verdict that counts is costly, so do it only for those that have such a result.
    suspects = ContestSubmission.objects.among(results.values("submission"))
    outdated = suspects.counting().filter(result__in=results).only("contest", "team", "lane")
    # They are rejudged in this order.
    return list(outdated.order_by("created_at", "id"))


def outdated_among(submissions: Iterable[ContestSubmission]) -> set[UUID]:
    """Do the same for rows that a page has read, and return their ids."""
    judged = [sent.id for sent in submissions if sent.verdict]
    return {sent.id for sent in outdated_of(Submission.objects.filter(id__in=judged))}


def unanswered_of(submissions: QuerySet[Submission]) -> list[ContestSubmission]:
    """Return those whose verdict is outdated, unless the jury has said that it stands."""
    outdated = outdated_of(submissions)
    kept = kept_among([sent.id for sent in outdated])
    return [sent for sent in outdated if sent.id not in kept]


def awaiting_rejudge(lanes: Iterable[UUID]) -> list[ContestSubmission]:
    """Return the unanswered ones that have neither an open job nor a live rejudging."""
    open_jobs = Job.objects.filter(submission=OuterRef("id"), state__in=OPEN)
    items = RejudgingItem.objects.filter(submission=OuterRef("id"), rejudging__state__in=LIVE)
    idle = Submission.objects.filter(
        ~Exists(open_jobs),
        ~Exists(items.exclude(state=ItemState.SKIPPED)),
        lane__in=lanes,
    )
    return unanswered_of(idle)
