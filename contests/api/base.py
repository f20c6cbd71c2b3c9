"""Tell the viewsets of contests what the account may see."""

import html
import math
from collections.abc import Sequence
from functools import cached_property

from django.conf import settings
from django.utils.html import strip_tags
from django.utils.safestring import SafeString
from rest_framework.permissions import BasePermission
from rest_framework.request import Request

from config.shared.database import database_now
from config.shared.limit import Limit, may
from contests.accounts.ownership import protected
from contests.models import Activity, Assignment, Participant
from contests.submissions.submit import assignment_of
from contests.visibility.lookups import JURY, limit_of, own_limit_of
from judging.api.base import PeopleViewSet, account
from judging.api.permissions import IsOperator
from judging.errors import MalformedRequest, NotAllowed, NotFound


class ContestViewSet(PeopleViewSet):
    """An operator's calls about the contest that the address names."""

    permission_classes: Sequence[type[BasePermission]] = [IsOperator]

    @cached_property
    def contest(self) -> Activity:
        """Raises NotFound, also for one outside the account's limit."""
        limit = only_of(self.request)
        reached = Activity.objects.filter(limit.on_contest()) if limit else Activity.objects.all()
        found = reached.select_related("options").filter(slug=self.kwargs["slug"]).first()
        if found is None:
            raise NotFound
        return found

    def check_rights(self) -> None:
        if "slug" in self.kwargs:
            _ = self.contest

    def require(self, permission: str) -> None:
        """Raise NotAllowed unless an operator with this permission asks."""
        if not is_operator(self.request, permission):
            raise NotAllowed

    def problem(self, letter: str) -> Assignment:
        """Raises NotFound."""
        return assignment_of(self.contest, letter, at=database_now())


class ForTeamViewSet(ContestViewSet):
    """An operator's calls in the name of the team that the address names."""

    # An operator with this permission can already log in as the team.
    required_permission = "contests.reset_team_password"

    @cached_property
    def team(self) -> Participant:
        """Raises NotFound, NotAllowed."""
        self.require(JURY)
        teams = self.contest.participants.select_related("user", "disqualification")
        team = teams.filter(id=self.kwargs["team"]).first()
        if team is None:
            raise NotFound
        # Any operator can add any login to a contest. That must not let her act in its name.
        operator = account(self.request)
        if not operator.is_superuser and protected([team.user], only=own_limit_of(operator)):
            raise NotAllowed("This team's account is not yours to manage.")
        return team

    def check_rights(self) -> None:
        _ = self.team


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


def plain_text(text: str) -> str:
    """Return a page's sentence without its markup. Other text stays: a user may have typed it."""
    return html.unescape(strip_tags(text)) if isinstance(text, SafeString) else text
