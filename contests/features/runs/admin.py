"""Runs on the operators' pages about jobs and queues."""

from typing import Any

from django.db.models import QuerySet
from django.http import HttpRequest
from unfold.contrib.filters.admin import DropdownFilter

from config.shared.admin.extensions import AdminExtension, register_extension
from contests.features.runs.upkeep import cancel_waiting
from judging.admin.lanes import AFTER_PAUSING
from judging.models import Job
from judging.text import identifier
from runners.agent.running import RUN_TYPE


class RunsFilter(DropdownFilter):
    """List teams' runs instead of all other jobs. A contest's overview links to its own, by its id."""

    title = "runs"
    all_option = ["", "hidden"]
    parameter_name = "runs"
    shows_private_work = True

    def lookups(self, request: HttpRequest, model_admin: Any) -> list[tuple[str, str]]:
        asked = request.GET.get(self.parameter_name, "")
        of_contest = [(asked, "only those of one contest")] if identifier(asked) else []
        return [("all", "only runs"), *of_contest]

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        if not self.value():
            return queryset
        runs = queryset.filter(lane__problem_type=RUN_TYPE)
        contest = identifier(str(self.value()))
        return runs.filter(lane__runs_of__assignment__round__activity=contest) if contest else runs


@register_extension(Job)
class RunsExtension(AdminExtension):
    list_filter = [RunsFilter]


# The problem's runs wait in a queue of their own.
AFTER_PAUSING.add(cancel_waiting)
