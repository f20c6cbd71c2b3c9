"""Who sent a submission, and to which contest, for lists across contests."""

from typing import Any
from uuid import UUID

from django.db.models import OuterRef, Subquery
from django.utils.html import format_html
from django.utils.safestring import SafeString

from contests.models import Participant

ACTIVITY = "assignment__round__activity"


def author(path: str) -> Subquery:
    """The name of the participant whose id is under this path."""
    return Subquery(Participant.objects.filter(id=OuterRef(path)).order_by().values("name")[:1])


def sender(row: Any, lane: Any, author: UUID | None) -> SafeString:
    assignment = getattr(lane, "assignment", None)
    place = f"{assignment.round.activity.slug} / {assignment.slug}" if assignment else ""
    who = row.author_name or ("an erased team" if author else "the jury")
    return format_html('{}<br><span class="az-faint">{}</span>', who, place)
