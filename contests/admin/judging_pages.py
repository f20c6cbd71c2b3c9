"""Judging's pages with the words of contests on them: activities, rounds and participants.

Judging does not know contests, so its pages are put on the site again here, grown by what it cannot say.
"""

from contextlib import suppress
from typing import Any
from uuid import UUID

from django.contrib import admin
from django.db.models import OuterRef, Q, QuerySet, Subquery
from django.http import HttpRequest
from django.utils.html import format_html
from django.utils.safestring import SafeString
from unfold.contrib.filters.admin import TextFilter
from unfold.decorators import display

from contests.admin.problems.verifications import VerificationPages
from contests.admin.queue.jobs import JobPages
from contests.admin.queue.lanes import LanePages
from contests.admin.rejudgings.admin import RejudgingPages
from contests.admin.shared.base import column
from contests.admin.shared.filters import SeenSelectFilter
from contests.admin.submissions.admin import SubmissionPages
from contests.models import Assignment, Participant
from contests.problems.statements import statement_of
from judging.models import Job, Lane, Rejudging, Submission, Verification

ACTIVITY = "assignment__round__activity"
MOST_NAMED = 300

for model in (Job, Submission, Lane, Rejudging, Verification):
    admin.site.unregister(model)


def author(path: str) -> Subquery:
    """The name of the participant whose id is under this path."""
    return Subquery(Participant.objects.filter(id=OuterRef(path)).order_by().values("name")[:1])


@admin.register(Job)
class ContestJobPages(JobPages):
    """Jobs by activity, with who sent them."""

    list_display = ["name", "now", "from_whom", "pools", "deliveries", "since"]
    list_filter = [*JobPages.list_filter, (f"lane__{ACTIVITY}", SeenSelectFilter)]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Job]:
        found = super().get_queryset(request).select_related(f"lane__{ACTIVITY}", "submission")
        return found.annotate(author_name=author("submission__author"))

    from_whom = column("From", lambda row: _from(row, row.lane, row.submission.author))


class ByParticipant(TextFilter):
    """Submissions of those whose name, or login name, has this in it."""

    title = "team"
    parameter_name = "participant"

    def queryset(self, request: HttpRequest, queryset: QuerySet[Any]) -> QuerySet[Any]:
        """By the ids of the participants, looked up first: for a few of them the database then asks an index.

        A word that many have, such as a school's name, is left to the query.
        """
        word = self.value()
        if not word:
            return queryset
        people = Participant.objects.filter(Q(name__icontains=word) | Q(user__username__icontains=word)).values_list("id", flat=True)
        found = list(people[: MOST_NAMED + 1])
        return queryset.filter(author__in=found if len(found) <= MOST_NAMED else people)


@admin.register(Submission)
class ContestSubmissionPages(SubmissionPages):
    """Submissions by activity, round and participant."""

    list_display = ["name", "from_whom", "attempt", "sent"]
    list_filter = [
        *SubmissionPages.list_filter,
        (f"lane__{ACTIVITY}", SeenSelectFilter),
        ("lane__assignment__round", SeenSelectFilter),
        ByParticipant,
    ]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Submission]:
        return super().get_queryset(request).select_related(f"lane__{ACTIVITY}").annotate(author_name=author("author"))

    from_whom = column("From", lambda row: _from(row, row.lane, row.author))


@admin.register(Lane)
class ContestLanePages(LanePages):
    """Lanes by activity."""

    organization_path = f"{ACTIVITY}__organization"

    list_filter = [*LanePages.list_filter, (ACTIVITY, SeenSelectFilter)]

    def get_queryset(self, request: HttpRequest) -> QuerySet[Lane]:
        return super().get_queryset(request).select_related(ACTIVITY)

    @display(description="Queue")
    def name(self, lane: Any) -> SafeString:
        """The assignment and its activity, over what every lane shows."""
        assignment = getattr(lane, "assignment", None)
        place = (
            format_html('<span class="az-faint">{}: {}</span><br>', assignment.round.activity.title, assignment.slug) if assignment else ""
        )
        return format_html("{}{}", place, super().name(lane))


@admin.register(Rejudging)
class ContestRejudgingPages(RejudgingPages):
    """Rejudgings with the names of those whose verdicts change."""

    def names(self, authors: list[UUID | None]) -> dict[UUID | None, str]:
        """Participants by their ids."""
        known = Participant.objects.filter(id__in=[author for author in authors if author])
        return dict(known.values_list("id", "name"))

    def places(self, lanes: list[UUID]) -> dict[UUID, str]:
        """The assignments whose lanes they are."""
        found = Assignment.objects.filter(lane__in=lanes).select_related("round__activity")
        return {each.lane_id: f"{each.round.activity.title}: {each.slug}" for each in found}


@admin.register(Verification)
class ContestVerificationPages(VerificationPages):
    """The jury's solutions with the time limit, which contests read from the package."""

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        """Add the limit that their times are compared with."""
        limit = None
        with suppress(OSError):  # the storage has lost the package
            limit = statement_of(row.version, row.lane.config).time_ms
        return super().shown(request, row) | {"limit_ms": limit}


def _from(row: Any, lane: Any, author: UUID | None) -> SafeString:
    assignment = getattr(lane, "assignment", None)
    place = f"{assignment.round.activity.slug} / {assignment.slug}" if assignment else ""
    who = row.author_name or ("an erased team" if author else "the jury")
    return format_html('{}<br><span class="az-faint">{}</span>', who, place)
