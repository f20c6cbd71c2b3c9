"""The sentences about what a change of times does to late work, and to an exam's results."""

from collections.abc import Iterator

from django.utils.html import format_html

from config.shared.admin import html
from contests.schedule.consequences import PartChange
from contests.schedule.plan import Plan
from judging.text import many

MOST_NAMED = 5
"""The terms of more parts than these are counted, not listed."""


def effects_on_results(plan: Plan) -> Iterator[str]:
    """Yield which submissions get other points, and which results of an exam appear or are hidden again."""
    if plan.deductions_raised:
        yield f"The deduction for late work rises for {many(plan.deductions_raised, 'submission')}."
    if plan.deductions_lowered:
        yield f"The deduction for late work falls for {many(plan.deductions_lowered, 'submission')}."
    if plan.exam_results_revealed:
        yield f"The exam's results of {many(plan.exam_results_revealed, 'submission')} are shown now."
    if plan.exam_results_hidden:
        hidden = many(plan.exam_results_hidden, "submission")
        yield f"The exam's results of {hidden} are hidden again, but they may have been read already."


def terms_of_late_work(plan: Plan) -> Iterator[str]:
    """Yield until when late work counts in the parts that change."""
    changed = [part for part in plan.parts if part.after.late or (part.before and part.before.late)]
    for part in changed[:MOST_NAMED]:
        yield _terms(part, plan)
    if others := len(changed[MOST_NAMED:]):
        yield f"Late work changes in {many(others, 'more part')} too."


def _terms(change: PartChange, plan: Plan) -> str:
    part = change.after
    where = f" in {part.title}" if len(plan.after.parts) > 1 else ""
    if part.late is None:
        return f"Late work{where} no longer counts."
    until = html.minute(plan.after.timetable().counting_window(part, None).end)
    if not part.late.percent_per_day:
        return format_html("Late work{} counts until {}, without a deduction.", where, until)
    return format_html("Late work{} counts until {}, and loses {}% for each begun day.", where, until, part.late.percent_per_day)
