"""List the matters that need a person: the cause, the effect on a team, and the one button that leads to the cure."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import datetime, timedelta
from uuid import UUID

from django.db.models import Q
from django.urls import reverse

from contests.admin.overview.doubted_tests import LEAST_PROGRAMS, doubt_about
from contests.admin.overview.faults import fault_matters
from contests.admin.overview.timetable import timetable_matters
from contests.admin.problems.detail_view import failing_tests
from contests.admin.problems.doubts import doubt_matter
from contests.admin.problems.fitting import unfitting_matters
from contests.matters import Matter
from contests.models import Activity, Assignment
from contests.problems.doubts import reviews_of
from contests.problems.earlier_code import what_changed
from contests.problems.failed_tests import ReportedTest, name_tests
from contests.problems.limits import limits_of
from contests.problems.offered import leaves_no_language, offered
from contests.problems.outdated import awaiting_rejudge
from contests.problems.own_types import is_own_type
from contests.problems.statements import statement_of
from contests.registry import MATTERS
from contests.scoreboard.board import Balloon, Board, assignments_of
from contests.site.wording import worded
from contests.submissions.rejudgings import held_rejudgings
from contests.visibility.access import has_ended
from judging.alerts import RECENT_ALERTS, Alert
from judging.errors import StorageUnavailable
from judging.files.blobs import storage
from judging.models import Job, ProblemVersion, RejudgingItem, RejudgingState, Result, present_versions
from judging.rules.states import OPEN, JobState
from judging.text import many
from runners.models import DEFAULT_POOL

MANY_TEAMS = 10
"""From so many teams that tried and failed, the test may be wrong rather than the teams."""
SUSPECT = 0.8
"""The test is named when at least this part of all tries fails on it."""
LATELY = timedelta(minutes=30)

Versions = Mapping[Assignment, ProblemVersion]
"""The version that judges each problem now."""


def lines(contest: Activity, board: Board, *, now: datetime, alerts: Sequence[Alert] | None = None) -> list[Matter]:
    """Return all matters that need a person, the worst first. Pass the `alerts` if they have been read already."""
    tasks = list(assignments_of(contest).select_related("lane", "round__activity"))
    versions = _versions(tasks)
    found = list(fault_matters(contest, tasks, now, RECENT_ALERTS.get(is_polled=False) if alerts is None else alerts))
    found += [*_doubted(contest, board, versions), *_reviewed(contest, tasks), *_outdated(contest, versions)]
    found += _negative_scores(contest, tasks, versions) if board.has_points else ()
    found += unfitting_matters(contest) if board.lacks_facts else ()
    found += timetable_matters(contest, now)
    found += of_features(contest, now)
    if not has_ended(contest, at=now):  # after the end, the list of what is left to do names rejudgings
        found += [*_without_language(contest, versions), *_on_hold(contest)]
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


def _negative_scores(contest: Activity, tasks: list[Assignment], versions: Versions) -> Iterator[Matter]:
    """Yield a line about judges that seem to take a lower score for a better one."""
    lanes = [task.lane_id for task in tasks if is_own_type(task.lane.problem_type)]
    with suppress(StorageUnavailable), storage():
        # The legacy ICPC format lets a validator give any score.
        for task, version in versions.items():
            statement = statement_of(version)
            if statement.has_own_points and statement.own_program:
                lanes.append(task.lane_id)
    if not lanes:
        return
    # The verdict that counts is computed only for these, since this page is polled.
    reported = Result.objects.filter(submission__lane__in=lanes, score__lt=0).values("submission")
    negative = contest.submissions.among(reported).counting().filter(score__lt=0)
    for letter in sorted(set(negative.values_list("assignment__slug", flat=True))):
        bold = f"The judge of {letter} gives negative scores."
        rest = "They rank no higher than sending nothing. Give better work more points, and rejudge."
        address = reverse("jury_submissions", args=[contest.slug], query={"problem": letter})
        yield Matter(f"negative {letter}", bold, rest, f"Open submissions to {letter}", address, red=False)


def _versions(tasks: list[Assignment]) -> Versions:
    """Return the version that judges each problem now."""
    present = present_versions(tasks)
    return {task: present[task.id] for task in tasks if task.id in present}


def _reviewed(contest: Activity, tasks: list[Assignment]) -> Iterator[Matter]:
    """Yield the doubtful problems, and those whose jury solutions did not fare as expected."""
    try:
        with storage():
            reviews = reviews_of(tasks)
    except StorageUnavailable:
        return
    for review in reviews:
        task, trial, tally = review.task, review.trial, review.tally
        if review.open_findings:
            yield doubt_matter(review)
        elif trial and tally and (review.surprises or tally.unjudged):
            what = "got another verdict than expected" if review.surprises else "could not be judged"
            rest = f"{review.surprises or tally.unjudged} of {tally.total} {what}."
            address = reverse("admin:judging_verification_change", args=[trial.id])
            bold = worded("$Jury solutions of {}:", contest).format(task.slug)
            yield Matter(f"trial {task.id}", bold, rest, "Look at them", address, red=False)


def _outdated(contest: Activity, versions: Versions) -> Iterator[Matter]:
    """Yield the problems with verdicts from earlier tests or limits."""
    lanes = [task.lane_id for task in versions]
    outdated = Counter(sent.lane_id for sent in awaiting_rejudge(lanes))
    for task in versions:
        if count := outdated[task.lane_id]:
            bold = what_changed(task.slug, versions[task].problem.problem_type)
            rest = f"Still with an earlier verdict: {many(count, 'submission')}."
            address = reverse("jury_submissions", args=[contest.slug], query={"problem": task.slug})
            yield Matter(f"replaced {task.id}", bold, rest, f"Open submissions to {task.slug}", address, red=False, icon="replay")


def _doubted(contest: Activity, board: Board, versions: Versions) -> Iterator[Matter]:
    """Yield a line for each problem whose tests may be wrong, by what the teams have sent."""
    by_lane = {str(task.lane_id): version for task, version in versions.items()}
    for balloon in board.balloons:
        tried, tries, solved = (board.rows.totals[kind, balloon.id] for kind in ("tried", "tries", "solved"))
        is_hard = tried >= LEAST_PROGRAMS and 2 * solved < tried
        version = by_lane.get(balloon.id)
        if is_hard and version and (same_output := _same_output(contest, balloon, version, tried)):
            yield same_output
        elif tried >= MANY_TEAMS and not solved:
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


def _same_output(
    contest: Activity,
    balloon: Balloon,
    version: ProblemVersion,
    tried: int,
) -> Matter | None:
    """Return a line about the test that most teams fail with one output."""
    lane = UUID(balloon.id)
    doubt = doubt_about(lane, version, tried=tried)
    if doubt is None:
        return None
    [test] = name_tests([ReportedTest(lane, version.id, doubt.number)], {lane: version}).values()
    title = test.with_name(doubt.name)
    teams = worded("$teams", contest)
    page = reverse("jury_submission", args=[contest.slug, doubt.example])
    return Matter(
        f"unsolved {balloon.letter}",
        f"{doubt.teams} of {tried} {teams} fail test {title} of {balloon.letter}",
        "with the same output. Is the test right?",
        f"Look at test {test}",
        f"{page}?test={doubt.number}",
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
    rest = f"{words}, {count} of them fail on test {failing[0].title}. Is the test right?"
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
        # The reader may be limited to this contest, and the reason can be about another.
        if one.items.exclude(submission__lane__assignment__round__activity=contest).exists():
            words = "It is on hold, and has other contests too. An operator of all of them can apply or discard it."
        yield Matter(f"rejudging {one.id}", "A rejudging waits for you:", words, "Look at its effect", address, red=False, icon="replay")
