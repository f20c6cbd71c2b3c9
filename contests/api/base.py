"""Tell the viewsets of contests what the account may see."""

import math
from functools import cached_property

from django.conf import settings
from rest_framework.request import Request

from config.shared.limit import Limit, may
from contests.models import Activity
from contests.visibility import limit_of
from judging.api.base import PeopleViewSet, account
from judging.api.permissions import IsOperator
from judging.errors import MalformedRequest, NotFound


class ContestViewSet(PeopleViewSet):
    """An operator's calls about the contest that the address names."""

    permission_classes = [IsOperator]

    @cached_property
    def contest(self) -> Activity:
        """Raises NotFound, also for one outside the account's limit."""
        limit = only_of(self.request)
        reached = Activity.objects.filter(limit.on_contest()) if limit else Activity.objects.all()
        found = reached.select_related("options").filter(slug=self.kwargs["slug"]).first()
        if found is None:
            raise NotFound
        return found


def is_operator(request: Request, permission: str) -> bool:
    """Return True if who asks may do what operators do under this permission."""
    return may(account(request), permission)


def only_of(request: Request) -> Limit | None:
    """Return what this account is limited to as an operator; None when it may see all."""
    return limit_of(account(request))


def asked_wait(request: Request) -> float | None:
    """`waitSeconds` of the query, clamped as a runner's is; None when absent. Raises MalformedRequest for no number."""
    text = request.query_params.get("waitSeconds")
    if text is None:
        return None
    try:
        seconds = float(text)
    except ValueError:
        seconds = math.nan
    if math.isnan(seconds):
        raise MalformedRequest(errors={"waitSeconds": ["a number of seconds"]})
    most: float = settings.LIMITS.wait_max.total_seconds()
    return min(seconds, most)
