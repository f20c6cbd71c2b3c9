"""The base of the operators' pages. They do not edit fields that a verb owns, and they do not count large tables."""

import re
from collections.abc import Callable, Sequence
from functools import partial, reduce
from operator import or_
from typing import Any
from uuid import UUID

from django.contrib import messages
from django.contrib.admin import ShowFacets
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME
from django.contrib.admin.models import LogEntry
from django.contrib.admin.utils import unquote
from django.core.exceptions import BadRequest, ValidationError
from django.core.paginator import Paginator
from django.db import models
from django.db.models import Model, Q, QuerySet
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from unfold.admin import ModelAdmin
from unfold.decorators import display
from unfold.paginator import InfinitePaginator
from unfold.views import ChangeList

from config.shared.admin import html
from config.shared.admin.actions import actor, offered
from config.shared.admin.merging import MergingForm
from config.shared.admin.time_fields import Moment, MomentField
from config.shared.contests import contests
from config.shared.limit import Limit
from config.shared.pages.not_done import complain, with_form_status
from config.shared.signing import sign

HEX = frozenset("0123456789abcdef")
LONGEST_ID = 32
SUBMISSION_NUMBER = re.compile(r"[sS]([0-9]{1,15})")
FEW = 2000
"""As many rows as are looked up one by one, rather than met on a walk through the list's order."""


def id_range(text: str) -> tuple[UUID, UUID] | None:
    """The first and the last id that begin like this; None when no id can begin like this."""
    digits = text.strip().strip("…").replace("-", "").lower()
    if not 4 <= len(digits) <= LONGEST_ID or not set(digits) <= HEX:
        return None
    return UUID(digits.ljust(LONGEST_ID, "0")), UUID(digits.ljust(LONGEST_ID, "f"))


MOMENTS: Any = {models.DateTimeField: {"form_class": MomentField, "widget": Moment}}


def column(title: str, of: Callable[[Any], object] | str, *, ordering: str | None = None) -> Any:
    """Return a column for `list_display`, which shows what `of` returns for a row, or the template that it names."""

    @display(description=title, ordering=ordering)
    def shown(_page: Any, row: Any) -> object:
        return html.part(of, row=row) if isinstance(of, str) else of(row)

    return shown


class Listed(ChangeList):
    """One page of a list."""

    result_list: Any

    def get_results(self, request: HttpRequest) -> None:
        """Let the list's own page add to the rows what is asked once for all of them."""
        super().get_results(request)
        self.result_list = list(self.result_list)
        self.model_admin.complete(self.result_list)


def _with_warning(request: HttpRequest, answer: HttpResponse) -> HttpResponse:
    """Tell what `Page.message_user` has kept back."""
    warning = getattr(request, "warning", None)
    return complain(request, [warning] if warning else [], then=answer, level=messages.WARNING)


class Page(ModelAdmin):
    """Any page of ours. `when_empty` says what to do next where there is nothing to show.

    Lists are not counted: PostgreSQL would read the whole table to do it.
    """

    paginator = InfinitePaginator
    show_full_result_count = False
    show_facets = ShowFacets.NEVER
    list_per_page = 50
    # Acts on many rows are for those on the page, which the operator has seen.
    list_disable_select_all = True
    actions: Any = None
    when_empty = ""
    formfield_overrides = MOMENTS
    change_form_before_template = "operators/shared/row_question.html"
    contest_path: str | None = None
    """From a row to its contest. Without it, the page is closed to accounts that are limited to single contests."""
    organization_path: str | None = None
    """From a row to its organization, if that is not its contest's. A page with neither path is closed to all limited accounts."""
    can_delete = False
    """Django's own delete asks for no reason, and most rows are referred to by others."""

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        """The list, under its own name."""
        if self.unreadable(request):
            return HttpResponseRedirect(request.path)
        self._must_name_rows(request)
        title = {"title": str(self.opts.verbose_name_plural).capitalize()}
        return _with_warning(request, super().changelist_view(request, title | (extra_context or {})))

    def changeform_view(self, request: HttpRequest, object_id: str | None = None, *more: Any, **options: Any) -> HttpResponse:
        """Django's own form for a row, saved as one change of the contests that the row belongs to."""
        view = partial(super().changeform_view, request, object_id, *more, **options)
        changed = self._contests_changed(request, object_id) if request.method == "POST" else []
        return _with_warning(request, contests().post_as_one_change(request, changed, view))

    def delete_view(self, request: HttpRequest, *more: Any, **options: Any) -> HttpResponse:
        return _with_warning(request, super().delete_view(request, *more, **options))

    def message_user(self, request: HttpRequest, message: Any, level: Any = messages.INFO, *more: Any, **options: Any) -> None:
        """Django's admin warns when it did nothing: no row was ticked, or the row is gone."""
        if level == messages.WARNING and request.method == "POST":
            request.warning = str(message)  # type: ignore[attr-defined]
        else:
            super().message_user(request, message, level, *more, **options)

    def render_change_form(self, request: HttpRequest, context: dict[str, Any], *more: Any, **options: Any) -> HttpResponse:
        return with_form_status(request, super().render_change_form(request, context, *more, **options))

    def render_delete_form(self, request: HttpRequest, context: dict[str, Any]) -> HttpResponse:
        return with_form_status(request, super().render_delete_form(request, context))

    def _contests_changed(self, request: HttpRequest, object_id: str | None) -> list[UUID]:
        """Return the contests of the row, and that of a contest or part which the form names as the row's place."""
        rows = [self.get_object(request, unquote(object_id))] if object_id else []
        changed: set[UUID] = set()
        for row in filter(None, [*rows, *contests().named_in(request)]):
            changed.update(contests().changed_by(row))
        return list(changed)

    def get_form(self, request: HttpRequest, obj: Any = None, *more: Any, **options: Any) -> Any:
        """Django's form, which saves only what its user changed."""
        form = super().get_form(request, obj, *more, **options)
        return type(form.__name__, (MergingForm, form), {"request": request, "shows_stored_values": obj is not None})

    def unreadable(self, request: HttpRequest) -> bool:
        """Return whether the question holds what PostgreSQL's text cannot."""
        return any("\x00" in value for values in request.GET.lists() for value in values[1])

    def _must_name_rows(self, request: HttpRequest) -> None:
        """Raise BadRequest for selections that no list of ours offers: a value that is not a key, or all pages at once."""
        if request.POST.get("select_across", "0") not in {"", "0"}:
            raise BadRequest("Acts on many rows are for those that were ticked.")
        try:
            for tick in request.POST.getlist(ACTION_CHECKBOX_NAME):
                if "\x00" in tick or self.opts.pk.to_python(tick) is None:
                    raise BadRequest("This is no row's key.")
        except ValidationError as error:
            raise BadRequest("This is no row's key.") from error

    def get_ordering(self, request: HttpRequest) -> Any:
        """The page's, else its model's, else the newest first: an autocomplete whose rows have no order shows some of them twice."""
        return super().get_ordering(request) or self.opts.ordering or ("-pk",)

    def get_paginator(self, request: HttpRequest, queryset: QuerySet[Any], per_page: int, *more: Any, **options: Any) -> Any:
        """Count what happened to one row, which is little; lists of rows are not counted."""
        if getattr(queryset, "model", None) is LogEntry:
            return Paginator(queryset, per_page, *more, **options)
        return super().get_paginator(request, queryset, per_page, *more, **options)

    def get_queryset(self, request: HttpRequest) -> QuerySet[Any]:
        """Return the rows that this account may see, in the list and on a row's own page."""
        found: QuerySet[Any] = super().get_queryset(request)
        limit = self.limit(request)
        if limit is None:
            return found
        inside = self.within(limit)
        return found.none() if inside is None else found.filter(inside)

    def within(self, limit: Limit) -> Q | None:
        """Return the condition for the rows that an account with this limit sees; None if the page is closed to it."""
        if self.organization_path and not limit.contests:
            return Q(**{self.organization_path: limit.organization})
        if self.contest_path:
            # A subquery, so that a row with several ways to its contests is listed once.
            return Q(pk__in=self.model._base_manager.filter(limit.on_contest(self.contest_path)).values("pk"))
        return None

    def limit(self, request: HttpRequest) -> Limit | None:
        """Return what this account is limited to; None when it may see all."""
        site: Any = self.admin_site
        return site.limit(request)

    def organization(self, request: HttpRequest) -> UUID | None:
        """The only organization whose work this account may see; None when it may see all."""
        site: Any = self.admin_site
        return site.organization(request)

    def is_open_to(self, request: HttpRequest) -> bool:
        """Return whether this page is for accounts like this one at all."""
        limit = self.limit(request)
        return limit is None or self.within(limit) is not None

    def has_module_permission(self, request: HttpRequest) -> bool:
        """As Django has it, where the page is open to the account."""
        return self.is_open_to(request) and bool(super().has_module_permission(request))

    def has_view_permission(self, request: HttpRequest, obj: Model | None = None) -> bool:
        """As Django has it, where the page is open to the account."""
        return self.is_open_to(request) and bool(super().has_view_permission(request, obj))

    def has_add_permission(self, request: HttpRequest) -> bool:
        """As Django has it, where the page is open to the account."""
        return self.is_open_to(request) and bool(super().has_add_permission(request))

    def has_change_permission(self, request: HttpRequest, obj: Model | None = None) -> bool:
        """As Django has it, where the page is open to the account."""
        return self.is_open_to(request) and bool(super().has_change_permission(request, obj))

    def has_delete_permission(self, request: HttpRequest, obj: Model | None = None) -> bool:
        """Refuse, unless the page says that its rows can be deleted."""
        return self.can_delete and bool(super().has_delete_permission(request, obj))

    def get_changelist(self, request: HttpRequest, **kwargs: Any) -> type[ChangeList]:
        """Return ours, which calls `complete`."""
        return Listed

    def complete(self, rows: list[Any]) -> None:
        """Add to the rows of a list's page what its columns need besides the row itself."""

    def get_field_queryset(self, db: Any, db_field: Any, request: HttpRequest) -> QuerySet[Any] | None:
        """Return what may be chosen in a form: rows that this account sees on their own page."""
        model = db_field.remote_field.model
        if self.limit(request) is None or not self.admin_site.is_registered(model):
            return super().get_field_queryset(db, db_field, request)
        return self.admin_site.get_model_admin(model).get_queryset(request)

    def formfield_for_dbfield(self, db_field: Any, request: HttpRequest, **kwargs: Any) -> Any:
        """As Unfold makes it; what holds a moment says in which zone."""
        field = super().formfield_for_dbfield(db_field, request, **kwargs)
        if field is not None and isinstance(db_field, models.DateTimeField):
            field.help_text = f"{html.zone_name()}. {db_field.help_text}".strip()
        return field

    def log_addition(self, request: HttpRequest, obj: Any, message: Any) -> Any:
        """As Django has it, in the transaction of the form that made the row, which is signed with it."""
        sign(actor(request))
        return super().log_addition(request, obj, message)

    def log_change(self, request: HttpRequest, obj: Any, message: Any) -> Any:
        """As log_addition."""
        sign(actor(request))
        return super().log_change(request, obj, message)

    def label(self, row: Any) -> object:
        """Return what a row is called where several are listed to be confirmed."""
        return row

    def subject(self, request: HttpRequest) -> Any:
        """The row that acts without one are about, for the log; None when there is none."""
        return None

    def get_actions(self, request: HttpRequest) -> dict[str, Any]:
        """The acts on many rows that this account may do; each checks it again when it runs."""
        acts: dict[str, Any] = super().get_actions(request)
        return {name: found for name, found in acts.items() if request.user.has_perm(found[0].permission)}

    def get_actions_detail(self, request: HttpRequest, object_id: Any) -> list[Any]:
        """The acts this account may do on this row as it stands."""
        return self.buttons(request, self.get_object(request, str(object_id)))

    def buttons(self, request: HttpRequest, row: Any, names: Sequence[str] = ()) -> list[Any]:
        return offered([self.get_unfold_action(name) for name in names or self.actions_detail], request, row)


class Watched(Page):
    """A page about what the verbs own: it shows, and offers acts."""

    # Only the columns an index orders: sorting a million rows by another is a way to stop the site.
    sortable_by: Any = ()
    fields: Any = ()

    def has_add_permission(self, request: HttpRequest) -> bool:
        """Nobody: a verb makes these."""
        return False

    def has_change_permission(self, request: HttpRequest, obj: Model | None = None) -> bool:
        """Nobody: a verb changes these."""
        return False

    def change_view(
        self, request: HttpRequest, object_id: str, form_url: str = "", extra_context: dict[str, Any] | None = None
    ) -> HttpResponse:
        """One row's page, which is ours rather than a form."""
        row = self.get_object(request, object_id)
        shown = self.shown(request, row) if row is not None and self.has_view_permission(request, row) else {}
        context = {**(extra_context or {}), **shown, "heading": shown.get("title")}
        return super().change_view(request, object_id, form_url, context)

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        """Return what this row's own template needs."""
        return {}


class FoundById(Watched):
    """Lists that are searched by id, or by the id of what `also_found_by` names, whole or from its beginning."""

    search_fields: Any = ("id",)
    search_help_text = "An id, or how it begins"
    id_name = "id"
    also_found_by: tuple[str, ...] = ()
    submission_path = ""
    """From a row to its submission, in lists where s12 finds the rows of that submission."""

    def get_search_results(self, request: HttpRequest, queryset: QuerySet[Any], search_term: str) -> tuple[QuerySet[Any], bool]:
        """By ranges of ids; Django's own search would read every row as text.

        Each range is looked up by itself, in its own index's order: asked together with the list's, the database walks that.
        """
        if not search_term.strip():
            return queryset, False
        named = SUBMISSION_NUMBER.fullmatch(search_term.strip())
        if named and self.submission_path:
            return queryset.filter(**{f"{self.submission_path}__number": int(named[1])}), False
        ends = id_range(search_term)
        if ends is None:
            return queryset.none(), False
        names = (self.id_name, *self.also_found_by)
        ranges = [Q(**{f"{name}__gte": ends[0], f"{name}__lte": ends[1]}) for name in names]
        rows = self.model._default_manager.all()
        found = (rows.filter(each).order_by(name).values_list("pk", flat=True)[: FEW + 1] for name, each in zip(names, ranges, strict=True))
        few = {id_ for each in found for id_ in each}
        if len(few) <= FEW:
            return queryset.filter(pk__in=few), False
        return queryset.filter(reduce(or_, ranges)), False
