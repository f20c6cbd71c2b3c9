"""The sentences about a change of times. A dialog shows them before saving, and its message repeats them afterwards."""

from collections.abc import Collection, Iterable, Iterator, Sequence
from datetime import datetime
from uuid import UUID

from django.utils.html import format_html, format_html_join

from config.shared.admin import html
from contests.admin.shared.late_work import effects_on_results, terms_of_late_work
from contests.admin.shared.reopening import reopening_in_words
from contests.changes.effects import Topic
from contests.changes.path import current_attempt, warn
from contests.models import Activity, ContestSubmission, Participant
from contests.schedule.consequences import Exposure, PartChange, ProblemChange, WindowChange, frozen_since
from contests.schedule.contest_changes import AddMinutes, EndNow
from contests.schedule.part_changes import AddProblems, GiveExtraTime, MoveProblem, new_long_windows
from contests.schedule.plan import Plan
from contests.schedule.values import PartTimes, Schedule
from contests.site.wording import worded
from contests.standings.compute import MINUTE
from contests.standings.timetable import Phase
from contests.visibility.access import clock_start, has_ended, has_started, who_sees_the_scoreboard
from judging.text import many

MOST_NAMED = 5
"""More teams or parts than these are counted, not listed."""
MOST_NUMBERS = 20
FREEZE_IGNORES_WINDOWS = (
    "The freeze is not on each team's clock: it begins for all teams at one moment. "
    "A team that starts early may finish before the freeze, and one that starts late may spend its whole window in the freeze."
)


def consequences_of(
    plan: Plan, *, is_saved: bool = False, contest: Activity | None = None, secret: Collection[str] = (), counts_late: bool = False
) -> Iterator[str]:
    """Yield what follows from a change, the gravest first. After saving, the caller's own sentence names the contest's times.

    `secret` has the letters of the problems that another contest hides from some teams.
    """
    yield from _problems(plan, secret)
    yield from _submissions(plan, is_saved=is_saved)
    if plan.could_count and not is_saved:
        fate = "With this change, that work counts." if counts_late else "Late submissions count only if you say so."
        yield f"{late_but_in_time(len(plan.could_count))} {fate}"
    yield from effects_on_results(plan)
    if not is_saved:
        yield from _contest(plan, contest)
    if contest and not is_saved:
        yield from reopening_in_words(plan, contest)
    yield from _parts(plan)
    yield from terms_of_late_work(plan)
    yield from _windows(plan)
    if isinstance(plan.change, GiveExtraTime | MoveProblem | AddProblems):
        # These concern the freeze only where extra time holds back its results.
        if frozen_since(plan.before, plan.now) != frozen_since(plan.after, plan.now):
            yield from _freeze(plan)
        return
    yield from _freeze(plan)
    if plan.freeze_meets_windows:
        yield FREEZE_IGNORES_WINDOWS


def warn_of(plan: Plan, sentences: Sequence[str] = ()) -> None:
    """Give the change under way the warnings of its plan. A page words the plan itself, and needs no `sentences`."""
    if plan.warnings:
        warn(sentences, key=plan.warnings)
    # The plan's sentences name these effects, so the question leaves them out.
    said = current_attempt().said
    said.add(Topic.DEADLINES)
    if plan.opened:
        said.add(Topic.OPENED_PROBLEMS)
    if plan.ends_freeze or plan.exam_results_revealed:
        said.add(Topic.REVEALED_RESULTS)


def effects_on_parts(plan: Plan) -> Iterator[str]:
    """Yield what follows for the parts and the teams' own times, for a page that shows the contest's own times itself."""
    yield from _parts(plan)
    yield from terms_of_late_work(plan)
    yield from _windows(plan)
    if plan.freeze_meets_windows:
        yield FREEZE_IGNORES_WINDOWS


def _problems(plan: Plan, secret: Collection[str]) -> Iterator[str]:
    opened = [one for one in plan.opened if one.problem.letter not in secret]
    if partly := [one for one in plan.opened if one not in opened]:
        opens = _letters(partly, "opens", "open")
        yield f"{opens} now, except for those from whom another contest keeps it secret. For them it is hidden."
    if for_all := [one for one in opened if one.exposure is Exposure.OPEN]:
        yield f"{_letters(for_all, 'opens', 'open')} now."
    if in_windows := [one for one in opened if one.exposure is Exposure.IN_WINDOW]:
        yield f"{_letters(in_windows, 'opens', 'open')} now for each team that starts its window."
    if from_all := [one for one in plan.hidden if one.exposure is Exposure.HIDDEN]:
        yield f"{_letters(from_all, 'is', 'are')} hidden again."
    if from_some := [one for one in plan.hidden if one.exposure is Exposure.IN_WINDOW]:
        yield f"{_letters(from_some, 'is', 'are')} hidden again from teams that have not started their windows."
    if count := plan.hidden_with_their_problems:
        yield f"The results of {many(count, 'submission')} are hidden too. Meanwhile, they count only on operators' pages."


def _letters(problems: Sequence[ProblemChange], singular: str, plural: str) -> str:
    letters = ", ".join(one.problem.letter for one in problems)
    return f"Problem {letters} {singular}" if len(problems) == 1 else f"Problems {letters} {plural}"


def _submissions(plan: Plan, *, is_saved: bool) -> Iterator[str]:
    if lost := len(plan.stop_counting):
        verb = "stopped counting" if is_saved else "will stop counting"
        yield f"{many(lost, 'submission')} {verb}: sent outside the new times."
    if regained := len(plan.count_again):
        verb = "counts" if regained == 1 else "count"
        yield f"{many(regained, 'submission')} {verb} again, after being excluded by an earlier change of times."


def late_but_in_time(count: int) -> str:
    """Return the sentence about submissions that were late, and lie before a deadline that was extended."""
    verb = "lies" if count == 1 else "lie"
    return f"{many(count, 'submission')} came too late, but now {verb} before the deadline."


def _contest(plan: Plan, contest: Activity | None) -> Iterator[str]:
    before, after, now = plan.before, plan.after, plan.now
    if after.opens_at != before.opens_at:
        if has_started(after, at=now) and not has_started(before, at=now):
            if after.opens_at in (None, now):
                yield worded("The $contest starts now.", contest)
            else:
                yield _at(worded("The $contest has run since {}.", contest), after.opens_at)
        else:
            yield _at(worded("The $contest starts at {}.", contest), clock_start(after))
    if after.closes_at == before.closes_at:
        return
    if after.closes_at is None:
        yield worded("The $contest never ends.", contest)
    elif after.closes_at == now:
        yield worded("The $contest ends now.", contest)
    elif has_ended(after, at=now):
        yield _at(worded("The $contest ends at {}. That has passed already.", contest), after.closes_at)
    elif has_ended(before, at=now):
        yield _at(worded("The $contest is over, but will run again until {}.", contest), after.closes_at)
    else:
        yield _at(worded("The $contest ends at {}.", contest), after.closes_at)


def _parts(plan: Plan) -> Iterator[str]:
    for part in plan.cancelled:
        yield f"{part.after.title} is called off, as the end comes before its start. Its problems stay hidden until you give it new times."
    for part in plan.still_cancelled:
        yield f"{part.after.title} stays called off until you give it new times."
    for lost in plan.cut_short[:MOST_NAMED]:
        yield _lost_dates(lost, plan)
    if others := len(plan.cut_short[MOST_NAMED:]):
        yield f"The dates of other parts ({others} more) are lost too."
    for long in new_long_windows(plan.before, plan.after, plan.now):
        yield f"The personal window of {long.title} will be longer than the part itself, so no team gets its full time."
    changed = [part for part in plan.parts if not part.after.is_cancelled and not _is_whole_contest(part, plan)]
    # What opens or ends now must be named, however many parts there are.
    urgent = [part for part in changed if part.before is None or part.before.period.phase(plan.now) != part.after.period.phase(plan.now)]
    named = [part for place, part in enumerate(changed) if place < MOST_NAMED or part in urgent]
    for part in named:
        yield _part(part, plan.now)
    if others := len(changed) - len(named):
        yield f"The times of other parts ({others} more) change too."


def _lost_dates(part: PartTimes, plan: Plan) -> str:
    """Name the dates that a part loses, so that the jury can enter them again."""
    lost = []
    if part.opens_at and plan.after.timetable().part(part.id).is_cancelled:
        lost.append((_at("its start at {}", part.opens_at),))
    if part.closes_at:
        lost.append((_at("its deadline at {}", part.closes_at),))
    return format_html("{} loses {}. Moving the end later again will not undo this.", part.title, format_html_join(" and ", "{}", lost))


def _is_whole_contest(part: PartChange, plan: Plan) -> bool:
    """Return True for the only part of a contest if it has no times of its own: the contest's sentences say everything then."""
    if len(plan.after.parts) > 1 or part.before is None or part.before.length != part.after.length:
        return False
    return not any(one.opens_at or one.closes_at for one in (*plan.before.parts, *plan.after.parts))


def _part(change: PartChange, now: datetime) -> str:
    part = change.after
    start = html.minute(part.period.start) if part.period.start else "the start"
    end = format_html("to {}", html.minute(part.period.end)) if part.period.end else "on, without a deadline"
    window = ""
    if part.length:
        window = f", with a window of {many(part.length // MINUTE, 'minute')} for each team"
    elif change.before and change.before.length:
        window = ", without personal windows"
    is_over = " It is over." if part.period.has_ended(now) and not part.late else ""
    return format_html("{} runs from {} {}{}.{}", part.title, start, end, window, is_over)


def _windows(plan: Plan) -> Iterator[str]:
    restarted = plan.restarted
    if restarted:
        yield f"The personal window is reset for {_teams(restarted)}. A team can start its window again when its part opens."
    restarted_keys = {(one.team, one.part.id) for one in restarted}
    windows = [one for one in plan.windows if (one.team, one.part.id) not in restarted_keys]
    if isinstance(plan.change, GiveExtraTime):
        yield from _extra_time(plan, plan.change)
        return
    changed = [one for one in windows if one.before.end != one.after.end]
    if len(changed) <= MOST_NAMED:
        names = _names(changed)
        for one in changed:
            yield _new_end(one, names.get(one.team, "a team"), plan)
    else:
        yield f"The personal time of {_teams(changed)} changes."
        if over := [one for one in changed if one.after.has_ended(plan.now) and not one.before.has_ended(plan.now)]:
            yield f"The time of {_teams(over)} will be over after this change."
    if isinstance(plan.change, EndNow):
        if still_working := [one for one in windows if not one.after.has_ended(plan.now)]:
            yield f"The extra time of {_teams(still_working)} goes on after the end."
        return
    moved_parts = {part.after.id for part in plan.parts}
    running = [one for one in windows if one.part.length and one.after.phase(plan.now) is Phase.OPEN and one.part.id in moved_parts]
    if unchanged := [one for one in running if one.before.end == one.after.end]:
        way = "give running windows the minutes too, or " if isinstance(plan.change, AddMinutes) else ""
        yield f"The window of {_teams(unchanged)} does not change. For more time, {way}choose Extra time on a team's page."
    if isinstance(plan.change, AddMinutes) and any(part.after.length for part in plan.parts):
        yield "Windows that are over or have not begun get no more minutes. To lengthen all windows, change the part."


def _extra_time(plan: Plan, change: GiveExtraTime) -> Iterator[str]:
    """Yield the team's present and new end in each part that the change names."""
    team, times = str(change.team), plan.after.timetable()
    own = [one for one in plan.windows if one.team == team and (change.part is None or one.part.id == str(change.part))]
    name = _names(own).get(team, "the team")
    changed = [one for one in own if one.before.end != one.after.end]
    for one in own:
        extra = times.extra(one.part, team)
        if one.part.length and not times.started_at(one.part, team):
            minutes = (one.part.length + extra) // MINUTE
            yield f"{name} has not started{_in_part(one, plan)}. The window lasts {many(minutes, 'minute')}."
        elif one not in changed:
            reason = "There is no deadline." if one.after.end is None else f"It includes {many(extra // MINUTE, 'extra minute')}."
            yield f"The time of {name}{_in_part(one, plan)} does not change. {reason}"
        if one in changed:
            yield _new_end(one, name, plan)
    if change.minutes and changed and all(one.after.has_ended(plan.now) for one in changed):
        yield "To let the team work again, turn on “Count the minutes from now”."


def _new_end(window: WindowChange, name: str, plan: Plan) -> str:
    where = _in_part(window, plan)
    if window.after.end is None:
        return f"The time of {name}{where} has no end."
    old = format_html(" instead of {}", html.minute(window.before.end)) if window.before.end else ""
    passed = " That has passed already." if window.after.end < plan.now else ""
    return format_html("The time of {}{} ends at {}{}.{}", name, where, html.minute(window.after.end), old, passed)


def _in_part(window: WindowChange, plan: Plan) -> str:
    return f" in {window.part.title}" if len(plan.after.parts) > 1 else ""


def _names(windows: Iterable[WindowChange]) -> dict[str, str]:
    teams = Participant.objects.filter(id__in={one.team for one in windows}).order_by("name")
    return {str(key): name for key, name in teams.values_list("id", "name")}


def _teams(windows: Sequence[WindowChange]) -> str:
    count = len({one.team for one in windows})
    return many(count, "team") if count > MOST_NAMED else ", ".join(_names(windows).values())


def _freeze(plan: Plan) -> Iterator[str]:
    before, after, now = plan.before, plan.after, plan.now
    if plan.ends_freeze:
        revealed = f"the results of {many(plan.results_revealed, 'submission')}"
        if since := frozen_since(after, now):
            yield format_html("The freeze begins later, at {}. That reveals {}.", html.minute(since), revealed)
        else:
            yield f"The freeze ends now, and reveals {revealed}."
            yield from _after_the_freeze(after, now)
        if unjudged := without_verdict(after.id):
            yield unjudged
    elif frozen_since(before, now):
        yield format_html("The scoreboard stays frozen until {}.", _reveal(after))
    elif frozen_since(after, now):
        hidden = f" It hides the results of {many(plan.results_hidden, 'submission')}." if plan.results_hidden else ""
        yield format_html("The scoreboard freezes now, until {}.{}", _reveal(after), hidden)
    elif after.freeze_at and after.freeze_at > now:
        if (before.freeze_at, before.thaw_at) != (after.freeze_at, after.thaw_at):
            yield format_html("The scoreboard freezes at {}. It is frozen until {}.", html.minute(after.freeze_at), _reveal(after))
    elif before.freeze_at and before.freeze_at > now:
        yield "The scoreboard will not freeze: no result is held back."


def _after_the_freeze(after: Schedule, now: datetime) -> Iterator[str]:
    if after.freeze_at and after.freeze_at > now:
        yield _at("The scoreboard freezes at {}.", after.freeze_at)
    elif after.closes_at and not has_ended(after, at=now):
        yield _at("The contest still runs, until {}. Each new result then shows at once.", after.closes_at)


def without_verdict(contest: UUID) -> str:
    """Return the sentence that names the submissions which count and have no verdict; empty if there are none."""
    counting = ContestSubmission.objects.filter(contest=contest, team__disqualification=None).counting()
    numbers = list(counting.filter(verdict=None).order_by("number").values_list("number", flat=True))
    if not numbers:
        return ""
    named = ", ".join(f"s{number}" for number in numbers[:MOST_NUMBERS])
    if others := len(numbers[MOST_NUMBERS:]):
        named += f" and {others} more"
    verb = "has" if len(numbers) == 1 else "have"
    return f"{many(len(numbers), 'submission')} {verb} no verdict yet, so places can still change: {named}."


def revealed_in_words(contest: Activity, *, at: datetime) -> str:
    """Return the message after a reveal. A scoreboard that lacks verdicts, or whose contest runs, is not called final."""
    who_sees = worded(who_sees_the_scoreboard(contest, at=at), contest)
    if not has_ended(contest, at=at):
        return f"{who_sees} the scoreboard now. " + worded("The $contest still runs, so it is not final.", contest)
    if unjudged := without_verdict(contest.id):
        return f"{who_sees} the scoreboard now. {unjudged}"
    return f"{who_sees} the final scoreboard now."


def _reveal(schedule: Schedule) -> str:
    """Return the words for when the results of the freeze appear. They wait for the last team with extra time."""
    if schedule.thaw_at is None:
        return "you reveal it"
    return html.minute(schedule.timetable().overtime_until(schedule.thaw_at) or schedule.thaw_at)


def _at(text: str, moment: datetime | None) -> str:
    return format_html(text, html.minute(moment))
