"""The notices about a problem that waits for the jury's answer or for its trial."""

from collections.abc import Iterator
from datetime import datetime, timedelta

from django.db.models import Exists, OuterRef, Q, QuerySet
from django.urls import reverse_lazy

from config.shared.database import Clock, database_now
from config.shared.prepared import prepared
from contests.models import Activity, Assignment
from contests.notices import WARNING, WRONG, Button, Notice
from contests.pools.expected import may_count_within, takes_work_within
from contests.problems.doubts import ProblemState, Review, readable_reviews
from contests.problems.holds import RED_BEFORE, awaited, has_waiting_team, teams_jobs
from contests.problems.review import has_guessed_statement, without_statement
from judging.capacity import why
from judging.models import Hold, Job
from judging.models.facts import lacks_tests
from judging.text import cut, many
from judging.verification.progress import repeated_failures
from runners.agent.rules.finding_kinds import Effect

MOST_NAMED = 3
FAILURE_LENGTH = 150
LONGEST_WAIT = timedelta(minutes=2)
"""A team that has waited so long for a trial is a red alert."""
WAIVE = "Judge without the trial"
PERMISSION = "contests.change_assignment"


def troubles(contest: Activity | None, now: datetime) -> Iterator[Notice]:
    """Yield the doubts that stop teams or soon will, and the trials that teams have waited too long for."""
    held = [task for task in _held() if contest is None or task.round.activity_id == contest.id]
    hidden = []
    if contest is None:
        hidden = [task for task in without_statement(_guessed()) if is_needed_soon(task, now)]
    else:
        # A contest's overview shows all its doubts anyway.
        held = [task for task in held if task.lane.hold == Hold.TRIAL]
    reviews = {review.task: review for review in readable_reviews(held)}
    for task in held:
        review = reviews.get(task)
        if review is None:
            yield _slow_trial(task, "Its package is missing from the storage.")
        elif review.state is ProblemState.DOUBTFUL and contest is None:
            yield doubt_notice(review)
        # Tests that are being generated have their own alerts.
        elif review.state is ProblemState.BEING_TRIED and task.lane.hold == Hold.TRIAL and not lacks_tests(review.version):
            yield _slow_trial(task, why_untried(review, names_runners=contest is None))
    yield from map(doubt_notice, readable_reviews(hidden))


def is_soon(stops_from: datetime | None, now: datetime) -> bool:
    """Return True once something that stops a team from this moment on is a red alert."""
    return stops_from is not None and stops_from <= now + RED_BEFORE


def is_needed_soon(problem: Assignment, now: datetime) -> bool:
    """Return True if any team's work on a problem counts now, or will within the hour."""
    contest = problem.round.activity
    times = contest.timetable()
    part = times.part(problem.round_id)
    if part.is_cancelled or times.is_over(part, at=now):
        return False
    return is_soon(part.period.start or now, now) and contest.participants.exists()


@prepared
def _guessed() -> QuerySet[Assignment]:
    found = Assignment.objects.filter(has_guessed_statement(), may_count_within(RED_BEFORE))
    return found.select_related("lane", "round__activity__options")


@prepared
def _held() -> QuerySet[Assignment]:
    long_waiting = teams_jobs().filter(lane=OuterRef("lane"), submission__created_at__lte=Clock() - LONGEST_WAIT)
    for_trial = Q(Exists(long_waiting), lane__hold=Hold.TRIAL, lane__active=True)
    for_jury = Q(lane__hold=Hold.DOUBT) & (has_waiting_team() | takes_work_within(RED_BEFORE))
    return Assignment.objects.filter(for_trial | for_jury).select_related("lane", "round__activity__options")


def in_brief(review: Review) -> str:
    """Return the first open warnings, with the number of the others."""
    findings = review.doubts or review.open_findings
    sentences = [one.sentence for one in findings[:MOST_NAMED]]
    if len(findings) > MOST_NAMED:
        sentences.append(f"And {len(findings) - MOST_NAMED} more.")
    return " ".join(sentences)


def doubt_notice(review: Review) -> Notice:
    """Return the notice about a problem's open warnings. It is red once a team waits, or soon will."""
    task = review.task
    address = reverse_lazy("admin:contests_assignment_answer_doubts", args=[task.id])
    return Notice(
        WRONG if review.is_held or _lacks_statement(review) else WARNING,
        f"Problem {task.slug} is doubtful.",
        f"{in_brief(review)} {review.consequence}".strip(),
        Button.dialog(f"Answer for {task.slug}", address, PERMISSION),
        key=f"doubt {task.id}",
        icon="help",
        badge=many(len(review.open_findings), "warning"),
        contest=task.round.activity,
        problem=task,
    )


def _lacks_statement(review: Review) -> bool:
    is_guessed = any(one.effect is Effect.HIDES_STATEMENT for one in review.open_findings)
    return is_guessed and is_needed_soon(review.task, database_now()) and bool(without_statement([review.task]))


def _slow_trial(task: Assignment, cause: str) -> Notice:
    address = reverse_lazy("admin:contests_assignment_judge_without_trial", args=[task.id])
    return Notice(
        WRONG,
        f"Problem {task.slug} has kept submissions waiting for its trial for over two minutes.",
        f"{cause} You can also have them judged without the trial.",
        Button.dialog(WAIVE, address, PERMISSION),
        key=f"awaited trial {task.id}",
        contest=task.round.activity,
        problem=task,
    )


def why_untried(review: Review, *, names_runners: bool) -> str:
    """Return what a trial waits for. The full cause can name runners and pools, which a colleague must not learn."""
    items = awaited(review)
    if not items:
        return "No runner of its pools can try the jury's solutions, or its package cannot be read."
    names = {item.job: item.name for item in items}
    jobs = Job.objects.filter(id__in=[job for job in names if job]).select_related("thread").order_by("priority", "place")
    if names_runners:
        for name, lease in repeated_failures(items).items():
            return f"The trial of {name} keeps failing: {cut(lease.failure, FAILURE_LENGTH)}"
        for job, reasons in why(jobs).items():
            return f"The trial of {names[job]} waits. {reasons[0].words}"
    return f"The trial of {items[0].name} has no verdict yet."
