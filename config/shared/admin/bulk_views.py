"""The view of a `@dialog_action` on the selected rows, and the parts of views about all that a list shows."""

from collections import Counter
from typing import Any

from django.contrib import messages
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME
from django.contrib.admin.options import IncorrectLookupParameters
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import reverse

from config.shared.admin.action_views import BaseActionView, message_of
from config.shared.admin.decorators import DialogTexts
from config.shared.admin.forms import ActionForm
from config.shared.contests import contests
from config.shared.errors import Refusal
from config.shared.pages.not_done import FormResponse, complain

MOST_AT_ONCE = 200


class BulkActionView(BaseActionView):
    """One page asks about all the rows. Django calls it as it does any action, if `get_actions` has offered it."""

    @property
    def texts(self) -> DialogTexts:
        return self.action.bulk or self.action

    def __call__(self, _model_admin: Any, request: HttpRequest, queryset: QuerySet[Any]) -> HttpResponse:
        if "confirmed" not in request.POST:
            return self.render(request, self.action.form_class(request=request, obj=list(queryset[:MOST_AT_ONCE])))
        changed = contests().changed_by(list(queryset[:MOST_AT_ONCE]))
        return contests().post_as_one_change(request, changed, lambda: self.post(request, queryset.all()))

    def post(self, request: HttpRequest, queryset: QuerySet[Any]) -> HttpResponse:
        with self.action.form_class.lock():
            objects = list(queryset[:MOST_AT_ONCE])
            form = self.action.form_class(request.POST, request=request, obj=objects)
            if _count_gone(request, objects) or not form.is_valid():
                return self.render(request, form)
            # A refusal of one object does not stop the others.
            targets: list[Any] = [objects] if self.action.all_at_once else objects
            skipped = Counter(filter(None, map(self.action.skips, targets)))
            targets = [target for target in targets if not self.action.skips(target)]
            refusals = [self.try_to_perform(request, target, form) for target in targets]
        left_out = "".join(f" ({count} skipped: {why})" for why, count in skipped.items())
        back = HttpResponseRedirect(request.get_full_path())
        # A program is refused only if nothing at all was done.
        if all(refusals):
            return complain(request, refusals or [f"Nothing was done{left_out}."], then=back)
        if self.answers_once(form):
            names = [obj.name for obj, refusal in zip(targets, refusals, strict=True) if not refusal]
            messages.success(request, self.action.bulk_message.format(", ".join(names) + left_out))
        for refusal in filter(None, refusals):
            messages.error(request, refusal)
        return back

    def answers_once(self, form: ActionForm) -> bool:
        return bool(self.action.bulk_message) and len(form.objects) > 1

    def try_to_perform(self, request: HttpRequest, obj: Any, form: ActionForm) -> str:
        """Return the refusal under the object's name; empty if it was done."""
        prefix = "" if self.action.all_at_once else f"{obj}: "
        try:
            message = message_of(self.perform(request, obj, form))
        except Refusal as refusal:
            return prefix + refusal.detail
        # There is one for each object, so each must say which.
        if prefix and not message.startswith(getattr(obj, "name", str(obj))):
            message = prefix + message
        if not self.answers_once(form):
            messages.success(request, message)
        return ""

    def render(self, request: HttpRequest, form: ActionForm) -> HttpResponse:
        context = {
            **self.model_admin.admin_site.each_context(request),
            **self.texts.get_context(form, self.action.variant),
            "title": self.texts.description,
            "opts": self.model_admin.opts,
            "action": request.POST["action"],
            "labels": [self.model_admin.get_object_label(obj) for obj in form.objects],
            "gone": _count_gone(request, form.objects),
        }
        return FormResponse(request, "operators/shared/many.html", context, is_done=form.is_preview())


def _count_gone(request: HttpRequest, objects: list[Any]) -> int:
    """Return how many of the selected rows the list does not show any more: they changed, and its filters leave them out.

    The action is then asked about again, with the others alone, rather than done on fewer than were seen.
    """
    return len(set(request.POST.getlist(ACTION_CHECKBOX_NAME))) - len(objects)


def has_nul(request: HttpRequest) -> bool:
    """Return whether the query string holds what PostgreSQL's text cannot."""
    return any("\x00" in value for _, values in request.GET.lists() for value in values)


def get_listed(model_admin: Any, request: HttpRequest) -> QuerySet[Any]:
    """Return what the list would show; nothing when it does not understand the address."""
    nothing: QuerySet[Any] = model_admin.model._default_manager.none()
    if has_nul(request):
        return nothing
    try:
        return model_admin.get_changelist_instance(request).queryset
    except IncorrectLookupParameters:
        return nothing


def describe_filters(request: HttpRequest) -> str:
    """Return the list's filters as a note of what was chosen."""
    return ", ".join(f"{_filter_name(name)} = {value}" for name, value in request.GET.items() if value) or "all"


def _filter_name(parameter: str) -> str:
    """Return a parameter's last word, without how it compares."""
    return parameter.removesuffix("__exact").removesuffix("__id").rpartition("__")[2] or parameter


def changelist_url(model_admin: Any, request: HttpRequest) -> str:
    """Return the address of the list, under the same filters."""
    url = reverse(f"admin:{model_admin.opts.app_label}_{model_admin.opts.model_name}_changelist")
    return f"{url}?{request.GET.urlencode()}"


def render_listed_form(model_admin: Any, form: ActionForm, texts: DialogTexts, **extra_context: Any) -> HttpResponse:
    """Return the page that says how many rows are listed and what would be done to them."""
    context = {
        **model_admin.admin_site.each_context(form.request),
        **texts.get_context(form),
        "title": texts.description,
        "back": changelist_url(model_admin, form.request),
        "chosen": describe_filters(form.request),
    }
    return FormResponse(form.request, "operators/shared/all.html", context | extra_context)
