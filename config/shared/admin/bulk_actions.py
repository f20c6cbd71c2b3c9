"""Acts on the rows that were ticked in a list: one page asks about all of them, and its POST does what was asked."""

import hashlib
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import wraps
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME
from django.contrib.admin.options import IncorrectLookupParameters
from django.core.exceptions import PermissionDenied
from django.db.models import Model, QuerySet
from django.http import HttpRequest, HttpResponse
from django.http.response import HttpResponseBase, HttpResponseRedirect
from django.urls import reverse
from unfold.enums import ActionVariant

from config.shared.admin.actions import Act, Asking, Dialog, Done, Reason, Said, described, do
from config.shared.contests import contests
from config.shared.errors import Refusal
from config.shared.pages.not_done import FormResponse, complain


def listed(page: Any, request: HttpRequest) -> QuerySet[Any]:
    """Return what the page's list would show; nothing when it does not understand the address."""
    nothing: QuerySet[Any] = page.model._default_manager.none()
    if page.unreadable(request):
        return nothing
    try:
        found: QuerySet[Any] = page.get_changelist_instance(request).queryset
    except IncorrectLookupParameters:
        return nothing
    return found


def mark_of(rows: Iterable[UUID]) -> str:
    """PURE: by which these very rows are told from others, as many as they be."""
    return hashlib.sha256(b"".join(id_.bytes for id_ in rows)).hexdigest()


def in_words(asked: Sequence[tuple[str, str]]) -> str:
    """A filter's address as a note of what was chosen."""
    return ", ".join(f"{_plain(name)} = {value}" for name, value in asked if value) or "all"


def _plain(name: str) -> str:
    """Return what a filter's parameter is called: its last word, without how it compares."""
    return name.removesuffix("__exact").removesuffix("__id").rpartition("__")[2] or name


def back_to(page: Any, request: HttpRequest) -> str:
    """The list that was come from, under the same filters."""
    return f"{reverse(f'admin:{page.opts.app_label}_{page.opts.model_name}_changelist')}?{request.GET.urlencode()}"


def ask_about_all(page: Any, request: HttpRequest, form: Any, *, asked: Mapping[str, str], **more: Any) -> HttpResponse:
    """The page that says how many there are and what would be done, and asks for the reason."""
    context = {"dialog": asked, "form": form, "title": asked["title"], "back": back_to(page, request), **more}
    return FormResponse(request, "operators/shared/all.html", page.admin_site.each_context(request) | context)


OnRows = Callable[[Any, HttpRequest, list[Any], Said], Done]
"""(page, request, rows, what the form says) -> what was done, in a sentence. May raise a Refusal."""
Reading = Callable[[Any, HttpRequest, list[Any]], HttpResponseBase]
"""(page, request, rows) -> a file made of them."""
Decorated = Callable[..., HttpResponse | None]

MOST_AT_ONCE = 200


def bulk_act(
    title: str, *, permission: str, text: str, submit: str, form: type[Dialog] = Reason, variant: ActionVariant = ActionVariant.DEFAULT
) -> Callable[[Act], Decorated]:
    """An act that each of the rows is done by itself: what one refuses keeps no other back."""

    def decorate(verb: Act) -> Decorated:
        def one_by_one(page: Any, request: HttpRequest, rows: list[Any], said: Said) -> list[str]:
            return [_refusal_of(verb, page, request, row, said, name=f"{row}: ") for row in rows]

        return _on_ticked(verb, one_by_one, Asking(title, permission, text, submit, form, variant))

    return decorate


def joint_act(
    title: str, *, permission: str, text: str, submit: str, form: type[Dialog] = Reason, variant: ActionVariant = ActionVariant.DEFAULT
) -> Callable[[OnRows], Decorated]:
    """An act whose verb is called once, with all the rows."""

    def decorate(verb: OnRows) -> Decorated:
        def together(page: Any, request: HttpRequest, rows: list[Any], said: Said) -> list[str]:
            return [_refusal_of(lambda page, request, _, said: verb(page, request, rows, said), page, request, None, said)]

        return _on_ticked(verb, together, Asking(title, permission, text, submit, form, variant))

    return decorate


def _refusal_of(verb: Act, page: Any, request: HttpRequest, row: Model | None, said: Said, *, name: str = "") -> str:
    """Do it. Return the refusal under the row's name; empty if it was done."""
    try:
        do(verb, page, request, row, said, name=name)
    except Refusal as refusal:
        return f"{name}{refusal.detail}"
    return ""


def _after_act(request: HttpRequest, refusals: list[str]) -> HttpResponse:
    """Lead back to the list. A program is refused only if nothing at all was done."""
    back = HttpResponseRedirect(request.get_full_path())
    if all(refusals):
        return complain(request, refusals, then=back)
    for refusal in filter(None, refusals):
        messages.error(request, refusal)
    return back


def reading_act(title: str, *, permission: str) -> Callable[[Reading], Callable[..., HttpResponseBase]]:
    """A file made of the rows. It changes nothing, so nothing is asked; as every act on many it is posted."""

    def decorate(verb: Reading) -> Callable[..., HttpResponseBase]:
        @wraps(verb)
        def run(page: Any, request: HttpRequest, queryset: QuerySet[Any]) -> HttpResponseBase:
            return verb(page, request, _ticked(request, queryset, permission))

        return described(run, title, permission, dialog=None, reads=True)

    return decorate


def _on_ticked(verb: Act | OnRows, act: Callable[[Any, HttpRequest, list[Any], Said], list[str]], asking: Asking) -> Decorated:
    """The view that asks, and calls the act once that was confirmed."""

    @wraps(verb)
    def run(page: Any, request: HttpRequest, queryset: QuerySet[Any]) -> HttpResponse | None:
        rows = _ticked(request, queryset, asking.permission)
        changed = contests().changed_by(rows) if "confirmed" in request.POST else []
        return contests().post_as_one_change(request, changed, lambda: ask_or_do(page, request, queryset.all()))

    def ask_or_do(page: Any, request: HttpRequest, queryset: QuerySet[Any]) -> HttpResponse | None:
        rows = _ticked(request, queryset, asking.permission)
        confirmed = "confirmed" in request.POST
        form = asking.form(request.POST if confirmed else None, request=request, row=rows)
        gone = _gone(request, rows)
        if confirmed and not gone and form.is_valid():
            return _after_act(request, act(page, request, rows, form.cleaned_data))
        return _ask(page, request, rows, form, asking=asking, action=verb.__name__, gone=gone)

    return described(run, asking.title, asking.permission)


def _ticked(request: HttpRequest, queryset: QuerySet[Any], permission: str) -> list[Any]:
    """The rows, as many as one request may do. Raises PermissionDenied."""
    if not request.user.has_perm(permission):
        raise PermissionDenied
    return list(queryset[:MOST_AT_ONCE])


def _gone(request: HttpRequest, rows: list[Any]) -> int:
    """Return how many of those that were ticked the list does not show any more: they changed, and its filters leave them out.

    The act is then asked about again, with the others alone, rather than done on fewer than were seen.
    """
    return len(set(request.POST.getlist(ACTION_CHECKBOX_NAME))) - len(rows)


def _ask(page: Any, request: HttpRequest, rows: list[Any], form: Dialog, *, asking: Asking, **more: object) -> HttpResponse:
    context = {
        **asking.shown_with(form),
        "rows": rows,
        "labels": [page.label(row) for row in rows],
        "opts": page.opts,
        "title": asking.title,
        "checkbox": ACTION_CHECKBOX_NAME,
    }
    context = page.admin_site.each_context(request) | context | more
    return FormResponse(request, "operators/shared/many.html", context, is_done=form.is_preview())
