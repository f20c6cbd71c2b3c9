"""Add a contest's view of each submission to the queue's lists across contests."""

from typing import Any

from django.db.models import Case, OuterRef, Subquery, Value, When
from django.db.models.functions import Coalesce

from contests.models import ContestSubmission

ACTIVITY = "assignment__round__activity"


def in_contest(column: Any, *, submission: str = "id") -> Subquery:
    """Return a column or an expression of the ContestSubmission whose id the outer query has under this path."""
    return Subquery(ContestSubmission.objects.filter(id=OuterRef(submission)).values_list(column))


def sender(submission: str) -> Subquery:
    """Return who sent the submission whose id is under this path, in words."""
    name = Case(When(team=None, then=Value("the jury")), default=Coalesce("team__name", Value("an erased team")))
    return in_contest(name, submission=submission)
