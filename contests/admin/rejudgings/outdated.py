"""Find the results on hold that a problem's present tests have not given."""

from collections.abc import Sequence
from uuid import UUID

from contests.problems.earlier_limits import results_with_other_limit
from contests.problems.same_judging import with_other_tests
from judging.models import Job, Lane, Rejudging, RejudgingState, present_versions
from judging.rules.states import JobState
from judging.text import many

ON_HOLD = (RejudgingState.WORKING, RejudgingState.OPEN)


def count_outdated(batch: Rejudging) -> int:
    """Return for how many submissions it holds back a verdict from replaced tests, or under another time limit."""
    if not batch.aside or batch.state not in ON_HOLD:
        return 0
    judged = Job.objects.filter(id__in=batch.items.values("job"), state=JobState.COMPLETED)
    jobs = list(judged.only("submission", "lane", "version"))
    present = present_versions(Lane.objects.filter(id__in={job.lane_id for job in jobs}))
    versions = {job.id: (job.version_id, present[job.lane_id].id) for job in jobs if job.lane_id in present}
    outdated = with_other_tests(versions)
    if with_other_limit := results_with_other_limit(present):
        outdated |= set(judged.filter(with_other_limit).values_list("id", flat=True))
    return len({job.submission_id for job in jobs if job.id in outdated})


def warning_of(batch: Rejudging) -> str:
    """Return why a rejudging is out of date; empty if it is not."""
    count = count_outdated(batch)
    if not count:
        return ""
    return (
        f"This rejudging is out of date: the tests or the time limit changed after it judged {many(count, 'submission')}. "
        "Choose Begin again on its page."
    )


def warning_about(submissions: Sequence[UUID]) -> str:
    """Return a sentence if a rejudging that is out of date has any of these submissions."""
    holding = Rejudging.objects.filter(state__in=ON_HOLD, items__submission__in=submissions).distinct()
    if not any(map(count_outdated, holding)):
        return ""
    return "That rejudging is out of date. Choose Begin again on its page, under Rejudgings."
