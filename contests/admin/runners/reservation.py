"""The dialogs that set runners apart for an activity and give them back."""

from collections.abc import Iterable
from datetime import timedelta
from functools import partial
from typing import Any
from uuid import UUID

from django import forms
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget, UnfoldAdminTextInputWidget

from config.shared.admin.forms import NoteForm
from contests.models import Activity, Reservation, ReservedRunner
from contests.pools import reservation
from judging.health.queries import with_contact
from runners.admin.pool_choice import pool_name, runner_choices
from runners.admin.stranding import RunnersLockMixin, StrandingMixin
from runners.models import BY_NAME, Runner, RunnerState, pools_of

MOST_MACHINES = 500
LASTS = timedelta(days=3650)
"""A reservation has no end, so every contest that is still to come counts."""


def has_room(row: Activity) -> bool:
    """Return whether runners are set apart for it."""
    return hasattr(row, "reservation")


class ReserveRunnersForm(StrandingMixin, NoteForm):
    """Choose runners and a name for their pool, and warn of contests that would be left without a runner."""

    pool = forms.CharField(
        label="Name of the pool",
        max_length=64,
        widget=UnfoldAdminTextInputWidget,
        help_text="Of this $contest alone.",
    )
    runners = forms.TypedMultipleChoiceField(label="Runners", coerce=UUID, widget=UnfoldAdminCheckboxSelectMultipleWidget)
    field_order = ("pool", "runners", "anyway")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.initial["pool"] = f"room-{self.obj.slug.lower()}"[:64]
        taken = ReservedRunner.objects.values("runner")
        free = Runner.objects.filter(state=RunnerState.APPROVED, fleet=None).exclude(id__in=taken).order_by(BY_NAME, "id")
        self.machines = {row.id: row for row in with_contact(free)[:MOST_MACHINES]}
        field: Any = self.fields["runners"]
        field.choices = runner_choices(self.machines.values())

    def get_summary(self) -> Iterable[object]:
        own = self.obj.rounds.exclude(pools=[]).count()
        if own:
            yield f"Parts with pools of their own are not judged by these runners: {own}."
        yield "A runner that is judging finishes that first."

    def clean_pool(self) -> str:
        """Return the name in lower case. One that could not be typed as a tag is refused."""
        return pool_name(self.cleaned_data["pool"])

    def get_consequences(self) -> list[str]:
        """Return where this contest could not be judged, and which others would wait."""
        runners, pool = self.cleaned_data.get("runners"), self.cleaned_data.get("pool")
        if not runners or pool is None:
            return []
        return self.get_stranded(partial(reservation.reserve, self.obj.id, runners=runners, pool=pool), within=LASTS)


class GiveRunnersBackForm(RunnersLockMixin, NoteForm):
    """List the pools and tags that are put back."""

    def get_summary(self) -> Iterable[object]:
        room = Reservation.objects.filter(activity=self.obj).first()
        if room is None:
            return
        kept = {each.runner: each.tags_before for each in room.runners.all()}
        for runner in Runner.objects.filter(id__in=kept).order_by(BY_NAME, "id"):
            yield f"{runner.name}: {', '.join(pools_of(kept[runner.id]))}"
        yield f"The contest: {', '.join(pools_of(room.pools_before))}"
