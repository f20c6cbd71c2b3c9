"""Tell the viewsets of contests what the account may see."""

import math

from django.conf import settings
from rest_framework.request import Request

from config.shared.limit import Limit, may
from contests.visibility import limit_of
from judging.api.base import account
from judging.errors import MalformedRequest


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
