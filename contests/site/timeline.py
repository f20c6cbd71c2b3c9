"""The line of a contest's time: played, left, frozen, with a balloon at each first solve."""

from dataclasses import dataclass
from datetime import datetime, timedelta
from functools import partial

from contests.scoreboard.board import Balloon, Board
from contests.site.parts import most_urgent
from contests.site.viewer import Viewer
from contests.visibility.access import Window, is_revealed_early

CLOSEST = 2.6
"""How near two balloons may stand, in hundredths of the line."""
CLEAR = 8
"""How near two times may stand below it."""
LAST_FREEZE = 88
"""How far to the right the time of the freeze may stand: the end's own time follows it."""


@dataclass(frozen=True, slots=True)
class Mark:
    """A moment under the line, at so many hundredths of it."""

    place: float
    at: datetime
    is_freeze: bool = False
    is_dated: bool = False


@dataclass(frozen=True, slots=True)
class Solve:
    """The balloon of a first solve; it may stand to the right of its minute, with a thin line to it."""

    balloon: Balloon
    minute: float
    place: float


@dataclass(frozen=True, slots=True)
class Timeline:
    """The parts of the drawing, in hundredths of the line."""

    played: float
    frozen_from: float | None
    marks: tuple[Mark, ...]
    solves: tuple[Solve, ...]

    @property
    def frozen_width(self) -> float:
        """Return how long the freeze is."""
        return 100 - (self.frozen_from or 0)


def timeline_of(viewer: Viewer, board: Board | None = None) -> Timeline | None:
    """Return the line of a contest, or of its current part, that has a start and an end; None for any other."""
    window, freeze = viewer.window, viewer.contest.freeze_at
    if is_revealed_early(viewer.contest, at=viewer.now):
        freeze = None
    if viewer.parts:
        part = viewer.part or most_urgent(viewer.parts, at=viewer.now)
        window, board = part.window, None
        # Like the clock, the line ends at the deadline until late work begins.
        if part.due_at and viewer.now < part.due_at:
            window = Window(window.start, part.due_at)
        freeze = None if freeze is None or window.has_ended(freeze) else freeze
    if viewer.is_postponed or window.start is None or window.end is None or window.end <= window.start:
        return None
    start, end = window.start, window.end
    frozen = None if freeze is None else _place(start, end, freeze)
    marks = _marks(start, end, freeze if freeze and freeze >= start else None)
    return Timeline(_place(start, end, viewer.now), frozen, marks, _solves(board, end - start))


def _place(start: datetime, end: datetime, at: datetime) -> float:
    return round(min(max((at - start) / (end - start), 0), 1) * 100, 2)


def _marks(start: datetime, end: datetime, freeze: datetime | None) -> tuple[Mark, ...]:
    """Return the start, the end, the freeze, and the full hours that stand clear of them. Dates leave room for two marks."""
    if end - start >= timedelta(days=1):
        return Mark(0, start, is_dated=True), Mark(100, end, is_dated=True)
    place = partial(_place, start, end)
    fixed = [Mark(0, start), Mark(100, end), *([Mark(min(place(freeze), LAST_FREEZE), freeze, is_freeze=True)] if freeze else [])]
    hour = start.replace(minute=0, second=0, microsecond=0) + timedelta(hours=1)
    step = timedelta(hours=max(1, round((end - start) / timedelta(hours=6))))
    while hour < end:
        if all(abs(place(hour) - mark.place) > CLEAR for mark in fixed):
            fixed.append(Mark(place(hour), hour))
        hour += step
    return tuple(sorted(fixed, key=lambda mark: mark.place))


def _solves(board: Board | None, length: timedelta) -> tuple[Solve, ...]:
    """Return the first solves in order; balloons too close together move to the right."""
    if board is None:
        return ()
    by_id = {balloon.id: balloon for balloon in board.balloons}
    moments = {problem: board.rows.entries[team].row.cells[problem].at for problem, team in board.table.first.items()}
    found: list[Solve] = []
    for problem, at in sorted(moments.items(), key=lambda item: item[1] or timedelta()):
        minute = round(((at or timedelta()) / length) * 100, 2)
        found.append(Solve(by_id[problem], minute, max(minute, found[-1].place + CLOSEST) if found else minute))
    return tuple(found)
