"""Find submissions that do not count because a start or an end was moved past them."""

from collections.abc import Sequence
from datetime import datetime
from enum import StrEnum
from typing import Any
from uuid import UUID

from contests.models import Activity, ContestSubmission
from contests.scoreboard.stored import rules_of
from contests.standings import compute
from contests.visibility.access import clock_start


class Outside(StrEnum):
    """Why a submission does not count, in the jury's words."""

    BEFORE = "sent before the start"
    AFTER = "sent after the end"


def outside_time(submission: ContestSubmission, rules: compute.Rules, start: datetime) -> Outside | None:
    """Return on which side of its team's time a submission lies; None if it is inside, or the jury's own."""
    team, problem, at = str(submission.team_id), str(submission.lane_id), submission.created_at - start
    latest = rules.late_at(team, problem, at)
    if submission.team_id is None or rules.is_in_time(compute.Submission(team, problem, latest if submission.late else at)):
        return None
    return Outside.AFTER if latest < at else Outside.BEFORE


def ids_outside_time(contest: Activity, submissions: Sequence[Any]) -> set[UUID]:
    """Return the ids of those of a contest's submissions that lie outside their teams' times."""
    start = clock_start(contest)
    times = contest.timetable(teams={sent.team_id for sent in submissions})
    rules = rules_of(contest, start, timetable=times)
    return {sent.id for sent in submissions if outside_time(sent, rules, start)}
