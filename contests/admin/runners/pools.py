"""Pools: which machines serve each, what is judged there, and giving one another name."""

from collections.abc import Iterable
from typing import Any

from django import forms
from django.contrib import admin
from django.db.models import Q, QuerySet
from django.http import HttpRequest
from django.utils.safestring import SafeString
from unfold.decorators import display
from unfold.widgets import UnfoldAdminTextInputWidget

from contests.admin.shared import html
from contests.admin.shared.actions import Reason, Said, act
from contests.admin.shared.base import Page, column
from contests.admin.shared.pool_choice import pool_name
from contests.models import Activity, Reservation, Round
from contests.pools import usage
from judging.text import many
from runners.models import DEFAULT_POOL, Pool, Runner, RunnerState

MOST_NAMED = 30
HARDWARE = ["architecture", "cpu", "memory_mib", "disk_mib", "network"]


class NewName(Reason):
    """Another name, and what carries the old one."""

    name = forms.CharField(label="New name", max_length=64, widget=UnfoldAdminTextInputWidget)
    field_order = ("name", "reason")

    def clean_name(self) -> str:
        """Return the name in lower case. One that could not be typed as a tag is refused."""
        return pool_name(self.cleaned_data["name"])

    def effects(self) -> Iterable[object]:
        use = usage.use().get(self.row.name, usage.Use())
        yield f"{use.runners} machines, {use.activities} contests and {use.rounds} parts carry the name now."
        yield "If the new name is in use already, the two groups become one. That cannot be told apart again."
        if (room := Reservation.objects.filter(pool=self.row.name).select_related("activity").first()) is not None:
            yield f"It is the room reserved for {room.activity}, which keeps it under the new name; that must be nobody else's."


class PoolForm(forms.ModelForm):
    """A machine group. Its name is kept as tags are compared."""

    def clean_name(self) -> str:
        """Return the name in lower case. One that could not be typed as a tag is refused."""
        return pool_name(self.cleaned_data["name"])


@admin.register(Pool)
class PoolPages(Page):
    """Every pool that a runner, a round or an activity has named."""

    form = PoolForm
    list_before_template = "operators/runners/reserve.html"
    list_display: Any = ["pool", "machines", "contests", "description"]
    search_fields = ("name", "description")
    fieldsets: Any = [
        (None, {"fields": ["name", "description", "served_by", "judged_here"]}),
        (
            "Hardware for a run on the channel",
            {"fields": HARDWARE, "description": "Clients that run container images give each run this much."},
        ),
    ]
    when_empty = "A group is made when a machine, a part or a contest first names it."
    actions_detail = ["rename"]

    def complete(self, rows: list[Any]) -> None:
        used = usage.use()
        for row in rows:
            row.use = used.get(row.name, usage.Use())

    def get_readonly_fields(self, request: HttpRequest, obj: Any = None) -> Any:
        """Work and runners carry the name: it changes by its own dialog, everywhere at once."""
        return ["name", "served_by", "judged_here"] if obj else ["served_by", "judged_here"]

    pool = column("Machine group", lambda row: html.pools([row.name]))

    @display(description="Machines")
    def machines(self, row: Any) -> SafeString:
        """Return how many serve it."""
        lacking = not row.use.runners and bool(row.use.rounds or row.use.activities)
        return html.badge(row.use.runners, "bad" if lacking else "off")

    contests = column("Judged here", lambda row: f"{many(row.use.activities, 'contest')}, {many(row.use.rounds, 'part')}")

    @display(description="Served by")
    def served_by(self, row: Pool) -> SafeString:
        """The machines, by name."""
        named = Q(tags__contains=[row.name])
        by_default = Q(tags=[]) if row.name == DEFAULT_POOL else Q(pk__in=[])
        return _links(Runner.objects.exclude(state=RunnerState.REVOKED).filter(named | by_default).order_by("name"))

    judged_here = column(
        "Judged here", lambda row: _links(*(model.objects.filter(pools__contains=[row.name]) for model in (Activity, Round)))
    )

    @act(
        "Rename or merge",
        permission="runners.change_pool",
        text="Every machine, contest and part that carries the name carries the new one afterwards. Waiting work follows at once.",
        submit="Rename it",
        form=NewName,
        icon="drive_file_rename_outline",
        then="changelist",
    )
    def rename(self, request: HttpRequest, row: Pool, said: Said) -> str:
        changed = usage.rename(row.name, to=said["name"])
        return f"{row.name} is {said['name']} now, on {changed.runners} machines."


def _links(*groups: QuerySet[Any]) -> SafeString:
    return html.part("shared/links", groups=[rows[: MOST_NAMED + 1] for rows in groups], most=MOST_NAMED) or html.NOTHING
