"""List the notices that need a person: the cause, the effect on a team, and the button that leads to the remedy."""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from datetime import datetime, timedelta
from uuid import UUID

from django.db.models import Exists, OuterRef, Q
from django.urls import reverse

from contests.admin.overview.doubted_tests import LEAST_PROGRAMS, doubt_about
from contests.admin.overview.faults import fault_notices
from contests.admin.overview.timetable import timetable_notices
from contests.admin.problems.detail_view import failing_tests
from contests.admin.problems.fitting import unfitting_notices
from contests.admin.problems.readiness import language_notice, trial_notices
from contests.models import Activity, Assignment
from contests.notices import BUSY, TO_DO, WARNING, Button, Notice
from contests.problems.doubts import reviews_of
from contests.problems.earlier_code import what_changed
from contests.problems.failed_tests import ReportedTest, name_tests
from contests.problems.hold_alerts import doubt_notice
from contests.problems.limits import limits_of
from contests.problems.offered import leaves_no_language, offered
from contests.problems.outdated import awaiting_rejudge
from contests.problems.own_types import is_own_type
from contests.problems.statements import statement_of
from contests.registry import NOTICES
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


def lines(contest: Activity, board: Board, *, now: datetime, alerts: Sequence[Alert] | None = None) -> list[Notice]:
    """Return all notices that need a person. Pass the `alerts` if they have been read already."""
    tasks = list(assignments_of(contest).select_related("lane", "round__activity"))
    versions = _versions(tasks)
    found = list(fault_notices(contest, tasks, now, RECENT_ALERTS.get(is_polled=False) if alerts is None else alerts))
    found += [*_doubted(contest, board, versions), *_reviewed(tasks), *_outdated(contest, versions)]
    found += _negative_scores(contest, tasks, versions) if board.has_points else ()
    found += unfitting_notices(contest) if board.lacks_facts else ()
    found += timetable_notices(contest, now)
    found += of_features(contest, now)
    if not has_ended(contest, at=now):  # after the end, the list of what is left to do names rejudgings
        found += _without_language(contest, versions)
        found += (notice for notice in rejudging_notices(contest) if notice.level != BUSY)
    return found


def of_features(contest: Activity, now: datetime) -> list[Notice]:
    """Return the notices that the features find."""
    return [notice for find in NOTICES for notice in find(contest, now)]


def serves(contest: Activity) -> Q:
    """Return the condition that a machine is in one of the contest's groups, or still judges something of it."""
    pools = sorted({pool for pools in assignments_of(contest).values_list("lane__pools", flat=True) for pool in pools})
    held = Job.objects.filter(state=JobState.RUNNING, lane__assignment__round__activity=contest).values("runner")
    return Q(tags__overlap=pools) | Q(id__in=held) | (Q(tags=[]) if DEFAULT_POOL in pools else Q())


def _without_language(contest: Activity, versions: Versions) -> Iterator[Notice]:
    """Yield a notice for each problem that nobody can solve, because it takes none of the offered languages."""
    try:
        with storage():
            limits = {task: limits_of(version, task.lane.config) for task, version in versions.items()}
    except StorageUnavailable:
        return
    restricted = {task: one for task, one in limits.items() if one.languages}
    usable = offered(contest) if restricted else []
    for task, one in restricted.items():
        if leaves_no_language(one, usable):
            yield language_notice(task)


def _negative_scores(contest: Activity, tasks: list[Assignment], versions: Versions) -> Iterator[Notice]:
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
        title = f"The judge of {letter} gives negative scores."
        detail = "They rank no higher than sending nothing. Give better work more points, and rejudge."
        address = reverse("jury_submissions", args=[contest.slug], query={"problem": letter})
        yield Notice(WARNING, title, detail, Button(f"Open submissions to {letter}", address))


def _versions(tasks: list[Assignment]) -> Versions:
    """Return the version that judges each problem now."""
    present = present_versions(tasks)
    return {task: present[task.id] for task in tasks if task.id in present}


def _reviewed(tasks: list[Assignment]) -> Iterator[Notice]:
    """Yield the doubtful problems, and those whose jury solutions did not fare as expected."""
    try:
        with storage():
            reviews = reviews_of(tasks)
    except StorageUnavailable:
        return
    for review in reviews:
        if review.open_findings:
            yield doubt_notice(review)
        else:
            yield from trial_notices(review)


def _outdated(contest: Activity, versions: Versions) -> Iterator[Notice]:
    """Yield the problems with verdicts from earlier tests or limits."""
    lanes = [task.lane_id for task in versions]
    outdated = Counter(sent.lane_id for sent in awaiting_rejudge(lanes))
    for task in versions:
        if count := outdated[task.lane_id]:
            title = what_changed(task.slug, versions[task].problem.problem_type)
            detail = f"Still with an earlier verdict: {many(count, 'submission')}."
            address = reverse("jury_submissions", args=[contest.slug], query={"problem": task.slug})
            button = Button(f"Open submissions to {task.slug}", address)
            yield Notice(WARNING, title, detail, button, icon="replay")


def _doubted(contest: Activity, board: Board, versions: Versions) -> Iterator[Notice]:
    """Yield a line for each problem whose tests may be wrong, by what the teams have sent."""
    by_lane = {str(task.lane_id): version for task, version in versions.items()}
    for balloon in board.balloons:
        tried, tries, solved = (board.rows.totals[kind, balloon.id] for kind in ("tried", "tries", "solved"))
        is_hard = tried >= LEAST_PROGRAMS and 2 * solved < tried
        version = by_lane.get(balloon.id)
        if is_hard and version and (same_output := _same_output(contest, balloon, version, tried)):
            yield same_output
        elif tried >= MANY_TEAMS and not solved:
            yield _unsolved(contest, balloon, f"{tries} tries by {tried} teams")


def _same_output(
    contest: Activity,
    balloon: Balloon,
    version: ProblemVersion,
    tried: int,
) -> Notice | None:
    """Return a line about the test that most teams fail with one output."""
    lane = UUID(balloon.id)
    doubt = doubt_about(lane, version, tried=tried)
    if doubt is None:
        return None
    [test] = name_tests([ReportedTest(lane, version.id, doubt.number)], {lane: version}).values()
    title = test.with_name(doubt.name)
    teams = worded("$teams", contest)
    page = reverse("jury_submission", args=[contest.slug, doubt.example])
    return Notice(
        WARNING,
        f"{doubt.teams} of {tried} {teams} fail test {title} of {balloon.letter}",
        "with the same output. Is the test right?",
        Button(f"Look at test {test}", f"{page}?test={doubt.number}"),
        key=f"unsolved {balloon.letter}",
        icon="lightbulb",
    )


def _unsolved(contest: Activity, balloon: Balloon, words: str) -> Notice:
    """Return the notice about a problem that nobody has solved. It names a test on which nearly all tries fail."""
    letter = balloon.letter
    detail = f"{words}. Are the tests right?"
    address = reverse("jury_submissions", args=[contest.slug], query={"problem": letter})
    button = Button(f"Look at {letter}", address)
    tries, failing = failing_tests(UUID(balloon.id))
    if failing and failing[0].tries >= SUSPECT * tries:
        worst = failing[0]
        detail = f"{words}, {worst.tries} of them fail on test {worst.title}. Is the test right?"
        page = reverse("jury_submission", args=[contest.slug, worst.example])
        button = Button(f"Look at test {worst.test}", f"{page}?test={worst.no}")
    return Notice(WARNING, f"Nobody has solved {letter}:", detail, button, icon="lightbulb")


def rejudging_notices(contest: Activity) -> Iterator[Notice]:
    """Yield the rejudgings whose results are on hold. One that is still being judged is BUSY."""
    open_jobs = Job.objects.filter(state__in=OPEN, lane__assignment__round__activity=contest)
    unfinished = RejudgingItem.objects.filter(rejudging=OuterRef("id"), job__in=open_jobs.values("id"))
    for one in held_rejudgings(contest).annotate(is_unfinished=Exists(unfinished)):
        button = Button("Look at its effect", reverse("jury_rejudging", args=[contest.slug, one.id]))
        if one.is_unfinished or one.state != RejudgingState.OPEN:
            yield Notice(BUSY, "A rejudging on hold is still being judged.", button=button, order=20)
            continue
        detail = f"“{one.reason[:80]}” is on hold. Apply it or discard it."
        # The reader may be limited to this contest, and the reason can be about another.
        if one.items.exclude(submission__lane__assignment__round__activity=contest).exists():
            detail = "It is on hold, and has other contests too. An operator of all of them can apply or discard it."
        title = "A rejudging waits for you:"
        yield Notice(TO_DO, title, detail, button, key=f"rejudging {one.id}", icon="replay", order=20)
