"""Changes to a contest's start, end and freeze. Pure: no clock and no database."""

from dataclasses import dataclass, replace
from datetime import datetime, timedelta

from contests.errors import ContestHasBegun, ContestNotRunning, EndsTooSoon, ExtraTimeRuns, NotFrozen, TimesRefused
from contests.schedule.part_changes import extra_minutes_until, new_long_windows, with_extra_time
from contests.schedule.values import KEEP, Change, Keep, PartTimes, Pause, PlacedProblem, Schedule, shifted
from contests.standings.compute import MINUTE, NO_TIME
from contests.standings.timetable import Phase
from contests.visibility.access import has_ended, has_started, is_frozen, is_revealed_early
from judging.errors import NotAllowed

NOTICE = timedelta(seconds=30)
"""The Contest API refuses to change a start that is nearer than this."""


class StartChange(Change):
    """A change that names the start, and so asks for the problems that open with the contest."""

    def asks_to_open(self, problem: PlacedProblem, after: Schedule) -> bool:
        return after.part(problem.part).opens_at is None


@dataclass(frozen=True)
class SetTimes(StartChange):
    """Another start and end. `freeze` counts back from the end and `reveal` on from it; what is kept moves with the end."""

    opens_at: datetime | None
    closes_at: datetime | None
    freeze: timedelta | Keep | None = KEEP
    reveal: timedelta | Keep | None = KEEP
    title: str = ""
    parts_stay: bool = False
    extensions_stay: bool = False
    may_drop_submissions = True

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        if self.opens_at and self.closes_at and self.closes_at <= self.opens_at:
            raise TimesRefused("It must start before it ends.")
        is_start_new = self.opens_at != schedule.opens_at
        if is_start_new and self.opens_at and any(stop.starts_at < self.opens_at for stop in schedule.stops):
            # Time that was never played would be taken out of the clock.
            raise TimesRefused("The clock was stopped before this start. Take that interruption back first.")
        # A pause has moved the parts far away, so they must come back.
        parts_stay = self.parts_stay and schedule.pause is None
        ends_follow = not (parts_stay and is_start_new)
        moved = _between(schedule, self.opens_at, self.closes_at, parts_stay=parts_stay, ends_follow=ends_follow)
        freeze_at = self._freeze_at(schedule, now)
        thaw_at = self._thaw_at(schedule, freeze_at, now)
        after = replace(moved, title=self.title or schedule.title, freeze_at=freeze_at, thaw_at=thaw_at)
        # A contest that runs may have to end early. Its plan then warns of the window.
        if not has_started(schedule, at=now) and (parts := new_long_windows(schedule, after, now)):
            raise TimesRefused(f"The window of {parts[0].title} would be longer than that part. Shorten the window first.")
        return after

    def _freeze_at(self, schedule: Schedule, now: datetime) -> datetime | None:
        """Return when the scoreboard freezes. Hidden results stay hidden, and results that everybody saw stay visible."""
        is_moved = (self.opens_at, self.closes_at) != (schedule.opens_at, schedule.closes_at)
        if is_frozen(schedule, at=now) or (self.freeze is KEEP and not is_moved):
            return schedule.freeze_at
        if self.closes_at is None or self.freeze is None:
            return None
        if isinstance(self.freeze, timedelta):
            wanted = self.closes_at - self.freeze
        elif schedule.freeze_at is None:
            return None
        else:
            wanted = schedule.freeze_at + self._end_shift(schedule)
        wanted = max(wanted, self.opens_at or wanted)
        has_frozen = schedule.freeze_at is not None and schedule.freeze_at <= now
        # A freeze that is asked for after a reveal begins now at the earliest. An earlier one would hide nothing.
        freezes_again = isinstance(self.freeze, timedelta) and is_revealed_early(schedule, at=now)
        if (has_frozen and not freezes_again) or not has_started(schedule, at=now):
            return wanted
        return max(wanted, now) if self.closes_at > now else None

    def _thaw_at(self, schedule: Schedule, freeze_at: datetime | None, now: datetime) -> datetime | None:
        """Return when the results appear. A reveal that has happened stays, unless a new freeze follows it."""
        if schedule.thaw_at and schedule.thaw_at <= now:
            freezes_again = freeze_at is not None and freeze_at != schedule.freeze_at and freeze_at >= now
            return None if freezes_again else schedule.thaw_at
        if self.reveal is KEEP and self.closes_at == schedule.closes_at:
            return schedule.thaw_at
        if self.closes_at is None or self.reveal is None:
            return None
        if isinstance(self.reveal, timedelta):
            return self.closes_at + self.reveal
        return shifted(schedule.thaw_at, self._end_shift(schedule))

    def _end_shift(self, schedule: Schedule) -> timedelta:
        if self.closes_at is None or schedule.closes_at is None:
            return NO_TIME
        return self.closes_at - schedule.closes_at


@dataclass(frozen=True)
class FollowTimes(Change):
    """Exactly these times: those of the system that a contest shadows, or the end of a practice session."""

    opens_at: datetime | None
    closes_at: datetime | None
    freeze_at: datetime | None = None
    thaw_at: datetime | None = None
    is_dictated = True

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        moved = _between(schedule, self.opens_at, self.closes_at, parts_stay=False)
        return replace(moved, freeze_at=self.freeze_at, thaw_at=self.thaw_at)


@dataclass(frozen=True)
class StartNow(StartChange):
    """Start a contest before its time. It keeps its length or, with `dates_stay`, its end and the dates of its parts."""

    dates_stay: bool = False

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        if has_started(schedule, at=now):
            raise ContestHasBegun("The contest has started already.")
        # A pause has moved the dates far away, so they must come back.
        if self.dates_stay and schedule.pause is None:
            return _between(schedule, now, schedule.closes_at, parts_stay=True, ends_follow=False)
        return _started_at(schedule, now)


@dataclass(frozen=True)
class MoveStart(StartChange):
    """Another start from a tool of the Contest API. With a `pause`, the start is only a distant placeholder."""

    opens_at: datetime
    pause: Pause | None = None

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        if has_started(schedule, at=now + NOTICE):
            raise NotAllowed("The contest has started, or starts within 30 seconds.")
        if self.opens_at < now + NOTICE:
            raise NotAllowed("The new start must be at least 30 seconds from now.")
        return replace(_started_at(schedule, self.opens_at), pause=self.pause)


class EndNow(Change):
    """End a contest that runs. A freeze that has begun stays, and one that would have come is left out."""

    asks_to_cancel_parts = True

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        if not has_started(schedule, at=now) or has_ended(schedule, at=now):
            raise ContestNotRunning
        ended = _between(schedule, schedule.opens_at, now, parts_stay=True)
        if schedule.freeze_at and schedule.freeze_at > now:
            return replace(ended, freeze_at=None, thaw_at=None)
        if schedule.thaw_at is None or schedule.thaw_at <= now or schedule.closes_at is None:
            return ended
        delay = schedule.thaw_at - schedule.closes_at
        # Without a delay, ending the contest would reveal the results, and that cannot be undone.
        return replace(ended, thaw_at=now + delay if delay > NO_TIME else None)

    def asks_to_open(self, problem: PlacedProblem, after: Schedule) -> bool:
        """After its end, everybody can read a part with personal windows."""
        return after.part(problem.part).minutes is not None


@dataclass(frozen=True)
class AddMinutes(Change):
    """Let a contest that runs end later. With `windows_too`, teams whose windows run get the same minutes as extra time.

    That is a choice, because extra time also outlasts *End now* and holds back the reveal.
    """

    by: timedelta
    windows_too: bool = False

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        require_started(schedule, now)
        if schedule.closes_at is None or has_ended(schedule, at=now):
            raise ContestNotRunning
        later = end_later(schedule, by=self.by, now=now)
        if not self.windows_too:
            return later
        times = schedule.timetable()
        for own in times.personal():
            is_running = own.started_at is not None and times.phase(own.part, own.team, at=now) is Phase.OPEN
            if not is_running or own.ends_at is None:
                continue
            needed = extra_minutes_until(later, own.team, own.part.id, until=own.ends_at + self.by)
            if needed > times.extra(own.part, own.team) // MINUTE:
                later = with_extra_time(later, own.team, own.part.id, needed)
        return later


class Reveal(Change):
    """Show everybody the results of the freeze, from now on."""

    asks_to_reveal = True

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        times = schedule.timetable()
        if times.overtime_until(now) and times.takes_late_work:
            raise ExtraTimeRuns("Late work or extra time still counts. Wait for its end, or shorten it.")
        if times.overtime_until(now):
            raise ExtraTimeRuns
        if not is_frozen(schedule, at=now):
            raise NotFrozen
        return replace(schedule, thaw_at=now)


@dataclass(frozen=True)
class RevealAt(Change):
    """The time of the reveal from a tool of the Contest API. One that has passed means now."""

    at: datetime
    asks_to_reveal = True

    def apply(self, schedule: Schedule, now: datetime) -> Schedule:
        if schedule.freeze_at is None or (schedule.thaw_at and schedule.thaw_at <= now):
            raise NotAllowed("The scoreboard has no freeze, or has thawed already.")
        end = schedule.closes_at
        # Tools know the end only to the millisecond.
        if end is None or self.at < end.replace(microsecond=end.microsecond // 1000 * 1000):
            raise NotAllowed("The scoreboard cannot thaw before the contest ends.")
        return replace(schedule, thaw_at=max(self.at, now, end))


def require_started(schedule: Schedule, now: datetime) -> None:
    """Raise ContestNotRunning before the start: until then, *Change times* is the way to another length."""
    if not has_started(schedule, at=now):
        raise ContestNotRunning("The contest has not started yet.")


def end_later(schedule: Schedule, *, by: timedelta, now: datetime) -> Schedule:
    """Move the end, and every deadline, freeze and reveal that is still to come. What is over stays over.

    Raises EndsTooSoon when `by` is negative and too much.
    """
    if has_ended(schedule, at=now):
        return schedule

    def moved(moment: datetime | None) -> datetime | None:
        # Not before now: results that everybody saw stay visible.
        return max(moment + by, now) if moment and moment > now else moment

    later = _between(schedule, schedule.opens_at, shifted(schedule.closes_at, by), parts_stay=True, ends_follow=False)
    parts = [replace(part, closes_at=part.closes_at + by) for part in later.parts if part.closes_at and part.closes_at > now]
    shortened: list[Schedule | PartTimes] = [later, *parts]
    for one in shortened:
        if has_ended(one, at=now):
            raise EndsTooSoon(f"{one.title} would have ended already.")
        if one.opens_at and has_ended(one, at=one.opens_at):
            raise EndsTooSoon(f"{one.title} would end before it starts.")
    return replace(later.with_parts(parts), freeze_at=moved(schedule.freeze_at), thaw_at=moved(schedule.thaw_at))


def _started_at(schedule: Schedule, start: datetime) -> Schedule:
    """Move a contest that has not begun, with all its times."""
    assert schedule.opens_at is not None
    by = start - schedule.opens_at
    moved = _between(schedule, start, shifted(schedule.closes_at, by), parts_stay=False)
    return replace(moved, freeze_at=shifted(schedule.freeze_at, by), thaw_at=shifted(schedule.thaw_at, by))


def _between(schedule: Schedule, start: datetime | None, end: datetime | None, *, parts_stay: bool, ends_follow: bool = True) -> Schedule:
    """Give the contest this start and end, and move its parts by as much as the start."""
    if (start, end) == (schedule.opens_at, schedule.closes_at):
        return schedule
    by = NO_TIME
    if start and schedule.opens_at and not parts_stay:
        by = start - schedule.opens_at
    parts = []
    for part in schedule.parts:
        opens_at, closes_at = shifted(part.opens_at, by), shifted(part.closes_at, by)
        # A part that begins or ends with the contest goes on doing so.
        if part.opens_at == schedule.opens_at:
            opens_at = None
        if ends_follow and part.closes_at == schedule.closes_at:
            closes_at = None
        # A part that was called off must not open because the contest lasts longer.
        if part.opens_at and part.opens_at == schedule.closes_at:
            if end is None:
                raise TimesRefused(
                    f"{part.title} is called off, and would open in a contest without an end. "
                    "Choose a length, and then give that part new times."
                )
            opens_at, closes_at = end, None
        parts.append(replace(part, opens_at=opens_at, closes_at=closes_at))
    pause = schedule.pause if start == schedule.opens_at else None
    return replace(schedule, opens_at=start, closes_at=end, parts=tuple(parts), pause=pause)
