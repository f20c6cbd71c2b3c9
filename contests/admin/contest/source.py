"""The dialog that asks for another contest, to copy something of it."""

from typing import Any

from django import forms
from django.contrib import admin
from unfold.widgets import UnfoldAdminSelectWidget

from contests.admin.shared.actions import Dialog, Said
from contests.admin.shared.part_field import PartField
from contests.admin.shared.time_change import TimeChange
from contests.importing import copying
from contests.models import Activity
from contests.schedule.values import Change


class Source(Dialog):
    """Another contest that this account may see."""

    source = forms.ModelChoiceField(Activity.objects.none(), label="Contest", widget=UnfoldAdminSelectWidget)

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        pages: Any = admin.site._registry[Activity]
        self.fields["source"].queryset = pages.get_queryset(self.request).exclude(id=self.row.id)  # type: ignore[attr-defined]


class ProblemSource(TimeChange, Source):
    """Also asks for the part that gets the problems, if there are several, and says which of them open now."""

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        if self.row.rounds.count() > 1:
            self.fields["part"] = PartField(self.row.rounds.all(), label="Into the part")

    def proposed(self) -> Change | None:
        return None

    def describe(self, said: Said) -> Change:
        return copying.problems_to_copy(self.contest, source=said["source"], part=said.get("part"))
