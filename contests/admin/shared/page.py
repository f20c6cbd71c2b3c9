"""The common part of a contest's pages: check the reader's rights and find the contest."""

from collections.abc import Callable
from functools import wraps
from typing import Any, Concatenate
from urllib.parse import urlsplit

from django.contrib import admin
from django.core.exceptions import PermissionDenied
from django.http import Http404, HttpRequest, HttpResponse, StreamingHttpResponse
from django.template.response import TemplateResponse
from django.urls import Resolver404, resolve

from config.shared.admin.receipts import after_saving
from config.shared.database import database_now
from config.shared.limit import Limit
from config.shared.signing import actor, signed
from contests.models import Activity
from contests.registry import CONTEST_MENU
from contests.site.viewer import Viewer
from contests.visibility.access import EVERYTHING, Role
from contests.visibility.operator_sight import OperatorSight

LAST = "contest"
"""In the session: the contest that this person opened last, which the side bar shows on other pages."""


Answer = HttpResponse | StreamingHttpResponse


def contest_page[**P](*permissions: str) -> Callable[[Callable[Concatenate[HttpRequest, Viewer, P], Answer]], Callable[..., Answer]]:
    """Let a view be opened by operators with one of these permissions, and hand it the contest of its address.

    Without any, it is for all who may open some page of a contest's menu.
    """

    def decorate(view: Callable[Concatenate[HttpRequest, Viewer, P], Answer]) -> Callable[..., Answer]:
        @wraps(view)
        def opened(request: HttpRequest, slug: str, *args: P.args, **kwargs: P.kwargs) -> Answer:
            needed = permissions or [page.permission for page in CONTEST_MENU]
            if not any(request.user.has_perm(permission) for permission in needed):
                raise PermissionDenied
            contest = contests_of(request).select_related("options").filter(slug=slug).first()
            if contest is None:
                raise Http404
            # A page that fetches itself again in another window is not opened anew.
            if "HX-Request" not in request.headers and request.session.get(LAST) != slug:
                request.session[LAST] = slug
            now = database_now()
            viewer = Viewer(contest, Role.JURY, None, EVERYTHING, now, contest.interruption_at(now))
            with signed(actor(request)):
                return view(request, viewer, *args, **kwargs)

        return admin.site.admin_view(opened)

    return decorate


def contests_of(request: HttpRequest) -> Any:
    """Return the contests that this account may see."""
    limit = limit_in(request)
    return Activity.objects.filter(limit.on_contest()) if limit else Activity.objects.all()


def limit_in(request: HttpRequest) -> Limit | None:
    """Return what this account is limited to; None if it may see all."""
    site: Any = admin.site
    return site.limit(request)


def sight_of(request: HttpRequest) -> OperatorSight:
    """Return what this account learns of the site around its contests."""
    return OperatorSight(limit_in(request), actor(request))


def may_open(request: HttpRequest, address: str) -> bool:
    """Return False for an address among the pages of a model that this account may not see."""
    try:
        view = resolve(urlsplit(address).path).func
    except Resolver404:
        return True
    pages = getattr(view, "model_admin", None)
    return pages is None or bool(pages.has_view_permission(request))


def note(request: HttpRequest, row: Any, words: str) -> None:
    """Keep what this person did in the history of the row."""
    page: Any = admin.site.get_model_admin(type(row))
    with after_saving():
        page.log_change(request, row, words)


def shown(request: HttpRequest, template: str, viewer: Viewer, title: str, **facts: Any) -> HttpResponse:
    """Render a page inside the operators' site."""
    frame = admin.site.each_context(request)
    return TemplateResponse(request, template, {**frame, "title": title, "viewer": viewer, "contest": viewer.contest, **facts})
