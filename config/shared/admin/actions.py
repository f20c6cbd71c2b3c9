"""How an operator acts: a dialog asks what it needs, and its POST calls one verb.

An Unfold action without a dialog runs on GET, so acts are made by nothing but `act` and, for many rows, those of `ticked`.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property, wraps
from typing import Any, TypeVar
from urllib.parse import quote, urlsplit
from uuid import UUID

from django import forms
from django.contrib import admin, messages
from django.core.exceptions import PermissionDenied
from django.db.models import Model
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseRedirect, QueryDict
from django.template.response import TemplateResponse
from django.urls import reverse
from django.utils.safestring import SafeString
from unfold.enums import ActionVariant
from unfold.widgets import UnfoldAdminTextareaWidget

from config.shared.admin.dialog_wording import word_fields
from config.shared.admin.merging import MergingForm
from config.shared.contests import contests
from config.shared.errors import Refusal
from config.shared.pages.not_done import FormResponse
from config.shared.signing import REASON_LENGTH, signed
from config.shared.words import filled

B = TypeVar("B", bound=Callable[..., Any])
Said = Mapping[str, Any]


@dataclass(frozen=True, slots=True)
class Secret:
    """What an act made that is shown this once and kept nowhere; `words` say what was done.

    `slips` are passwords to be printed, each with whose it is, under a heading and with the address to log in at. The text
    can be saved as a file of the name `file_name`.
    """

    words: str
    text: str
    slips: tuple[tuple[Any, str], ...] = ()
    heading: str = ""
    address: str = ""
    file_name: str = ""
    holder: str = "team"
    """Who gets a slip."""

    @property
    def file(self) -> str:
        """Return the text as an address that the browser saves. Spreadsheets know by its first character that it is UTF-8."""
        return f"data:text/csv;charset=utf-8,{quote(chr(0xFEFF) + self.text)}"


@dataclass(frozen=True, slots=True)
class Made:
    """The result of an act that made a new row: the sentence that reports it, and the address of the page that opens next."""

    words: str
    address: str


Done = str | Secret | Made
Act = Callable[[Any, HttpRequest, Any, Said], Done]
"""(page, request, row or None, what the form says) -> what was done, in a sentence. May raise a Refusal."""


class Dialog(MergingForm, forms.Form):
    """The form of an act. `row` is its object (rows, for many), None when it is about the installation."""

    def __init__(self, data: Any = None, files: Any = None, *, request: HttpRequest, row: Any) -> None:
        self.request = request
        self.row = row
        super().__init__(data, files)
        word_fields(self, self.own_contest)

    @cached_property
    def own_contest(self) -> Any:
        """Return the contest that the dialog is about, whose kind chooses the words."""
        return contests().contest_of(self.row)

    def effects(self) -> Iterable[object]:
        """Return what the act will do, a line each, shown before it is confirmed."""
        return ()

    def refusal(self) -> str:
        """Return why the act cannot be done, if that is known before asking. The dialog then shows only this."""
        return ""

    def is_preview(self) -> bool:
        """Return True if the request only asked what the act would do, as the first of two steps, and has no fault."""
        return not self.is_bound

    def lacks_only(self, confirmation: str) -> bool:
        """Return True if nothing is wrong but this field. A reason can still come with the confirmation."""
        return set(self.errors) - {"reason"} == {confirmation}


NO_REASON = "No reason given."
"""Stored for a reason that was left empty, because records and pages always show one."""


def make_optional(reason: forms.Field) -> None:
    """Let a form's reason be left empty, and say so."""
    reason.required = False
    reason.label = "Reason (optional)"


class Reason(Dialog):
    """Why it is done. `readers` says who reads the reason besides operators. In a class it is optional: a teacher decides alone."""

    readers = ""
    reason = forms.CharField(
        max_length=REASON_LENGTH,
        widget=UnfoldAdminTextareaWidget({"rows": 2, "placeholder": "For whoever asks later"}),
        help_text="Kept with your name and the time. Where it concerns a $contest's results, their readers find it in the audit log.",
    )

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        if self.readers:
            self.fields["reason"].help_text = contests().worded(self.readers, self.own_contest)
            del self.fields["reason"].widget.attrs["placeholder"]
        self.is_reason_optional = contests().is_class(self.own_contest)
        if self.is_reason_optional:
            make_optional(self.fields["reason"])

    def clean_reason(self) -> str:
        """Return the reason, or a sentence in place of one that a teacher left out."""
        reason: str = self.cleaned_data["reason"]
        if not reason and self.is_reason_optional:
            return NO_REASON
        return reason


class Note(Dialog):
    """An optional reason, for a change that cannot be disputed. The field keeps its name, since programs post it."""

    reason = forms.CharField(
        label="Note",
        required=False,
        max_length=REASON_LENGTH,
        widget=UnfoldAdminTextareaWidget({"rows": 1}),
        help_text="Optional. Kept in the history with your name and the time.",
    )

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        self.fields["reason"] = self.fields.pop("reason")  # below what the dialog really asks


@dataclass(frozen=True, slots=True)
class Asking:
    """An act's permission, its words and its form."""

    title: str
    permission: str
    text: str
    submit: str
    form: type[Dialog]
    variant: ActionVariant

    def shown_with(self, form: Dialog) -> dict[str, Any]:
        """Return the dialog, in the words of its contest, and its form for the template."""
        contest = form.own_contest
        texts = {"title": self.title, "text": self.text, "submit": self.submit}
        dialog = {name: contests().worded(text, contest) for name, text in texts.items()}
        return {"dialog": {**dialog, "variant": self.variant.value}, "form": form}


def actor(request: HttpRequest) -> str:
    """Return the ledger's name for the operator."""
    return f"user:{request.user.pk}"


def act(
    title: str,
    *,
    permission: str,
    text: str,
    submit: str,
    form: type[Dialog] = Reason,
    icon: str | None = None,
    variant: ActionVariant = ActionVariant.DEFAULT,
    fits: Callable[[Any], bool] = lambda row: True,
    then: str = "change",
    shared: bool = False,
    is_long: bool = False,
) -> Callable[[Act], Callable[..., HttpResponse]]:
    """An act on one row, or on none. `fits` says whether the row is in a state that allows it; `then` where to go.
    `shared`: it tells of runners or pools, which are not for accounts that see one organization only.

    The permission is checked, the row looked up as its page would, and a refusal told in the dialog.
    An act on a contest is one change, so its verb may only write to the database, and can be called twice. One that `is_long`
    has transactions of its own, and passes what can alter points or secrets to `change_from`.
    """

    asking = Asking(title, permission, text, submit, form, variant)

    def decorate(verb: Act) -> Callable[..., HttpResponse]:
        @wraps(verb)
        def run(page: Any, request: HttpRequest, object_id: str | None = None) -> HttpResponse:
            row = _row(page, request, object_id, permission)
            if shared and page.organization(request) is not None:
                raise PermissionDenied
            # An act that deletes its row leads to the list. On trial it would lock that row against submissions.
            is_opening_to_delete = request.method != "POST" and then == "changelist"
            changed = [] if is_long or is_opening_to_delete else contests().changed_by(row)
            if not changed:
                return _ask_or_do(verb, page, request, row, asking=asking, then=then)

            def fresh_row() -> Model | None:
                return _row(page, request, object_id, permission)

            if request.method != "POST":
                form = asking.form(request=request, row=row)
                _preview(form, changed, lambda said: do(verb, page, request, said.row, said.cleaned_data), fresh_row)
                return _dialog(request, asking, form)

            def ask_or_do() -> HttpResponse:
                return _ask_or_do(verb, page, request, fresh_row(), asking=asking, then=then)

            return contests().post_as_one_change(request, changed, ask_or_do)

        return described(
            run, title, permission, shared=shared, fits=fits, icon=icon, variant=variant, url_path=verb.__name__.replace("_", "-"), attrs={}
        )

    return decorate


def _ask_or_do(verb: Act, page: Any, request: HttpRequest, row: Model | None, *, asking: Asking, then: str) -> HttpResponse:
    """The dialog, until it is confirmed with all that it asks for."""
    if request.method == "POST":
        said = asking.form(request.POST, request.FILES, request=request, row=row)
    else:
        said = asking.form(request=request, row=row)
    done: Done | None = None
    if said.is_valid():
        try:
            done = do(verb, page, request, row, said.cleaned_data)
        except Refusal as refusal:
            said.add_error(None, refusal.detail)
    if done is None:
        return _dialog(request, asking, said)
    if isinstance(done, Made):
        return go(request, done.address)
    address = _back(request, row) or _next(page, row, then)
    if isinstance(done, Secret):
        return TemplateResponse(request, "operators/shared/secret.html", {"secret": done, "next": address})
    return go(request, address)


def _dialog(request: HttpRequest, asking: Asking, form: Dialog) -> HttpResponse:
    context = {**asking.shown_with(form), "row": form.row}
    return FormResponse(request, "operators/shared/dialog.html", context, is_done=form.is_preview())


def _preview(form: Dialog, changed: list[UUID], save: Callable[[Dialog], object], fresh_row: Callable[[], Model | None]) -> None:
    """Let a dialog that asks for nothing but a reason or password open with its effects, so that one click confirms them."""
    if {field.name for field in form.visible_fields()} - {"reason", "password"} or form.refusal():
        return
    untouched = QueryDict(mutable=True)
    untouched.update({field.name: str(field.initial) for field in form.hidden_fields() if field.initial is not None})
    untouched["reason"] = NO_REASON

    def send() -> None:
        sent = type(form)(untouched, request=form.request, row=fresh_row())
        # Nothing is saved, and the account has the permission.
        sent.fields.pop("password", None)
        if sent.is_valid():
            save(sent)

    # Saving will tell of a refusal.
    with suppress(Refusal):
        contests().preview(form.request, changed, send)


def offered(actions: Sequence[Any], request: HttpRequest, row: Any) -> list[Any]:
    """Those of Unfold's actions that this account may do, and that fit the row's state."""
    allowed = [action for action in actions if request.user.has_perm(action.method.permission) and _concerns(action.method, request)]
    return [action for action in allowed if row is not None and action.method.fits(row)]


def _concerns(method: Any, request: HttpRequest) -> bool:
    site: Any = admin.site
    return not method.shared or site.organization(request) is None


def described(run: B, title: str, permission: str, **more: Any) -> B:
    """The marks by which Unfold, Django and our pages find an action's name, button and dialog.

    Not Unfold's `allowed_permissions`: its check would look our permissions up in a database that may not be there yet.
    """
    usual_title = filled(title)
    marks = {"short_description": usual_title, "title": title, "permission": permission, "dialog": {"title": usual_title}, **more}
    for name, value in marks.items():
        setattr(run, name, value)
    return run


def _row(page: Any, request: HttpRequest, object_id: str | None, permission: str) -> Model | None:
    """The row as the page's own queryset shows it. Raises PermissionDenied, Http404."""
    if not request.user.has_perm(permission):
        raise PermissionDenied
    if object_id is None:
        if not page.has_view_permission(request):
            raise PermissionDenied
        return page.subject(request)
    row: Model | None = page.get_object(request, object_id)
    if row is None:
        raise Http404
    if not page.has_view_permission(request, row):
        raise PermissionDenied
    return row


def do(verb: Act, page: Any, request: HttpRequest, row: Model | None, said: Said, *, name: str = "") -> Done:
    """Call the verb; say what came of it, and note it among the operators' deeds. Raises the verb's Refusal."""
    with signed(actor(request)):
        done = verb(page, request, row, said)
    words = done if isinstance(done, str) else done.words
    if not isinstance(done, Secret):
        # A sentence that holds a link stays one: joined to nothing, since the sum would be plain text again.
        messages.success(request, words if isinstance(words, SafeString) and not name else f"{name}{words}")
    if row is not None:
        page.log_change(request, row, f"{words} {said.get('reason', '')}".strip())
    return done


def path_of_page(request: HttpRequest) -> str:
    """Return the path of the page that fetches a dialog or another part of itself; empty when a whole page is asked for."""
    try:
        return urlsplit(request.headers.get("HX-Current-URL", "")).path
    except ValueError:
        return ""


def _back(request: HttpRequest, row: Model | None) -> str:
    """Return the operators' page that opened the dialog, to go back there; empty if its subject was deleted."""
    path = path_of_page(request)
    named = request.resolver_match.kwargs.get("object_id") if request.resolver_match else None
    if row and {named, getattr(row, "slug", None)} & set(path.split("/")) and not type(row)._base_manager.filter(pk=row.pk).exists():
        return ""
    return path if path.startswith(reverse("admin:index")) else ""


def _next(page: Any, row: Model | None, then: str) -> str:
    route = f"admin:{page.opts.app_label}_{page.opts.model_name}_{then}"
    return reverse(route, args=[row.pk] if row is not None and then == "change" else None)


def go(request: HttpRequest, address: str) -> HttpResponse:
    """The page to show next: told to HTMX in a header, since a redirect would be followed inside the dialog."""
    if request.headers.get("HX-Request"):
        return HttpResponse(headers={"HX-Redirect": address})
    return HttpResponseRedirect(address)
