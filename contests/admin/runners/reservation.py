"""The dialogs that set runners apart for an activity and give them back."""

from collections.abc import Iterable
from datetime import timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget, UnfoldAdminTextInputWidget

from config.shared.admin.actions import Note
from contests.models import Activity, Reservation, ReservedRunner
from contests.pools import reservation
from runners.admin.asking_first import AsksFirst
from runners.admin.pool_choice import pool_name, runner_choices
from runners.models import Runner, RunnerState, pools_of

MOST_MACHINES = 500
LASTS = timedelta(days=3650)
"""A reservation has no end, so every contest that is still to come counts."""


def has_room(row: Activity) -> bool:
    """Return whether runners are set apart for it."""
    return hasattr(row, "reservation")


def has_no_room(row: Activity) -> bool:
    """The contrary."""
    return not has_room(row)


class Room(AsksFirst, Note):
    """Choose runners and a name for their pool, and warn of contests that would be left without a runner."""

    # The list of runners, on which this dialog opens, has a filter with the id "id_pool".
    pool = forms.CharField(
        label="Name of the pool",
        max_length=64,
        widget=UnfoldAdminTextInputWidget({"id": "id_reserved_pool"}),
        help_text="Of this $contest alone.",
    )
    runners = forms.TypedMultipleChoiceField(label="Runners", coerce=UUID, widget=UnfoldAdminCheckboxSelectMultipleWidget)
    field_order = ("pool", "runners", "anyway")

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        self.initial["pool"] = f"room-{self.row.slug.lower()}"[:64]
        taken = ReservedRunner.objects.values("runner")
        free = Runner.objects.filter(state=RunnerState.APPROVED, fleet=None).exclude(id__in=taken).order_by("name", "id")
        self.machines = {row.id: row for row in free[:MOST_MACHINES]}
        field: Any = self.fields["runners"]
        field.choices = runner_choices(self.machines.values())

    def effects(self) -> Iterable[object]:
        own = self.row.rounds.exclude(pools=[]).count()
        if own:
            yield f"Parts with pools of their own are not judged by these runners: {own}."
        yield "A runner that is judging finishes that first."

    def clean_pool(self) -> str:
        """Return the name in lower case. One that could not be typed as a tag is refused."""
        return pool_name(self.cleaned_data["pool"])

    def clean(self) -> dict[str, Any]:
        """Refuses a room in which its activity could not be judged, or for which others would wait, until it is confirmed."""
        said: dict[str, Any] = super().clean() or {}
        if said.get("runners") and "pool" in said:
            reserve = partial(reservation.reserve, self.row.id, runners=said["runners"], pool=said["pool"])
            only_unmatched = not self.is_from_person
            self.require_confirmation(lambda: self.tried(reserve, within=LASTS, only_unmatched=only_unmatched))
        return said


class GivingBack(Note):
    """List the pools and tags that are put back."""

    def effects(self) -> Iterable[object]:
        room = Reservation.objects.filter(activity=self.row).first()
        if room is None:
            return
        kept = {each.runner: each.tags_before for each in room.runners.all()}
        for runner in Runner.objects.filter(id__in=kept).order_by("name", "id"):
            yield f"{runner.name}: {', '.join(pools_of(kept[runner.id]))}"
        yield f"The contest: {', '.join(pools_of(room.pools_before))}"
