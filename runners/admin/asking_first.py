"""The part of a dialog that asks first if work would be left without a runner."""

from collections.abc import Callable, Iterable
from functools import cached_property
from typing import Any

from django import forms
from unfold.widgets import UnfoldBooleanSwitchWidget

from config.shared.admin.actions import Dialog
from config.shared.admin.merging import FORM_TOKEN
from judging.errors import Refusal
from judging.health.stranding import stranded_by


class AsksFirst(Dialog):
    """Refuses a change with warnings until `anyway` is switched on."""

    anyway = forms.BooleanField(label="Do it anyway", required=False, widget=UnfoldBooleanSwitchWidget)

    @property
    def is_from_person(self) -> bool:
        """Return False for a program, which has seen no dialog and cannot answer a new question."""
        return not self.is_bound or FORM_TOKEN in self.data

    def stranded(self, change: Callable[[], object]) -> list[str]:
        """Return what the change would leave without a runner. A program hears only of waiting jobs."""
        if self.is_from_person:
            return self.tried(change)
        return self.tried(change, within=None, only_unmatched=True)

    def tried(self, change: Callable[[], object], **scope: Any) -> list[str]:
        try:
            return stranded_by(change, **scope)
        except Refusal:
            # The act itself will tell of that.
            return []

    def require_confirmation(self, warnings: Callable[[], Iterable[str]]) -> None:
        if self.cleaned_data.get("anyway"):
            return
        for warning in warnings():
            self.add_error("anyway", warning)


class AsksAtOnce(AsksFirst):
    """For an act without choices: the dialog opens with its warnings. A program is not asked."""

    def change(self) -> None:
        """Do what decides which runner gets a job. It is rolled back."""
        raise NotImplementedError

    @cached_property
    def opening_warnings(self) -> list[str]:
        return [] if self.is_bound else self.stranded(self.change)

    def clean(self) -> dict[str, Any]:
        said: dict[str, Any] = super().clean() or {}
        if self.is_from_person:
            self.require_confirmation(lambda: self.stranded(self.change))
        return said
