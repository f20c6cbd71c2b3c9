"""Let in the accounts that have asked to join while a part with personal windows or limited tries was open."""

from collections.abc import Iterator
from datetime import datetime
from functools import cached_property
from typing import Any

from django import forms
from django.urls import reverse
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget

from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.confirmation import digest_of
from contests.accounts import joining
from contests.matters import Matter
from contests.models import Activity, JoinRequest
from judging.text import many

ADMIT = "contests.add_participant"


class AdmitForm(ConfirmSummaryMixin):
    """Those who wait, all ticked. The dialog asks again if more have come meanwhile."""

    admitted = forms.TypedMultipleChoiceField(
        label="Let in",
        coerce=int,
        required=False,
        widget=UnfoldAdminCheckboxSelectMultipleWidget,
        help_text="Whoever is not ticked is turned away.",
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        field: Any = self.fields["admitted"]
        field.choices = [(one.id, f"{one.name}, login {one.user.username}") for one in self.waiting]
        self.initial["admitted"] = [one.id for one in self.waiting]

    @cached_property
    def waiting(self) -> list[JoinRequest]:
        return list(joining.waiting_for(self.obj))

    def get_digest(self) -> str:
        return digest_of([(one.id, one.name) for one in self.waiting])

    def save(self) -> str:
        admitted = [one for one in self.waiting if one.id in self.cleaned_data["admitted"]]
        joining.decide(self.obj, self.waiting, admitted=admitted)
        return f"{len(admitted)} let in, {len(self.waiting) - len(admitted)} turned away."


def waiting_matters(contest: Activity, _now: datetime) -> Iterator[Matter]:
    if count := joining.waiting_for(contest).count():
        yield Matter(
            matter="joining",
            bold=f"Waiting to join: {many(count, 'account')}.",
            rest="Check that none is somebody's second account.",
            button="Let them in",
            address=reverse("admin:contests_activity_admit", args=[contest.id]),
            icon="how_to_reg",
            permission=ADMIT,
            for_setup=True,
        )
