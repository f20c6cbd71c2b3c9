"""carry_over: a job that waits for generated tests or for a time limit is replaced by an attempt at the version that has them.

The new attempt keeps the class and the place of the old one, and its part in a rejudging.
"""

from functools import partial
from uuid import UUID

from django.db.models import Q

from judging.models import Job, Lane, RejudgingItem, Submission, facts_of, present_versions
from judging.models.carried import HAS_LIMIT, HAS_TESTS
from judging.models.facts import versions_without_tests
from judging.models.present import lanes_without_tests
from judging.queue.batches import each_safely
from judging.queue.lock import lock_job
from judging.queue.submit import open_job
from judging.rules.limits import superseded_by_new
from judging.rules.states import JobState, Priority
from judging.transactions import one_read, one_transaction
from runners.keys import new_id

CHUNK = 500


def carry_over(most: int = CHUNK) -> int:
    """Replace at most so many jobs for each cause, in the order of the queue, and return their number."""
    with one_read():
        with_tests = _have_tests_now(most)
        with_limit = _have_limit_now(most)
    replaced = each_safely(with_tests, partial(_replace, reason=HAS_TESTS), of="carry_over")
    return replaced + each_safely(with_limit, partial(_replace, reason=HAS_LIMIT), of="carry_over")


def _have_tests_now(most: int) -> list[UUID]:
    versions = list(versions_without_tests().values_list("id", flat=True))
    stranded = Job.objects.filter(state=JobState.QUEUED, admitted=False, version__in=versions)
    if not stranded.exists():
        return []
    ready = stranded.exclude(lane__in=lanes_without_tests()).order_by("place", "id")
    return list(ready.values_list("id", flat=True)[:most])


def _have_limit_now(most: int) -> list[UUID]:
    """Return the jobs that wait for a time limit (judging/sql/fits.sql), although a later version has brought one."""
    # A lane rests while all its waiting jobs are behind running ones.
    in_use = Q(active=True) | Q(id__in=Job.objects.filter(state=JobState.RUNNING).values("lane"))
    without_limit = Lane.objects.filter(in_use, problem__versions__facts__needs_time_limit=True).exclude(config__contains='"timeMs"')
    ready = []
    for lane, version in present_versions(without_limit.distinct()).items():
        facts = facts_of(version)
        if facts is None or not facts.needs_time_limit:
            ready.append(lane)
    if not ready:
        return []
    stranded = Job.objects.filter(state=JobState.QUEUED, admitted=False, lane__in=ready, version__facts__needs_time_limit=True)
    return list(stranded.order_by("place", "id").values_list("id", flat=True)[:most])


def _replace(job: UUID, *, reason: str) -> bool:
    with one_transaction():
        locked = lock_job(job)
        row = locked.jobs[job]
        # Another sweep or an operator may have ended it before the lock.
        # The heir replaces every attempt at the submission that waits. An earlier one goes first, or is carried over itself.
        if superseded_by_new(locked.jobs.values(), submission=row.submission)[:1] != [row]:
            return False
        submission = Submission.objects.get(id=row.submission)
        heir = new_id()
        open_job(
            locked,
            submission,
            job=heir,
            attempt=submission.attempts + 1,
            urgent=row.urgent,
            actor="system",
            reason=reason,
            priority=Priority(row.priority),
            place=row.place,
        )
        # Otherwise a result that is to be on hold would count at once.
        RejudgingItem.objects.filter(job=job).update(job=heir)
        locked.write()
    return True
