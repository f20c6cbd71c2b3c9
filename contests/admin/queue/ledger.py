"""Deliveries and the ledger: who held what until when, and every accepted move."""

from typing import Any

from django.contrib import admin
from django.db.models import QuerySet
from django.http import HttpRequest
from django.utils.safestring import SafeString
from unfold.contrib.filters.admin import ChoicesDropdownFilter
from unfold.decorators import display

from contests.admin.shared import html
from contests.admin.shared.actors import actors
from contests.admin.shared.base import FoundById, column
from contests.admin.shared.filters import MomentFilter, SeenSelectFilter
from judging.models import Delivery, Job, LedgerRecord, Submission
from judging.rules.states import OF_SUBMISSIONS
from runners.database import Clock

STILL_HELD = "held"
ENDINGS = ("reported", "released", "expired", "requeued", "failed", "cancelled")


class OpenOrEnded(admin.SimpleListFilter):
    """Deliveries that go on, or that ended."""

    title = "ending"
    parameter_name = "ended"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [(STILL_HELD, "still held"), *((word, word) for word in ENDINGS)]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Delivery]) -> QuerySet[Delivery]:
        if self.value() == STILL_HELD:
            return queryset.filter(ended_at__isnull=True)
        return queryset.filter(ending=self.value()) if self.value() else queryset


@admin.register(Delivery)
class DeliveryPages(FoundById):
    """Every time that a job was given to a runner."""

    change_form_template = "operators/queue/delivery.html"
    organization_path = "job__thread__organization"
    list_display: Any = ["number", "holder", "claimed", "ended", "how"]
    list_filter: Any = [OpenOrEnded, ("runner", SeenSelectFilter)]
    list_filter_submit = True
    # Ids begin with their time, and this order has an index.
    ordering = ["-job_id", "-fence"]
    search_fields = ("token",)
    search_help_text = "A lease token or the id of a judging, or how it begins"
    id_name = "token"
    also_found_by = ("job",)
    when_empty = "A delivery is made each time a machine is given a submission. Allow a machine to judge, then submit something."

    def get_queryset(self, request: HttpRequest) -> QuerySet[Delivery]:
        return super().get_queryset(request).select_related("job__lane__problem", "runner").annotate(now=Clock())

    number = column("Delivery", lambda row: html.named(row.job.lane.problem.slug, f"attempt {row.job.attempt}, delivery {row.fence}"))
    holder = column("Machine", lambda row: html.link(row.runner) if row.runner else html.short(row.runner_id or ""))
    claimed = column("From", lambda row: html.moment(row.claimed_at))
    ended = column("Until", lambda row: html.moment(row.ended_at) if row.ended_at else html.countdown(row.job.lease_until, row.now))

    @display(description="Ended by")
    def how(self, row: Delivery) -> SafeString:
        """The record that ended it."""
        return html.badge(row.ending or STILL_HELD, "busy" if not row.ending else "good" if row.ending == "reported" else "warn")

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        return {
            "title": f"Delivery {row.fence} of {row.job.lane.problem.slug}, attempt {row.job.attempt}",
            "delivery": row,
            "attachments": list(row.attachments.select_related("file")),
        }


@admin.register(LedgerRecord)
class LedgerPages(FoundById):
    """Every accepted move, newest first."""

    change_form_template = "operators/queue/record.html"
    list_display: Any = ["what", "when", "who", "about"]
    list_filter: Any = [("type", ChoicesDropdownFilter), ("at", MomentFilter)]
    list_filter_submit = True
    ordering = ["-id"]
    search_fields = ("thread",)
    search_help_text = "The id of a thread or a judging, or how it begins"
    id_name = "thread"
    also_found_by = ("job",)
    when_empty = "The audit log begins with the first submission."

    what = column("Record", lambda row: html.named(row.type, f"no. {row.n}"))
    when = column("At", lambda row: html.moment(row.at))
    who = column("By", lambda row: html.code(row.actor))
    about = column("Judging", lambda row: html.short(row.job))

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        return {
            "title": f"Record {row.n}: {row.type}",
            "record": row,
            "by": actors([row.actor])[row.actor],
            "job": Job.objects.filter(id=row.job).first(),
            "submission": Submission.objects.filter(id=row.job).first() if row.type in OF_SUBMISSIONS else None,
            "data": sorted((name, str(value)) for name, value in row.data.items()),
            "after": bytes(row.after).hex(),
            "hash": bytes(row.hash).hex(),
        }
