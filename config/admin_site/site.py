"""The operators' site: who gets in, and what its pages may load.

It can be read while Django sets its apps up, so it may import no model.
"""

import time
from collections.abc import Callable
from contextlib import suppress
from functools import wraps
from importlib import import_module
from typing import Any
from urllib.parse import urlsplit
from uuid import UUID

from django.conf import settings
from django.contrib import messages
from django.contrib.admin import AdminSite
from django.contrib.admin.options import IS_POPUP_VAR
from django.core.exceptions import BadRequest
from django.core.paginator import Paginator
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect
from django.template.response import TemplateResponse
from django.urls import URLResolver, include, path, reverse
from django.utils.csp import CSP, build_policy
from unfold.sites import UnfoldAdminSite

from config.shared.contests import contests
from config.shared.limit import Limit
from config.shared.pages.not_done import with_form_status

# Unfold's scripts are evaluated from attributes and its styles are inline; neither may come from elsewhere.
FOR_UNFOLD = {"script-src": [CSP.SELF, CSP.UNSAFE_EVAL], "style-src": [CSP.SELF, CSP.UNSAFE_INLINE]}

MOST_FOUND = 100
KEPT_ADDRESSES = {"judging/leasetoken/": "judging/delivery/"}
"""Django names a model's pages after its class. These keep the address that people have bookmarked."""


class OperatorsSite(UnfoldAdminSite):
    """The admin. Where the setting asks for it, a password alone opens nothing."""

    index_title = "Health"

    def __init__(self, name: str = "admin") -> None:
        super().__init__(name)
        # Deletes whole selections without asking for a reason.
        self.disable_action("delete_selected")

    def get_urls(self) -> list[Any]:
        urls: list[Any] = []
        for url in super().get_urls():
            address = KEPT_ADDRESSES.get(str(url.pattern))
            if address and isinstance(url, URLResolver):
                urls.append(path(address, include(url.url_patterns)))
            else:
                urls.append(url)
        return urls

    def has_permission(self, request: HttpRequest) -> bool:
        """Staff, and with a second factor shown in this session where OPERATOR_2FA is on."""
        allowed = bool(super().has_permission(request))
        user: Any = request.user
        return allowed and (not settings.OPERATOR_2FA or bool(user.is_verified()))

    def admin_view(self, view: Callable[..., Any], cacheable: bool = False) -> Any:  # noqa: FBT001, FBT002 - Django's signature
        """Give typed text back to an operator whose login has ended. Django would lead to the login page, and drop it.

        A form that is sent twice is saved once.
        """
        saving_once = import_module("judging.admin.sent_once").saving_once
        guarded = super().admin_view(saving_once(view), cacheable)

        @wraps(guarded)
        def keeping_texts(request: HttpRequest, *args: Any, **kwargs: Any) -> Any:
            # A dialog stays open with its text: see operators.js.
            is_page = request.method == "POST" and "HX-Request" not in request.headers
            if is_page and not request.user.is_authenticated:
                refusals = import_module("config.shared.pages.refusals")
                if text := refusals.typed_in(request):
                    return refusals.unsent(request, text, back=_page_before(request), login="admin:login")
            response = guarded(request, *args, **kwargs)
            # Django leads there from the page of a deleted row. A poll would show that other page.
            if _fetches_part(request) and response.get("Location") == reverse("admin:index"):
                raise Http404
            return response

        return keeping_texts

    def each_context(self, request: HttpRequest) -> dict[str, Any]:
        """Keep messages for the next page. HTMX cuts its part out, and would drop them."""
        context: dict[str, Any] = super().each_context(request)
        return context | {"messages": ()} if _fetches_part(request) else context

    def login(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        return with_form_status(request, super().login(request, extra_context))

    def password_change(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> Any:
        return with_form_status(request, super().password_change(request, extra_context))

    def limit(self, request: HttpRequest) -> Limit | None:
        """Return what this account is limited to; None when it may see all. Asked once a request."""
        asked: Any = request
        if not hasattr(asked, "_limit"):
            asked._limit = contests().limit_of(request.user)
        return asked._limit

    def organization(self, request: HttpRequest) -> UUID | None:
        """Return the organization of the account's limit; None when it may see every one."""
        limit = self.limit(request)
        return limit.organization if limit else None

    def organization_of(self, user: Any) -> UUID | None:
        """The same of an account."""
        limit = contests().limit_of(user)
        return limit.organization if limit else None

    def index(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """Lead to the contest that this person works on; without one, to the health of judging."""
        desk = contests().home(request)
        return HttpResponseRedirect(desk) if desk else self.health(request, extra_context)

    def health(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """Show whether judging is healthy, for all contests together."""
        return super().index(request, extra_context)

    def search(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """Answer for the contest whose page is open. Unfold's own search repeats an answer for five minutes, in any contest."""
        words = request.GET.get("s", "").lower()
        if not words:
            return HttpResponse()
        began = time.monotonic()
        found = self._search_apps(AdminSite.get_app_list(self, request), words)
        pages = Paginator([*found, *contests().find(request, words)], MOST_FOUND)
        facts = {"page_obj": pages, "results": pages.page(1), "page_counter": 0, "execution_time": time.monotonic() - began}
        return TemplateResponse(request, "unfold/helpers/command_results.html", facts)

    def autocomplete_view(self, request: HttpRequest) -> HttpResponse:
        """As Django has it, for words that PostgreSQL's text can hold."""
        if any("\x00" in word for word in request.GET.getlist("term")):
            raise BadRequest("A search term cannot contain a NUL character.")
        return super().autocomplete_view(request)


def _page_before(request: HttpRequest) -> str:
    """Return the path of the page that sent a form. The form's own address may take only a POST."""
    index = reverse("admin:index")
    with suppress(ValueError):
        referer = urlsplit(request.headers.get("Referer", "")).path
        if referer.startswith(index):
            return referer
    return index


class AdminContentSecurity:
    """Middleware: add what Unfold needs to the setting SECURE_CSP, for every page below the admin's address."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        response = self.get_response(request)
        if request.path.startswith(reverse("admin:index")):
            policy = settings.SECURE_CSP | FOR_UNFOLD
            if IS_POPUP_VAR in request.GET:
                # Unfold shows the form of a related row in a frame, on top of the form that refers to it.
                policy["frame-ancestors"] = [CSP.SELF]
            response.headers.setdefault(CSP.HEADER_ENFORCE.value, build_policy(policy))
        return response


class MessagesForPages:
    """Middleware: a part that keeps itself fresh adds no messages. They would pile up for the next page."""

    def __init__(self, get_response: Callable[[HttpRequest], HttpResponse]) -> None:
        self.get_response = get_response

    def __call__(self, request: HttpRequest) -> HttpResponse:
        if _fetches_part(request):
            messages.set_level(request, messages.ERROR + 1)
        return self.get_response(request)


def _fetches_part(request: HttpRequest) -> bool:
    return request.method == "GET" and "HX-Request" in request.headers
