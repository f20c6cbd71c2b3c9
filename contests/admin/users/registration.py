"""The administrator's part of registration: who may register, and which accounts wait."""

from collections.abc import Iterator
from typing import Any

from django import forms
from django.conf import settings
from django.contrib.admin import SimpleListFilter
from django.contrib.auth.models import User
from django.db.models import QuerySet
from django.http import HttpRequest
from unfold.widgets import UnfoldAdminRadioSelectWidget

from config.shared.admin.forms import ActionForm
from contests.accounts.registration import policy
from contests.models import RegistrationMode


class RegistrationModeForm(ActionForm):
    """Ask who may register."""

    mode = forms.ChoiceField(
        label="Who may register", choices=RegistrationMode.choices, initial=lambda: policy().mode, widget=UnfoldAdminRadioSelectWidget
    )

    def get_summary(self) -> Iterator[object]:
        """Yield the code, and the ways to an account that this choice does not close."""
        if code := policy().code:
            yield f"The registration code is {code}."
        yield "A contest's joining code always gives an account."
        if settings.OPENID:
            yield f"So does {settings.OPENID['name']}. Its new accounts wait for approval if you ask for a code or for approval here."


class DecisionForm(ActionForm):
    """Ask what becomes of waiting accounts."""

    decision = forms.ChoiceField(
        choices=[("approve", "Approve: they may log in"), ("decline", "Decline: they stay switched off")],
        initial="approve",
        widget=UnfoldAdminRadioSelectWidget,
    )


class RegistrationFilter(SimpleListFilter):
    """Find the accounts that people made themselves."""

    title = parameter_name = "registration"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [("waiting", "Waits for approval"), ("done", "Registered")]

    def queryset(self, request: HttpRequest, queryset: QuerySet[User]) -> QuerySet[User]:
        return queryset.filter(registration__awaits_approval=self.value() == "waiting") if self.value() else queryset
