"""Authenticate runners by their token: the runner's row is read again on every call and must be approved."""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from django.http import HttpRequest
from rest_framework.authentication import BaseAuthentication
from rest_framework.request import Request

from config.shared.database import prepared_cursor
from judging.errors import Unauthenticated
from runners import keys
from runners.authentication import Bearer, seen
from runners.errors import RunnerNotApproved
from runners.models import Runner, RunnerState

STANDING = """
SELECT level, reason, runner, problem_types, external, tags, state, generation, languages, features, remaining, unseen
FROM judge_authenticate(%s)
"""
_RUNNER = ("id", "problem_types", "external", "tags", "state", "generation", "languages", "features")
"""The columns that are read of the runner, in the order of the model's fields, as from_db needs them."""


@dataclass(frozen=True, slots=True)
class Standing:
    """The level of maintenance with its reason, and the runner of the call's token; None without a valid token."""

    level: str
    reason: str
    who: Bearer | None


def standing(request: Request | HttpRequest) -> Standing:
    """Return what must be known before a runner's call is looked at, in one question, asked once a request."""
    kept: Standing | None = getattr(request, "standing", None)
    if kept is None:
        with prepared_cursor() as cursor:
            cursor.execute(STANDING, [keys.digest(bearer_text(request.META))])
            level, reason, *runner, remaining, unseen = cursor.fetchone()
        found = runner[0] is not None
        # Django reads the other columns when a view needs them, which is rare.
        who = Bearer(Runner.from_db("default", _RUNNER, runner), remaining.total_seconds(), unseen) if found else None
        kept = request.standing = Standing(level, reason, who)  # type: ignore[union-attr]
    return kept


def bearer_text(meta: Mapping[str, Any]) -> str:
    """The token, empty when the header names none: no token has the digest of nothing."""
    scheme, _, text = meta.get("HTTP_AUTHORIZATION", "").strip().partition(" ")
    return text.strip() if scheme.lower() == "bearer" else ""


class RunnerBearer(BaseAuthentication):
    """`Authorization: Bearer …`, the scheme in any case. Refuses every call without a live token of an approved runner."""

    def authenticate(self, request: Request) -> tuple[Runner, Bearer]:
        """The runner and its token's facts. Raises Unauthenticated, RunnerNotApproved."""
        who = standing(request).who
        if who is None:
            raise Unauthenticated
        if who.runner.state != RunnerState.APPROVED:
            raise RunnerNotApproved
        seen(who, address=request.META.get("REMOTE_ADDR"))
        return who.runner, who

    def authenticate_header(self, request: Request) -> str:
        """Return what a 401 asks for."""
        return "Bearer"
