"""The view of a `@dialog_action` on the selected rows, and the parts of views about all that a list shows."""

from collections import Counter
from collections.abc import Callable
from typing import Any, NamedTuple

from django.contrib import messages
from django.contrib.admin.helpers import ACTION_CHECKBOX_NAME
from django.contrib.admin.options import IncorrectLookupParameters
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse, HttpResponseRedirect
from django.urls import reverse

from config.shared.admin.action_views import ActionResult, Afterwards, BaseActionView, Secret, message_of
from config.shared.admin.decorators import DialogTexts
from config.shared.admin.forms import ActionForm
from config.shared.atomic import IS_JOINT, savepoint
from config.shared.contests import contests
from config.shared.errors import Refusal, StorageBusy, StorageUnavailable
from config.shared.pages.not_done import FormResponse, complain

MOST_AT_ONCE = 200


class Outcome(NamedTuple):
    """An action's message about one object."""

    obj: Any
    message: str
    is_done: bool
    finish: Callable[[], str | Secret] | None = None


def _done(obj: Any, result: ActionResult) -> Outcome:
    finish = result.finish if isinstance(result, Afterwards) else None
    return Outcome(obj, message_of(result), is_done=True, finish=finish)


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
            form = self.posted_form(request, queryset)
            if _count_gone(request, form.objects) or not form.is_valid():
                return self.render(request, form)
            targets: list[Any] = [form.objects] if self.action.all_at_once else form.objects
            skipped = Counter(filter(None, map(self.action.skips, targets)))
            targets = [target for target in targets if not self.action.skips(target)]
            try:
                with savepoint():
                    outcomes = self.perform_on_each(request, targets, form)
            except Refusal as refusal:
                # A row may have gone by itself, as a fleet's member can.
                form = self.posted_form(request, queryset)
                form.add_error(None, refusal.detail)
                return self.render(request, form)
        left_out = "".join(f" ({count} skipped: {why})" for why, count in skipped.items())
        return self.answer(request, outcomes, form, left_out=left_out)

    def posted_form(self, request: HttpRequest, queryset: QuerySet[Any]) -> ActionForm:
        return self.action.form_class(request.POST, request=request, obj=list(queryset[:MOST_AT_ONCE]))

    def perform_on_each(self, request: HttpRequest, targets: list[Any], form: ActionForm) -> list[Outcome]:
        """Go on after the refusal of one object. Raises a Refusal that concerns all."""
        if not self.action.takes_list:
            return [self.try_to_perform(request, target, form) for target in targets]
        refusals = {target: form.get_refusal_of(target) for target in targets}
        accepted = [target for target in targets if not refusals[target]]
        results = self.perform_on_all(request, accepted, form) if accepted else []
        outcomes = [_done(*pair) for pair in zip(accepted, results, strict=True)]
        return outcomes + [Outcome(target, why, is_done=False) for target, why in refusals.items() if why]

    def try_to_perform(self, request: HttpRequest, obj: Any, form: ActionForm) -> Outcome:
        try:
            return _done(obj, self.perform(request, obj, form))
        except Refusal as refusal:
            if IS_JOINT.get() and isinstance(refusal, StorageBusy | StorageUnavailable):
                # It says that nothing was changed.
                raise
            return Outcome(obj, refusal.detail, is_done=False)

    def answer(self, request: HttpRequest, outcomes: list[Outcome], form: ActionForm, *, left_out: str) -> HttpResponse:
        back = HttpResponseRedirect(request.get_full_path())
        done = [outcome for outcome in outcomes if outcome.is_done]
        refusals = [self.named(outcome) for outcome in outcomes if not outcome.is_done]
        # A program is refused only if nothing at all was done.
        if not done:
            return complain(request, refusals or [f"Nothing was done{left_out}."], then=back)
        second_steps = dict.fromkeys(outcome.finish for outcome in done if outcome.finish)
        if second_steps:
            # The first step is committed by now.
            for finish in second_steps:
                messages.success(request, message_of(finish()) + left_out)
        elif self.action.bulk_message and len(form.objects) > 1:
            names = ", ".join(outcome.obj.name for outcome in done)
            messages.success(request, self.action.bulk_message.format(names + left_out))
        else:
            for outcome in done:
                messages.success(request, self.named(outcome))
        for refusal in refusals:
            messages.error(request, refusal)
        return back

    def named(self, outcome: Outcome) -> str:
        """Return the message with its object's name: there is one for each object, so each must say which."""
        obj, message = outcome.obj, outcome.message
        if self.action.all_at_once or (outcome.is_done and message.startswith(getattr(obj, "name", str(obj)))):
            return message
        return f"{obj}: " + message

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
