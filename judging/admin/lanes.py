"""Lanes, which pages call queues: where work waits, who could judge it, and pausing one."""

from typing import Any

from django.contrib import admin
from django.db.models import Count, Min, OuterRef, QuerySet, Subquery
from django.db.models.functions import Coalesce
from django.http import HttpRequest
from django.utils.safestring import SafeString
from unfold.contrib.filters.admin import BooleanRadioFilter
from unfold.decorators import display
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.actions import Note, Said, act
from config.shared.admin.base import FoundById, column
from config.shared.database import Clock
from judging import queue
from judging.health import queries, waits
from judging.health.queries import need_of
from judging.health.why_waiting import strength
from judging.markup.json_preview import document
from judging.models import Job, Lane, Thread
from judging.rules.states import JobState


def _paused(lane: Lane) -> bool:
    return lane.paused_at is not None


@admin.register(Lane)
class LanePages(FoundById):
    """Every stream of work, those where something waits first."""

    change_form_template = "operators/queue/lane.html"
    list_display: Any = ["name", "waiting", "oldest", "in_pools", "able"]
    list_filter: Any = [("active", BooleanRadioFilter)]
    list_filter_submit = True
    ordering = ["-active", "-id"]
    search_help_text = "The id of a queue, or how it begins"
    when_empty = "A queue is made for each problem of a contest. Add a problem to a contest to begin."
    actions_detail = ["pause", "resume"]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Lane]:
        waits = Thread.objects.filter(lane=OuterRef("id"), claimable=True).order_by().values("lane")
        found = super().get_queryset(request).select_related("problem")
        return found.annotate(
            now=Clock(),
            depth=Coalesce(Subquery(waits.annotate(n=Count("*")).values("n")), 0),
            oldest_at=Subquery(waits.annotate(at=Min("head_created_at")).values("at")),
        )

    def complete(self, rows: list[Any]) -> None:
        fleet = queries.squads()
        for row in rows:
            row.able = strength(need_of(row), fleet)

    name = column("Queue", "queue/lane_cell")
    waiting = column("Waiting", lambda lane: str(lane.depth))
    oldest = column("Oldest waits", lambda lane: html.span(lane.oldest_at, lane.now) or "nothing waits")
    in_pools = column("Pools", lambda lane: html.pools(lane.pools))

    @display(description="Runners")
    def able(self, lane: Any) -> SafeString:
        """Return how many may judge it, and are connected and free."""
        tone = "bad" if lane.depth and not lane.able.available else "off" if not lane.able.approved else "good"
        words = f"{lane.able.approved} approved, {lane.able.connected} connected, {lane.able.idle} free"
        return html.badge(words, tone)

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        """One lane: its waiting jobs, the runners that may judge it, and why its oldest jobs wait."""
        waiting = Job.objects.filter(lane=row, state=JobState.QUEUED).select_related("lane__problem", "submission", "thread")
        jobs = list(waiting.annotate(now=Clock()).order_by("priority", "place")[:50])
        why = waits.why(jobs)
        return {
            "title": f"Queue of {row.private_work}s of {row.problem.slug}" if row.private_work else f"Queue of {row.problem.slug}",
            "lane": row,
            "need": need_of(row),
            "able": strength(need_of(row), queries.squads()),
            "config": document(row.config),
            "waiting": [(job, why[job.id]) for job in jobs],
        }

    def after_pausing(self) -> None:
        """Do at once what the next sweep would do about a paused queue."""

    @act(
        "Pause",
        permission="judging.pause_lane",
        text="Runners get nothing more of this queue until it is resumed. They finish what they judge.",
        submit="Pause the queue",
        icon="pause",
        variant=ActionVariant.WARNING,
        fits=lambda row: row.paused_at is None,
    )
    def pause(self, request: HttpRequest, row: Lane, said: Said) -> str:
        queue.pause(row.id, reason=said["reason"])
        self.after_pausing()
        return "The queue is paused."

    @act(
        "Resume",
        permission="judging.pause_lane",
        text="Runners get jobs of this queue again, in the same order as before.",
        submit="Resume the queue",
        form=Note,
        icon="play_arrow",
        variant=ActionVariant.PRIMARY,
        fits=_paused,
    )
    def resume(self, request: HttpRequest, row: Lane, said: Said) -> str:
        queue.resume(row.id)
        return "The queue is resumed."
