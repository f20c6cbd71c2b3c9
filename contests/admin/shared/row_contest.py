"""The contests that a dialog is about."""

from typing import Any
from uuid import UUID

from contests.models import Activity, Assignment
from judging.models import Job, Lane, Problem, Rejudging, Submission


def contest_of(row: Any) -> Activity | None:
    """Return the contest of a dialog's row, or of its list of rows. None if there is none, or more than one."""
    if isinstance(row, Activity):
        return row
    if isinstance(row, Assignment):
        return row.round.activity
    if hasattr(row, "activity_id"):
        contest: Activity = row.activity
        return contest
    lanes = _lanes_of(row)
    if lanes is None:
        return None
    contests = Activity.objects.filter(rounds__assignments__lane__in=lanes).select_related("options")
    found = list(contests.distinct()[:2])
    return found[0] if len(found) == 1 else None


def contests_changed_by(row: Any) -> list[UUID]:
    """Return every contest that an action on a row, or on a list of rows, can change."""
    rows = row if isinstance(row, list) else [row]
    if isinstance(row, Problem):
        found = Assignment.objects.filter(problem=row)
    elif isinstance(row, Rejudging):
        found = Assignment.objects.filter(lane__in=row.items.values("submission__lane"))
    elif all(isinstance(one, Job | Submission) for one in rows):
        found = Assignment.objects.filter(lane__in=[one.lane_id for one in rows])
    else:
        contests = filter(None, map(contest_of, rows))
        return list({contest.id for contest in contests})
    return list(found.order_by().values_list("round__activity", flat=True).distinct())


def _lanes_of(row: Any) -> Any:
    """Return the ids of the lanes of rows that know no contest, as a list or a subquery."""
    if isinstance(row, Rejudging):
        return row.items.values("submission__lane")
    if isinstance(row, Lane):
        return [row.id]
    rows = row if isinstance(row, list) else [row]
    if all(isinstance(one, Submission) for one in rows):
        return [one.lane_id for one in rows]
    return None
