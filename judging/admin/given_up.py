"""The one button that judges all given-up jobs again."""

from collections.abc import Iterable
from typing import Any
from uuid import UUID

from django.http import HttpRequest, HttpResponse

from config.shared.admin.actions import Note, Said, act, actor
from config.shared.admin.base import Watched
from judging import rejudging
from judging.health import queries
from judging.rules.states import Priority
from judging.text import listed, many

REJUDGE = "judging.rejudge_submission"


def _submissions() -> list[UUID]:
    return list(queries.given_up().values_list("submission", flat=True)[: rejudging.MOST])


class JudgingAgain(Note):
    """Say how many they are, and at which problems."""

    def refusal(self) -> str:
        return "" if queries.given_up().exists() else "No job of the last 24 hours is still given up."

    def effects(self) -> Iterable[object]:
        problems = list(queries.given_up().values_list("lane__problem__slug", flat=True))
        yield f"{many(len(problems), 'submission')}, at {listed(problems)}."


class GivenUp(Watched):
    """The part of the jobs' pages that is about jobs without a verdict."""

    actions_list: Any = ["judge_given_up"]

    def get_actions_list(self, request: HttpRequest) -> list[Any]:
        """The button stands above the list, and only while there are such jobs."""
        return []

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        may_press = request.user.has_perm(REJUDGE) and self.limit(request) is None
        offer = {"has_given_up": may_press and queries.given_up().exists()}
        return super().changelist_view(request, offer | (extra_context or {}))

    @act(
        "Judge given-up jobs again",
        permission=REJUDGE,
        text="Each submission whose last job was given up within 24 hours gets a new one. Its verdict counts at once.",
        submit="Judge them again",
        form=JudgingAgain,
        icon="replay",
        then="changelist",
        shared=True,
    )
    def judge_given_up(self, request: HttpRequest, row: None, said: Said) -> str:
        submissions = _submissions()
        wanted = rejudging.Wanted(
            reason=said["reason"] or "Its job was given up.",
            chosen="all that were given up",
            # Their teams have waited the longest.
            priority=Priority.CONTEST,
        )
        rejudging.begin(submissions, by=actor(request), wanted=wanted)
        return f"Judging {many(len(submissions), 'submission')} again."
