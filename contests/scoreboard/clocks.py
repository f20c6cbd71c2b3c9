"""The teams' own clocks and the terms of late work, as a ranking needs them."""

from datetime import datetime
from uuid import UUID

from contests.models import Activity, Assignment
from contests.standings.compute import TeamClock
from contests.standings.late import LateWork
from contests.standings.timetable import Timetable, team_clock


def team_clocks(
    activity: Activity, start: datetime, *, team: UUID | None = None, timetable: Timetable | None = None
) -> dict[tuple[str, str], TeamClock]:
    """Return the clocks that differ from the contest's, by team and lane. With `team`, those of others may be missing."""
    times = timetable or activity.timetable(team, of_all=team is None)
    lanes = Assignment.objects.filter(round__activity=activity).values_list("round__position", "lane")
    return {
        (own.team, str(lane)): team_clock(own.started_at, own.ends_at, since=start)
        for own in times.personal()
        for position, lane in lanes
        if position == own.part.position
    }


def late_work_by_lane(timetable: Timetable, start: datetime) -> dict[str, LateWork]:
    """Return the terms of the problems that take late work."""
    by_part = timetable.late_work(since=start)
    lanes = Assignment.objects.filter(round__in=[UUID(part) for part in by_part]).order_by("lane").values_list("lane", "round")
    return {str(lane): by_part[str(part)] for lane, part in lanes}
