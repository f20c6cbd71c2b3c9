"""The list of all problems for practice, and the button that begins with one."""

from collections.abc import Mapping
from typing import Any
from uuid import UUID

from django.contrib.auth.models import User
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect, render
from django.template import Context
from django.urls import reverse
from django.views.decorators.http import require_safe

from config.shared.database import database_now
from config.shared.limit import reaches
from contests.features.practice.copies import enter
from contests.features.practice.offer import open_contests, open_problems
from contests.features.practice.solved import solved_by
from contests.models import Activity, Clarification, PracticeProblem, options_of
from contests.models.letters import is_named
from contests.site.viewer import Viewer, viewer_of
from contests.visibility.access import is_open_for_practice
from contests.visibility.lookups import limit_of


@require_safe
def listed(request: HttpRequest) -> HttpResponse:
    """List them by contest, the latest first."""
    now = database_now()
    sections = [(contest, open_problems(contest, at=now)) for contest in open_contests().order_by("-closes_at")]
    problems = [problem for _, of_contest in sections for problem in of_contest]
    account = request.user.pk
    pages = _pages_in_copies(account) if account else {}
    linked = []
    for contest, of_contest in sections:
        linked.append((contest, [(problem, pages.get(problem.id)) for problem in of_contest]))
    facts = {"sections": linked, "total": len(problems), "solved": solved_by(account, problems) if account else set()}
    return render(request, "practice/list.html", facts)


def _pages_in_copies(account: int) -> dict[UUID, str]:
    """Return the problems' addresses in the copies that the account has entered, by the ids of their originals."""
    links = PracticeProblem.objects.filter(copy__round__activity__participants__user=account)
    places = links.values_list("original", "copy__round__activity__slug", "copy__slug")
    return {original: reverse("problem", args=[slug, letter]) for original, slug, letter in places}


def begin(request: HttpRequest, slug: str, letter: str) -> HttpResponse:
    """Lead to the page on which the reader can submit to this problem. A GET comes from a login, and changes nothing."""
    viewer = viewer_of(request, slug)
    problem = next((one for one in open_problems(viewer.contest, at=viewer.now) if is_named(one, letter)), None)
    if problem is None or not _is_open(viewer):
        raise Http404
    if request.method != "POST" or not isinstance(request.user, User) or viewer.may_practise:
        return redirect("problem", slug, problem.slug)

    copy = enter(viewer.contest, request.user)
    return redirect("problem", copy.slug, PracticeProblem.objects.get(original=problem).copy.slug)


def button_facts(page: Context) -> Mapping[str, Any]:
    """A team that can practise in its own contest needs no button."""
    viewer: Viewer = page["viewer"]
    return {"offers_practice": not viewer.may_practise and _is_open(viewer)}


def copy_facts(page: Context) -> Mapping[str, Any]:
    contest: Activity | None = page.get("contest")
    original = contest.original if contest else None
    if original is None:
        return {"practice_original": None}
    is_open = is_open_for_practice(original, original.timetable(), at=database_now())
    return {"practice_original": original, "is_practice_open": is_open}


def newcomer_facts(page: Context) -> Mapping[str, Any]:
    """Tell the original's operators of the copy. Otherwise their lists would look complete."""
    contest: Activity | None = page.get("contest")
    if not contest or not options_of(contest).practice_for_all:
        return {}
    copy = Activity.objects.filter(copy_for_practice__original=contest).first()
    if copy is None:
        return {}
    return {
        "practice_copy": copy,
        "newcomers": copy.participants.count(),
        "open_questions": Clarification.objects.filter(activity=copy, answered_at=None).count(),
        "may_open_copy": reaches(limit_of(page["request"].user), copy),
    }


def front_page_facts(_page: Context) -> Mapping[str, Any]:
    return {"has_practice": open_contests().exists()}


def _is_open(viewer: Viewer) -> bool:
    return is_open_for_practice(viewer.contest, viewer.timetable, at=viewer.now)
