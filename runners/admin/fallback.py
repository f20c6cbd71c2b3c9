"""The dialog that names a pool's fallback."""

from collections.abc import Iterable
from typing import Any

from django import forms
from unfold.widgets import UnfoldAdminSelectWidget

from config.shared.admin.confirmation import ConfirmWarningsMixin
from config.shared.admin.forms import NoteForm
from config.shared.contests import contests
from judging.health.runner_alerts import unequal_to_fallback
from judging.queue.fallbacks import name_fallback
from runners.admin.pool_choice import pool_choices
from runners.admin.stranding import RunnersLockMixin


class FallbackForm(RunnersLockMixin, ConfirmWarningsMixin, NoteForm):
    fallback = forms.TypedChoiceField(
        label="Fallback pool",
        required=False,
        empty_value=None,
        widget=UnfoldAdminSelectWidget,
        help_text="Its runners will read the tests and the teams' programs.",
    )
    field_order = ("fallback", "anyway")
    shows_stored_values = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["fallback"] = self.obj.fallback_name
        unfit = {self.obj.name, *contests().reserved_pools()}
        field: Any = self.fields["fallback"]
        field.choices = [("", "None"), *(choice for choice in pool_choices() if choice[0] not in unfit)]

    def get_summary(self) -> Iterable[object]:
        yield "The fallback's own work goes first. It takes no rejudging and no run, and its failures cost no submission."

    def get_consequences(self) -> list[str]:
        if "fallback" not in self.cleaned_data:
            return []
        return unequal_to_fallback(self.obj, self.cleaned_data["fallback"])

    def save(self) -> str:
        """Return what holds now, in words."""
        fallback = self.cleaned_data["fallback"]
        name_fallback(self.obj.name, fallback)
        return fallback_named(self.obj.name, fallback)


def fallback_named(pool: str, fallback: str | None) -> str:
    return f"The fallback of {pool} is {fallback} now." if fallback else f"{pool} has no fallback now."
