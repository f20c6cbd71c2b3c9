"""What a pupil reads of the grades by hand."""

from typing import Any, NamedTuple

from django.template import Context

from contests.models import ManualGrade
from contests.site.contest import Task


class ShownGrade(NamedTuple):
    task: Task
    note: str


def own_grades(page: Context) -> dict[str, Any]:
    """Return the grades of all problems, for the contest's page."""
    return {"grades": _shown(page, page["tasks"])}


def own_grade(page: Context) -> dict[str, Any]:
    """Return the grade of the problem that a page is about."""
    return {"grades": _shown(page, [task for task in page["tasks"] if task.balloon.id == page["balloon"].id])}


def _shown(page: Context, tasks: list[Task]) -> list[ShownGrade]:
    """The pupil's own row decides. It has no grade that an exam hides, so no such note is read."""
    graded = [task for task in tasks if task.cell.is_graded]
    if not graded:
        return []
    stored = ManualGrade.objects.filter(team=page["viewer"].team.id).values_list("assignment__lane", "note")
    notes = {str(lane): note for lane, note in stored}
    return [ShownGrade(task, notes.get(task.balloon.id, "")) for task in graded]
