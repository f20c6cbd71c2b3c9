"""Decide which runners and operators may make a call."""

from typing import Any

from rest_framework.permissions import BasePermission
from rest_framework.request import Request

from config.shared.contests import contests
from config.shared.limit import may
from runners.errors import RunnerNotApproved
from runners.models import Runner, RunnerState

READ_REPORT = ("judging.view_attachment", "judging.view_submissionfile")
"""A judge's output can quote the team's program and secret tests."""


class IsApprovedRunner(BasePermission):
    def has_permission(self, request: Request, view: Any) -> bool:
        runner: object = request.user
        if not isinstance(runner, Runner):
            return False
        if runner.state != RunnerState.APPROVED:
            raise RunnerNotApproved
        return True


class IsOperator(BasePermission):
    """An operator who has the view's `required_permission`. The view must keep to the account's limit."""

    def has_permission(self, request: Request, view: Any) -> bool:
        if str(request.method).lower() not in view.action_map:
            # Nothing will run: every account is told 405.
            return request.user.is_authenticated
        return self.allows(request.user, view.required_permission)

    def allows(self, user: Any, permission: str) -> bool:
        return may(user, permission)


class IsOperatorOfSite(IsOperator):
    """The same, for what all organizers share. It is closed to an account with a limit."""

    def allows(self, user: Any, permission: str) -> bool:
        return may(user, permission) and contests().limit_of(user) is None
