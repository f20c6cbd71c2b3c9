"""The teacher grades a cell of Progress, or takes its grade back."""

from collections.abc import Callable
from contextlib import suppress
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect

from config.shared.admin.decorators import DialogTexts
from config.shared.admin.forms import ActionForm
from config.shared.pages.not_done import FormResponse
from config.shared.signing import actor
from contests.admin.shared.one_path import post_as_one_change, show_effects
from contests.admin.shared.page import contest_page, note
from contests.changes.path import find_effects
from contests.features.gradebook import grades
from contests.features.gradebook.admin.forms import GradedCell, GradeForm, TakeBackForm
from contests.scoreboard.board import assignments_of, board_of
from contests.site.viewer import Viewer
from contests.standings.points import format_points
from contests.visibility.access import EVERYTHING
from contests.visibility.lookups import JURY
from judging.errors import Refusal

GRADING = "contests.change_participant"
GRADE = DialogTexts(
    description="Grade",
    help_text="This counts in place of all submissions to the problem, also of later ones, until you take it back.",
)
TAKE_BACK = DialogTexts(
    description="Take the grade back",
    help_text="The submissions count again, and the note is deleted.",
    form_submit_text="Take the grade back",
)

Save = Callable[[HttpRequest, GradedCell, dict[str, Any]], str]
"""Writes a valid form, and returns the sentence that reports it."""


@contest_page(GRADING)
def grade(request: HttpRequest, viewer: Viewer, team: UUID, lane: UUID) -> HttpResponse:
    """Ask for a cell's grade, and save it."""
    cell = _cell(request, viewer, team, lane)
    if request.method != "POST":
        return _dialog(request, GRADE, GradeForm(request=request, obj=cell))
    return _post(request, cell, GRADE, GradeForm, _give)


@contest_page(GRADING)
def take_back(request: HttpRequest, viewer: Viewer, team: UUID, lane: UUID) -> HttpResponse:
    """The dialog opens with its effects, so that one click confirms them."""
    cell = _cell(request, viewer, team, lane)
    if request.method == "POST":
        return _post(request, cell, TAKE_BACK, TakeBackForm, _take_back)
    # Without a grade, the form says so.
    with suppress(Refusal):
        show_effects(request, find_effects([cell.contest.id], lambda: _take_back(request, cell, {})))
    return _dialog(request, TAKE_BACK, TakeBackForm(request=request, obj=cell))


def _cell(request: HttpRequest, viewer: Viewer, team: UUID, lane: UUID) -> GradedCell:
    if not request.user.has_perm(JURY):
        raise PermissionDenied
    contest = viewer.contest
    pupil = get_object_or_404(contest.participants, id=team)
    assignment = get_object_or_404(assignments_of(contest), lane=lane)
    board = board_of(contest, EVERYTHING, now=viewer.now)
    if str(lane) not in board.problems:
        raise Http404
    return GradedCell(contest, pupil, assignment, board.problems[str(lane)], board.has_points)


def _post(request: HttpRequest, cell: GradedCell, texts: DialogTexts, form_class: type[ActionForm], save: Save) -> HttpResponse:
    def ask_or_save() -> HttpResponse:
        form = form_class(request.POST, request=request, obj=cell)
        if not form.is_valid():
            return _dialog(request, texts, form)
        try:
            words = save(request, cell, form.cleaned_data)
        except Refusal as refusal:
            form.add_error(None, refusal.detail)
            return _dialog(request, texts, form)
        messages.success(request, words)
        note(request, cell.team, words)
        return _way_back(request, cell)

    return post_as_one_change(request, [cell.contest.id], ask_or_save)


def _way_back(request: HttpRequest, cell: GradedCell) -> HttpResponse:
    """Load the page behind the dialog again. That keeps the teacher's week, group and place in the table."""
    if request.headers.get("HX-Request"):
        return HttpResponse(headers={"HX-Refresh": "true"})
    return redirect("jury_progress", cell.contest.slug)


def _dialog(request: HttpRequest, texts: DialogTexts, form: ActionForm) -> HttpResponse:
    return FormResponse(request, "operators/shared/dialog.html", texts.get_context(form), is_done=form.is_preview())


def _give(request: HttpRequest, cell: GradedCell, cleaned_data: dict[str, Any]) -> str:
    points, title = cleaned_data["points"], cell.assignment.problem.title
    grades.give_grade(cell.team.id, cell.assignment.id, **cleaned_data["grade"], note=cleaned_data["note"], by=actor(request))
    if cleaned_data.get("whole_part"):
        for other in cell.others_without_grade():
            grades.give_grade(cell.team.id, other.id, points=None, max_score=None, note=cleaned_data["note"], by=actor(request))
            title += f", {other.problem.title}"
    if points is None:
        return f"{cell.team.name} is excused from {title}."
    return f"{cell.team.name} has {format_points(points)} point{'s' * (points != 1)} for {title}."


def _take_back(request: HttpRequest, cell: GradedCell, _said: dict[str, Any]) -> str:
    grades.take_grade_back(cell.team.id, cell.assignment.id, by=actor(request))
    return f"The grade of {cell.team.name} for {cell.assignment.problem.title} was taken back."
