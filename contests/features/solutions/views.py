"""A problem's model solution as a team reads it, and the link to it."""

from typing import Any

from django.core.files.storage import default_storage
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import render
from django.template import Context
from django.views.decorators.http import require_safe

from contests.models import Assignment, VersionOrigin, options_of
from contests.models.letters import is_named
from contests.models.problems import ReadSolution
from contests.problems.doubts import review_of
from contests.problems.guesses import guesses_in
from contests.problems.model_solutions import is_due, is_model
from contests.problems.statements import Statement, statement_of
from contests.problems.statements.contents import extract_again
from contests.problems.stored_findings import stored_findings
from contests.site.listing import listing_of
from contests.site.viewer import Viewer, viewer_of
from runners.agent.rules.source_text import decode


@require_safe
def page(request: HttpRequest, slug: str, letter: str) -> HttpResponse:
    """Show the solution. Until it is due, it is answered like one that does not exist."""
    viewer = viewer_of(request, slug)
    problem = next((one for one in viewer.assignments if is_named(one, letter)), None)
    statement = _with_readable_solution(viewer, problem)
    if problem is None or statement is None:
        raise Http404
    # So the jury is warned if it gives more time later, also while the solution is hidden again.
    ReadSolution.objects.bulk_create([ReadSolution(assignment_id=problem.id)], ignore_conflicts=True)
    facts = {"problem": problem, "listing": listing_of(_code(statement), (), file=1, files=1), "tab": "contest"}
    return render(request, "solutions/page.html", viewer.page_facts | facts)


def panel_facts(page: Context) -> dict[str, Any]:
    return {"has_solution": _with_readable_solution(page["viewer"], page.get("assignment")) is not None}


def _with_readable_solution(viewer: Viewer, problem: Assignment | None) -> Statement | None:
    """Return the problem's statement if it has a model solution that this reader may read now."""
    if problem is None or viewer.team is None or not options_of(viewer.contest).model_solutions:
        return None
    version = viewer.problem_set.versions.get(problem.id)
    if version is None or not is_due(problem, viewer.problem_set.assignments, viewer.timetable, at=viewer.now):
        return None
    statement = statement_of(version)
    if not statement.model_solution:
        return None
    # A review takes many queries, and only a guess needs one.
    origin = VersionOrigin.objects.filter(version=version).first()
    is_guess = origin and any(map(is_model, guesses_in(stored_findings(origin).values())))
    return None if is_guess and review_of(problem.id).has_wrong_model else statement


def _code(statement: Statement) -> str:
    file = statement.model_solution
    assert file is not None
    if not default_storage.exists(file.path):
        extract_again(statement)
    with default_storage.open(file.path) as content:
        text, _, _ = decode(content.read(), whole=True)
    return text
