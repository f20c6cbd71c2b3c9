"""Tell whether a change still does what it did to an earlier schedule. Pure: no clock and no database."""

from dataclasses import replace
from datetime import datetime

from contests.schedule.part_changes import KeepTimes
from contests.schedule.plan import plan_change
from contests.schedule.values import Change, Schedule
from judging.errors import Refusal

Outcome = dict[object, tuple[object, object]]
"""The times that a change alters, each with its value before and after."""


def without_other_teams(schedule: Schedule, team: str | None) -> Schedule:
    """Return the schedule without the starts and the extra time of any team but this one."""
    return replace(
        schedule,
        starts={key: at for key, at in schedule.starts.items() if key[0] == team},
        extra_minutes={key: minutes for key, minutes in schedule.extra_minutes.items() if key[0] == team},
        disqualified=frozenset(),
    )


def outcome_of(change: Change, schedule: Schedule, *, team: str | None, now: datetime) -> Outcome | None:
    """Return what a change does to the times of the contest and of this team; None if it is refused."""
    before = _times(schedule, team)
    if isinstance(change, KeepTimes):
        # It changes no time, but every deadline decides which late submissions it counts.
        return {part.id: (part.period, part.late) for part in schedule.timetable().parts}
    try:
        after = _times(plan_change(schedule, change, (), now).after, team)
    except Refusal:
        return None
    pairs = {key: (before.get(key), after.get(key)) for key in before | after}
    return {key: (old, new) for key, (old, new) in pairs.items() if old != new}


def ends_alike(change: Change, earlier: Schedule, present: Schedule, *, now: datetime) -> bool:
    """Return True if all that a change alters would have got the same values in the earlier schedule.

    This is the rule for a form that merges: its change includes what a colleague has typed into its other fields.
    """
    outcome = outcome_of(change, present, team=None, now=now)
    if outcome is None:
        return False
    try:
        shown = _times(plan_change(earlier, change, (), now).after, None)
    except Refusal:
        # The merged values need the colleague's change, so the dialog has shown no result of them.
        return True
    return all(shown.get(key) == new for key, (_, new) in outcome.items())


def _times(schedule: Schedule, team: str | None) -> dict[object, object]:
    """Return the times that teams meet, by a key that stays when they change."""
    timetable = schedule.timetable()
    times: dict[object, object] = {
        "start": schedule.opens_at,
        "end": schedule.closes_at,
        "freeze": schedule.freeze_at,
        # A reveal means something else once the contest runs again.
        "reveal": (schedule.thaw_at, schedule.closes_at),
    }
    for part in timetable.parts:
        # Parts move with the start, so their dates are meant for one start.
        times["part", part.id] = (schedule.opens_at, part.period, part.length, part.late)
        if team and (extra := timetable.extra(part, team)):
            times["extra", part.id] = (extra, timetable.window(part, team).end)
    for stop in schedule.stops:
        times["stop", stop.id] = (stop.starts_at, stop.ends_at)
    for problem in schedule.problems:
        times["problem", problem.id] = problem.part
    return times
