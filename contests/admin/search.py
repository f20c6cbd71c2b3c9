"""Search (Ctrl K): what people say on the radio leads to its page. A team, a problem, a runner; of this contest first."""

import re
from collections.abc import Iterator

from django.contrib import admin
from django.db.models import Q
from django.http import HttpRequest
from django.urls import reverse
from unfold.dataclasses import SearchResult

from config.shared.admin.html import page_of
from contests.admin.menu import current_contest
from contests.admin.shared.page import contests_of
from contests.models import Activity, Participant
from contests.scoreboard.board import assignments_of
from contests.site.wording import worded
from contests.visibility.lookups import JURY
from judging.models import Submission
from runners.models import Runner

MOST = 8
NUMBER = re.compile(r"(?:s|submission s?)([0-9]{1,15})")


def find(request: HttpRequest, words: str) -> list[SearchResult]:
    """Return pages that fit these words."""
    term = " ".join(words.replace("\x00", "").lower().split())
    contest = current_contest(request)
    may = request.user.has_perm
    found: list[SearchResult] = []
    if contest and may("contests.view_participant"):
        found += _teams(contest, term)
    if contest and may(JURY):
        found += _submissions(contest, term)
    if contest and may("contests.view_assignment"):
        found += _problems(contest, term)
    if admin.site.get_model_admin(Runner).has_view_permission(request):
        found += _runners(term)
    return [*found, *(_contests(request, term) if may(JURY) else ())]


def _teams(contest: Activity, term: str) -> Iterator[SearchResult]:
    """Find 17, team 17, and every part of a team's name, login or affiliation."""
    called = term.removeprefix("team ").strip().removeprefix("#")
    fits = Q(name__icontains=term) | Q(user__username__icontains=term) | Q(affiliation__icontains=term)
    fits |= Q(profile__label__iexact=term) | Q(profile__icpc_id=term) | Q(profile__listed_login__icontains=term)
    if called.isascii() and called.isdecimal() and len(called) < 6:
        fits |= Q(number=int(called))
    elif called:
        fits |= Q(name__icontains=called)
    description = f"{worded('$Team', contest)}, {contest.title}"
    for team in Participant.objects.filter(fits, activity=contest).order_by("number", "name")[:MOST]:
        yield SearchResult(team.called, description, reverse("jury_team", args=[contest.slug, team.id]), "groups")


def _problems(contest: Activity, term: str) -> Iterator[SearchResult]:
    """Find A, problem A, and every part of a title. The problem of this letter comes first."""
    called = term.removeprefix("problem ").strip()
    fits = Q(slug__iexact=called) | Q(problem__title__icontains=called)
    found = assignments_of(contest).filter(fits)
    for task in sorted(found, key=lambda task: task.slug.lower() != called)[:MOST]:
        address = reverse("jury_problem", args=[contest.slug, task.slug])
        yield SearchResult(f"{task.slug} {task.problem.title}", f"Problem, {contest.title}", address, "menu_book")


def _submissions(contest: Activity, term: str) -> Iterator[SearchResult]:
    """Find s1042, also as submission 1042."""
    if said := NUMBER.fullmatch(term):
        for sent in Submission.objects.filter(number=int(said[1]), lane__assignment__round__activity=contest, deleted_at=None):
            yield SearchResult(
                f"s{sent.number}", f"Submission, {contest.title}", reverse("jury_submission", args=[contest.slug, sent.id]), "upload_file"
            )


def _runners(term: str) -> Iterator[SearchResult]:
    called = term.removeprefix("runner ").removeprefix("machine ").strip()
    for runner in Runner.objects.filter(name__icontains=called).order_by("name")[:MOST]:
        yield SearchResult(runner.name, "Runner", page_of(runner), "dns")


def _contests(request: HttpRequest, term: str) -> Iterator[SearchResult]:
    for contest in contests_of(request).filter(title__icontains=term)[:MOST]:
        yield SearchResult(contest.title, "Contest", reverse("jury_overview", args=[contest.slug]), "trophy")
