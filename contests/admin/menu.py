"""The side bar's part about contests: the one that an operator works on, and the others of this day."""

from datetime import timedelta
from typing import Any

from django.db.models import Exists, F, OuterRef, Q
from django.http import HttpRequest
from django.urls import Resolver404, ResolverMatch, resolve, reverse

from config.shared.admin.action_views import path_of_page
from config.shared.admin.side_bar import Mark, item
from config.shared.contests import MenuGroup
from config.shared.database import Clock
from config.shared.limit import is_for_single_contests
from contests.admin.shared.page import LAST, contests_of, limit_in
from contests.models import Activity, ContestOptions, Participant
from contests.models.options import ContestKind, is_class
from contests.registry import CONTEST_MENU, ContestPage
from contests.site.wording import worded
from contests.visibility.access import ended_now, started_now
from judging.capacity import readiness_of
from judging.models import Installation, Job, Lane, Maintenance
from judging.text import identifier

SOON = timedelta(days=1)
MOST_OTHERS = 4
MOST_TO_SWITCH = 12


def side_bar(request: HttpRequest, judging: MenuGroup, outside: MenuGroup) -> list[MenuGroup]:
    """Return Judging, the contest's own group, and the rest. Only the first place is the same on every page.

    An account sees only what it may open.
    """
    contest, others = _contests(request)
    if contest is None:
        return [judging, outside]
    own = {"title": contest.title, "items": _of_contest(request, contest), "switch": _switch(request, contest)}
    if is_class(contest):
        return _of_class(request, contest, own, judging, outside)
    items = [*_others(request, others), *outside["items"]]
    return [judging, own, {"title": worded("Outside this $contest", contest), "items": items}]


def _of_class(request: HttpRequest, contest: Activity, own: MenuGroup, judging: MenuGroup, outside: MenuGroup) -> list[MenuGroup]:
    """Keep judging out of a teacher's way until it needs her."""
    if is_for_single_contests(limit_in(request)):
        return [own]
    needs_care = bool(judging["items"]) and (any(entry["mark"] for entry in judging["items"]) or not _can_judge(contest))
    return [judging | {"collapsible": True, "is_open": needs_care}, own, outside | {"title": ""}]


def _switch(request: HttpRequest, contest: Activity) -> list[dict[str, Any]]:
    """Return the links to the account's classes and contests: classes first, and of each kind those that are not over."""
    found = contests_of(request).filter(practice_for=None).select_related("shadow", "options")
    as_class = ContestOptions.objects.filter(activity=OuterRef("id"), kind=ContestKind.CLASS)
    found = found.annotate(is_over=ended_now(), is_a_class=Exists(as_class))
    nearest = list(found.order_by("-is_a_class", "is_over", "title")[: MOST_TO_SWITCH + 1])
    items = []
    for other in nearest[:MOST_TO_SWITCH]:
        icon = "school" if other.is_a_class else "trophy"
        if link := _first_page(request, other):
            items.append(item(other.title, "check" if other.id == contest.id else icon, link, is_active=False))
    if len(nearest) > MOST_TO_SWITCH and request.user.has_perm("contests.view_activity"):
        items.append(item("More", "list", reverse("admin:contests_activity_changelist"), is_active=False))
    if request.user.has_perm("contests.add_activity"):
        items.append(item("New class", "add", reverse("admin:contests_activity_add", query={"kind": "class"}), is_active=False))
    return items


def _can_judge(contest: Activity) -> bool:
    """Return True if the site takes work, and a runner is there for each of the contest's problems."""
    if Installation.read().level != Maintenance.OPEN:
        return False
    lanes = Lane.objects.filter(assignment__round__activity=contest).values_list("id", flat=True)
    return all(found.has_own_runner for found in readiness_of(lanes).values())


def home(request: HttpRequest) -> str | None:
    """Return the first page of the contest that this account may open: where a login leads. None if there is none."""
    contest = current_contest(request)
    return _first_page(request, contest) if contest else None


def current_contest(request: HttpRequest) -> Activity | None:
    """Return the contest in the address or in that of the page around, else the one opened last, else the one that runs or comes next."""
    return _contests(request)[0]


def _pages_of(request: HttpRequest, contest: Activity) -> list[ContestPage]:
    pages = [page for page in CONTEST_MENU if request.user.has_perm(page.permission) and page.is_shown(contest)]
    return sorted(pages, key=lambda page: page.order)


def _first_page(request: HttpRequest, contest: Activity) -> str | None:
    pages = _pages_of(request, contest)
    return reverse(pages[0].route, args=[contest.slug]) if pages else None


def _of_contest(request: HttpRequest, contest: Any) -> list[dict[str, Any]]:
    items = []
    pages = _pages_of(request, contest)
    for page in pages:
        link = reverse(page.route, args=[contest.slug])
        is_active = request.path == link if page.route == "jury_overview" else request.path.startswith(link)
        # A helper's login leads to the first page, so that one stays.
        if page.needs_teams and not (contest.has_teams or is_active or page is pages[0]):
            continue
        mark = page.mark(request, contest, contest.now) if page.mark else None
        items.append(item(worded(page.title, contest), page.icon, link, is_active=is_active, name=page.route, mark=mark))
    return items


def _others(request: HttpRequest, contests: list[Any]) -> list[dict[str, Any]]:
    """Return the other contests of this day. Each leads to the first of its pages that this account may open."""
    items = []
    for contest in contests:
        if link := _first_page(request, contest):
            mark = Mark("running" if contest.is_running else "", "good")
            items.append(item(contest.title, "trophy", link, is_active=False, mark=mark))
    return items


def _contests(request: HttpRequest) -> tuple[Activity | None, list[Activity]]:
    """Return the contest that the side bar shows, and others that run or start within a day. The database is asked once a request."""
    asked: Any = request
    if not hasattr(asked, "_contests"):
        asked._contests = _found(request)
    found: tuple[Activity | None, list[Activity]] = asked._contests
    return found


def _named(match: ResolverMatch | None) -> str | None:
    """Return the contest of one of its pages, or of a job's page."""
    if match and match.url_name == "judging_job_change" and (job := identifier(match.kwargs["object_id"])):
        return Job.objects.filter(id=job).values_list("lane__assignment__round__activity__slug", flat=True).first()
    return match.kwargs.get("slug") if match and str(match.url_name).startswith("jury_") else None


def _page_around(request: HttpRequest) -> ResolverMatch | None:
    """Return the page on which a dialog or the search is open. With two windows, the contest opened last may be the other one's."""
    try:
        return resolve(path_of_page(request))
    except Resolver404:
        return None


def _found(request: HttpRequest) -> tuple[Activity | None, list[Activity]]:
    slug = _named(request.resolver_match) or _named(_page_around(request)) or request.session.get(LAST)
    found = contests_of(request).annotate(
        now=Clock(),
        is_here=Q(slug=slug or ""),
        has_teams=Exists(Participant.objects.filter(activity=OuterRef("id"))),
        is_over=ended_now(),
        is_running=started_now() & ~ended_now(),
        is_near=Q(closes_at__gt=Clock(), opens_at__lt=Clock() + SOON),
    )
    in_order = found.select_related("shadow", "options").order_by("-is_here", "is_over", F("opens_at").asc(nulls_last=True), "-created_at")
    nearest: list[Any] = [*in_order[: MOST_OTHERS + 1], None]
    return nearest[0], [one for one in nearest[1:] if one is not None and one.is_near]
