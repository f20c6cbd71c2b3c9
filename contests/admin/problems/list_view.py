"""The problems of a contest: dropped as ZIP files, put in order, and tried with the jury's own solutions."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.core.exceptions import BadRequest, PermissionDenied
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import reverse
from django.views.decorators.http import require_POST

from contests.admin.shared.actions import actor
from contests.admin.shared.page import contest_page, note, shown
from contests.models import Activity, Assignment
from contests.problems import packages as problem_packages
from contests.problems.statements import Readability, State, Statement, readability, statement_of
from contests.problems.statements.translations import translations_of
from contests.scoreboard.board import Balloon, assignments_of, balloon
from contests.site.viewer import Viewer
from judging import verification
from judging.errors import Refusal
from judging.models import ProblemVersion, Verification
from judging.text import many
from judging.verification import Tally, Wanted

ADD, ORDER, TRY = "contests.add_assignment", "contests.change_assignment", "judging.verify_problemversion"
REFUSED = "refused packages"
"""In the session, by contest: files that could not be used, with the reason, until they are dropped again or left out."""
MOST_REFUSED = 30
STATEMENT_WARNINGS = {State.MISSING: "no statement", State.CONVERTING: "converting the statement", State.INCOMPLETE: "incomplete statement"}


@dataclass(frozen=True, slots=True)
class Row:
    """One problem as its director sees it. `trial` is the last time that the jury's solutions were tried."""

    task: Assignment
    balloon: Balloon
    statement: Statement
    trial: Verification | None
    tally: Tally | None
    readability: Readability

    @property
    def fault(self) -> str:
        """Return why it cannot be judged yet; empty if it can."""
        return "" if self.statement.time_ms else "needs a time limit"

    @property
    def warning(self) -> str:
        """Return what to look at before the start; empty if it is ready."""
        if self.tally and not self.tally.open and self.tally.kept < self.tally.total:
            return "look at the jury solutions"
        return STATEMENT_WARNINGS.get(self.readability.state, "")

    @property
    def change(self) -> str:
        """Return what a screen reader says of the letter, which opens the dialog."""
        return f"Change problem {self.balloon.letter}"

    @property
    def leave(self) -> str:
        """Return what a screen reader says of the button that removes the problem."""
        return f"Remove {self.balloon.title}"

    @property
    def kinds(self) -> str:
        """Return in which forms there is a statement: as PDF, as a page, or both."""
        found = translations_of(self.statement, self.task)
        return ", ".join(["PDF"] * any(one.pdf for one in found) + ["page"] * any(one.page for one in found))


def rows_of(contest: Activity) -> list[Row]:
    """Return the problems in their order."""
    tasks = list(assignments_of(contest).select_related("lane", "round__activity"))
    versions = {task.id: problem_packages.newest_version(task) for task in tasks}
    found = Verification.objects.filter(version__in=[one.id for one in versions.values() if one]).order_by("created_at")
    trials = {trial.version_id: trial for trial in found}
    tallies = verification.tallies(trials.values())
    rows = []
    for place, task in enumerate(tasks):
        version = versions[task.id]
        trial = trials.get(version.id) if version else None
        statement = statement_of(version, task.lane.config) if version else Statement()
        rows.append(Row(task, balloon(task, place), statement, trial, tallies[trial.id] if trial else None, readability(version, task)))
    return rows


@contest_page("contests.view_assignment")
def page(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Show the problems with the place to drop more."""
    return shown(request, "operators/problems/list.html", viewer, "Problems", **facts(request, viewer))


def facts(request: HttpRequest, viewer: Viewer) -> dict[str, Any]:
    """Return what the list of problems shows, here and among the steps of a new contest."""
    return {
        "problems": rows_of(viewer.contest),
        "refused": refused(request, viewer.contest),
        "may_add": request.user.has_perm(ADD),
        "may_order": request.user.has_perm(ORDER) and viewer.phase == "before" and viewer.contest.rounds.count() < 2,
    }


def refused(request: HttpRequest, contest: Activity) -> dict[str, str]:
    """Return the files that could not be used, with the reason."""
    found: dict[str, str] = request.session.get(REFUSED, {}).get(contest.slug, {})
    return found


def _keep_refused(request: HttpRequest, contest: Activity, files: dict[str, str]) -> None:
    request.session[REFUSED] = {**request.session.get(REFUSED, {}), contest.slug: dict(list(files.items())[-MOST_REFUSED:])}


@require_POST
@contest_page("contests.view_assignment")
def add(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Take the dropped files in, each by itself: one that cannot be used does not keep the others away."""
    _must(request, ADD)
    left = refused(request, viewer.contest)
    for file in sorted(request.FILES.getlist("package"), key=lambda file: file.name or ""):
        name = file.name or "package.zip"
        left.pop(name, None)
        try:
            made = problem_packages.add(viewer.contest, file.file, name=name)  # type: ignore[arg-type]
        except Refusal as refusal:
            left[name] = refusal.detail
        else:
            note(request, viewer.contest, f"Problem {made.slug} from {name}")
    _keep_refused(request, viewer.contest, left)
    return _back(request, viewer)


@require_POST
@contest_page("contests.view_assignment")
def leave_out(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Forget a file that could not be used."""
    _must(request, ADD)
    name = request.POST.get("file", "")
    _keep_refused(request, viewer.contest, {file: words for file, words in refused(request, viewer.contest).items() if file != name})
    return _back(request, viewer)


@require_POST
@contest_page("contests.view_assignment")
def order(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Put the problems in another order; their letters follow."""
    _must(request, ORDER)
    try:
        problem_packages.order(viewer.contest, [UUID(task) for task in request.POST.getlist("task")])
    except ValueError as error:
        raise BadRequest("This is no problem.") from error
    except Refusal as refusal:
        messages.error(request, refusal.detail)
    else:
        note(request, viewer.contest, "Order of the problems")
    return _back(request, viewer)


@require_POST
@contest_page("contests.view_assignment")
def try_all(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Have the jury's solutions in all packages judged, and compared with the verdicts that they must get."""
    _must(request, TRY)
    rows = [row for row in rows_of(viewer.contest) if row.statement.solutions and not _is_tried(row)]
    begun = [row for row in rows if _begin(request, row)]
    note(request, viewer.contest, f"Jury solutions of {many(len(begun), 'problem')} are tried")
    return _back(request, viewer)


def _is_tried(row: Row) -> bool:
    return row.tally is not None and (row.tally.open > 0 or row.tally.kept == row.tally.total)


def _begin(request: HttpRequest, row: Row) -> bool:
    version: ProblemVersion | None = problem_packages.newest_version(row.task)
    wanted = Wanted(f"Before {row.task.round.activity.title}", tuple(row.task.lane.pools), row.task.lane.config)
    try:
        verification.begin(version.id, by=actor(request), wanted=wanted)  # type: ignore[union-attr]
    except Refusal as refusal:
        messages.error(request, f"{row.balloon.letter}: {refusal.detail}")
        return False
    return True


def tried(rows: Iterable[Row]) -> Tally:
    """Return how the jury's solutions of all problems fared."""
    found = [row.tally for row in rows if row.tally]
    names = ("kept", "broken", "unjudged", "open")
    return Tally(**{name: sum(getattr(tally, name) for tally in found) for name in names})


def _must(request: HttpRequest, permission: str) -> None:
    if not request.user.has_perm(permission):
        raise PermissionDenied


def _back(request: HttpRequest, viewer: Viewer) -> HttpResponse:
    """Return to the page that asked: this list, or the steps of a new contest."""
    if request.POST.get("back") == "steps":
        return HttpResponseRedirect(reverse("jury_overview", args=[viewer.contest.slug]) + "?step=problems")
    return HttpResponseRedirect(reverse("jury_problems", args=[viewer.contest.slug]))
