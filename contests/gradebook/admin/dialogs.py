"""The teacher grades a cell of Progress, or takes its grade back."""

from collections.abc import Callable
from contextlib import suppress
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import get_object_or_404, redirect
from unfold.enums import ActionVariant

from config.shared.admin.actions import Asking, Dialog, Said, actor
from config.shared.pages.not_done import FormResponse
from contests.access import EVERYTHING
from contests.admin.shared.one_path import post_as_one_change, show_effects
from contests.admin.shared.page import contest_page, note
from contests.changes.path import find_effects
from contests.gradebook import grades
from contests.gradebook.admin.forms import GradedCell, GradeForm, TakeBackForm
from contests.scoreboard.board import assignments_of, board_of
from contests.site.viewer import Viewer
from contests.standings.points import format_points
from contests.visibility import JURY
from judging.errors import Refusal

GRADING = "contests.change_participant"
GRADE = Asking(
    title="Grade",
    permission=GRADING,
    text="This counts in place of all submissions to the problem, also of later ones, until you take it back.",
    submit="Save",
    form=GradeForm,
    variant=ActionVariant.DEFAULT,
)
TAKE_BACK = Asking(
    title="Take the grade back",
    permission=GRADING,
    text="The submissions count again, and the note is deleted.",
    submit="Take the grade back",
    form=TakeBackForm,
    variant=ActionVariant.DEFAULT,
)

Save = Callable[[HttpRequest, GradedCell, Said], str]
"""Writes a valid form, and returns the sentence that reports it."""


@contest_page(GRADING)
def grade(request: HttpRequest, viewer: Viewer, team: UUID, lane: UUID) -> HttpResponse:
    """Ask for a cell's grade, and save it."""
    cell = _cell(request, viewer, team, lane)
    if request.method != "POST":
        return _dialog(request, GRADE, GradeForm(request=request, row=cell))
    return _post(request, cell, GRADE, _give)


@contest_page(GRADING)
def take_back(request: HttpRequest, viewer: Viewer, team: UUID, lane: UUID) -> HttpResponse:
    """The dialog opens with its effects, so that one click confirms them."""
    cell = _cell(request, viewer, team, lane)
    if request.method == "POST":
        return _post(request, cell, TAKE_BACK, _take_back)
    # Without a grade, the form says so.
    with suppress(Refusal):
        show_effects(request, find_effects([cell.contest.id], lambda: _take_back(request, cell, {})))
    return _dialog(request, TAKE_BACK, TakeBackForm(request=request, row=cell))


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


def _post(request: HttpRequest, cell: GradedCell, asking: Asking, save: Save) -> HttpResponse:
    def ask_or_save() -> HttpResponse:
        form = asking.form(request.POST, request=request, row=cell)
        if not form.is_valid():
            return _dialog(request, asking, form)
        try:
            words = save(request, cell, form.cleaned_data)
        except Refusal as refusal:
            form.add_error(None, refusal.detail)
            return _dialog(request, asking, form)
        messages.success(request, words)
        note(request, cell.team, words)
        return _way_back(request, cell)

    return post_as_one_change(request, [cell.contest.id], ask_or_save)


def _way_back(request: HttpRequest, cell: GradedCell) -> HttpResponse:
    """Load the page behind the dialog again. That keeps the teacher's week, group and place in the table."""
    if request.headers.get("HX-Request"):
        return HttpResponse(headers={"HX-Refresh": "true"})
    return redirect("jury_progress", cell.contest.slug)


def _dialog(request: HttpRequest, asking: Asking, form: Dialog) -> HttpResponse:
    return FormResponse(request, "operators/shared/dialog.html", asking.shown_with(form), is_done=form.is_preview())


def _give(request: HttpRequest, cell: GradedCell, said: Said) -> str:
    points, title = said["points"], cell.assignment.problem.title
    grades.give_grade(cell.team.id, cell.assignment.id, **said["grade"], note=said["note"], by=actor(request))
    if said.get("whole_part"):
        for other in cell.others_without_grade():
            grades.give_grade(cell.team.id, other.id, points=None, max_score=None, note=said["note"], by=actor(request))
            title += f", {other.problem.title}"
    if points is None:
        return f"{cell.team.name} is excused from {title}."
    return f"{cell.team.name} has {format_points(points)} point{'s' * (points != 1)} for {title}."


def _take_back(request: HttpRequest, cell: GradedCell, _said: Said) -> str:
    grades.take_grade_back(cell.team.id, cell.assignment.id, by=actor(request))
    return f"The grade of {cell.team.name} for {cell.assignment.problem.title} was taken back."
