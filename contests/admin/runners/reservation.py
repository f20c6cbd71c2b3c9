"""The dialogs that set runners apart for an activity and give them back."""

from collections.abc import Iterable
from typing import Any
from uuid import UUID

from django import forms
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget, UnfoldAdminTextInputWidget, UnfoldBooleanSwitchWidget

from config.shared.admin.actions import Note
from contests.models import Activity, Reservation, ReservedRunner
from contests.visibility import not_over
from judging.health import queries
from judging.health.why_waiting import Need, stranded, strength, without
from judging.models import Lane
from runners.admin.pool_choice import pool_name, runner_choices
from runners.admin.runner_dialogs import alone
from runners.models import Runner, RunnerState, pools_of

MOST_MACHINES = 500


def has_room(row: Activity) -> bool:
    """Return whether runners are set apart for it."""
    return hasattr(row, "reservation")


def has_no_room(row: Activity) -> bool:
    """The contrary."""
    return not has_room(row)


class Room(Note):
    """Choose runners and a name for their pool, and warn of contests that would be left without a runner."""

    # The list of runners, on which this dialog opens, has a filter with the id "id_pool".
    pool = forms.CharField(
        label="Name of the pool",
        max_length=64,
        widget=UnfoldAdminTextInputWidget({"id": "id_reserved_pool"}),
        help_text="Of this $contest alone.",
    )
    runners = forms.TypedMultipleChoiceField(label="Runners", coerce=UUID, widget=UnfoldAdminCheckboxSelectMultipleWidget)
    anyway = forms.BooleanField(
        label="Do it even if waiting jobs are left without a runner", required=False, widget=UnfoldBooleanSwitchWidget
    )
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
        machines = [self.machines[id_] for id_ in said.get("runners", [])]
        if machines and "pool" in said and not said.get("anyway"):
            for need in self._without_runner(machines, said["pool"]):
                self.add_error("anyway", f"No runner would be left for {need.problem_type} in {', '.join(sorted(need.pools))}.")
            for title in self._left_without_machine(machines):
                self.add_error("anyway", f"No runner would be left to judge {title}.")
        return said

    def _left_without_machine(self, machines: list[Runner]) -> list[str]:
        """Return the other contests that run or come and could be judged now, and then no longer."""
        fleet = queries.squads()
        after = without(fleet, [alone(each) for each in machines])
        lanes = Lane.objects.filter(assignment__isnull=False).exclude(assignment__round__activity=self.row)
        open_ = lanes.filter(assignment__round__activity__in=not_over(Activity.objects.all())).select_related("assignment__round__activity")
        needs = {(each.assignment.round.activity.title, queries.need_of(each)) for each in open_}
        return sorted({title for title, need in needs if strength(need, fleet).approved and stranded([need], after)})

    def _without_runner(self, machines: list[Runner], pool: str) -> list[Need]:
        fleet = queries.squads()
        after = [*without(fleet, [alone(each) for each in machines]), *(alone(each, pools=[pool]) for each in machines)]
        mine = Lane.objects.filter(assignment__round__activity=self.row, assignment__round__pools=[])
        own = {Need(lane.problem_type, lane.external, frozenset({pool})) for lane in mine}
        waiting = Lane.objects.filter(active=True, threads__claimable=True).exclude(id__in=mine.values("id")).distinct()
        others = {queries.need_of(lane) for lane in waiting}
        return stranded([*own, *(need for need in others if strength(need, fleet).approved)], after)


class GivingBack(Note):
    """List the pools and tags that are put back."""

    def effects(self) -> Iterable[object]:
        reservation = Reservation.objects.filter(activity=self.row).first()
        if reservation is None:
            return
        kept = {each.runner: each.tags_before for each in reservation.runners.all()}
        for runner in Runner.objects.filter(id__in=kept).order_by("name", "id"):
            yield f"{runner.name}: {', '.join(pools_of(kept[runner.id]))}"
        yield f"The contest: {', '.join(pools_of(reservation.pools_before))}"
