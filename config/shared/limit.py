"""What an operator is limited to: the work of one organizer, or single contests. An operator without a limit sees everything."""

from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django.conf import settings
from django.db.models import Q

NO_ORGANIZATION = UUID(int=0)
"""No organization has this id. So code that asks only for the organization shows nothing to an operator of single contests."""


@dataclass(frozen=True, slots=True)
class Limit:
    """One of the two is given. What the whole site shares, such as runners and accounts, is outside every limit."""

    organization: UUID = NO_ORGANIZATION
    contests: frozenset[UUID] = frozenset()

    def covers(self, contest: Any) -> bool:
        return contest.id in self.contests or contest.organization_id == self.organization

    def on_contest(self, path: str = "pk") -> Q:
        """Return the condition that a row's contest is within the limit. `path` leads from the row to its contest."""
        if self.contests:
            return Q(**{f"{path}__in": tuple(sorted(self.contests))})
        prefix = "" if path == "pk" else f"{path}__"
        return Q(**{f"{prefix}organization": self.organization})


def may(user: Any, permission: str) -> bool:
    """Return True if this account may do what operators do under this permission, second factor included where one is due."""
    if not (user.is_authenticated and user.is_staff and user.has_perm(permission)):
        return False
    return not settings.OPERATOR_2FA or bool(getattr(user, "is_verified", bool)())


def contest_of_token(user: Any) -> UUID | None:
    """Return the one contest to which the API token of this account's request is limited."""
    return getattr(user, "contest_of_token", None)


def reaches(limit: Limit | None, contest: Any) -> bool:
    """Return True if an operator with this limit, or without any, may work in a contest."""
    return limit is None or limit.covers(contest)


def is_for_single_contests(limit: Limit | None) -> bool:
    """Return True for an operator who was let into single contests, and has no say about their surroundings."""
    return limit is not None and bool(limit.contests)
