"""The problems of a contest: listed, put in order, and tried with the jury's own solutions."""

from collections.abc import Callable, Iterable
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import BadRequest, PermissionDenied
from django.db.models import Count
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.template.response import TemplateResponse
from django.urls import reverse
from django.views.decorators.http import require_POST

from config.shared.pages.not_done import complain
from config.shared.signing import actor
from contests.admin.problems.open_warnings import open_warnings
from contests.admin.problems.rows import Row, incoming_of, rows_of, unused_points
from contests.admin.shared.page import contest_page, note, shown
from contests.models import Round
from contests.models.options import is_class
from contests.problems import contest_settings, letters, trials
from contests.problems.evidence import can_be_tried
from contests.problems.holds import answer
from contests.problems.review import is_checked
from contests.schedule.prepare import ONLY_PART
from contests.site.viewer import Viewer
from judging.errors import Refusal
from judging.models import PromiseState
from judging.text import many
from judging.transactions import one_transaction

ADD, ORDER, TRY = "contests.add_assignment", "contests.change_assignment", "judging.verify_problemversion"
SECONDS_BETWEEN_LOOKS = 4
ROWS_A_SECOND = 20
"""While problems come in, a longer list is fetched less often, so that the server's work for one problem stays the same."""


@contest_page("contests.view_assignment")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show the problems, and the ways to add more."""
    return shown(request, "operators/problems/list.html", viewer, "Problems", is_class=is_class(viewer.contest), **facts(request, viewer))


@contest_page("contests.view_assignment")
def polled(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show the list alone, for a page that keeps it fresh."""
    back = "steps" if request.GET.get("back") == "steps" else "list"
    context = {"viewer": viewer, "contest": viewer.contest, "back": back, "is_polled": True, **facts(request, viewer)}
    return TemplateResponse(request, "operators/problems/polled.html", context)


def facts(request: HttpRequest, viewer: Viewer) -> dict[str, Any]:
    """Return what the list of problems shows, here and among the steps of a new contest."""
    incoming = incoming_of(request, viewer)
    rows = rows_of(viewer.contest)
    without_limit = [row for row in rows if row.needs_limit]
    parts = viewer.contest.rounds.select_related("window_length").annotate(started=Count("personal_times__started_at")).order_by("position")
    has_weeks = is_class(viewer.contest) and [part.title for part in parts] not in ([], [ONLY_PART])
    return {
        **incoming.facts,
        "incoming": incoming.checks,
        "poll_seconds": _poll_seconds(rows, is_busy=incoming.is_busy),
        "problems": rows,
        "open_warnings": open_warnings(rows),
        "parts": parts,
        "has_weeks": has_weeks,
        "sections": _by_week(rows, parts) if has_weeks else [(None, rows)],
        "unused_points": unused_points(viewer.contest, rows),
        "without_limit": without_limit,
        "proposals": sum(bool(row.chart.proposal.seconds) for row in without_limit),
        "can_measure": any(row.chart.can_measure for row in without_limit),
        "can_try": request.user.has_perm(TRY) and any(not _is_tried(row) for row in rows),
        "may_add": request.user.has_perm(ADD),
        "may_order": request.user.has_perm(ORDER) and viewer.phase == "before" and len(parts) < 2,
    }


def _by_week(rows: list[Row], weeks: Iterable[Round]) -> list[tuple[Round, list[Row]]]:
    sections = []
    for week in weeks:
        own_rows = [row for row in rows if row.task.round_id == week.id]
        sections.append((week, own_rows))
    return sections


def _poll_seconds(rows: list[Row], *, is_busy: bool) -> int:
    """Return after how many seconds the list is fetched again; 0 if nothing in it changes by itself."""
    if is_busy:
        return 1 + len(rows) // ROWS_A_SECOND
    return SECONDS_BETWEEN_LOOKS if any(row.is_busy for row in rows) else 0


@require_POST
@contest_page("contests.view_assignment")
def order(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Put the problems in another order; their letters follow."""
    require(request, ORDER)
    try:
        letters.order(viewer.contest, [UUID(task) for task in request.POST.getlist("task")])
    except ValueError as error:
        raise BadRequest("This is no problem.") from error
    except Refusal as refusal:
        return complain(request, [refusal.detail], then=back_to_list(request, viewer))
    note(request, viewer.contest, "Order of the problems")
    return back_to_list(request, viewer)


@require_POST
@contest_page("contests.view_assignment")
def try_all(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Have the jury's solutions in all packages judged, and compared with the verdicts that they must get."""
    require(request, TRY)
    rows = [row for row in rows_of(viewer.contest) if not _is_tried(row)]
    complaints: list[str] = []
    begun = []
    for row in rows:
        verb = trials.measure if row.needs_limit else trials.begin
        if _begin(request, row, verb, complaints):
            begun.append(row)
    note(request, viewer.contest, f"Jury solutions of {many(len(begun), 'problem')} are tried")
    return complain(request, complaints, then=back_to_list(request, viewer))


@require_POST
@contest_page("contests.view_assignment")
def measure(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Have the jury's solutions timed for all problems without a time limit."""
    require(request, TRY)
    complaints: list[str] = []
    begun = [row for row in rows_of(viewer.contest) if row.chart.can_measure and _begin(request, row, trials.measure, complaints)]
    note(request, viewer.contest, f"Jury solutions of {many(len(begun), 'problem')} are timed")
    return complain(request, complaints, then=back_to_list(request, viewer))


@require_POST
@contest_page("contests.view_assignment")
def accept_limits(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Accept the proposed time limits that the page showed, and try the jury's solutions with them."""
    require(request, ORDER)
    complaints: list[str] = []
    for row in rows_of(viewer.contest):
        seen = request.POST.get(str(row.task.id))
        if seen and row.needs_limit and row.chart.proposal.seconds and seen == f"{row.chart.proposal.seconds:g}":
            with one_transaction():
                contest_settings.set_time_limit(row.task, row.chart.proposal.seconds)
            note(request, viewer.contest, f"Time limit of problem {row.task.slug}: {seen} s, as proposed")
            if can_be_tried(row.statement) and request.user.has_perm(TRY):
                _begin(request, row, trials.begin, complaints)
        elif seen:
            complaints.append(f"Problem {row.task.slug} has changed meanwhile. Look at its time limit again.")
    return complain(request, complaints, then=back_to_list(request, viewer))


@require_POST
@contest_page("contests.view_assignment")
def check_warnings(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Close the warnings of some problems: those that the form names, or else all."""
    require(request, ORDER)
    meant = set(" ".join(request.POST.getlist("warnings")).split())
    complaints: list[str] = []
    for row in rows_of(viewer.contest):
        seen = request.POST.get(str(row.task.id))
        if seen == row.warnings_mark:
            answer(row.task, [one for one in row.open_findings if not meant or is_checked(one, meant)])
            note(request, viewer.contest, f"Warnings of problem {row.task.slug} checked")
        elif seen:
            complaints.append(f"The warnings of problem {row.task.slug} have changed meanwhile. Look at them again.")
    return complain(request, complaints, then=back_to_list(request, viewer), level=messages.WARNING)


def _is_tried(row: Row) -> bool:
    if row.trial and row.progress.lacks_wrong_programs and not row.needs_limit:
        return row.progress.is_running
    if not row.statement.solutions:
        has_result = any(item.state not in (PromiseState.SKIPPED, PromiseState.ENDED) for item in row.items)
        return has_result or bool(row.fault) or not can_be_tried(row.statement)
    if row.needs_limit:
        return not row.chart.can_measure or bool(row.chart.proposal.seconds)
    return row.tally is not None and (row.tally.open > 0 or row.tally.kept == row.tally.total)


def _begin(request: HttpRequest, row: Row, start: Callable[..., None], complaints: list[str]) -> bool:
    try:
        start(row.task, row.version, by=actor(request))
    except Refusal as refusal:
        complaints.append(f"{row.balloon.letter}: {refusal.detail}")
        return False
    return True


def require(request: HttpRequest, permission: str) -> None:
    if not request.user.has_perm(permission):
        raise PermissionDenied


def back_to_list(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Return to the page that asked: this list, or the steps of a new contest."""
    if request.POST.get("back") == "steps":
        return HttpResponseRedirect(reverse("jury_overview", args=[viewer.contest.slug]) + "?step=problems")
    return HttpResponseRedirect(reverse("jury_problems", args=[viewer.contest.slug]))
