"""Submissions as rows that people can say on the radio: number, team, problem, time, verdict."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from uuid import UUID

from contests.admin.submissions.verdicts import Shown, state_of
from contests.models import ContestSubmission, disqualification_of
from contests.problems.failed_tests import ReportedTest
from contests.problems.metric_bounds import bounds_of
from contests.problems.outdated import outdated_among
from contests.scoreboard.board import Balloon, Board
from contests.scoreboard.outside_time import Outside, outside_time
from contests.site.languages import name_of
from contests.standings.compute import Submission as Sent
from contests.standings.late import Lateness
from contests.submissions.evidence import names_of_tests
from contests.visibility.lookups import counting_result
from judging.json_documents import read_object
from judging.models import Lane
from runners.agent.rules.pythons import CPYTHON, PYPY, is_from_cpython


@dataclass(frozen=True, slots=True)
class Row:
    """One submission in a list of the jury."""

    submission: ContestSubmission
    name: str
    """Return its name for people, such as s1042."""
    team: str
    """The name of the team with its number, or Jury."""
    balloon: Balloon
    language: str
    at: str
    state: Shown
    is_disqualified: bool
    outside: Outside | None
    lateness: Lateness | None
    is_outdated: bool = False
    """Its verdict is from tests that have been replaced."""
    breaches: Sequence[str] = ()
    """Its metrics that are beyond their bounds, in words."""


def rows_of(submissions: Iterable[ContestSubmission], board: Board, *, now: datetime) -> list[Row]:
    """Return the rows in the order given. `board` is the jury's."""
    balloons = {balloon.id: balloon for balloon in board.balloons}
    submissions = list(submissions)
    outdated = outdated_among(submissions)
    breaches = _breaches(submissions)
    rows = []
    for sent in submissions:
        lane = str(sent.lane_id)
        if lane not in balloons:
            continue
        played = board.rules.played_by(Sent(str(sent.team_id), lane, sent.created_at - board.start))
        row = Row(
            submission=sent,
            name=str(sent),
            team=sender_of(sent),
            balloon=balloons[lane],
            language=name_of(_judged_in(sent)),
            at=contest_time(played),
            state=state_of(sent, board.problems[lane] if board.has_points else None, now=now),
            is_disqualified=disqualification_of(sent.team) is not None,
            outside=outside_time(sent, board.rules, board.start),
            lateness=sent.lateness(board.rules, board.start),
            is_outdated=sent.id in outdated,
            breaches=breaches.get(sent.id, ()),
        )
        rows.append(row)
    return rows


def _judged_in(sent: ContestSubmission) -> str:
    """Return the language of the result that counts. A program that cannot run in PyPy may have gone on to Python 3."""
    result = counting_result(sent) if sent.language == PYPY else None
    return CPYTHON if result and is_from_cpython(read_object(result.props)) else sent.language


def _breaches(submissions: list[ContestSubmission]) -> dict[UUID, list[str]]:
    results = {sent: counting_result(sent) for sent in submissions}
    measured = {sent: dict(result.metric_pairs) for sent, result in results.items() if result and result.metrics}
    if not measured:
        return {}
    bounds = bounds_of(Lane.objects.filter(id__in={sent.lane_id for sent in measured}))
    found = {}
    for sent, metrics in measured.items():
        breaches = (bound.breach(metrics) for bound in bounds.get(sent.lane_id, ()))
        found[sent.id] = [breach for breach in breaches if breach]
    return found


def with_test_names(rows: list[Row]) -> list[Row]:
    """Add what its author calls each failed test. The number alone counts the samples too."""
    tests, failed = {}, {}
    for row in rows:
        sent = row.submission
        result = counting_result(sent)
        if result and row.state.failed_test:
            test = ReportedTest(sent.lane_id, sent.version_id, row.state.failed_test)
            tests[sent.id] = test
            failed[result.token] = test
    names = names_of_tests(failed)

    named = []
    for row in rows:
        state = row.state
        its_test = tests.get(row.submission.id)
        if its_test and names.get(its_test):
            state = replace(state, more=f"{state.more} ({names[its_test]})")
        named.append(replace(row, state=state))
    return named


def sender_of(sent: ContestSubmission) -> str:
    """Return the name of the team with its number. Load the team with `select_related`, which allows that it was erased."""
    if sent.team_id is None:
        return "Jury"
    return sent.team.called if sent.team else "An erased team"


def contest_time(span: timedelta) -> str:
    """Return contest time as 2:45."""
    minutes = int(abs(span) // timedelta(minutes=1))
    return f"{'-' if span < timedelta() else ''}{minutes // 60}:{minutes % 60:02}"
