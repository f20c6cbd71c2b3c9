"""Let in the accounts that wait for admission, or turn them away."""

from functools import cached_property
from typing import Any

from django import forms
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget

from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.confirmation import digest_of
from contests.accounts import admission
from contests.accounts.admission import Applicant


class AdmitForm(ConfirmSummaryMixin):
    """Those who wait are ticked, and those who were turned away are not. The dialog asks again if more have come meanwhile."""

    admitted = forms.MultipleChoiceField(
        label="Let in",
        required=False,
        widget=UnfoldAdminCheckboxSelectMultipleWidget,
        help_text="Whoever is not ticked is turned away.",
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field: Any = self.fields["admitted"]
        field.choices = [(one.id, _label(one)) for one in self.applicants]
        self.initial["admitted"] = [one.id for one in self.applicants if not one.is_turned_away]

    @cached_property
    def applicants(self) -> list[Applicant]:
        return admission.applicants_of(self.obj)

    def get_digest(self) -> str:
        return digest_of([(one.id, one.name) for one in self.applicants])

    def save(self) -> str:
        admitted = set(self.cleaned_data["admitted"])
        turned_away = {one.id for one in self.applicants} - admitted
        admission.decide(self.obj, admitted=admitted, turned_away=turned_away)
        return f"{len(admitted)} let in, {len(turned_away)} turned away."


def _label(applicant: Applicant) -> str:
    mark = " (turned away)" if applicant.is_turned_away else ""
    return f"{applicant.name}, login {applicant.account.username}{mark}"
