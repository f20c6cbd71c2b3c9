"""The view of a `@dialog_action` on one object or on none: GET shows its form, and a valid POST calls its method."""

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any
from urllib.parse import quote, urlsplit
from uuid import UUID

from django.contrib import messages
from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.admin.options import get_content_type_for_model
from django.core.exceptions import PermissionDenied
from django.db.models import Model
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict
from django.template.response import TemplateResponse
from django.urls import reverse

from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.admin.decorators import dialog_action
from config.shared.admin.forms import NO_REASON, ActionForm
from config.shared.admin.receipts import after_saving, note_saved
from config.shared.atomic import savepoint
from config.shared.contests import contests
from config.shared.errors import Refusal
from config.shared.pages.not_done import FormResponse
from config.shared.signing import actor, signed


@dataclass(frozen=True, slots=True)
class Secret:
    """A key or password that an action made. It is shown once, and kept nowhere.

    `slips` are passwords to be printed, each with whose it is, under a heading and with the address to log in at. The text
    can be saved as a file of the name `file_name`.
    """

    message: str
    text: str
    slips: tuple[tuple[Any, str], ...] = ()
    heading: str = ""
    address: str = ""
    file_name: str = ""
    holder: str = "team"
    """Who gets a slip."""
    code_address: str = ""
    provider: str = ""
    """Some slips have a personal code. Their holders log in with this provider, and enter it at that address."""
    renewal: str = ""
    """The address of the dialog that makes new ones, if the one that made these cannot be repeated."""

    @property
    def file(self) -> str:
        """Return the text as an address that the browser saves. Spreadsheets know by its first character that it is UTF-8."""
        return f"data:text/csv;charset=utf-8,{quote(chr(0xFEFF) + self.text)}"


@dataclass(frozen=True, slots=True)
class Redirect:
    """The result of an action that leads to another page, such as that of a new row."""

    message: str
    url: str


@dataclass(frozen=True, slots=True)
class Afterwards:
    """The result of an action with a second step, which must follow the commit. That returns what the operator is told."""

    message: str
    finish: Callable[[], str | Secret]


ActionResult = str | Secret | Redirect | Afterwards


class BaseActionView:
    """The base of the views for one object and for a selection. `method` is bound to the admin, or to an extension of it."""

    def __init__(self, model_admin: Any, method: Any) -> None:
        self.model_admin = model_admin
        self.method = method
        self.action: dialog_action = method.dialog_action

    def has_permission(self, request: HttpRequest) -> bool:
        for permission in self.action.permissions:
            if "." in permission:
                is_granted = request.user.has_perm(permission)
            else:
                is_granted = getattr(self.model_admin, f"has_{permission}_permission")(request)
            if not is_granted:
                return False
        return True

    def is_open_to(self, request: HttpRequest) -> bool:
        return not self.action.site_wide or self.model_admin.organization(request) is None

    def is_offered(self, request: HttpRequest) -> bool:
        return self.has_permission(request) and self.is_open_to(request)

    def perform(self, request: HttpRequest, obj: Any, form: ActionForm) -> ActionResult:
        """Call the method, and note it in the object's history. Raises the method's Refusal."""
        if self.action.takes_list:
            return self.perform_on_all(request, [obj], form)[0]
        with signed(actor(request)), savepoint():
            result: ActionResult = self.method(request, obj, form)
            if isinstance(obj, Model):
                with after_saving():
                    self.model_admin.log_change(request, obj, _entry(message_of(result), form))
            else:
                note_saved(request)
        return result

    def perform_on_all(self, request: HttpRequest, objects: list[Any], form: ActionForm) -> list[ActionResult]:
        """Do the same for a method that `takes_list`."""
        with signed(actor(request)), savepoint():
            results: list[ActionResult] = self.method(request, objects, form)
            note_saved(request)
            with after_saving():
                log_changes(request, dict(zip(objects, map(message_of, results), strict=True)), form)
        return results


def log_changes(request: HttpRequest, changes: Mapping[Any, str], form: ActionForm) -> None:
    """Note a message in the history of each of these objects, with one statement."""
    LogEntry.objects.bulk_create(
        LogEntry(
            user_id=request.user.pk,
            content_type=get_content_type_for_model(obj),
            object_id=obj.pk,
            object_repr=str(obj)[:200],
            action_flag=CHANGE,
            change_message=_entry(message, form),
        )
        for obj, message in changes.items()
    )


def _entry(message: str, form: ActionForm) -> str:
    return f"{message} {form.cleaned_data.get('reason', '')}".strip()


class ActionView(BaseActionView):
    attrs: dict[str, str] = {}
    """Unfold reads the attributes of a button here."""
    extra_options: dict[str, Any] = {}
    """And here, where a row's button is placed."""

    def __call__(self, request: HttpRequest, object_id: str | None = None) -> HttpResponse:
        obj = self.get_object(request, object_id)
        # An action that deletes its row leads to the list. On trial it would lock that row against submissions.
        is_opening_to_delete = request.method != "POST" and self.action.redirect_to == "changelist"
        changed = contests().changed_by(obj) if self.action.atomic and not is_opening_to_delete else []

        if request.method == "POST":
            return contests().post_as_one_change(request, changed, lambda: self.post(request, object_id))
        form = self.action.form_class(request=request, obj=obj)
        if changed:
            self.preview(form, changed, object_id)
        return self.render(request, form)

    def get_object(self, request: HttpRequest, object_id: str | None) -> Model | None:
        """Return the object as the admin's own queryset has it. Raises PermissionDenied, Http404."""
        if not self.has_permission(request):
            raise PermissionDenied
        obj = None
        if object_id is not None and (obj := self.model_admin.get_object(request, object_id)) is None:
            raise Http404
        if not (self.model_admin.has_view_permission(request, obj) and self.is_open_to(request)):
            raise PermissionDenied
        return obj or self.model_admin.get_list_action_object(request)

    def post(self, request: HttpRequest, object_id: str | None) -> HttpResponse:
        with self.action.form_class.lock():
            # Read again, so that the form is compared with what the last operator has left.
            obj = self.get_object(request, object_id)
            form = self.action.form_class(request.POST, request.FILES, request=request, obj=obj)
            if not form.is_valid():
                return self.render(request, form)
            try:
                result = self.perform(request, obj, form)
            except Refusal as refusal:
                if refusal.status == HTTPStatus.NOT_FOUND:
                    # Raises Http404 if the row has gone by itself, as a fleet's member can.
                    self.get_object(request, object_id)
                form.add_error(None, refusal.detail)
                return self.render(request, form)
        if isinstance(result, Afterwards):
            result = result.finish()
        url = result.url if isinstance(result, Redirect) else self.get_success_url(request, obj, object_id)
        if isinstance(result, Secret):
            teams = [str(team.pk) for team, _ in result.slips] if result.renewal else []
            note_saved(request, renewal=result.renewal or request.get_full_path(), teams=teams)
            return TemplateResponse(request, "operators/shared/secret.html", {"secret": result, "next": url})
        messages.success(request, message_of(result))
        return redirect_from_dialog(request, url)

    def render(self, request: HttpRequest, form: ActionForm) -> HttpResponse:
        context = self.action.get_context(form, self.action.variant)
        return FormResponse(request, "operators/shared/dialog.html", context, is_done=form.is_preview())

    def preview(self, form: ActionForm, changed: list[UUID], object_id: str | None) -> None:
        """Let a dialog that asks for nothing but a reason or password open with its effects, so that one click confirms them."""
        if {field.name for field in form.visible_fields()} - {"reason", "password"} or form.get_refusal():
            return
        untouched = QueryDict(mutable=True)
        untouched.update({field.name: str(field.initial) for field in form.hidden_fields() if field.initial is not None})
        untouched["reason"] = NO_REASON
        if isinstance(form, ConfirmSummaryMixin):
            # The summary was worked out a moment ago, and checking it would take as long again.
            untouched.pop("seen", None)

        def send() -> None:
            sent = type(form)(untouched, request=form.request, obj=self.get_object(form.request, object_id))
            # Nothing is saved, and the account has the permission.
            sent.fields.pop("password", None)
            if sent.is_valid():
                self.perform(form.request, sent.obj, sent)

        # Saving will tell of a refusal.
        with suppress(Refusal):
            contests().preview(form.request, changed, send)

    def get_success_url(self, request: HttpRequest, obj: Model | None, object_id: str | None) -> str:
        """Return the page that opened the dialog, unless its object was deleted; else the one that the action names."""
        path = path_of_page(request)
        is_gone = False
        if obj and {object_id, getattr(obj, "slug", None)} & set(path.split("/")):
            with after_saving():
                is_gone = not type(obj)._base_manager.filter(pk=obj.pk).exists()
        if path.startswith(reverse("admin:index")) and not is_gone:
            return path
        route = f"admin:{self.model_admin.opts.app_label}_{self.model_admin.opts.model_name}"
        if obj and object_id and self.action.redirect_to == "change":
            return reverse(f"{route}_change", args=[obj.pk])
        return reverse(f"{route}_changelist")


def message_of(result: ActionResult) -> str:
    return result if isinstance(result, str) else result.message


def path_of_page(request: HttpRequest) -> str:
    """Return the path of the page that fetches a dialog or another part of itself; empty when a whole page is asked for."""
    try:
        return urlsplit(request.headers.get("HX-Current-URL", "")).path
    except ValueError:
        return ""


def redirect_from_dialog(request: HttpRequest, url: str) -> HttpResponse:
    """Tell HTMX the next page in a header, since it would follow a redirect inside the dialog."""
    if request.headers.get("HX-Request"):
        return HttpResponse(headers={"HX-Redirect": url})
    return HttpResponseRedirect(url)
