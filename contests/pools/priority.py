"""Give a contest another priority, with its open jobs and runs."""

from contests.models import Activity
from contests.models.problems import LANES_OF_A_PART
from judging import queue
from judging.errors import MalformedRequest
from judging.models import Job, Lane
from judging.rules.states import OPEN, JobState, Priority
from judging.transactions import one_transaction


def prioritise_contest(contest: Activity, priority: Priority, *, by: str, reason: str) -> None:
    """Rejudges, and jobs with a priority of their own, keep it. Raises MalformedRequest for a copy for practice."""
    if contest.original:
        raise MalformedRequest("A copy for practice keeps its priority.")
    lanes, of_runs = (Lane.objects.filter(**{f"{path}__activity": contest}) for path in LANES_OF_A_PART)
    jobs = Job.objects.filter(lane__in=lanes | of_runs, state__in=OPEN, priority=contest.priority)
    jobs = jobs.filter(urgent=False).exclude(submission__late=True, submission__excluded_at__isnull=False)
    jobs = jobs.exclude(submission__jobs__state=JobState.COMPLETED)

    def move_jobs() -> None:
        queue.prioritise_all(jobs.values_list("id", flat=True), priority, by=by, reason=reason)

    # First, so that a repeat finishes what a crash has cut off. Then again, for the jobs that came meanwhile.
    move_jobs()
    with one_transaction():
        Activity.objects.filter(id=contest.id).update(priority=priority)
        # The problems' own lanes are locked first, as when a run starts.
        lanes.update(priority=priority)
        of_runs.update(priority=priority)
    move_jobs()
