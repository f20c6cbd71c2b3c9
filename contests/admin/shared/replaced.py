"""Find the verdicts that a replaced package gave."""

from django.db.models import Exists, OuterRef

from contests.models import Assignment, ContestSubmission
from contests.problems.same_judging import judged_like
from judging.models import Job, ProblemVersion
from judging.rules.states import JobState


def not_rejudged(task: Assignment, version: ProblemVersion) -> int:
    """Return how many submissions of teams were given only to other packages than this version's."""
    jobs = Job.objects.filter(submission=OuterRef("id")).exclude(state__in=(JobState.CANCELLED, JobState.SUPERSEDED))
    same = jobs.filter(judged_like(version))
    sent = ContestSubmission.objects.counting().filter(lane=task.lane_id)
    return sent.filter(Exists(jobs.exclude(version=version)), ~Exists(same)).count()
