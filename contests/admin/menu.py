"""The side bar: the contest that an operator works on first, then runners and their work, then what all contests share.

Settings name this module before there are models, so those are imported where they are used.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from datetime import timedelta
from typing import TYPE_CHECKING, Any

from django.contrib import admin
from django.db.models import Count, F, OuterRef, Q, Subquery
from django.db.models.functions import Coalesce
from django.http import HttpRequest
from django.urls import Resolver404, ResolverMatch, resolve, reverse
from django.utils import timezone

from contests.access import ended_now, started_now
from contests.onsite import balloons, printing

if TYPE_CHECKING:
    from contests.models import Activity

SOON = timedelta(days=1)
MOST_OTHERS = 4


@dataclass(frozen=True, slots=True)
class Page:
    """One entry. `route` is the name of a contest's page, or of the model whose list is opened."""

    title: str
    icon: str
    route: str
    permission: str


CONTEST = (
    Page("Overview", "dashboard", "jury_overview", "judging.view_submission"),
    Page("Progress", "grid_on", "jury_progress", "judging.view_submission"),
    Page("Submissions", "upload_file", "jury_submissions", "judging.view_submission"),
    Page("Clarifications", "forum", "jury_clarifications", "contests.view_clarification"),
    Page("Scoreboard", "leaderboard", "jury_scoreboard", "judging.view_submission"),
    Page("Balloons and printing", "celebration", "jury_balloons", "contests.deliver_balloon"),
    Page("Rejudgings", "replay", "jury_rejudgings", "judging.view_rejudging"),
    Page("Similar programs", "difference", "jury_similar", "judging.view_submission"),
    Page("Shadow", "compare", "jury_shadow", "judging.view_submission"),
    Page("Problems", "menu_book", "jury_problems", "contests.view_assignment"),
    Page("Teams", "groups", "jury_teams", "contests.view_participant"),
    Page("Settings", "settings", "jury_settings", "contests.view_activity"),
)
JUDGING = (
    Page("Runners", "dns", "runners_runner", "runners.view_runner"),
    Page("Pools", "workspaces", "runners_pool", "runners.view_pool"),
    Page("Jobs", "gavel", "judging_job", "judging.view_job"),
    Page("Leases", "timer", "judging_delivery", "judging.view_delivery"),
    Page("Reaper", "cleaning_services", "reaper", "judging.view_installation"),
    Page("Health", "monitoring", "health", "judging.view_job"),
)
OUTSIDE = (
    Page("All contests", "list", "contests_activity", "contests.view_activity"),
    Page("Problem library", "library_books", "judging_problem", "judging.view_problem"),
    Page("Users", "person", "auth_user", "auth.view_user"),
)
ADVANCED = (
    Page("Queues", "alt_route", "judging_lane", "judging.view_lane"),
    Page("All submissions", "upload_file", "judging_submission", "judging.view_submission"),
    Page("Audit log", "receipt_long", "judging_ledgerrecord", "judging.view_ledgerrecord"),
    Page("Problems of contests", "menu_book", "contests_assignment", "contests.view_assignment"),
    Page("Problem versions", "history", "judging_problemversion", "judging.view_problemversion"),
    Page("Problem checks", "fact_check", "judging_verification", "judging.view_verification"),
    Page("Final results", "verified", "contests_publication", "contests.view_publication"),
    Page("Roles", "badge", "auth_group", "auth.view_group"),
    Page("Organizers", "apartment", "contests_organization", "contests.view_organization"),
    Page("Limited operators", "corporate_fare", "contests_operator", "contests.view_operator"),
    Page("Login codes", "phonelink_lock", "otp_totp_totpdevice", "otp_totp.view_totpdevice"),
    Page("Maintenance", "build", "judging_installation", "judging.view_installation"),
)


def navigation(request: HttpRequest) -> list[dict[str, Any]]:
    """Return the side bar in Unfold's terms. An account sees only what it may open."""
    from contests.site.wording import worded  # noqa: PLC0415

    contest, others = _contests(request)
    shared = [*_others(request, others), *_entries(request, OUTSIDE, {})]
    groups: list[dict[str, Any]] = [
        {"title": contest.title if contest else "", "items": _of_contest(request, contest) if contest else []},
        {"title": "Judging", "items": _entries(request, JUDGING, {"runners_runner": _runners_mark(request)})},
        {"title": worded("Outside this contest", contest) if contest else "Contests and users", "items": shared},
        {"title": "Advanced", "collapsible": True, "items": _entries(request, ADVANCED, {})},
    ]
    return [group for group in groups if group["items"]]


def home(request: HttpRequest) -> str | None:
    """Return the first page of the contest that this account may open: where a login leads. None if there is none."""
    contest = current_contest(request)
    entries = _of_contest(request, contest) if contest else []
    return str(entries[0]["link"]) if entries else None


def current_contest(request: HttpRequest) -> Activity | None:
    """Return the contest in the address or in that of the page around, else the one opened last, else the one that runs or comes next."""
    return _contests(request)[0]


def may_open(request: HttpRequest, page: Page) -> bool:
    """Return whether the account has the right, and whether the page is for accounts like this one, which may see one organizer only."""
    pages = {f"{model._meta.app_label}_{model._meta.model_name}": found for model, found in admin.site._registry.items()}
    pages["reaper"] = pages["judging_installation"]
    found: Any = pages.get(page.route)
    return request.user.has_perm(page.permission) and (found is None or bool(found.is_open_to(request)))


def _pages_of(contest: Activity) -> list[Page]:
    """Return the pages that a contest of this kind lists, in its words."""
    from contests.models.options import is_class  # noqa: PLC0415
    from contests.site.wording import worded  # noqa: PLC0415

    pages = {page.route: replace(page, title=worded(page.title, contest)) for page in CONTEST}
    if not hasattr(contest, "shadow"):
        del pages["jury_shadow"]
    if not is_class(contest):
        del pages["jury_progress"]
        return list(pages.values())
    del pages["jury_scoreboard"]
    if contest.printing:
        pages["jury_balloons"] = replace(pages["jury_balloons"], title="Printing", icon="print")
    else:
        del pages["jury_balloons"]
    return list(pages.values())


def _of_contest(request: HttpRequest, contest: Activity) -> list[dict[str, Any]]:
    questions: int = contest.questions  # type: ignore[attr-defined]
    marks = {"jury_clarifications": _mark(str(questions or ""), "warn"), "jury_balloons": _to_deliver(request, contest)}
    found = []
    for page in _pages_of(contest):
        if not may_open(request, page):
            continue
        path = reverse(page.route, args=[contest.slug])
        is_open = request.path == path if page.route == "jury_overview" else request.path.startswith(path)
        found.append(_entry(page, path, active=is_open) | marks.get(page.route, {}))
    return found


def _others(request: HttpRequest, contests: list[Activity]) -> list[dict[str, Any]]:
    """Return the other contests of this day. Each leads to the first of its pages that this account may open."""
    first = next((page.route for page in CONTEST if may_open(request, page)), None)
    return [
        _entry(Page(one.title, "trophy", "", ""), reverse(first, args=[one.slug]), active=False)
        | _mark("running" if one.is_running else "", "good")  # type: ignore[attr-defined]
        for one in (contests if first else [])
    ]


def _entries(request: HttpRequest, pages: tuple[Page, ...], marks: dict[str, dict[str, Any]]) -> list[dict[str, Any]]:
    found = []
    for page in pages:
        if may_open(request, page):
            path = reverse(page.route if page.route in {"health", "reaper"} else f"admin:{page.route}_changelist")
            found.append(_entry(page, path, active=request.path.startswith(path)) | marks.get(page.route, {}))
    return found


def _entry(page: Page, link: str, *, active: bool) -> dict[str, Any]:
    return {"title": page.title, "icon": page.icon, "link": link, "active": active, "route": page.route}


def _mark(text: str, tone: str) -> dict[str, Any]:
    return {"mark": text, "tone": tone} if text else {}


def _contests(request: HttpRequest) -> tuple[Activity | None, list[Activity]]:
    """Return the contest that the side bar shows, and others that run or start within a day. The database is asked once a request."""
    asked: Any = request
    if not hasattr(asked, "_contests"):
        asked._contests = _found(request)
    found: tuple[Activity | None, list[Activity]] = asked._contests
    return found


def _named(match: ResolverMatch | None) -> str | None:
    """Return the contest in the address of one of its pages."""
    return match.kwargs.get("slug") if match and str(match.url_name).startswith("jury_") else None


def _page_around(request: HttpRequest) -> ResolverMatch | None:
    """Return the page on which a dialog or the search is open. With two windows, the contest opened last may be the other one's."""
    from contests.admin.shared.actions import path_of_page  # noqa: PLC0415

    try:
        return resolve(path_of_page(request))
    except Resolver404:
        return None


def _found(request: HttpRequest) -> tuple[Activity | None, list[Activity]]:
    from contests.admin.shared.page import LAST, contests_of  # noqa: PLC0415
    from contests.models import Clarification  # noqa: PLC0415
    from runners.database import Clock  # noqa: PLC0415

    slug = _named(request.resolver_match) or _named(_page_around(request)) or request.session.get(LAST)
    # Not a join: the clock moves on between its rows, and each would be a contest of its own.
    asked = Clarification.objects.filter(activity=OuterRef("pk"), answered_at=None).order_by().values("activity")
    found = contests_of(request).annotate(
        questions=Coalesce(Subquery(asked.annotate(number=Count("*")).values("number")), 0),
        now=Clock(),
        is_here=Q(slug=slug or ""),
        is_over=ended_now(),
        is_running=started_now() & ~ended_now(),
        is_near=Q(closes_at__gt=Clock(), opens_at__lt=Clock() + SOON),
    )
    in_order = found.select_related("shadow", "options").order_by("-is_here", "is_over", F("opens_at").asc(nulls_last=True), "-created_at")
    nearest: list[Any] = [*in_order[: MOST_OTHERS + 1], None]
    return nearest[0], [one for one in nearest[1:] if one is not None and one.is_near]


def _to_deliver(request: HttpRequest, contest: Any) -> dict[str, Any]:
    """Return how many balloons and printouts a helper must still bring to seats."""

    if not request.user.has_perm("contests.deliver_balloon"):
        return {}
    waiting = balloons.count_waiting(contest, now=contest.now) + printing.printouts_of(contest).filter(delivered_at=None).count()
    return _mark(str(waiting or ""), "info")


def _runners_mark(request: HttpRequest) -> dict[str, Any]:
    """Return how many runners are silent, else how many wait for approval."""
    from judging.health.queries import silent_machines  # noqa: PLC0415
    from runners.models import Runner, RunnerState  # noqa: PLC0415

    if not request.user.has_perm("runners.view_runner"):
        return {}
    if silent := silent_machines(timezone.now()):
        return _mark(f"{silent} silent", "bad")
    new = Runner.objects.filter(state=RunnerState.PENDING).count()
    return _mark(f"{new} new" if new else "", "warn")
