"""The dialogs about interruptions of a contest."""

from collections.abc import Callable, Iterator
from datetime import datetime, timedelta
from typing import Any

from django import forms
from django.utils.html import format_html
from unfold.widgets import UnfoldAdminSelectWidget, UnfoldAdminTextInputWidget

from config.shared.admin import html
from config.shared.admin.forms import ReasonForm
from config.shared.admin.time_fields import MomentField
from config.shared.database import database_now
from contests.admin.shared.time_change import SavedChange, TimeChangeForm, switch
from contests.models import Interruption
from contests.schedule.clock_changes import GoOn, Interrupt, TakeBack
from contests.schedule.plan import Plan
from contests.schedule.values import Change
from contests.site.wording import worded
from contests.visibility.access import has_ended
from judging.errors import Refusal

USUAL_STOP = timedelta(minutes=15)


class MovingEndForm(TimeChangeForm, ReasonForm):
    """A dialog with a switch that gives an interruption's time back. After the end, that switch starts off."""

    switch_name: str
    offers_counting = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        self.is_over = has_ended(kwargs["obj"], at=database_now())
        super().__init__(*args, **kwargs)
        if self.is_over:
            self.fields[self.switch_name].initial = False
            self.fields[self.switch_name].help_text = "The end has passed. If you turn this on, the clock runs again until the new end."

    def save(self, write: Callable[[], Plan] | None = None) -> SavedChange:
        """If only the moving is refused, show the dialog with the switch off, so that the next click saves the rest."""
        try:
            return super().save(write)
        except Refusal:
            if self.has_error(self.switch_name):
                self.data = self.data.copy()
                self.data.pop(self.switch_name)
                self.described = self.describe(self.cleaned_data)
            raise


class AddInterruptionForm(MovingEndForm):
    """From when to when, and whether the contest ends later."""

    starts_at = MomentField(label="From")
    ends_at = MomentField(label="To")
    ends_later = switch("The $contest and its remaining $parts end later by as much", initial=True)
    reason = forms.CharField(max_length=200, widget=UnfoldAdminTextInputWidget, help_text="Everybody who checks the results can read it.")
    switch_name = "ends_later"

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["starts_at"] = database_now().replace(second=0, microsecond=0)
        self.initial["ends_at"] = self.initial["starts_at"] + USUAL_STOP
        self.fields["ends_at"].help_text = f"{html.zone_name()}. If it is not over yet, enter when it may end. You can change that later."
        if not self.obj.closes_at:
            self._offer_deadlines()

    def proposed(self) -> Change:
        start = database_now().replace(second=0, microsecond=0)
        return Interrupt(start, start + USUAL_STOP, "", ends_later=self.contest.closes_at is not None and not self.is_over)

    def _offer_deadlines(self) -> None:
        """A contest without an end can still have deadlines, as a class does."""
        if not self.contest.rounds.exclude(closes_at=None).exists():
            del self.fields["ends_later"]
        else:
            self.fields["ends_later"] = switch(worded("The remaining $parts end later by as much", self.contest))

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        start, end = cleaned_data["starts_at"], cleaned_data["ends_at"]
        ends_later = cleaned_data.get("ends_later", False)
        return Interrupt(start, end, cleaned_data.get("reason", ""), ends_later=ends_later)


class EndInterruptionForm(MovingEndForm):
    """When the clock goes on that is stopped now."""

    ends_at = MomentField(label="The clock goes on at")
    moves_end = switch("The $contest's end moves with it", initial=True)
    switch_name = "moves_end"

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["ends_at"] = self._soonest()
        self.fields["ends_at"].help_text = html.zone_name()
        if not self.contest.closes_at:
            self.fields["moves_end"] = switch(worded("The deadlines of the remaining $parts move with it", self.contest))

    def facts(self) -> Iterator[object]:
        """Yield since when the clock is stopped, until when, and why."""
        if cut := self.contest.interruption_at(database_now()):
            yield format_html("Stopped at {}, until {}: {}", html.minute(cut.starts_at), html.minute(cut.ends_at), cut.reason)

    def proposed(self) -> Change:
        moves_end = self.contest.closes_at is not None and not self.is_over
        return GoOn(self._soonest(), moves_end=moves_end)

    def _soonest(self) -> datetime:
        """Return the present minute, or the next one if the clock has stopped in this one."""
        now = database_now()
        minute = now.replace(second=0, microsecond=0)
        stop = self.contest.interruption_at(now)
        return minute + timedelta(minutes=1) if stop and stop.starts_at >= minute else minute

    def describe(self, cleaned_data: dict[str, Any]) -> Change:
        return GoOn(cleaned_data["ends_at"], moves_end=cleaned_data.get("moves_end", False))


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
