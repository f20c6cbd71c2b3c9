"""Submissions as rows that people can say on the radio: number, team, problem, time, verdict."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta

from contests.admin.submissions.verdicts import Shown, state_of
from contests.models import ContestSubmission, disqualification_of
from contests.problems.same_judging import outdated_among
from contests.scoreboard.board import Balloon, Board
from contests.scoreboard.outside_time import Outside, outside_time
from contests.site.languages import name_of
from contests.standings.compute import Submission as Sent
from contests.standings.late import Lateness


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


def rows_of(submissions: Iterable[ContestSubmission], board: Board, *, now: datetime) -> list[Row]:
    """Return the rows in the order given. `board` is the jury's."""
    balloons = {balloon.id: balloon for balloon in board.balloons}
    submissions = list(submissions)
    outdated = outdated_among(submissions)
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
            language=name_of(sent.language),
            at=contest_time(played),
            state=state_of(sent, board.problems[lane] if board.has_points else None, now=now),
            is_disqualified=disqualification_of(sent.team) is not None,
            outside=outside_time(sent, board.rules, board.start),
            lateness=sent.lateness(board.rules, board.start),
            is_outdated=sent.id in outdated,
        )
        rows.append(row)
    return rows


def sender_of(sent: ContestSubmission) -> str:
    """Return the name of the team with its number. Load the team with `select_related`, which allows that it was erased."""
    if sent.team_id is None:
        return "Jury"
    return sent.team.called if sent.team else "An erased team"


def contest_time(span: timedelta) -> str:
    """Return contest time as 2:45."""
    minutes = int(abs(span) // timedelta(minutes=1))
    return f"{'-' if span < timedelta() else ''}{minutes // 60}:{minutes % 60:02}"
