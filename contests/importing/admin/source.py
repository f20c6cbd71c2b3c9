"""The dialog that asks for another contest, to copy something of it."""

from typing import Any

from django import forms
from django.contrib import admin
from unfold.widgets import UnfoldAdminSelectWidget

from config.shared.admin.forms import ActionForm
from contests.admin.shared.part_field import PartField, asks_for_part
from contests.admin.shared.time_change import TimeChangeForm, switch
from contests.importing import copying
from contests.models import Activity
from contests.schedule.values import Change
from contests.site.wording import worded
from judging.errors import Refusal


class SourceContestForm(ActionForm):
    """Another contest that this account may see."""

    source = forms.ModelChoiceField(Activity.objects.none(), label="$Contest", widget=UnfoldAdminSelectWidget)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        pages: Any = admin.site.get_model_admin(Activity)
        self.fields["source"].queryset = pages.get_queryset(self.request).exclude(id=self.obj.id)  # type: ignore[attr-defined]


def takes_parts(cleaned_data: dict[str, Any]) -> bool:
    """Return True if the source's parts come along. A part that was chosen for the problems overrides the switch."""
    return bool(cleaned_data["with_parts"] and not cleaned_data.get("part") and cleaned_data["source"].rounds.count() > 1)


class CopyProblemsForm(TimeChangeForm, SourceContestForm):
    """Also asks whether the parts come along, or which part gets the problems, and says which of them open now."""

    with_parts = switch(
        "Its $parts come along",
        "If it has several days or weeks, their times count from the start of this $contest. Otherwise all problems go into one $part.",
        initial=True,
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if asks_for_part(self.obj.rounds.all(), self.data):
            label = worded("Or into the $part", self.obj)
            self.fields["part"] = PartField(self.obj.rounds.all(), label=label, required=False)

    def clean(self) -> dict[str, Any]:
        """Refuse parts that cannot be copied, and ask for a part where it is open which one gets the problems."""
        cleaned_data = self.cleaned_data
        if "source" in cleaned_data and takes_parts(cleaned_data):
            if not self.request.user.has_perm("contests.add_round"):
                refusal = "Your account cannot add $parts. Switch off “Its $parts come along”."
                raise forms.ValidationError(worded(refusal, self.obj))
        elif "part" in self.fields and "part" not in self.errors and not cleaned_data.get("part"):
            self.add_error("part", worded("Choose the $part that gets the problems.", self.obj))
        try:
            return super().clean()
        except Refusal as refusal:
            raise forms.ValidationError(refusal.detail) from refusal

    def proposed(self) -> Change | None:
        return None

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        if takes_parts(cleaned_data):
            return copying.parts_to_copy(self.contest, source=cleaned_data["source"])
        return copying.problems_to_copy(self.contest, source=cleaned_data["source"], part=cleaned_data.get("part"))
