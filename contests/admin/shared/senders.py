"""A submission's team and contest, for lists across contests."""

from django.db.models import OuterRef, Subquery

from contests.models import Participant

ACTIVITY = "assignment__round__activity"


def author(path: str) -> Subquery:
    """The name of the participant whose id is under this path."""
    return Subquery(Participant.objects.filter(id=OuterRef(path)).order_by().values("name")[:1])
