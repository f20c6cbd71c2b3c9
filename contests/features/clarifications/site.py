"""A team asks the jury, and reads what it answers."""

from collections.abc import Iterable
from typing import Any
from uuid import UUID

from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.template import Context
from django.utils.translation import gettext_noop
from django.views.decorators.http import require_http_methods, require_POST

from config.shared.pages.refusals import unsent, words_for_teams
from contests.features.clarifications import questions as clarifications
from contests.models import Activity, Assignment, Clarification
from contests.models.clarifications import SUBMISSION_NUMBER, Category
from contests.models.letters import is_named, letters_of, present_letters
from contests.models.options import is_class
from contests.scoreboard.board import assignments_of
from contests.site.contest import SHOWN
from contests.site.submit import GONE
from contests.site.viewer import Viewer, viewer_of
from contests.site.wording import translated
from judging.errors import Refusal


@require_http_methods(["GET", "HEAD", "POST"])
def page(request: HttpRequest, slug: str) -> HttpResponse:
    """Show every question and answer of a team, with the form to ask. What was typed stays when it is refused."""
    if request.method == "POST" and not request.user.is_authenticated:
        return unsent(request, request.POST.get("question", ""), back=request.path)
    viewer = viewer_of(request, slug)
    if viewer.team is None:
        raise Http404
    tasks = [task for task in assignments_of(viewer.contest) if viewer.access.shows_problem(task, at=viewer.now)]
    topics = topics_in(viewer.contest, tasks)
    about = _about(request, tasks)
    refused = ""
    if about is None:
        refused = str(GONE)
    elif request.method == "POST":
        try:
            topic = topics.get(about, clarifications.Topic(""))
            clarifications.ask(viewer.team, request.POST.get("question", ""), about=topic.about, category=topic.category)
            return redirect("clarifications", slug)
        except Refusal as refusal:
            refused = words_for_teams(refusal)
    context = {
        "clarifications": clarifications.seen_by(viewer.team, viewer.timetable, viewer.access.secret_lanes),
        "topics": topics.items(),
        "about": about,
        "letters": letters_of(tasks),
        "question": request.POST.get("question", _opening(request)),
        "refused": refused,
        "tab": "clarifications",
        **viewer.page_facts,
    }
    return render(request, "clarifications/site/page.html", context, status=422 if refused else 200)


def _opening(request: HttpRequest) -> str:
    """Return the first word of a question about a submission: its number, by which the jury finds it."""
    number = request.GET.get("submission", "")
    return f"{number}: " if SUBMISSION_NUMBER.fullmatch(number) else ""


def _about(request: HttpRequest, tasks: list[Assignment]) -> str | None:
    """Return the present value of the topic that the request means. None if its form offered a problem that is no longer there."""
    if chosen := request.POST.get("about"):
        return present_letters(request.POST.get("letters", ""), tasks).get(chosen, chosen)
    linked = request.GET.get("about", "")
    return next((task.slug for task in tasks if is_named(task, linked)), linked)


def topics_in(contest: Activity, tasks: Iterable[Assignment]) -> dict[str, clarifications.Topic]:
    """Return what can be asked about. A class has no staff for computers or organization."""
    topics = clarifications.topics(tasks)
    if not is_class(contest):
        return topics
    general = clarifications.Topic(translated(gettext_noop("The $contest in general"), contest), category=Category.GENERAL)
    problems = {value: topic for value, topic in topics.items() if topic.about}
    return {f".{Category.GENERAL}": general, **problems}


@require_POST
def read(request: HttpRequest, slug: str, clarification: UUID) -> HttpResponse:
    """Remember that the team has read an answer."""
    viewer = viewer_of(request, slug)
    if viewer.team is not None:
        clarifications.mark_read(viewer.team, clarification)
    return redirect("contest", slug)


def unread_of(viewer: Viewer) -> list[Clarification]:
    """Return what the reader's team has not read yet."""
    return clarifications.unread_by(viewer.team, viewer.timetable, viewer.access.secret_lanes) if viewer.team else []


def unread_facts(page: Context) -> dict[str, Any]:
    return {"unread": page["viewer"].once(unread_of)}


def latest_facts(page: Context) -> dict[str, Any]:
    """Return the team's latest clarifications: on a problem's page, those about it."""
    viewer, problem = page["viewer"], page.get("assignment")
    latest = clarifications.latest_for(
        viewer.team,
        viewer.timetable,
        count=SHOWN,
        about=problem.id if problem else None,
        secret_lanes=viewer.access.secret_lanes,
    )
    return {"clarifications": latest}
