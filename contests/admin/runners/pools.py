"""What contests add to the pages of pools: which are judged in each, and renaming one everywhere."""

from collections.abc import Iterable
from typing import Any

from django import forms
from django.http import HttpRequest
from unfold.widgets import UnfoldAdminTextInputWidget

from config.shared.admin.actions import Note, Said, act
from config.shared.admin.base import column
from config.shared.admin.extending import extend
from contests.models import Activity, Reservation, ReservedRunner, Round
from contests.pools import usage
from judging.text import many
from runners.admin.pool_choice import pool_name
from runners.admin.pools import PoolPages
from runners.models import DEFAULT_POOL, Pool, Runner

MOST_LISTED = 100


class NewName(Note):
    """Another name, and what carries the old one."""

    name = forms.CharField(label="New name", max_length=64, widget=UnfoldAdminTextInputWidget)

    def clean_name(self) -> str:
        """Return the name in lower case. One that could not be typed as a tag is refused."""
        return pool_name(self.cleaned_data["name"])

    def effects(self) -> Iterable[object]:
        use = usage.use().get(self.row.name, usage.Use())
        yield f"{many(use.runners, 'runner')}, {many(use.activities, 'contest')} and {many(use.rounds, 'part')} carry the name now."
        yield "If the new name is in use already, the two pools become one. That cannot be told apart again."
        if (room := Reservation.objects.filter(pool=self.row.name).select_related("activity").first()) is not None:
            yield f"It is the room reserved for {room.activity}, which keeps it under the new name; that must be nobody else's."


@extend(Pool)
class PoolsOfContests(PoolPages):
    list_display: Any = ["pool", "runners", "waiting", "oldest", "contests", "description"]
    actions_detail = ["rename"]

    contests = column("Contests", lambda row: f"{many(row.use.activities, 'contest')}, {many(row.use.rounds, 'part')}")

    def complete(self, rows: list[Any]) -> None:
        super().complete(rows)
        used = usage.use()
        for row in rows:
            row.use = used.get(row.name, usage.Use())

    def shown(self, pool: Any) -> dict[str, Any]:
        return super().shown(pool) | {
            "contests": Activity.objects.filter(usage.judged_in(pool.name)).order_by("-created_at")[:MOST_LISTED],
            "parts": Round.objects.filter(pools__contains=[pool.name]).select_related("activity")[:MOST_LISTED],
        }

    def notes_on(self, pool: str) -> list[str]:
        effects = []
        if reservation := Reservation.objects.filter(pool=pool).select_related("activity").first():
            effects.append(f"This pool is reserved for {reservation.activity}.")
        elsewhere = ReservedRunner.objects.exclude(reservation__pool=pool).values("runner")
        if names := ", ".join(Runner.objects.filter(id__in=elsewhere).order_by("name").values_list("name", flat=True)):
            effects.append(f"Reserved for a contest in another pool: {names}.")
        return effects

    @act(
        "Rename or merge",
        permission="runners.change_pool",
        text="Every runner, $contest and $part that carries the name carries the new one afterwards. Waiting work follows at once.",
        submit="Rename it",
        form=NewName,
        icon="drive_file_rename_outline",
        fits=lambda row: row.name != DEFAULT_POOL,
        then="changelist",
    )
    def rename(self, request: HttpRequest, row: Pool, said: Said) -> str:
        changed = usage.rename(row.name, to=said["name"])
        return f"{row.name} is {said['name']} now, on {many(changed.runners, 'runner')}."
