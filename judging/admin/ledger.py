"""Leases and the ledger: who held what until when, and every accepted move."""

from typing import Any

from django.contrib import admin
from django.db.models import Q, QuerySet
from django.http import HttpRequest
from unfold.contrib.filters.admin import ChoicesDropdownFilter

from config.shared.admin import html
from config.shared.admin.decorators import column
from config.shared.admin.filters import MomentFilter, SeenSelectFilter
from config.shared.admin.options import ReadOnlyAdmin
from config.shared.admin.search import SUBMISSION_NUMBER, SearchByIdMixin, is_named
from config.shared.database import Clock
from judging.admin.actors import Actor, actors, actors_named, runner_in
from judging.ledger.covered import names_of_rows
from judging.ledger.reasons import readable_data
from judging.markup import pieces
from judging.models import Job, LeaseToken, LedgerRecord, Submission
from judging.models.submissions import PRIVATE_WORK, is_private
from judging.rules.states import OF_ROWS, OF_SUBMISSIONS, RecordType
from runners.models import Runner

STILL_HELD, LOST = "held", "lost"
ENDINGS = ("reported", "released", "expired", "requeued", "failed", "cancelled")


def _linked(actor: Actor) -> str:
    return html.link(actor.runner, actor.name) if actor.runner else actor.name


class OutcomeFilter(admin.SimpleListFilter):
    """Deliveries that go on, or that ended."""

    title = "outcome"
    parameter_name = "ended"

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        return [(STILL_HELD, "still held"), *((word, word) for word in (*ENDINGS, LOST))]

    def queryset(self, request: HttpRequest, queryset: QuerySet[LeaseToken]) -> QuerySet[LeaseToken]:
        if self.value() == STILL_HELD:
            return queryset.filter(ended_at__isnull=True)
        if self.value() == LOST:
            return queryset.exclude(failure="")
        return queryset.filter(ending=self.value()) if self.value() else queryset


@admin.register(LeaseToken)
class LeaseTokenAdmin(SearchByIdMixin, ReadOnlyAdmin):
    """Every time that a job was given to a runner."""

    change_form_template = "operators/queue/delivery.html"
    organization_path = "job__thread__organization"
    list_display: Any = ["number", "holder", "claimed", "ended", "how"]
    list_filter: Any = [OutcomeFilter, ("runner", SeenSelectFilter)]
    # Ids begin with their time, and this order has an index.
    ordering = ["-job_id", "-fence"]
    search_fields = ("token",)
    search_help_text = "A submission such as s12, a runner, a lease token or a job's id"
    id_name = "token"
    also_found_by = ("job",)
    submission_path = "job__submission"
    list_before_template = "operators/queue/leases_intro.html"
    when_empty = "A lease begins when a runner claims a job. Approve a runner, then submit something."

    def get_queryset(self, request: HttpRequest) -> QuerySet[LeaseToken]:
        return super().get_queryset(request).select_related("job__lane__problem", "job__submission", "runner").annotate(now=Clock())

    def get_search_results(self, request: HttpRequest, queryset: QuerySet[Any], search_term: str) -> tuple[QuerySet[Any], bool]:
        """Also find the leases of the runners with that name."""
        found, _ = super().get_search_results(request, queryset, search_term)
        term = search_term.strip()
        runners = list(Runner.objects.filter(is_named(term)).values_list("id", flat=True)) if term else []
        return (found | queryset.filter(runner__in=runners) if runners else found), False

    number = column("Lease", "queue/lease_cell")
    holder = column("Runner", pieces.runner_link)
    claimed = column("From", lambda row: html.moment(row.claimed_at))
    ended = column("Until", "queue/until_cell")
    how = column("Outcome", pieces.lease_outcome)

    def get_object_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        return {
            "title": f"{pieces.job_name(obj.job)}, lease {obj.fence}",
            "delivery": obj,
            "attachments": list(obj.attachments.select_related("file")),
        }


@admin.register(LedgerRecord)
class LedgerRecordAdmin(SearchByIdMixin, ReadOnlyAdmin):
    """Every accepted move, newest first."""

    change_form_template = "operators/queue/record.html"
    list_display: Any = ["what", "when", "who", "about"]
    list_filter: Any = [("type", ChoicesDropdownFilter), ("at", MomentFilter)]
    ordering = ["-id"]
    search_fields = ("thread",)
    search_help_text = "A submission such as s12, a runner, a login, or an id"
    id_name = "thread"
    also_found_by = ("job",)
    when_empty = "The audit log begins with the first submission."

    what = column("Record", lambda row: html.named(row.type, f"no. {row.n}"))
    when = column("At", lambda row: html.moment(row.at))
    who = column("By", lambda row: _linked(row.by))
    about = column("About", lambda row: row.subject or html.code(row.job))

    def prepare_objects(self, request: HttpRequest, objects: list[Any]) -> None:
        """Name who made each record, and its job, submission, row, fleet or member."""
        names = actors(word for row in objects for word in (row.actor, runner_in(row)))
        ids = {row.job for row in objects}
        jobs = Job.objects.filter(id__in=ids).select_related("submission", "lane__problem")
        subjects = names_of_rows([row.job for row in objects if row.type == RecordType.CHANGED])
        subjects |= {job.id: pieces.job_link(job) for job in jobs}
        for submission in Submission.objects.filter(id__in=ids).exclude(is_private("lane")):
            subjects[submission.id] = html.link(submission, f"s{submission.number}")
        for row in objects:
            row.by, row.subject = names[row.actor], subjects.get(row.job)
            if runner := runner_in(row):
                row.subject = _linked(names[runner])
        super().prepare_objects(request, objects)

    def get_search_results(self, request: HttpRequest, queryset: QuerySet[Any], search_term: str) -> tuple[QuerySet[Any], bool]:
        """Also find the records of a submission, a run or a fleet, and those that someone made."""
        found, _ = super().get_search_results(request, queryset, search_term)
        term = search_term.strip()
        if not term:
            return found, False
        condition = actors_named(term)
        # The list shows the problem and the attempt after the number.
        if named := SUBMISSION_NUMBER.fullmatch(term.split()[0]):
            jobs = Job.objects.filter(submission__number=int(named[1])).values_list("id", "submission")
            condition |= Q(job__in={id_ for ids in jobs for id_ in ids})
        kind, _, problem = term.partition(" of ")
        if kind in PRIVATE_WORK.values():
            private = Job.objects.filter(is_private("lane"), lane__problem__slug=problem)
            condition |= Q(job__in=private.values("id"))
        return (found | queryset.filter(condition) if condition else found), False

    def get_object_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        readable = Submission.objects.exclude(is_private("lane"))
        return {
            "title": f"Record {obj.n}: {obj.type}",
            "record": obj,
            "by": actors([obj.actor])[obj.actor],
            "job": Job.objects.filter(id=obj.job).first(),
            "submission": readable.filter(id=obj.job).first() if obj.type in OF_SUBMISSIONS else None,
            "is_of_row": obj.type in OF_ROWS,
            "data": sorted((name, str(value)) for name, value in readable_data(obj).items()),
            "after": bytes(obj.after).hex(),
            "hash": bytes(obj.hash).hex(),
        }
