"""The dialog that asks for another contest, to copy something of it."""

from typing import Any

from django import forms
from django.contrib import admin
from unfold.widgets import UnfoldAdminSelectWidget

from config.shared.admin.actions import Dialog, Said
from contests.admin.shared.part_field import PartField, asks_for_part
from contests.admin.shared.time_change import TimeChange, switch
from contests.importing import copying
from contests.models import Activity
from contests.schedule.values import Change
from contests.site.wording import worded
from judging.errors import Refusal


class Source(Dialog):
    """Another contest that this account may see."""

    source = forms.ModelChoiceField(Activity.objects.none(), label="$Contest", widget=UnfoldAdminSelectWidget)

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        pages: Any = admin.site.get_model_admin(Activity)
        self.fields["source"].queryset = pages.get_queryset(self.request).exclude(id=self.row.id)  # type: ignore[attr-defined]


def takes_parts(said: Said) -> bool:
    """Return True if the source's parts come along. A part that was chosen for the problems overrides the switch."""
    return bool(said["with_parts"] and not said.get("part") and said["source"].rounds.count() > 1)


class ProblemSource(TimeChange, Source):
    """Also asks whether the parts come along, or which part gets the problems, and says which of them open now."""

    with_parts = switch(
        "Its $parts come along",
        "If it has several days or weeks, their times count from the start of this $contest. Otherwise all problems go into one $part.",
        initial=True,
    )

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        if asks_for_part(self.row.rounds.all(), self.data):
            label = worded("Or into the $part", self.row)
            self.fields["part"] = PartField(self.row.rounds.all(), label=label, required=False)

    def clean(self) -> dict[str, Any]:
        """Refuse parts that cannot be copied, and ask for a part where it is open which one gets the problems."""
        said = self.cleaned_data
        if "source" in said and takes_parts(said):
            if not self.request.user.has_perm("contests.add_round"):
                refusal = "Your account cannot add $parts. Switch off Its $parts come along."
                raise forms.ValidationError(worded(refusal, self.row))
        elif "part" in self.fields and "part" not in self.errors and not said.get("part"):
            self.add_error("part", worded("Choose the $part that gets the problems.", self.row))
        try:
            return super().clean()
        except Refusal as refusal:
            raise forms.ValidationError(refusal.detail) from refusal

    def proposed(self) -> Change | None:
        return None

    def describe(self, said: Said) -> Change:
        if takes_parts(said):
            return copying.parts_to_copy(self.contest, source=said["source"])
        return copying.problems_to_copy(self.contest, source=said["source"], part=said.get("part"))
