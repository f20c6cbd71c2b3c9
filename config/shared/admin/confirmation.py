"""Mixins for a form that must be confirmed. A program that posts it is asked the same as a person."""

from collections.abc import Mapping
from dataclasses import replace
from datetime import datetime, timedelta
from functools import cached_property
from typing import Any

from django import forms
from django.contrib.auth import authenticate
from django.http import HttpRequest
from django.utils import timezone
from unfold.widgets import UnfoldAdminPasswordWidget, UnfoldBooleanSwitchWidget

from config.shared.admin.forms import ActionForm
from config.shared.confirmation import CONFIRM, Question

CHANGED = "Something has changed since you last saw this. Check the current details shown here."
PASSWORD_LASTS = timedelta(minutes=10)
PASSWORD_GIVEN_AT = "sworn_at"


def agrees_to_all(posted: Mapping[str, Any]) -> bool:
    """Return True if a program says yes to whatever follows. A page never does, because it always sends `confirm`."""
    return CONFIRM not in posted and str(posted.get("anyway")).lower() in ("on", "true", "1")


def question_in(request: HttpRequest) -> Question:
    """Return the question that the request's change has raised, or an empty one."""
    return getattr(request, "question", Question())


class ConfirmWarningsMixin(ActionForm):
    """Refuse a change with consequences until `anyway` is switched on for exactly those."""

    anyway = forms.BooleanField(label="Do it anyway", required=False, widget=UnfoldBooleanSwitchWidget)
    warns_on_opening = False
    """True if the consequences follow from no field. The dialog then opens with them."""

    def get_consequences(self) -> list[str]:
        """Return a sentence for each. It is called after `clean`, also if a field has an error."""
        raise NotImplementedError

    @cached_property
    def warnings(self) -> list[str]:
        """Return the consequences that the dialog shows. It posts their digest as `confirm`."""
        return self.get_consequences() if self.warns_on_opening and not self.is_bound else []

    @property
    def question_digest(self) -> str:
        return replace(question_in(self.request), warnings=self.warnings).digest

    def full_clean(self) -> None:
        super().full_clean()
        if self.is_bound:
            self.check_consequences()

    def check_consequences(self) -> None:
        """Add errors, unless the present consequences are the confirmed ones."""
        if agrees_to_all(self.data):
            return
        digest = self.data.get(CONFIRM, "") if self.cleaned_data.get("anyway") else ""
        self.warnings = self.get_consequences()
        if Question(self.warnings).is_confirmed_by(digest):
            return
        if digest:
            self.add_error(None, CHANGED)
        # The switch comes back off: it was about other warnings.
        self.data = self.data.copy()
        self.data.pop("anyway", None)
        self.add_warnings()

    def add_warnings(self) -> None:
        for warning in self.warnings:
            self.add_error("anyway", warning)


class ConfirmSummaryMixin(ActionForm):
    """Refuse a form whose summary has changed since it was shown.

    This asks no question: a program that sends no `seen` is not refused, and one that sends it is, also with `anyway`.
    """

    seen = forms.CharField(required=False, max_length=100, widget=forms.HiddenInput)
    changed_message = CHANGED

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["seen"] = self.get_digest() if self.data == {} else ""

    def get_digest(self) -> str:
        """Return the `digest_of` all that is shown."""
        raise NotImplementedError

    def clean(self) -> dict[str, Any]:
        cleaned_data: dict[str, Any] = super().clean() or {}
        if cleaned_data.get("seen") and cleaned_data["seen"] != (digest := self.get_digest()):
            self.add_error(None, self.changed_message)
            self.data = self.data.copy()
            self.data["seen"] = digest
        return cleaned_data


class ConfirmPasswordMixin(ActionForm):
    """Ask for the password, unless it was given within the last minutes: a session that was left open must not end a key or a result."""

    password = forms.CharField(
        label="Your password",
        strip=False,
        widget=UnfoldAdminPasswordWidget({"autocomplete": "current-password"}),
        help_text="Asked again because this cannot be undone.",
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # By this server's own clock: only convenience hangs on it.
        given_at = self.request.session.get(PASSWORD_GIVEN_AT)
        if given_at and timezone.now() - datetime.fromisoformat(given_at) < PASSWORD_LASTS:
            del self.fields["password"]

    def clean(self) -> dict[str, Any]:
        """Ask for the password as the login does, so that guesses are slowed down here too."""
        cleaned_data: dict[str, Any] = super().clean() or {}
        password = cleaned_data.pop("password", None)
        if password is None:
            return cleaned_data
        user = authenticate(self.request, username=self.request.user.get_username(), password=password)
        if user is None or user.pk != self.request.user.pk:
            self.add_error("password", "This is not your password.")
        else:
            self.request.session[PASSWORD_GIVEN_AT] = timezone.now().isoformat()
        return cleaned_data
