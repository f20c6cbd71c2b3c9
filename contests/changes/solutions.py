"""Find the problems for which a change gives more time, although teams may know their model solutions."""

from datetime import datetime

from contests.changes.setup import Setup
from contests.standings.timetable import Part, Timetable


def reopened_solutions(before: Setup, after: Setup, *, now: datetime) -> list[str]:
    """Return their letters. A solution may be known if it is shown now, or if a team has opened it earlier."""
    letters = []
    for lane, problem in after.problems.items():
        old = before.problems.get(lane)
        if old is None or not (old.id in before.read_solutions or before.shows_solution(lane, at=now)):
            continue
        old_part, new_part = before.timetable.part(old.round_id), after.timetable.part(problem.round_id)
        teams = {None, *(team for team, _ in after.timetable.extras)}
        for team in teams:
            if _time_left(after.timetable, new_part, team, now) > _time_left(before.timetable, old_part, team, now):
                letters.append(problem.slug)
                break
    return sorted(letters)


def _time_left(times: Timetable, part: Part, team: str | None, now: datetime) -> float:
    """Return the seconds until a team's work stops counting."""
    if part.is_cancelled or team in times.disqualified:
        return 0
    end = times.counting_window(part, team).end
    return float("inf") if end is None else max(0, (end - now).total_seconds())
