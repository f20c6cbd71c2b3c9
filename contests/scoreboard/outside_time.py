"""Find submissions that do not count because a start or an end was moved past them."""

from datetime import datetime
from enum import StrEnum

from contests.models import ContestSubmission
from contests.standings import compute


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
