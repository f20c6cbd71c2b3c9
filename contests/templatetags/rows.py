"""The rows of a team's lists. Their templates are patterns (contests/site/patterns.py), because a team's page has dozens of them."""

from datetime import datetime
from functools import lru_cache

from django import template
from django.template.loader import render_to_string
from django.utils.safestring import SafeString
from django.utils.translation import get_language

from contests.scoreboard.board import Board
from contests.site.contest import Task, solvers_html
from contests.site.patterns import filled
from contests.site.submissions import Entry
from contests.site.viewer import Viewer
from contests.standings.points import format_points
from contests.templatetags.addresses import address_of
from contests.templatetags.days import contest_minute, time_element

register = template.Library()


@register.simple_tag
def problem_rows(tasks: list[Task], board: Board, viewer: Viewer) -> SafeString:
    """Return a row for each problem, with how far the team is."""
    language = get_language()
    shows_solvers = viewer.access.scoreboard and not viewer.access.withheld
    rows = []
    for task in tasks:
        cell = task.cell
        values = {
            "balloon": _balloon(task.balloon.letter, is_filled=cell.solved, is_waiting=cell.pending > 0),
            "address": address_of("problem", viewer.contest.slug, task.balloon.letter),
            "title": task.balloon.title,
            "solvers": solvers_html(task, board, viewer, language) if shows_solvers else "",
            **_state(task, has_points=board.has_points),
        }
        rows.append(filled("site/problem_row.html", language, values))
    return SafeString("".join(rows))


def _state(task: Task, *, has_points: bool) -> dict[str, object]:
    cell = task.cell
    if has_points and cell.judged and not cell.pending:
        points = format_points(cell.score)
        return {"points": points, "is_one_point": points == "1", "is_solved": cell.solved}
    if task.minute is not None:
        return {"minute": str(task.minute), "wrong_before": task.wrong}
    if cell.pending:
        return {"is_waiting": True, "is_withheld": task.balloon.is_withheld}
    return {"wrong": cell.judged}


@register.simple_tag
def solvers(task: Task, board: Board, viewer: Viewer) -> SafeString:
    """Return how many teams solved a problem."""
    return solvers_html(task, board, viewer, get_language())


@register.simple_tag
def submission_rows(entries: list[Entry], viewer: Viewer) -> SafeString:
    """Return a row for each submission."""
    language, has_ended = get_language(), viewer.phase == "ended"
    rows = []
    for entry in entries:
        values = {
            "id": entry.id,
            "letter": entry.balloon.letter,
            "balloon": _balloon(entry.balloon.letter, is_filled=entry.is_accepted, is_waiting=entry.is_open),
            "address": address_of("submission_page", viewer.contest.slug, entry.id),
            "title": entry.title,
            "is_open": entry.is_open,
            "mark": entry.mark,
            "was_in_time": has_ended and entry.is_open and not entry.is_practice,
            "notes": ", ".join(entry.notes),
            "link": entry.link,
            "sent_at": _sent_at(entry.sent_at, viewer, language, exact=has_ended),
        }
        rows.append(filled("site/submission_row.html", language, values))
    return SafeString("".join(rows))


@register.simple_tag
def sent_at(at: datetime, viewer: Viewer) -> SafeString:
    """Return the time of day, and the minute of the contest."""
    return _sent_at(at, viewer, get_language(), exact=False)


def _sent_at(at: datetime, viewer: Viewer, language: str | None, *, exact: bool) -> SafeString:
    minute = contest_minute(at, viewer)
    values = {"time": time_element(at, exact=exact), "minute": "" if minute is None else str(minute)}
    return filled("site/sent_at.html", language, values)


@lru_cache(maxsize=1000)
def _balloon(letter: str, *, is_filled: bool, is_waiting: bool) -> SafeString:
    return render_to_string("site/balloon.html", {"balloon": {"letter": letter}, "filled": is_filled, "waiting": is_waiting})
