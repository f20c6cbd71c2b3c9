"""Replace a waiting job by a new attempt at the present version of its problem.

A job normally keeps its version. It is carried over if that version lacks tests or a time limit, if
its lane is held, or if the jury rejudges. The new attempt keeps the old one's priority, its place
in the queue and its part in a rejudging.
"""

from collections.abc import Mapping, Sequence
from functools import partial
from itertools import chain
from uuid import UUID

from django.db.models import Exists, OuterRef, Q, QuerySet

from config.shared.updates import update_each
from judging.models import (
    ItemState,
    Job,
    Lane,
    RejudgingItem,
    RejudgingState,
    Submission,
    facts_of,
    present_versions,
)
from judging.models.carried import HAS_LIMIT, HAS_TESTS, IS_REJUDGED
from judging.models.facts import versions_without_tests
from judging.models.present import HAS_TIME_LIMIT, lanes_without_tests, present_version_id
from judging.queue.background.batches import batches_safely
from judging.queue.in_batches import Batch, in_batches, open_jobs, write_batch
from judging.queue.submit import add_job, next_attempts
from judging.rules.limits import head_of, superseded_by_new
from judging.rules.states import JobState, Priority, RecordType
from judging.transactions import one_read
from runners.keys import new_id

CHUNK = 500
QUEUED = "it waits to be judged anyway"


def carry_over(most: int = CHUNK) -> int:
    """Carry over at most `most` jobs for each cause, in the queue's order. Return their number."""
    with one_read():
        with_tests = _have_tests_now(most)
        with_limit = _have_limit_now(most)
        rejudged = _are_rejudged(most)
    replaced = 0
    for reason, jobs in ((HAS_TESTS, with_tests), (HAS_LIMIT, with_limit), (IS_REJUDGED, rejudged)):
        replaced += batches_safely(jobs, partial(_replace, reason=reason), of="carry_over")
    return replaced


def _have_tests_now(most: int) -> list[UUID]:
    """Return the jobs that wait for tests, although a later version has them."""
    versions = list(versions_without_tests().values_list("id", flat=True))
    stranded = Job.objects.filter(state=JobState.QUEUED, admitted=False, version__in=versions)
    if not stranded.exists():
        return []
    ready = stranded.exclude(lane__in=lanes_without_tests()).order_by("place", "id")
    return list(ready.values_list("id", flat=True)[:most])


def _have_limit_now(most: int) -> list[UUID]:
    """Return the jobs that wait for a time limit (judging/sql/matching/fits.sql), although a later version has brought one."""
    # A lane is marked as idle while all of its waiting jobs are behind running ones.
    in_use = Q(active=True) | Q(id__in=Job.objects.filter(state=JobState.RUNNING).values("lane"))
    without_limit = Lane.objects.filter(in_use, problem__versions__facts__needs_time_limit=True).exclude(HAS_TIME_LIMIT)
    ready = []
    for lane, version in present_versions(without_limit.distinct()).items():
        facts = facts_of(version)
        if facts is None or not facts.needs_time_limit:
            ready.append(lane)
    if not ready:
        return []
    stranded = Job.objects.filter(state=JobState.QUEUED, admitted=False, lane__in=ready, version__facts__needs_time_limit=True)
    return list(stranded.order_by("place", "id").values_list("id", flat=True)[:most])


def _are_rejudged(most: int) -> list[UUID]:
    """Return the jobs that wait at a replaced version while their lane has a rejudging on hold."""
    live = (RejudgingState.WORKING, RejudgingState.OPEN)
    items = RejudgingItem.objects.filter(rejudging__state__in=live, rejudging__aside=True)
    lanes = set(items.order_by().values_list("submission__lane", flat=True).distinct())
    if not lanes:
        return []
    ready = at_replaced_version().filter(lane__in=lanes - lanes_without_tests())
    return list(ready.values_list("id", flat=True)[:most])


def carry_over_lane(lane: UUID, *, reason: str) -> None:
    """Give the present version to the jobs that wait in one lane."""
    with one_read():
        jobs = list(at_replaced_version().filter(lane=lane).values_list("id", flat=True))
    batches_safely(jobs, partial(_replace, reason=reason), of="carry_over")


def at_replaced_version() -> QuerySet[Job]:
    """Return the waiting jobs that lack their lane's present version, in the order of the queue."""
    present = Lane.objects.annotate(present=present_version_id())
    is_present = Exists(present.filter(id=OuterRef("lane"), present=OuterRef("version")))
    waiting = Job.objects.filter(~is_present, state=JobState.QUEUED, admitted=False)
    return waiting.order_by("place", "id")


def _replace(jobs: Sequence[UUID], *, reason: str) -> int:
    chosen = Job.objects.filter(id__in=jobs).order_by("place", "id")
    return sum(in_batches(chosen, partial(_replace_batch, reason=reason)))


def _replace_batch(jobs: Batch, *, reason: str) -> int:
    submissions = {}
    for locked, row in open_jobs(jobs):
        waiting = superseded_by_new(locked.jobs.values(), submission=row.submission)
        # The new attempt replaces all waiting attempts at the submission. So do nothing if an
        # earlier one comes first, because that one is judged or carried over itself. Later attempts
        # must be replaced now, or they would wait behind this job for ever.
        up_to_it = [attempt for attempt in waiting if attempt.place <= row.place]
        if head_of(up_to_it).job == row.id:
            submissions[row.submission] = locked
    replace_waiting(submissions, reason=reason)
    write_batch(jobs)
    return len(submissions)


def replace_waiting(batch: Batch, *, reason: str) -> None:
    """Replace each submission's waiting attempts by a single new one, at the first one's place."""
    if not batch:
        return
    rows = Submission.objects.in_bulk(batch)
    submissions = [rows[submission] for submission in batch]
    waiting = [superseded_by_new(batch[one].jobs.values(), submission=one) for one in batch]
    openings = next_attempts(submissions, places=[first.place for first, *_ in waiting])
    replaced = {}
    for submission, attempts, opening in zip(submissions, waiting, openings, strict=True):
        locked, heir = batch[submission.id], new_id()
        replaced[heir] = [attempt.id for attempt in attempts]
        # An earlier new attempt in this thread may have raised its priority.
        first = locked.jobs[attempts[0].id]
        for attempt in attempts:
            locked.move(attempt.id, RecordType.SUPERSEDED, actor="system", by=str(heir))
        add_job(
            locked,
            submission,
            opening,
            job=heir,
            attempt=submission.attempts + 1,
            urgent=first.urgent,
            actor="system",
            reason=reason,
            priority=Priority(first.priority),
        )
    _pass_items_on(replaced)


def _pass_items_on(replaced: Mapping[UUID, list[UUID]]) -> None:
    """Give each new job the part in a rejudging that the jobs which it replaces had."""
    found = RejudgingItem.objects.filter(job__in=chain(*replaced.values()))
    items = {item.job: item for item in found}
    for heir, jobs in replaced.items():
        own = [items[job] for job in jobs if job in items]
        # A submission's first verdict must not depend on whether a rejudging is applied or
        # discarded. So the new attempt belongs to a rejudging, or is on hold, only if all replaced
        # ones were.
        free = [item for item in own if not item.aside]
        all_belong = len(own) == len(jobs)
        candidates = free or own
        continued = candidates[-1] if all_belong else None
        for item in own:
            if item is continued:
                item.job = heir
            else:
                item.state, item.note, item.job = ItemState.SKIPPED, QUEUED, None
    update_each(list(items.values()), ["state", "note", "job"])
