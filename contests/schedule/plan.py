"""Work out a change of times: the new schedule, its consequences, and those that the jury must confirm. Pure."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, replace
from datetime import datetime

from contests.errors import SentOutside, TimesRefused
from contests.schedule import consequences
from contests.schedule.consequences import PartChange, ProblemChange, WindowChange
from contests.schedule.part_changes import GiveExtraTime, ends_too_late, new_long_windows, starts_too_early, with_extensions_kept
from contests.schedule.values import Change, PartTimes, Schedule, SentSubmission
from contests.standings.timetable import Part
from contests.visibility.access import Phase, has_ended, has_started
from judging.text import many


@dataclass(frozen=True, slots=True)
class Plan:
    """A change with everything that follows from it at the moment `now`."""

    change: Change
    now: datetime
    before: Schedule
    after: Schedule
    parts: Sequence[PartChange]
    opened: Sequence[ProblemChange]
    hidden: Sequence[ProblemChange]
    windows: Sequence[WindowChange]
    """Every team's own time, also where it does not change."""
    cut_short: Sequence[PartTimes]
    """The parts that lose dates of their own to the contest's end, as they were. A later end does not bring the dates back."""
    stop_counting: Sequence[SentSubmission]
    count_again: Sequence[SentSubmission]
    """Submissions that an earlier change left outside, and that count again by themselves."""
    could_count: Sequence[SentSubmission]
    """Late submissions that lie within their team's time. They count only if the jury says so."""
    passes_late_submissions: bool
    """True if this very change moves a deadline past some of them."""
    results_revealed: int
    results_hidden: int
    deductions_raised: int = 0
    deductions_lowered: int = 0
    """The numbers of submissions that lose more, or less, for being late work."""
    exam_results_revealed: int = 0
    exam_results_hidden: int = 0
    hidden_with_their_problems: int = 0
    """The number of submissions that count, to the problems that are hidden again."""
    known: frozenset[int] = frozenset()
    """The numbers of the submissions that it was planned with."""

    @property
    def cancelled(self) -> list[PartChange]:
        """Return the parts that this change calls off."""
        return [part for part in self.parts if part.after.is_cancelled and not (part.before and part.before.is_cancelled)]

    @property
    def still_cancelled(self) -> list[PartChange]:
        """Return the parts that were called off earlier, and stay so although the contest's times change."""
        return [part for part in self.parts if part.after.is_cancelled and part not in self.cancelled]

    @property
    def restarted(self) -> list[WindowChange]:
        """Return the windows whose starts are taken back, so that their teams can start again."""
        taken_back = self.before.starts.keys() - self.after.starts.keys()
        return [one for one in self.windows if (one.team, one.part.id) in taken_back]

    @property
    def reopened(self) -> list[tuple[str, datetime | None]]:
        """Return the ends of work that was over and counts again. Late work is included, and None means no end.

        Each has the title of its part. That of the contest has an empty one, and stands for the parts that end with it.
        """
        if self.change.is_dictated:
            return []
        ends: dict[str, list[datetime | None]] = {}
        if has_ended(self.before, at=self.now) and not has_ended(self.after, at=self.now):
            ends[""] = [self.after.closes_at]
        for part, end in self._reopened_windows():
            if [end] != ends.get(""):
                ends.setdefault(part.title, []).append(end)
        return [(title, None if None in found else max(filter(None, found))) for title, found in ends.items()]

    def _reopened_windows(self) -> Iterator[tuple[Part, datetime | None]]:
        old, new = self.before.timetable(), self.after.timetable()
        old_parts = {part.id: part for part in old.parts}
        places: list[tuple[Part, str | None]] = [(part, None) for part in new.parts]
        # To let one team work again is the very purpose of extra time, and is routine until results are published.
        if self.after.is_published or not isinstance(self.change, GiveExtraTime):
            places += [(one.part, one.team) for one in self.windows]
        for part, team in places:
            if part.id not in old_parts or part.is_cancelled or old_parts[part.id].is_cancelled:
                continue
            window = new.counting_window(part, team)
            if old.counting_window(old_parts[part.id], team).has_ended(self.now) and not window.has_ended(self.now):
                yield part, window.end

    @property
    def ends_freeze(self) -> bool:
        """Return True if results that are frozen become visible now."""
        since, new_since = (consequences.frozen_since(one, self.now) for one in (self.before, self.after))
        return since is not None and (new_since is None or new_since > since)

    @property
    def freeze_meets_windows(self) -> bool:
        """Return True if the new schedule has a freeze and personal windows, whose clocks the freeze ignores."""
        return consequences.freeze_meets_windows(self.after, self.now)

    @property
    def has_side_effects(self) -> bool:
        """Return True if the change opens a problem, calls off a part with problems, or reveals results without asking for that."""
        if any(not self.change.asks_to_open(one.problem, self.after) for one in self.opened):
            return True
        used_parts = {str(problem.part) for problem in self.after.problems}
        if any(part.after.id in used_parts for part in self.cancelled) and not self.change.asks_to_cancel_parts:
            return True
        return self.ends_freeze and not self.change.asks_to_reveal

    @property
    def concerns_submissions(self) -> bool:
        """Return True if any submission counts or shows differently afterwards."""
        counting = (self.stop_counting, self.count_again, self.could_count, self.deductions_raised, self.deductions_lowered)
        frozen = (self.results_revealed, self.results_hidden)
        withheld = (self.exam_results_revealed, self.exam_results_hidden, self.hidden_with_their_problems)
        return any((*counting, *frozen, *withheld))

    @property
    def warnings(self) -> dict[str, object]:
        """Return what a person must have read before saving. It holds no times, because those of *now* differ at each look."""
        now, before, after = self.now, self.before, self.after
        moved_windows = [one for one in self.windows if one.before != one.after]
        found: dict[str, object] = {
            "opened": [(one.problem.letter, one.exposure) for one in self.opened],
            "hidden": [one.problem.letter for one in self.hidden],
            "cancelled": [part.after.position for part in self.cancelled],
            "still cancelled": [part.after.position for part in self.still_cancelled],
            "cut short": [part.position for part in self.cut_short],
            "long windows": [part.position for part in new_long_windows(before, after, now)],
            "restarted": bool(self.restarted),
            "windows shorter": any(_is_shorter(one, now) for one in moved_windows),
            "date changes window": self._is_deadline_given() and any(one.part.length for one in moved_windows),
            "parts end": [part.after.position for part in self.parts if _ends_now(part, now)],
            "parts move": has_started(before, at=now) and before.opens_at != after.opens_at and self._has_parts_that_move(),
            "ends": has_ended(after, at=now) and not has_ended(before, at=now),
            "reopens": [title for title, _ in self.reopened],
            "reopens published": after.is_published and bool(self.reopened),
            "windows over": any(one.after.has_ended(now) for one in moved_windows),
            "stop counting": len(self.stop_counting),
            "could count": self.passes_late_submissions,
            "ends freeze": self.ends_freeze,
            "hides results": self.results_hidden > 0,
            "deductions raised": self.deductions_raised > 0,
            "reveals exam": self.exam_results_revealed > 0,
            "reopens exam": self.exam_results_hidden > 0,
            "freeze meets windows": self.freeze_meets_windows and not consequences.freeze_meets_windows(before, now),
        }
        return {name: value for name, value in found.items() if value}

    def _is_deadline_given(self) -> bool:
        """Return True for an extension by date. It lengthens a personal window by as much, which a date does not suggest."""
        return isinstance(self.change, GiveExtraTime) and self.change.until is not None

    def _has_parts_that_move(self) -> bool:
        return any((part.opens_at or part.closes_at) and part not in self.before.parts for part in self.after.parts)


def plan_change(before: Schedule, change: Change, submissions: Sequence[SentSubmission], now: datetime) -> Plan:
    """Return the plan of a change. Raises the change's own refusals, TimesRefused, SentOutside."""
    wanted = change.apply(before, now)
    after = _without_void_starts(_with_parts_inside(before, wanted), before, now)
    # The dates of a paused countdown mean nothing.
    if change.extensions_stay and before.pause is None:
        after = with_extensions_kept(before, after)
    counted = [sent for sent in submissions if sent.counts]
    was_outside, is_outside = (consequences.outside_ranking(one, counted) for one in (before, after))
    if not change.is_dictated:
        _refuse_stranded(before, after, change, counted, dropped=is_outside - was_outside, ignored=is_outside)
    opened, hidden = consequences.problem_changes(before, after, now)
    hidden_problems = {one.problem.id for one in hidden}
    was_frozen, is_frozen = (consequences.hidden_results(one, counted, now) for one in (before, after))
    parts = {problem.id: problem.part for problem in after.problems}
    could_count = [sent for sent in consequences.could_count(after, submissions) if change.concerns(sent, parts[sent.problem])]
    staying = [sent for sent in counted if sent not in is_outside]
    old_deductions, new_deductions = (consequences.deductions(one, staying) for one in (before, after))
    was_withheld, is_withheld = (consequences.withheld_results(one, counted, now) for one in (before, after))
    return Plan(
        change=change,
        now=now,
        before=before,
        after=after,
        parts=list(consequences.part_changes(before, after)),
        opened=opened,
        hidden=hidden,
        windows=list(consequences.window_changes(before, after)),
        cut_short=[before.part(part.id) for part in wanted.parts if _loses_dates(part, after)],
        stop_counting=_by_number(is_outside - was_outside),
        count_again=_by_number(was_outside - is_outside),
        could_count=_by_number(could_count),
        passes_late_submissions=len(consequences.could_count(before, could_count)) < len(could_count),
        results_revealed=len(was_frozen - is_frozen),
        results_hidden=len(is_frozen - was_frozen),
        deductions_raised=sum(new_deductions[sent] > old_deductions[sent] for sent in staying),
        deductions_lowered=sum(new_deductions[sent] < old_deductions[sent] for sent in staying),
        exam_results_revealed=len(was_withheld - is_withheld),
        exam_results_hidden=len(is_withheld - was_withheld),
        hidden_with_their_problems=sum(sent.problem in hidden_problems for sent in staying),
        known=frozenset(sent.number for sent in submissions),
    )


def parts_outside(schedule: Schedule) -> list[PartTimes]:
    """Return the parts that reach out of the contest. Only earlier releases could store such parts."""
    return [
        part for part in schedule.parts if _lies_before(part, schedule) or ends_too_late(part, schedule) or _starts_too_late(part, schedule)
    ]


def _with_parts_inside(before: Schedule, after: Schedule) -> Schedule:
    """Fit the parts into the contest's new start and end. Raises TimesRefused where that would open a part before its turn."""
    fitted = []
    for place, stored in enumerate(after.parts):
        part = stored
        if after.opens_at != before.opens_at and _lies_before(part, after):
            if place > 0 or _ends_too_early(part, after):
                raise TimesRefused(f"{part.title} would lie before the start. Change its times first.")
            part = replace(part, opens_at=None)
        if (after.opens_at, after.closes_at) != (before.opens_at, before.closes_at):
            if ends_too_late(part, after):
                part = replace(part, closes_at=None)
            if _starts_too_late(part, after):
                # Called off: see `Part.is_cancelled`.
                part = replace(part, opens_at=after.closes_at, closes_at=None)
        fitted.append(part)
    return after.with_parts(fitted)


def _loses_dates(wanted: PartTimes, after: Schedule) -> bool:
    """Return True if fitting has taken away a part's deadline, or its start after the end."""
    fitted = after.part(wanted.id)
    return fitted.closes_at != wanted.closes_at or fitted.opens_at not in (None, wanted.opens_at)


def _without_void_starts(after: Schedule, before: Schedule, now: datetime) -> Schedule:
    """Take back the starts of windows in a part that was postponed. Such a team would get no time, and could not start again."""
    times = after.timetable()
    old_starts = {part.id: part.period.start for part in before.timetable().parts}
    postponed = {part.id: part for part in times.parts if not part.is_cancelled and part.period.start != old_starts.get(part.id)}
    kept = {}
    for (team, part_id), started_at in after.starts.items():
        part = postponed.get(str(part_id))
        opens_at = part.period.start if part else None
        is_void = part and opens_at and started_at < opens_at and (opens_at > now or times.window(part, team).has_ended(opens_at))
        if not is_void:
            kept[team, part_id] = started_at
    return replace(after, starts=kept)


def _is_shorter(window: WindowChange, now: datetime) -> bool:
    """Return True if a team loses time that it still had."""
    old, new = window.before.end, window.after.end
    return old is not None and new is not None and now < old and new < old


def _lies_before(part: PartTimes, contest: Schedule) -> bool:
    return starts_too_early(part, contest) or _ends_too_early(part, contest)


def _ends_too_early(part: PartTimes, contest: Schedule) -> bool:
    return contest.opens_at is not None and has_ended(part, at=contest.opens_at)


def _starts_too_late(part: PartTimes, contest: Schedule) -> bool:
    return bool(part.opens_at and contest.closes_at and part.opens_at > contest.closes_at)


def _refuse_stranded(
    before: Schedule,
    after: Schedule,
    change: Change,
    counted: Sequence[SentSubmission],
    *,
    dropped: set[SentSubmission],
    ignored: set[SentSubmission],
) -> None:
    """Raise SentOutside if a submission would go on counting outside its team's time, or stop counting where nobody is asked.

    The ranking does not know a part's deadline: it trusts that a submission which was not late lies before it.
    """
    in_time = [sent for sent in counted if not sent.was_late]
    stranded = consequences.outside_team_time(after, in_time) - consequences.outside_team_time(before, in_time) - ignored
    if not change.may_drop_submissions:
        stranded |= dropped
    if stranded:
        first = min(sent.number for sent in stranded)
        raise SentOutside(
            f"{many(len(stranded), 'submission')} would be outside the team's time, first s{first}. "
            "Choose other times, or choose Do not count for those submissions first."
        )


def _ends_now(part: PartChange, now: datetime) -> bool:
    was_over = part.before is None or part.before.period.phase(now) is Phase.OVER
    return not was_over and part.after.period.has_ended(now)


def _by_number(submissions: Iterable[SentSubmission]) -> list[SentSubmission]:
    return sorted(submissions, key=lambda sent: sent.number)
