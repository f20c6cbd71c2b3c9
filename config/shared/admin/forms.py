"""The base classes of the forms that actions show."""

from collections.abc import Iterable
from contextlib import AbstractContextManager, nullcontext
from functools import cached_property
from typing import Any

from django import forms
from django.http import HttpRequest
from unfold.widgets import UnfoldAdminTextareaWidget

from config.shared.admin.merging import MergingForm
from config.shared.contests import contests
from config.shared.signing import REASON_LENGTH

NO_REASON = "No reason given."
"""Stored for a reason that was left empty, because records and pages always show one."""


class ActionForm(MergingForm, forms.Form):
    """The form of an action. `obj` is its object, the list of selected ones, or None. An `object_name` joins the heading."""

    lists_objects = False
    """True if its summary names each chosen row, so that the page need not list them."""

    def __init__(self, data: Any = None, files: Any = None, *, request: HttpRequest, obj: Any) -> None:
        self.request = request
        self.obj = obj
        super().__init__(data, files)
        word_fields(self, self.own_contest)

    @classmethod
    def lock(cls) -> AbstractContextManager[object]:
        """Return what is held from before a posted form is made until its action has ended."""
        return nullcontext()

    @property
    def objects(self) -> list[Any]:
        """Return what the form is about as a list, for a row's page and for a selection alike."""
        return self.obj if isinstance(self.obj, list) else [self.obj]

    @cached_property
    def own_contest(self) -> Any:
        """Return the contest that the dialog is about, whose kind chooses the words."""
        return contests().contest_of(self.obj)

    def get_summary(self) -> Iterable[object]:
        """Return what the action will do, a line each. It stands above the fields."""
        return ()

    def get_refusal(self) -> str:
        """Return why the action cannot be done, if that is known before asking. The dialog then shows only this."""
        return ""

    def get_refusal_of(self, obj: Any) -> str:
        """Return why one object of a selection cannot be changed, for an action that `takes_list`. The others still are."""
        return ""

    def is_preview(self) -> bool:
        """Return True if the request only asked what the action would do, as the first of two steps, and has no fault."""
        return not self.is_bound

    def lacks_only(self, confirmation: str) -> bool:
        """Return True if nothing is wrong but this field. A reason can still come with the confirmation."""
        return set(self.errors) - {"reason"} == {confirmation}


class ReasonForm(ActionForm):
    """Ask why. That is optional for a routine step, and in a class: a teacher decides alone."""

    reason_help_text = ""
    """Says who reads the reason, if not only operators do."""
    reason = forms.CharField(
        max_length=REASON_LENGTH,
        widget=UnfoldAdminTextareaWidget({"rows": 2, "placeholder": "For whoever asks later"}),
        help_text="Kept with your name and the time.",
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.reason_help_text:
            self.fields["reason"].help_text = contests().worded(self.reason_help_text, self.own_contest)
            del self.fields["reason"].widget.attrs["placeholder"]
        self.is_reason_optional = self.is_routine() or contests().is_class(self.own_contest)
        if self.is_reason_optional:
            make_optional(self.fields["reason"])

    def is_routine(self) -> bool:
        """Return True for a step that most contests take."""
        return False

    def clean_reason(self) -> str:
        """Return the reason, or a sentence in place of one that was left out."""
        reason: str = self.cleaned_data["reason"]
        if not reason and self.is_reason_optional:
            return NO_REASON
        return reason


class NoteForm(ActionForm):
    """An optional reason, for a change that cannot be disputed."""

    reason = forms.CharField(
        label="Note",
        required=False,
        max_length=REASON_LENGTH,
        widget=UnfoldAdminTextareaWidget({"rows": 1}),
        help_text="Optional. Kept in the history with your name and the time.",
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["reason"] = self.fields.pop("reason")  # below what the dialog really asks


def make_optional(reason: forms.Field) -> None:
    """Let a form's reason be left empty, and say so."""
    reason.required = False
    reason.label = "Reason (optional)"


def word_fields(form: forms.BaseForm, contest: Any) -> None:
    """Put labels and help texts into the words of a contest. Call it before any text that quotes a user is set."""
    for field in form.fields.values():
        if field.label:
            field.label = contests().worded(str(field.label), contest)
        if field.help_text:
            field.help_text = contests().worded(str(field.help_text), contest)
