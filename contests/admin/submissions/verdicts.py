"""A submission's state as the jury reads it: a word, a colour and an icon, always together."""

from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from django.core.exceptions import ObjectDoesNotExist
from django.utils.text import Truncator

from contests.models import ContestSubmission, SubmissionKind
from contests.problems.reported import failed_test_in
from contests.standings.compute import FREE
from contests.standings.points import ACCEPTED, Judged, Problem, format_points
from contests.visibility.lookups import counting_job, counting_result
from judging.json_documents import read_object
from judging.markup.pieces import VERDICT_NAMES
from judging.models import Job, Result
from judging.queue.finished_tests import at_test
from judging.rules.states import JobState
from judging.rules.wording import reworded
from runners.silence import is_silent

SHORT = {
    "Time limit exceeded": "Time limit",
    "Memory limit exceeded": "Memory limit",
    "Output limit exceeded": "Output limit",
    **VERDICT_NAMES,
}


@dataclass(frozen=True, slots=True)
class Shown:
    """`tone` is a colour of the operators' site; `more` stands beside the badge."""

    word: str
    tone: str
    icon: str
    more: str = ""
    needs_person: bool = False
    failed_test: int | None = None
    """The number that `more` gives, if it names a test."""


def state_of(sent: ContestSubmission, problem: Problem | None, *, now: datetime) -> Shown:
    """Return what is shown of a submission. `problem` is None where points do not decide."""
    if sent.verdict is None:
        return judged_state_of(sent, problem, now=now)
    result = counting_result(sent)
    points = sent.points(problem) if problem else None
    part = _part_of_points(sent.judged, problem, points)
    shown = _verdict(sent.verdict, part, result.props if result else "")
    if sent.by_hand:
        return replace(shown, icon="gavel", more=f"{part}, set by hand" if part else "set by hand")
    return shown


def judged_state_of(sent: ContestSubmission, problem: Problem | None, *, now: datetime) -> Shown:
    """Return how far the runners are with a submission, whatever the jury set by hand."""
    job = counting_job(sent)
    if job is None:
        return Shown("No job left", "off", "remove")
    result: Result | None = getattr(job, "result", None) if job.voided_at is None else None
    if result is not None and result.verdict:
        return verdict(result, problem)
    if job.state == JobState.QUEUED:
        return Shown("Waiting", "info", "hourglass_top", length(now - job.created_at))
    if job.state == JobState.RUNNING:
        return _judging(job, now)
    if sent.kind == SubmissionKind.DELETED:
        return Shown("Not judged", "off", "remove")
    return Shown("Judge error", "alarm", "warning", Truncator(reworded(job.reason)).chars(120), needs_person=True)


def verdict(result: Result, problem: Problem | None = None) -> Shown:
    """Return what a runner said, with the points that it gives for a `problem`."""
    # The job may cost a query, and its version matters to few problems.
    version = result.job.version_id if problem and problem.one_point_versions else None
    judged = _judged(result, problem, version)
    points = problem.points_of(judged) if problem else None
    return _verdict(result.verdict, _part_of_points(judged, problem, points), result.props)


def points_of_result(result: Result, problem: Problem, version: object) -> float | None:
    return problem.points_of(_judged(result, problem, version))


def _judged(result: Result, problem: Problem | None, version: object) -> Judged:
    judged = Judged(result.verdict, result.score, result.max_score, version=str(version))
    return problem.reported(judged, result.created_at) if problem else judged


def _verdict(word: str, part_of_points: str, props: str) -> Shown:
    """Return a verdict in the jury's colours: green means solved and nothing else."""
    short = SHORT.get(word, word)
    if word == ACCEPTED:
        return Shown(short, "good", "check", part_of_points)
    if word in FREE:
        return Shown(short, "off", "remove")
    if part_of_points:
        return Shown(short, "warn", "contrast", part_of_points)
    test = failed_test_in(read_object(props))
    number = test if type(test) is int else None
    return Shown(short, "bad", "close", f"test {test}" if test else "", failed_test=number)


def _part_of_points(judged: Judged, problem: Problem | None, points: float | None) -> str:
    """Return points in words, unless they are none or all. Without a problem they are the score as it was given."""
    score, max_score = judged.score, judged.max_score
    if not score:
        return ""
    if problem is None or points is None:
        return points_of(score, max_score) if max_score and score != max_score else ""
    worth = problem.worth_of(judged)
    return "" if points == worth else points_of(points, worth)


def points_of(points: float, most: float | None) -> str:
    """Return points with the most that there are, such as “40 of 100”."""
    if most is None:
        return f"{format_points(points)} (no highest score)"
    return f"{format_points(points)} of {format_points(most)}"


def _judging(job: Job, now: datetime) -> Shown:
    since = length(now - (job.claimed_at or job.created_at))
    # A member of a fleet can be forgotten before its report is read.
    try:
        runner = job.runner
    except ObjectDoesNotExist:
        runner = None
    if runner and is_silent(runner, now=now, granted=job.granted):
        return Shown("Judging", "warn", "sync_problem", f"{since}, runner away", needs_person=True)
    at = at_test(job)
    return Shown("Judging", "busy", "sync", f"test {at[0]} of {at[1]}, {since}" if at else since)


def length(span: timedelta) -> str:
    """Return a length of time in one unit."""
    seconds = max(0, int(span.total_seconds()))
    return f"{seconds} s" if seconds < 100 else f"{seconds // 60} min" if seconds < 6000 else f"{seconds // 3600} h"
