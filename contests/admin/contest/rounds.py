"""Parts of contests, with times and machine groups of their own where they have any."""

from typing import Any

from django.contrib import admin
from django.http import HttpRequest
from unfold.admin import TabularInline
from unfold.enums import ActionVariant

from contests.admin.runners.pool_fields import Pooled, Routed, Settled, ability
from contests.admin.shared import html
from contests.admin.shared.actions import Said, act
from contests.admin.shared.base import MOMENTS, column
from contests.admin.shared.filters import SeenSelectFilter
from contests.models import Round
from contests.pools import routing
from judging.models import Lane
from judging.transactions import remove_unused


class RoundsOf(TabularInline):
    """A contest's parts; their machine groups are on each part's own page."""

    model = Round
    fields = ("position", "title", "opens_at", "closes_at")
    extra = 0
    can_delete = False
    show_change_link = True
    formfield_overrides = MOMENTS
    tab = False


@admin.register(Round)
class RoundPages(Settled):
    """Parts of contests."""

    form = Pooled
    list_display: Any = ["name", "opens", "closes", "in_pools"]
    list_filter: Any = [("activity", SeenSelectFilter)]
    list_filter_submit = True
    list_select_related = ["activity"]
    autocomplete_fields = ["activity"]
    search_fields = ("title", "activity__title", "activity__slug")
    organization_path = "activity__organization"
    fields: Any = ["activity", ("position", "title"), "opens_at", "closes_at", ("pools", "runners")]
    settled = ("activity", "pools")
    when_empty = "A contest has one part unless you add another: open its settings and follow the link Advanced."
    actions_detail = ["retag", "remove"]

    def is_settled(self, obj: Any) -> bool:
        """Return whether queues were made from this part."""
        return Lane.objects.filter(assignment__round=obj).exists()

    name = column("Part", lambda row: html.named(row.title, below=f"{row.activity.title}, part {row.position}"))
    opens = column("Start", lambda row: html.moment(row.opens_at))
    closes = column("End", lambda row: html.moment(row.closes_at))
    in_pools = column("Machine groups", lambda row: html.pools(routing.effective_pools(row), note="" if row.pools else "as the contest"))
    runners = column("Judged by", lambda row: ability(Lane.objects.filter(assignment__round=row)) if row.pk else html.NOTHING)

    @act(
        "Change machine groups",
        permission="contests.retag_round",
        text="Machines of these groups judge this part, from now on. With none it follows its contest.",
        submit="Change its groups",
        form=Routed,
        icon="sell",
        shared=True,
    )
    def retag(self, request: HttpRequest, row: Round, said: Said) -> str:
        kept = routing.retag_round(row.id, pools=said["tags"])
        return f"{row.title} is judged in {', '.join(kept) or 'the groups of its contest'} now."

    @act(
        "Delete",
        permission="contests.add_round",
        text="For a part that was made by mistake. A part with problems cannot be deleted.",
        submit="Delete it",
        icon="delete",
        variant=ActionVariant.DANGER,
        then="changelist",
    )
    def remove(self, request: HttpRequest, row: Round, said: Said) -> str:
        remove_unused(row)
        return f"{row.title} was deleted."
