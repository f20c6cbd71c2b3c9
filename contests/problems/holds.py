"""Decide when a new problem begins to judge teams.

Every problem enters a contest with a hold. The hold is looked at only while a team's submission
waits, and it ends for good. So nothing that happens later can stop a problem that is being judged.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import datetime
from functools import partial
from uuid import UUID

from django.db.models import Exists, OuterRef, QuerySet
from django.urls import reverse_lazy

from config.shared.atomic import after_commit
from config.shared.prepared import prepared
from contests.matters import Trouble
from contests.models import Activity, Assignment
from contests.problems import trials
from contests.problems.default_python import give_default_python, waiting_with_other_python
from contests.problems.doubts import Review, review_of, reviews_of
from contests.problems.review import mark_checked, may_be_correct
from judging import queue
from judging.alerts import FixPage
from judging.capacity import HOLDS, obstacles_of
from judging.errors import JobStateWrong
from judging.models import Hold, Job
from judging.models.facts import lacks_tests
from judging.queue.background.batches import each_safely
from judging.queue.background.carry_over import at_replaced_version
from judging.rules.states import OPEN, JobState, Priority
from judging.transactions import one_read
from judging.verification import NothingPromised, PackageUnfit, VerificationBusy
from judging.verification.expected import tries_both_pythons
from judging.verification.start import LIVE
from runners.agent.rules.findings import Finding

WAITED_FOR = "teams' submissions wait for this trial"
MOST_NAMED = 3
MOST_IN_A_REQUEST = 5
"""If more waiting jobs need another version or Python, a team's request leaves the end of the hold to the sweep."""


def review_holds() -> None:
    """Look at each hold that a team waits for. Begin the trials that are missing."""
    with one_read():
        held = list(_with_waiting_teams().values_list("lane", flat=True))
    each_safely(held, partial(_review, may_wait=True), of="holds")


def review_hold(lane: UUID, *, is_for_team: bool = True) -> None:
    """Look at one hold at once, after a submission or an answer. If that fails, the sweep does it."""
    each_safely([lane], partial(_review, may_wait=False, is_for_team=is_for_team), of="holds")


def answer(assignment: Assignment, findings: Iterable[Finding]) -> None:
    """Store that these warnings need no correction, and let the submissions go that waited for it."""
    mark_checked(assignment, findings)
    after_commit(partial(review_hold, assignment.lane_id, is_for_team=False))


def _with_waiting_teams() -> QuerySet[Assignment]:
    held = Assignment.objects.filter(lane__active=True).exclude(lane__hold="")
    return held.filter(Exists(_teams_jobs().filter(lane=OuterRef("lane"))))


@prepared
def _doubtful_with_waiting_teams() -> QuerySet[Assignment]:
    return _with_waiting_teams().filter(lane__hold=Hold.DOUBT).select_related("lane", "round__activity")


def _teams_jobs() -> QuerySet[Job]:
    return Job.objects.filter(state=JobState.QUEUED, submission__author__isnull=False)


def _review(lane: UUID, *, may_wait: bool, is_for_team: bool = False) -> bool:
    with one_read():
        waiting = _teams_jobs().filter(lane=lane).exclude(lane__hold="")
        first = waiting.select_related("lane__assignment").order_by("priority", "place").first()
        if first is None:
            return False
        assignment = first.lane.assignment.id
        review = review_of(assignment)
    if _lacks_trial(review):
        # To open a package can take long, so a team's request leaves that to the sweep.
        if not may_wait:
            return False
        # A fault of the storage passes, so it ends this look and not the hold.
        with suppress(PackageUnfit, NothingPromised, VerificationBusy):
            trials.begin_missing(review.task, by="system")
        review = review_of(assignment)

    if review.doubts:
        queue.keep_hold(lane, Hold.DOUBT)
    elif _waits_for_trial(review, first):
        queue.keep_hold(lane, Hold.TRIAL)
        _put_first(review, before=first)
    elif review.unproven:
        queue.keep_hold(lane, Hold.DOUBT)
    elif review.version:
        if is_for_team and _takes_long_to_end(review.task):
            return False
        give_default_python(review.task)
        queue.end_hold(lane, version=review.version.id, config=review.task.lane.config, may_wait=may_wait)
    return True


def _takes_long_to_end(assignment: Assignment) -> bool:
    """Return True if so many jobs must be rewritten first that a team's submission should not wait for that."""
    with one_read():
        if _teams_jobs().filter(lane=assignment.lane_id).count() <= MOST_IN_A_REQUEST:
            return False
        outdated = at_replaced_version().filter(lane=assignment.lane_id).count()
    return outdated + len(waiting_with_other_python(assignment)) > MOST_IN_A_REQUEST


def _lacks_trial(review: Review) -> bool:
    """Return True if a trial or a measurement could begin now, and none has."""
    if review.version is None or not trials.can_be_tried(review.statement) or lacks_tests(review.version):
        return False
    return (review.measurement if review.statement.needs_limit else review.trial) is None


def _waits_for_trial(review: Review, first: Job) -> bool:
    """Return True while the trial is unfinished, unless runners can judge the team but not the trial."""
    if review.version and lacks_tests(review.version):
        return True
    if _lacks_trial(review):
        # Another contest's trial of this version must end first.
        of_others = Job.objects.filter(lane__verification__version=review.version, lane__verification__state__in=LIVE)
        jobs = list(of_others.filter(state__in=OPEN).values_list("id", flat=True))
        is_pending = bool(jobs)
    else:
        jobs = [item.job for item in review.awaited if item.job]
        if len(jobs) < len(review.awaited):
            return True
        follows_limit = review.statement.needs_limit and trials.can_be_tried(review.statement)
        is_pending = bool(jobs) or follows_limit
    if not is_pending:
        return False
    # One statement, so that a runner that comes or goes meanwhile counts for all or for none.
    stopped = obstacles_of([first.id, *jobs])
    is_team_stopped = not HOLDS.issuperset(stopped.get(first.id, ()))
    return is_team_stopped or any(job not in stopped for job in jobs)


def _put_first(review: Review, *, before: Job) -> None:
    """Give the awaited jobs the class of the teams' own, so that other work cannot starve them."""
    sent = [item for item in review.awaited if item.job]
    stopped = obstacles_of([item.job for item in sent if item.job])
    sent.sort(key=lambda item: item.job in stopped)
    # One accepted solution is enough, so the others go before the teams only to decide the Python.
    further = [item for item in sent if may_be_correct(item)][1:]
    spare = [item for item in further if not tries_both_pythons(item.promise)]
    first = Job.objects.filter(id__in=[item.job for item in sent if item.job and item not in spare])
    for job in first.filter(state=JobState.QUEUED):
        # A job keeps its place, and a trial puts some of its jobs far back. Only a better class helps those.
        priority = before.priority if job.place < before.place else max(before.priority - 1, Priority.URGENT)
        if priority < job.priority:
            with suppress(JobStateWrong):
                queue.prioritise(job.id, Priority(priority), by="system", reason=WAITED_FOR)


def in_brief(review: Review) -> str:
    """Return the first open warnings, with the number of the others."""
    findings = review.doubts or review.open_findings
    sentences = [one.sentence for one in findings[:MOST_NAMED]]
    if len(findings) > MOST_NAMED:
        sentences.append(f"And {len(findings) - MOST_NAMED} more.")
    return " ".join(sentences)


def troubles(contest: Activity | None, _now: datetime) -> Iterator[Trouble]:
    """Yield a red alert for each doubt that a team waits for."""
    # A contest's overview has its own lines, also for the doubts that nobody waits for.
    if contest is not None:
        return
    doubtful = _doubtful_with_waiting_teams()
    for review in reviews_of(doubtful) if doubtful else ():
        if review.doubts:
            yield Trouble(
                matter=f"doubt {review.task.id}",
                bold=f"Problem {review.task.slug} is doubtful, and its submissions wait.",
                rest=f"{in_brief(review)} Correct the problem, or say that it is right.",
                fix_page=FixPage.CONTEST,
                address=reverse_lazy("admin:contests_assignment_answer_doubts", args=[review.task.id]),
                where=review.task.round.activity,
                red=True,
                problem=review.task,
            )
