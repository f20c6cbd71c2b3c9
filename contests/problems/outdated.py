"""Find the outdated verdicts without reading all verdicts, which a polled page cannot afford."""

from collections.abc import Mapping
from uuid import UUID

from django.db.models import Exists, Max, OuterRef, Q, QuerySet

from contests.models import ContestSubmission
from contests.problems.earlier_code import results_of_other_code
from contests.problems.earlier_limits import CHANGES, needs_time_limit
from contests.problems.kept_verdicts import kept_among
from contests.problems.same_judging import outdated_in, with_other_tests
from judging.models import ItemState, Job, ProblemVersion, RejudgingItem, Submission
from judging.rejudging.start import LIVE
from judging.rules.states import OPEN

Present = Mapping[UUID, ProblemVersion]
"""The version that judges each lane now."""


def awaiting_rejudge(present: Present) -> list[ContestSubmission]:
    """Return the unanswered ones that have neither an open job nor a live rejudging."""
    open_jobs = Job.objects.filter(submission=OuterRef("id"), state__in=OPEN)
    items = RejudgingItem.objects.filter(submission=OuterRef("id"), rejudging__state__in=LIVE)
    idle = Submission.objects.filter(
        ~Exists(open_jobs),
        ~Exists(items.exclude(state=ItemState.SKIPPED)),
    )
    return unanswered_of(idle, present)


def unanswered_of(submissions: QuerySet[Submission], present: Present) -> list[ContestSubmission]:
    """Return those whose verdict is outdated, unless the jury has said that it stands."""
    outdated = outdated_of(submissions, present)
    kept = kept_among([sent.id for sent in outdated], present)
    return [sent for sent in outdated if sent.id not in kept]


def outdated_of(submissions: QuerySet[Submission], present: Present) -> list[ContestSubmission]:
    """Return those whose verdict is outdated. Only those that saw a change are asked for it."""
    saw_change = _saw_other_tests(present) | _saw_other_configuration(present)
    if of_other_code := results_of_other_code(present):
        saw_change |= Q(id__in=Job.objects.filter(of_other_code).values("submission"))
    if not saw_change:
        return []
    suspects = submissions.filter(saw_change).values("id")
    return outdated_in(ContestSubmission.objects.among(suspects), present)


def _saw_other_tests(present: Present) -> Q:
    lanes = list(present)
    of_jobs = Job.objects.filter(lane__in=lanes).order_by().values_list("lane", "version")
    # An earlier release may have pruned a submission's job.
    as_sent = Submission.objects.filter(lane__in=lanes).order_by().values_list("lane", "version")
    used = of_jobs.distinct().union(as_sent.distinct()).order_by()
    pairs = {(lane, version): (version, present[lane].id) for lane, version in used}

    found = Q()
    for lane, version in with_other_tests(pairs):
        judged = Job.objects.filter(lane=lane, version=version).values("submission")
        found |= Q(lane=lane) & (Q(version=version) | Q(id__in=judged))
    return found


def _saw_other_configuration(present: Present) -> Q:
    changes = CHANGES.filter(thread__in=list(present))
    # Nothing was judged before the first time limit.
    unlimited = [lane for lane, version in present.items() if needs_time_limit(version)]
    changes = changes.exclude(thread__in=unlimited, data__was=None)
    found = Q()
    for lane, changed_at in changes.values_list("thread").annotate(Max("at")):
        found |= Q(lane=lane, created_at__lte=changed_at)
    return found
