"""How much a team learns of one of its submissions, without a database."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace
from uuid import UUID

import pytest

from contests.models import Activity, Assignment, ContestOptions, SubmissionKind
from contests.standings import Scoring
from contests.standings.timetable import Part, Timetable, Window
from contests.visibility.access import Access, Role
from contests.visibility.secrecy import Secrecy, Sight, contested_parts, is_contested
from judging.models import Job, Result
from judging.rules.states import JobState

pytestmark = pytest.mark.quick

PART, LANE = UUID(int=1), UUID(int=2)
OPEN = Access(contest=True, problems=True, scoreboard=True, frozen_since=None)
EXAM = replace(OPEN, withheld=frozenset({str(PART)}))
POSTPONED = replace(OPEN, coming=frozenset({str(PART)}))
CLOSED = replace(OPEN, is_closed=True)
HIDDEN_LANE = replace(OPEN, hidden_lanes=frozenset({LANE}))
END = datetime(2030, 1, 1, tzinfo=UTC)
HOUR = timedelta(hours=1)


def secrecy(access, role=Role.TEAM):
    return Secrecy(Activity(), Timetable(), access, role)


def judged(kind=SubmissionKind.COUNTING, *, verdict="Partial", state=JobState.COMPLETED, **more):
    """Return a submission to which the jury gave all points, and its attempt with the runner's verdict."""
    job = Job(id=UUID(int=3))
    job.result = Result(verdict=verdict)
    place = {"kind": kind, "part_id": PART, "lane_id": LANE, "job_id": job.id, "state": state}
    points = {"verdict": "Accepted", "score": 100, "max_score": 100, "subtasks": [40, 60]}
    flags = {"by_hand": True, "voided": False} | more
    return SimpleNamespace(**place, **points, **flags), job


@pytest.mark.parametrize(
    ("access", "kind", "sight"),
    [
        (OPEN, SubmissionKind.COUNTING, Sight.RESULT),
        (OPEN, SubmissionKind.PRACTICE, Sight.RESULT),
        (OPEN, SubmissionKind.TOO_LATE, Sight.ARRIVAL),
        (OPEN, SubmissionKind.NOT_COUNTED, Sight.ARRIVAL),
        (EXAM, SubmissionKind.COUNTING, Sight.SAMPLES),
        (EXAM, SubmissionKind.PRACTICE, Sight.SAMPLES),
        (POSTPONED, SubmissionKind.COUNTING, Sight.ARRIVAL),
        (CLOSED, SubmissionKind.COUNTING, Sight.RESULT),
        (CLOSED, SubmissionKind.PRACTICE, Sight.ARRIVAL),
        (HIDDEN_LANE, SubmissionKind.PRACTICE, Sight.ARRIVAL),
    ],
)
def test_a_team_sees_a_result_that_counts_or_is_open_practice(access, kind, sight):
    sent, _ = judged(kind)

    assert secrecy(access).sight_of(sent) is sight


@pytest.mark.parametrize("kind", [SubmissionKind.PRACTICE, SubmissionKind.NOT_COUNTED])
def test_the_jury_sees_results_that_the_team_does_not(kind):
    sent, _ = judged(kind)

    assert secrecy(CLOSED, Role.JURY).sight_of(sent) is Sight.RESULT


@pytest.mark.parametrize(
    ("access", "kind", "attempts"),
    [
        (EXAM, SubmissionKind.COUNTING, 0),
        (EXAM, SubmissionKind.TOO_LATE, 0),
        (CLOSED, SubmissionKind.PRACTICE, 0),
        (OPEN, SubmissionKind.TOO_LATE, 1),
    ],
)
def test_a_hidden_result_leaves_no_verdict_and_no_points(access, kind, attempts):
    sent, job = judged(kind)

    secrecy(access).redact(sent, [job])

    assert (sent.verdict, sent.score, sent.max_score, sent.subtasks) == (None, None, None, [])
    assert not sent.by_hand
    assert len(sent.attempts) == attempts
    assert not any(hasattr(attempt, "result") for attempt in sent.attempts)


@pytest.mark.parametrize(
    ("access", "voided", "shown"),
    [(EXAM, False, "Compilation error"), (EXAM, True, None), (POSTPONED, False, None)],
)
def test_an_exam_shows_the_runners_compilation_error_and_no_verdict_by_hand(access, voided, shown):
    sent, job = judged(verdict="Compilation error", voided=voided)
    earlier = Job(id=UUID(int=4))
    earlier.result = Result(verdict="Wrong answer")

    secrecy(access).redact(sent, [earlier, job])

    assert sent.verdict == shown


@pytest.mark.parametrize(
    ("state", "shown"),
    [
        (JobState.QUEUED, JobState.QUEUED),
        (JobState.RUNNING, JobState.RUNNING),
        (JobState.FAILED, JobState.COMPLETED),
    ],
)
def test_an_exam_tells_that_a_program_waits_but_not_that_its_judging_failed(state, shown):
    sent, job = judged(state=state)

    secrecy(EXAM).redact(sent, [job])

    assert sent.state == shown


@pytest.mark.parametrize(
    ("personal", "at", "parts"),
    [
        ({}, END - HOUR, set()),
        ({"starts": {("ada", "day"): END - 2 * HOUR}}, END - HOUR, {"day"}),
        ({"extras": {("ada", "day"): HOUR}}, END, {"day"}),
        ({"extras": {("ada", "day"): HOUR}}, END + HOUR, set()),
    ],
)
def test_a_part_is_contested_while_a_team_with_its_own_times_can_work(personal, at, parts):
    times = Timetable((Part("day", 1, "Day", Window(None, END)),), **personal)

    assert contested_parts(times, at=at) == parts


@pytest.mark.parametrize(
    ("scoring", "tries", "allows_practice", "waits"),
    [
        (Scoring.ICPC, None, True, True),
        (Scoring.POINTS_AND_TIME, None, True, True),
        (Scoring.BEST, 5, True, True),
        (Scoring.BEST, None, True, False),
        (Scoring.BEST, None, False, True),
    ],
)
def test_practice_waits_for_the_others_unless_tries_are_free(scoring, tries, allows_practice, waits):
    contest = Activity(scoring=scoring)
    contest.options = ContestOptions(practice_after_end=allows_practice)
    problem = Assignment(round_id=PART, submission_limit=tries)

    assert is_contested(contest, problem, {str(PART)}) is waits
    assert not is_contested(contest, problem, {"another part"})
