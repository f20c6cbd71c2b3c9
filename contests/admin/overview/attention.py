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
from contests.admin.overview.packages import Versions, failed_trials
from contests.admin.overview.timetable import timetable_matters
from contests.admin.overview.waits import blocked_matters, holding_matters, side_matters
from contests.admin.problems.detail_view import failing_tests
from contests.admin.rejudgings.outdated import count_outdated
from contests.admin.shared.replaced import not_rejudged
from contests.admin.shared.senders import sender
from contests.admin.submissions.verdicts import length
from contests.admin.submissions.waiting import after_silence
from contests.matters import Matter
from contests.models import Activity, Assignment, ContestSubmission, SubmissionKind
from contests.problems.limits import limits_of
from contests.problems.offered import leaves_no_language, offered
from contests.registry import MATTERS
from contests.scoreboard.board import Balloon, Board, assignments_of
from contests.site.languages import missing
from contests.site.wording import worded
from contests.submissions.rejudgings import held_rejudgings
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


def lines(contest: Activity, board: Board, *, now: datetime) -> list[Matter]:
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
        *_lost(contest, now, waits=any(heap.wait.lasting for heap in waiting)),
    ]
    found += timetable_matters(contest, now)
    found += of_features(contest, now)
    if not has_ended(contest, at=now):  # after the end, the list of what is left to do names rejudgings
        found += [*_languages(contest), *_without_language(contest, versions), *_on_hold(contest)]
    return sorted(found, key=lambda line: not line.red)


def of_features(contest: Activity, now: datetime) -> list[Matter]:
    """Return the matters that the features find."""
    return [matter for find in MATTERS for matter in find(contest, now)]


def _jobs(contest: Activity) -> dict[str, object]:
    return {"lane__assignment__round__activity": contest}


def serves(contest: Activity) -> Q:
    """Return the condition that a machine is in one of the contest's groups, or still judges something of it."""
    pools = sorted({pool for pools in assignments_of(contest).values_list("lane__pools", flat=True) for pool in pools})
    held = Job.objects.filter(state=JobState.RUNNING, lane__assignment__round__activity=contest).values("runner")
    return Q(tags__overlap=pools) | Q(id__in=held) | (Q(tags=[]) if DEFAULT_POOL in pools else Q())


def _silent(contest: Activity, now: datetime) -> Iterator[Matter]:
    """Machines that judge something of this contest and do not answer."""
    held = Job.objects.filter(state=JobState.RUNNING, **_jobs(contest)).select_related("runner", "lane__assignment")
    for job in held.annotate(sender=sender("submission_id")).order_by("lease_until"):
        if job.runner is None or not is_silent(job.runner, now=now, granted=job.granted):
            continue
        seen, name = job.runner.last_seen_at, job.runner.name
        silent = f"{name} has not answered for {length(now - seen)}." if seen else f"{name} never answered."
        what = f"It is judging {job.sender}'s {job.lane.assignment.slug}. "
        address = reverse("admin:runners_runner_change", args=[job.runner_id])
        yield Matter(
            f"runner {job.runner_id}",
            silent,
            conditional_escape(what) + conditional_escape(after_silence(job, now=now)),
            f"Open {name}",
            address,
            seen,
            names_runners=True,
        )


def _lost(contest: Activity, now: datetime, *, waits: bool) -> Iterator[Matter]:
    """Machines that hold nothing and fell silent lately, while teams compete. One that was switched off long ago is left out.

    `waits` says whether submissions wait for a machine.
    """
    if is_over(contest, at=now):
        return
    lately = Runner.objects.filter(serves(contest), state=RunnerState.APPROVED, paused_at=None, last_seen_at__gt=now - LATELY)
    idle = queries.with_contact(lately).exclude(held_jobs__state=JobState.RUNNING).order_by("last_seen_at")
    lost = [runner for runner in idle if not queries.answers(runner) and not queries.has_gone(runner)]
    if len(lost) == 1:
        name, seen = lost[0].name, lost[0].last_seen_at or now
        address = reverse("admin:runners_runner_change", args=[lost[0].id])
        words = f"{name} has not answered for {length(now - seen)}."
        yield Matter(
            f"runner {lost[0].id}",
            words,
            _was_judging(lost[0], contest, waits=waits),
            f"Open {name}",
            address,
            seen,
            red=False,
            names_runners=True,
        )
    elif lost:
        names = ", ".join(runner.name for runner in lost[:5]) + (f" and {len(lost) - 5} more" if len(lost) > 5 else "")
        words = f"{names}." + (" Submissions wait for a runner." if waits else "")
        address = reverse("admin:runners_runner_changelist")
        bold = f"{len(lost)} runners do not answer."
        yield Matter("runners", bold, words, "Open runners", address, lost[0].last_seen_at, red=False, names_runners=True)


def _was_judging(runner: Any, contest: Activity, *, waits: bool) -> str:
    """Return what a lost machine was judging when it was last heard, and whether submissions wait for a machine."""
    taken = Delivery.objects.filter(runner=runner, failure=LEASE_RAN_OUT, ended_at__gt=runner.last_seen_at).order_by("-ended_at")
    submission = taken.values_list("job__submission", flat=True).first()
    if submission is None:
        return "It was judging nothing." + (" Submissions wait for a runner." if waits else " Nobody waits because of it.")
    found = contest.submissions.filter(id=submission).values_list("team__name", "assignment__slug").first()
    what = f"{found[0] or 'the jury'}'s {found[1]}" if found else "a submission of another contest"
    return f"It was judging {what}, which was taken from it." + (" Submissions wait for a runner." if waits else "")


def _languages(contest: Activity) -> Iterator[Matter]:
    """Yield a line about languages that teams have used and that no machine can judge, as when the only machine for them was removed."""
    lacking = missing(contest)
    sent = contest.submissions.existing().exclude(team=None)
    used = set(sent.values_list("language", flat=True).distinct()) if lacking else set()
    if names := ", ".join(language.title for language in lacking if any(language.is_called(name) for name in used)):
        address = reverse("admin:runners_runner_changelist")
        rest = worded("$Teams have sent such programs.", contest)
        yield Matter("languages", f"No runner can judge {names}.", rest, "Open runners", address, red=False)


def _without_language(contest: Activity, versions: Versions) -> Iterator[Matter]:
    """Yield a line about the problems that nobody can solve, because they take none of the offered languages."""
    try:
        with storage():
            limits = {task.slug: limits_of(version, task.lane.config) for task, version in versions.items()}
    except StorageUnavailable:
        return
    restricted = {letter: one for letter, one in limits.items() if one.languages}
    usable = offered(contest) if restricted else []
    closed = [letter for letter, one in restricted.items() if leaves_no_language(one, usable)]
    if letters := ", ".join(closed):
        rest = "Nobody can submit a program until the settings allow one that it takes, and a runner has it."
        address = reverse("jury_settings", args=[contest.slug])
        yield Matter("no language", f"No language is left for {letters}.", rest, "Open settings", address)


def _versions(tasks: list[Assignment]) -> Versions:
    """Return the version that judges each problem now."""
    present = present_versions(tasks)
    return {task: present[task.id] for task in tasks if task.id in present}


def _without_limit(contest: Activity, versions: Versions, now: datetime) -> Iterator[Matter]:
    """Problems of a running contest whose submissions wait for a time limit."""
    if is_over(contest, at=now):
        return
    if letters := ", ".join(task.slug for task, version in versions.items() if _needs_limit(task, version)):
        rest = "Submissions wait until you set one."
        yield Matter("time limits", f"No time limit for {letters}.", rest, "Open problems", reverse("jury_problems", args=[contest.slug]))


def _needs_limit(task: Assignment, version: ProblemVersion) -> bool:
    try:
        with storage():
            return limits_of(version, task.lane.config).needs_time_limit
    except StorageUnavailable:  # the overview must open while the storage is away
        return False


def _packages(contest: Activity, versions: Versions) -> Iterator[Matter]:
    """Yield the problems whose jury solutions failed, and those with verdicts from a package that was replaced."""
    for task, trial, tally in failed_trials(versions):
        what = "got another verdict than expected" if tally.broken else "could not be judged"
        rest = f"{tally.broken or tally.unjudged} of {tally.total} {what}."
        address = reverse("admin:judging_verification_change", args=[trial.id])
        bold = worded("$Jury solutions of {}:", contest).format(task.slug)
        yield Matter(f"trial {task.id}", bold, rest, "Look at them", address, red=False)
    for task, version in versions.items():
        if count := not_rejudged(task, version):
            bold, rest = f"The package of {task.slug} was replaced.", f"Not rejudged with it: {many(count, 'submission')}."
            address = reverse("jury_submissions", args=[contest.slug], query={"problem": task.slug})
            yield Matter(f"replaced {task.id}", bold, rest, f"Open submissions to {task.slug}", address, red=False, icon="replay")


def _errors(contest: Activity) -> Iterator[Matter]:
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
        yield Matter(f"error {letter}", f"Judge error on {letter}:", words, f"Open {first}", address, first.job.finished_at)


def _unsolved(contest: Activity, board: Board) -> Iterator[Matter]:
    """Return a line for each problem that many teams tried and no team solved."""
    for balloon in board.balloons:
        tried, tries, solved = (board.rows.totals[kind, balloon.id] for kind in ("tried", "tries", "solved"))
        if tried >= MANY_TEAMS and not solved:
            words = f"{tries} tries by {tried} teams"
            yield _suspect(contest, balloon, words) or Matter(
                f"unsolved {balloon.letter}",
                f"Nobody has solved {balloon.letter}:",
                f"{words}. Are the tests right?",
                f"Look at {balloon.letter}",
                reverse("jury_submissions", args=[contest.slug]) + f"?problem={balloon.letter}",
                red=False,
                icon="lightbulb",
            )


def _suspect(contest: Activity, balloon: Balloon, words: str) -> Matter | None:
    """Return a line about the test on which nearly all tries fail; None when there is no such test."""
    tries, failing = failing_tests(UUID(balloon.id))
    if not failing or failing[0].tries < SUSPECT * tries:
        return None
    test, count = failing[0].test, failing[0].tries
    address = reverse("jury_submission", args=[contest.slug, failing[0].example]) + f"?test={failing[0].no}"
    rest = f"{words}, {count} of them fail on test {test}. Is the test right?"
    return Matter(
        f"unsolved {balloon.letter}",
        f"Nobody has solved {balloon.letter}:",
        rest,
        f"Look at test {test}",
        address,
        red=False,
        icon="lightbulb",
    )


def _on_hold(contest: Activity) -> Iterator[Matter]:
    """Rejudgings that are finished and wait for the jury's decision."""
    open_jobs = Job.objects.filter(state__in=OPEN, **_jobs(contest)).values("id")
    unfinished = RejudgingItem.objects.filter(job__in=open_jobs).values("rejudging")
    for one in held_rejudgings(contest).filter(state=RejudgingState.OPEN).exclude(id__in=unfinished):
        address = reverse("jury_rejudging", args=[contest.slug, one.id])
        words = f"“{one.reason[:80]}” is on hold. Apply it or discard it."
        if count_outdated(one):
            words = f"“{one.reason[:80]}” is out of date: the problem has changed since. Begin it again."
        yield Matter(f"rejudging {one.id}", "A rejudging waits for you:", words, "Look at its effect", address, red=False, icon="replay")
