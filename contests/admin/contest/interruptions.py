"""The dialogs about interruptions of a contest."""

from collections.abc import Iterator
from typing import Any

from django import forms
from django.utils.html import format_html
from unfold.widgets import UnfoldAdminSelectWidget, UnfoldAdminTextInputWidget

from config.shared.admin import html
from config.shared.admin.forms import ReasonForm
from config.shared.admin.time_fields import MomentField
from config.shared.database import database_now
from contests.access import has_ended
from contests.admin.shared.time_change import TimeChangeForm, switch
from contests.models import Interruption
from contests.schedule.clock_changes import GoOn, Interrupt, TakeBack
from contests.schedule.values import Change


class AddInterruptionForm(TimeChangeForm, ReasonForm):
    """From when to when, and whether the contest ends later."""

    starts_at = MomentField(label="From")
    ends_at = MomentField(label="To")
    ends_later = switch("The $contest and its remaining $parts end later by as much", initial=True)
    reason = forms.CharField(max_length=200, widget=UnfoldAdminTextInputWidget, help_text="Everybody who checks the results can read it.")
    offers_counting = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["starts_at"] = self.initial["ends_at"] = database_now().replace(second=0, microsecond=0)
        self.fields["ends_at"].help_text = f"{html.zone_name()}. If it is not over yet, enter when it may end. You can change that later."
        if not self.obj.closes_at or has_ended(self.obj, at=database_now()):
            del self.fields["ends_later"]  # or a contest that is over would begin again

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        start, end = cleaned_data["starts_at"], cleaned_data["ends_at"]
        return Interrupt(start, end, cleaned_data.get("reason", ""), ends_later=cleaned_data.get("ends_later", False))


class EndInterruptionForm(TimeChangeForm, ReasonForm):
    """When the clock goes on that is stopped now."""

    ends_at = MomentField(label="The clock goes on at")
    moves_end = switch("The $contest's end moves with it", initial=True)
    offers_counting = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["ends_at"] = database_now().replace(second=0, microsecond=0)
        self.fields["ends_at"].help_text = html.zone_name()

    def facts(self) -> Iterator[object]:
        """Yield since when the clock is stopped, until when, and why."""
        if cut := self.contest.interruption_at(database_now()):
            yield format_html("Stopped at {}, until {}: {}", html.minute(cut.starts_at), html.minute(cut.ends_at), cut.reason)

    def proposed(self) -> Change:
        return GoOn(database_now().replace(second=0, microsecond=0), moves_end=True)

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        return GoOn(cleaned_data["ends_at"], moves_end=cleaned_data["moves_end"])


class RemoveInterruptionForm(TimeChangeForm, ReasonForm):
    """The interruption whose time counts after all."""

    interruption = forms.ModelChoiceField(Interruption.objects.none(), label="Interruption", widget=UnfoldAdminSelectWidget)
    ends_sooner = switch("The $contest ends sooner by as much")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["interruption"].queryset = self.obj.interruptions.all()  # type: ignore[attr-defined]
        if not self.obj.closes_at or has_ended(self.obj, at=database_now()):
            del self.fields["ends_sooner"]

    def facts(self) -> Iterator[object]:
        if "ends_sooner" in self.fields:
            yield format_html("At present it ends at {}.", html.minute(self.obj.closes_at))

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        return TakeBack(cleaned_data["interruption"].id, ends_sooner=cleaned_data.get("ends_sooner", False))
