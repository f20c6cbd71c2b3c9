"""The sentences about a change that lets work count again which was over."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import datetime

from django.utils.html import format_html

from config.shared.admin import html
from contests.changes.disclosures import disclosures
from contests.changes.effects import Effect, Effects, sentences_of
from contests.changes.sentences import DISCLOSED
from contests.models import Activity
from contests.schedule.plan import Plan
from contests.site.wording import worded
from contests.situations.secrets import NOTHING, PUBLIC, TEAMS, readable_by
from contests.situations.setup import read_setup
from contests.situations.situation import Difference
from contests.standings.compute import MINUTE
from contests.visibility.access import is_open_for_practice
from judging.text import many


def reopening_in_words(plan: Plan, contest: Activity) -> Iterator[str]:
    """Yield how long teams can work again, and what they may have seen since their time was over."""
    if not plan.reopened:
        return
    for title, end in plan.reopened:
        yield _time_left(title, end, plan, contest)
    yield worded("$Teams have read that their time is over. They may have left, or talked about the problems.", contest)
    if plan.after.is_published:
        yield "Results are published already, and can change again."
    yield from _seen_since(plan, contest)


def _time_left(title: str, end: datetime | None, plan: Plan, contest: Activity) -> str:
    """Say how much of the time until the new end lies after now, and outside of interruptions."""
    where = f" in {title}" if title else ""
    teams = worded("$Teams", contest)
    if end is None:
        return f"{teams} can work again{where}, without an end."
    start = max(plan.now, plan.after.opens_at or plan.now)
    since, left = start, end - start
    for stopped, resumed in sorted(plan.after.timetable().stops):
        if stopped < end and resumed > since:
            left -= min(resumed, end) - max(stopped, since)
        if stopped <= start < resumed:
            start = resumed
    minutes = many(left // MINUTE, "more minute") if left >= MINUTE else "less than a minute"
    return format_html("{} really get {}{}, from {} to {}.", teams, minutes, where, html.minute(start), html.minute(end))


def _seen_since(plan: Plan, contest: Activity) -> Iterator[str]:
    """Yield the secrets that are open now, and that the new times close again."""
    over = read_setup(contest.id, with_twins=False)
    if over is None:
        return
    running = replace(over, timetable=plan.after.timetable())
    found = []
    for reader in (PUBLIC, TEAMS):
        while_running = readable_by(reader, running, at=plan.now)
        for lane, readable in readable_by(reader, over, at=plan.now).items():
            kept = while_running[lane]
            closed = {secret: until for secret, until in readable.items() if until > kept.get(secret, NOTHING)}
            found.append(Difference(member="readable", reader=reader, lane=lane, before=kept, after=closed))
    seen = []
    for reader, secret, lane in disclosures(over, found):
        who = "Everybody" if reader == PUBLIC else worded("$Teams", contest)
        seen.append(Effect(f"{who} may have seen {DISCLOSED[secret]}.", over.problems[lane].slug))
    yield from sentences_of(Effects(contest, seen), limit=None)
    if is_open_for_practice(over.contest, over.timetable, at=plan.now):
        yield "Anybody may have practised on the problems, and got verdicts."
