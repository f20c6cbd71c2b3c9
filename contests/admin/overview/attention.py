"""List the matters that need a person: the cause, the effect on a team, and the one button that leads to the cure."""

from collections import defaultdict
from collections.abc import Iterator
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID

from django.db.models import Q
from django.urls import reverse
from django.utils.html import conditional_escape

from contests.access import has_ended, has_started, is_over
from contests.admin.overview.conversions import conversion_matters
from contests.admin.overview.drops import drop_matters
from contests.admin.overview.matter import Line
from contests.admin.overview.packages import Versions, failed_trials
from contests.admin.overview.points import points_matters
from contests.admin.overview.timetable import timetable_matters
from contests.admin.overview.waits import blocked_matters, holding_matters, side_matters
from contests.admin.problems.detail_view import failing_tests
from contests.admin.shared.replaced import not_rejudged
from contests.admin.shared.senders import sender
from contests.admin.submissions.verdicts import length
from contests.admin.submissions.waiting import after_silence
from contests.comments.threads import unread_answers
from contests.models import Activity, Assignment, Clarification, ContestSubmission, Participant, SubmissionKind
from contests.onsite import balloons, printing
from contests.problems.limits import limits_of
from contests.publishing import held_rejudgings
from contests.scoreboard.board import Balloon, Board, assignments_of
from contests.site.languages import missing
from contests.site.wording import worded
from judging.errors import StorageUnavailable
from judging.files.blobs import storage
from judging.health import queries
from judging.health.waits import heaps
from judging.health.why_waiting import Obstacle
from judging.models import Delivery, Job, ProblemVersion, RejudgingItem, RejudgingState, present_versions
from judging.rules.failures import LEASE_RAN_OUT
from judging.rules.states import OPEN, JobState
from judging.rules.wording import reworded
from judging.text import many
from runners.models import DEFAULT_POOL, Runner, RunnerState
from runners.silence import is_silent

MANY_TEAMS = 10
"""From so many teams that tried and failed, the test may be wrong rather than the teams."""
SUSPECT = 0.8
"""The test is named when at least this part of all tries fails on it."""
LATELY = timedelta(minutes=30)
LONG = timedelta(minutes=10)
"""A balloon or a printout that waits for so long was forgotten."""


def lines(contest: Activity, board: Board, *, now: datetime) -> list[Line]:
    """Return all matters that need a person, the worst first."""
    tasks = list(assignments_of(contest).select_related("lane"))
    versions = _versions(tasks)
    waiting = heaps(task.lane_id for task in tasks)
    is_running = has_started(contest, at=now) and not is_over(contest, at=now)
    found = [*_silent(contest, now), *blocked_matters(tasks, waiting, is_running=is_running), *holding_matters(waiting, now)]
    # A problem at which submissions wait for the limit has its line already.
    told = {heap.lane for heap in waiting if heap.wait.first.obstacle is Obstacle.NO_LIMIT}
    untold = {task: version for task, version in versions.items() if task.lane_id not in told}
    found += [*side_matters(contest, now), *_without_limit(contest, untold, now), *_errors(contest), *_unsolved(contest, board)]
    found += [
        *_packages(contest, versions),
        *_questions(contest, now),
        *_lost(contest, now, waits=any(heap.wait.lasting for heap in waiting)),
    ]
    found += [*conversion_matters(contest, now), *points_matters(contest, now), *timetable_matters(contest, now)]
    found += [*drop_matters(contest), *_unread_answers(contest)]
    if not has_ended(contest, at=now):  # after the end, the list of what is left to do names rejudgings
        found += [*_languages(contest), *_on_hold(contest), *_to_bring(contest, board, now)]
    return sorted(found, key=lambda line: not line.red)


def _unread_answers(contest: Activity) -> Iterator[Line]:
    """Yield a line that leads to the answer to a comment that has waited longest."""
    unread = unread_answers(contest)
    if unread:
        bold = f"{many(len(unread), 'program')} with unread answers to comments."
        address = reverse("jury_submission", args=[contest.slug, unread[0].submission])
        yield Line("unread answers", bold, "", "Read the oldest", address, red=False, icon="comment")


def _jobs(contest: Activity) -> dict[str, object]:
    return {"lane__assignment__round__activity": contest}


def serves(contest: Activity) -> Q:
    """Return the condition that a machine is in one of the contest's groups, or still judges something of it."""
    pools = sorted({pool for pools in assignments_of(contest).values_list("lane__pools", flat=True) for pool in pools})
    held = Job.objects.filter(state=JobState.RUNNING, lane__assignment__round__activity=contest).values("runner")
    return Q(tags__overlap=pools) | Q(id__in=held) | (Q(tags=[]) if DEFAULT_POOL in pools else Q())


def _silent(contest: Activity, now: datetime) -> Iterator[Line]:
    """Machines that judge something of this contest and do not answer."""
    held = Job.objects.filter(state=JobState.RUNNING, **_jobs(contest)).select_related("runner", "lane__assignment")
    for job in held.annotate(sender=sender("submission_id")).order_by("lease_until"):
        if job.runner is None or not is_silent(job.runner, now=now, granted=job.granted):
            continue
        seen, name = job.runner.last_seen_at, job.runner.name
        silent = f"{name} has not answered for {length(now - seen)}." if seen else f"{name} never answered."
        what = f"It is judging {job.sender}'s {job.lane.assignment.slug}. "
        address = reverse("admin:runners_runner_change", args=[job.runner_id])
        yield Line(
            f"runner {job.runner_id}",
            silent,
            conditional_escape(what) + conditional_escape(after_silence(job, now=now)),
            f"Open {name}",
            address,
            seen,
        )


def _lost(contest: Activity, now: datetime, *, waits: bool) -> Iterator[Line]:
    """Machines that hold nothing and fell silent lately, while teams compete. One that was switched off long ago is left out.

    `waits` says whether submissions wait for a machine.
    """
    if is_over(contest, at=now):
        return
    lately = Runner.objects.filter(serves(contest), state=RunnerState.APPROVED, paused_at=None, last_seen_at__gt=now - LATELY)
    idle = queries.with_contact(lately).exclude(held_jobs__state=JobState.RUNNING).order_by("last_seen_at")
    lost = [runner for runner in idle if not queries.answers(runner)]
    if len(lost) == 1:
        name, seen = lost[0].name, lost[0].last_seen_at or now
        address = reverse("admin:runners_runner_change", args=[lost[0].id])
        words = f"{name} has not answered for {length(now - seen)}."
        yield Line(
            f"runner {lost[0].id}",
            words,
            _was_judging(lost[0], contest, waits=waits),
            f"Open {name}",
            address,
            seen,
            red=False,
        )
    elif lost:
        names = ", ".join(runner.name for runner in lost[:5]) + (f" and {len(lost) - 5} more" if len(lost) > 5 else "")
        words = f"{names}." + (" Submissions wait for a runner." if waits else "")
        address = reverse("admin:runners_runner_changelist")
        yield Line("runners", f"{len(lost)} runners do not answer.", words, "Open runners", address, lost[0].last_seen_at, red=False)


def _was_judging(runner: Any, contest: Activity, *, waits: bool) -> str:
    """Return what a lost machine was judging when it was last heard, and whether submissions wait for a machine."""
    taken = Delivery.objects.filter(runner=runner, failure=LEASE_RAN_OUT, ended_at__gt=runner.last_seen_at).order_by("-ended_at")
    submission = taken.values_list("job__submission", flat=True).first()
    if submission is None:
        return "It was judging nothing." + (" Submissions wait for a runner." if waits else " No team waits because of it.")
    found = contest.submissions.filter(id=submission).values_list("team__name", "assignment__slug").first()
    what = f"{found[0] or 'the jury'}'s {found[1]}" if found else "a submission of another contest"
    return f"It was judging {what}, which was taken from it." + (" Submissions wait for a runner." if waits else "")


def _languages(contest: Activity) -> Iterator[Line]:
    """Yield a line about languages that teams have used and that no machine can judge, as when the only machine for them was removed."""
    lacking = missing(contest)
    sent = contest.submissions.existing().exclude(team=None)
    used = set(sent.values_list("language", flat=True).distinct()) if lacking else set()
    if names := ", ".join(language.title for language in lacking if any(language.is_called(name) for name in used)):
        address = reverse("admin:runners_runner_changelist")
        rest = worded("Teams have sent such programs.", contest)
        yield Line("languages", f"No runner can judge {names}.", rest, "Open runners", address, red=False)


def _versions(tasks: list[Assignment]) -> Versions:
    """Return the version that judges each problem now."""
    present = present_versions(tasks)
    return {task: present[task.id] for task in tasks if task.id in present}


def _without_limit(contest: Activity, versions: Versions, now: datetime) -> Iterator[Line]:
    """Problems of a running contest whose submissions wait for a time limit."""
    if is_over(contest, at=now):
        return
    if letters := ", ".join(task.slug for task, version in versions.items() if _needs_limit(task, version)):
        rest = "Submissions wait until you set one."
        yield Line("time limits", f"No time limit for {letters}.", rest, "Open problems", reverse("jury_problems", args=[contest.slug]))


def _needs_limit(task: Assignment, version: ProblemVersion) -> bool:
    try:
        with storage():
            return limits_of(version, task.lane.config).needs_time_limit
    except StorageUnavailable:  # the overview must open while the storage is away
        return False


def _packages(contest: Activity, versions: Versions) -> Iterator[Line]:
    """Yield the problems whose jury solutions failed, and those with verdicts from a package that was replaced."""
    for task, trial, tally in failed_trials(versions):
        what = "got another verdict than expected" if tally.broken else "could not be judged"
        rest = f"{tally.broken or tally.unjudged} of {tally.total} {what}."
        address = reverse("admin:judging_verification_change", args=[trial.id])
        bold = worded("Jury solutions of {}:", contest).format(task.slug)
        yield Line(f"trial {task.id}", bold, rest, "Look at them", address, red=False)
    for task, version in versions.items():
        if count := not_rejudged(task, version):
            bold, rest = f"The package of {task.slug} was replaced.", f"Not rejudged with it: {many(count, 'submission')}."
            address = reverse("jury_submissions", args=[contest.slug], query={"problem": task.slug})
            yield Line(f"replaced {task.id}", bold, rest, f"Open submissions to {task.slug}", address, red=False, icon="replay")


def _errors(contest: Activity) -> Iterator[Line]:
    """Submissions that were given up without a verdict."""
    failed = Job.objects.filter(state=JobState.FAILED, **_jobs(contest)).order_by().values("submission")
    wanted = contest.submissions.among(failed).filter(kind__in=(SubmissionKind.COUNTING, SubmissionKind.JURY))
    unjudged = wanted.filter(verdict=None, state=JobState.FAILED).select_related("assignment", "team", "job")
    by_problem: dict[str, list[ContestSubmission]] = defaultdict(list)
    for sent in unjudged.order_by("job__finished_at")[:200]:
        by_problem[sent.assignment.slug].append(sent)
    for letter, (first, *others) in by_problem.items():
        assert first.job is not None
        who = first.team.called if first.team else "The jury"
        waits = f"{len(others) + 1} submissions have no verdict." if others else f"{who} has no verdict."
        reason = reworded(first.job.reason) or "no runner could judge it"
        words = f"{reason.rstrip('.')}. {waits}"
        address = reverse("jury_submission", args=[contest.slug, first.id])
        yield Line(f"error {letter}", f"Judge error on {letter}:", words, f"Open {first}", address, first.job.finished_at)


def _unsolved(contest: Activity, board: Board) -> Iterator[Line]:
    """Return a line for each problem that many teams tried and no team solved."""
    for balloon in board.balloons:
        tried, tries, solved = (board.rows.totals[kind, balloon.id] for kind in ("tried", "tries", "solved"))
        if tried >= MANY_TEAMS and not solved:
            words = f"{tries} tries by {tried} teams"
            yield _suspect(contest, balloon, words) or Line(
                f"unsolved {balloon.letter}",
                f"Nobody has solved {balloon.letter}:",
                f"{words}. Are the tests right?",
                f"Look at {balloon.letter}",
                reverse("jury_submissions", args=[contest.slug]) + f"?problem={balloon.letter}",
                red=False,
                icon="lightbulb",
            )


def _suspect(contest: Activity, balloon: Balloon, words: str) -> Line | None:
    """Return a line about the test on which nearly all tries fail; None when there is no such test."""
    tries, failing = failing_tests(UUID(balloon.id))
    if not failing or failing[0].tries < SUSPECT * tries:
        return None
    test, count = failing[0].test, failing[0].tries
    address = reverse("jury_submission", args=[contest.slug, failing[0].example]) + f"?test={failing[0].no}"
    rest = f"{words}, {count} of them fail on test {test}. Is the test right?"
    return Line(
        f"unsolved {balloon.letter}",
        f"Nobody has solved {balloon.letter}:",
        rest,
        f"Look at test {test}",
        address,
        red=False,
        icon="lightbulb",
    )


def _questions(contest: Activity, now: datetime) -> Iterator[Line]:
    open_ = Clarification.objects.filter(activity=contest, answered_at=None).order_by("asked_at")
    oldest = open_.first()
    if oldest is not None:
        count = open_.count()
        bold = "1 clarification waits for an answer," if count == 1 else f"{count} clarifications wait for an answer,"
        address = reverse("admin:contests_clarification_answer", args=[oldest.id])
        waits = f"the oldest for {length(now - oldest.asked_at)}."
        permission = "contests.answer_clarification"
        yield Line("questions", bold, waits, "Answer", address, oldest.asked_at, red=False, icon="forum", permission=permission)


def _on_hold(contest: Activity) -> Iterator[Line]:
    """Rejudgings that are finished and wait for the jury's decision."""
    open_jobs = Job.objects.filter(state__in=OPEN, **_jobs(contest)).values("id")
    unfinished = RejudgingItem.objects.filter(job__in=open_jobs).values("rejudging")
    for one in held_rejudgings(contest).filter(state=RejudgingState.OPEN).exclude(id__in=unfinished):
        address = reverse("jury_rejudging", args=[contest.slug, one.id])
        words = f"“{one.reason[:80]}” is on hold. Apply it or discard it."
        yield Line(f"rejudging {one.id}", "A rejudging waits for you:", words, "Look at its effect", address, red=False, icon="replay")


def _to_bring(contest: Activity, board: Board, now: datetime) -> Iterator[Line]:
    """Yield the balloons and printouts that teams wait for. In a contest without seats there are no balloons."""
    address = reverse("jury_balloons", args=[contest.slug])
    won = balloons.waiting(contest, now=now)
    waits = board.played(now) - min(won) if won else timedelta()
    if waits >= LONG and Participant.objects.filter(activity=contest).exclude(seat="").exists():
        bold, rest = _oldest(len(won), "balloon", waits)
        yield Line("balloons", bold, rest, "Open balloons", address, red=False, icon="celebration")
    paper = printing.printouts_of(contest).filter(delivered_at=None)
    if (first := paper.first()) and now - first.sent_at >= LONG:
        bold, rest = _oldest(paper.count(), "printout", now - first.sent_at)
        yield Line("printouts", bold, rest, "Open printing", address, first.sent_at, red=False, icon="print")


def _oldest(count: int, what: str, waits: timedelta) -> tuple[str, str]:
    """Return the two halves of a sentence about things that were not brought."""
    return f"{many(count, what)} {'was' if count == 1 else 'were'} not brought yet,", f"the first for {length(waits)}."
