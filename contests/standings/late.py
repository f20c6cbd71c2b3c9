"""The rule for late work: until when it counts, and what it costs. Standard library only: the site and the checker of results share it."""

from collections.abc import Iterable
from dataclasses import dataclass
from datetime import datetime, timedelta
from typing import NamedTuple, TypeVar

DAY = timedelta(days=1)
ALL = 100
"""No deduction is higher, in percent."""
MOST_DAYS = 365

Moment = TypeVar("Moment", datetime, timedelta)
"""A date, or the time since the contest's start."""


class Lateness(NamedTuple):
    """A submission's begun days after its deadline, and the percentage of its points that they cost."""

    days: int
    percent: int

    def deduct(self, points: float) -> float:
        """Return what is left of some points. Negative points stay: being late must not improve them."""
        if points <= 0 or not self.percent:
            return points
        return points * (ALL - self.percent) / ALL


@dataclass(frozen=True, slots=True)
class LatePenalty:
    """Work counts for so many `days` after a deadline, and each begun day costs a share of its points. Interruptions are not counted."""

    percent_per_day: int
    days: int

    def end(self, deadline: Moment, stops: Iterable[tuple[Moment, Moment]]) -> Moment:
        """Return the moment from which late work no longer counts."""
        return clock_end(deadline, self.days * DAY, stops)

    def lateness(self, deadline: Moment, at: Moment, stops: Iterable[tuple[Moment, Moment]]) -> Lateness | None:
        """Return what work costs that is sent at a moment; None before the deadline. The deadline itself is late."""
        if at < deadline:
            return None
        overdue = at - deadline
        for stopped, resumed in stops:
            if stopped < at and resumed > deadline:
                overdue -= min(resumed, at) - max(stopped, deadline)
        # The jury can let work count that came after the last day. It costs as much as that day.
        days = min(overdue // DAY + 1, self.days)
        return Lateness(days, min(days * self.percent_per_day, ALL))


class LateWork(NamedTuple):
    """A problem's deadline, counted from the start of the contest, and what applies after it."""

    deadline: timedelta
    penalty: LatePenalty


def clock_end(start: Moment, length: timedelta, stops: Iterable[tuple[Moment, Moment]]) -> Moment:
    """Return when a clock has run for some time, if it stands still from the beginning of each stop to its end."""
    end = start + length
    for stopped, resumed in sorted(stops):
        if stopped < end and resumed > start:
            end += resumed - max(stopped, start)
    return end
