"""The one button that judges all given-up jobs again."""

from collections.abc import Iterable
from typing import Any
from uuid import UUID

from django.http import HttpRequest, HttpResponse

from config.shared.admin.decorators import dialog_action
from config.shared.admin.forms import NoteForm
from config.shared.admin.options import BaseAdmin
from config.shared.signing import actor
from judging import rejudging
from judging.health import queries
from judging.rules.states import Priority
from judging.text import listed, many

REJUDGE = "judging.rejudge_submission"


def _submissions() -> list[UUID]:
    return list(queries.given_up().values_list("submission", flat=True)[: rejudging.MOST])


class JudgeGivenUpForm(NoteForm):
    """Say how many they are, and at which problems."""

    def get_refusal(self) -> str:
        return "" if queries.given_up().exists() else "No job of the last 24 hours is still given up."

    def get_summary(self) -> Iterable[object]:
        problems = list(queries.given_up().values_list("lane__problem__slug", flat=True))
        yield f"{many(len(problems), 'submission')}, at {listed(problems)}."


class GivenUpActionMixin(BaseAdmin):
    """The part of the jobs' pages that is about jobs without a verdict."""

    actions_list: Any = ["judge_given_up"]

    def get_actions_list(self, request: HttpRequest) -> list[Any]:
        """The button stands above the list, and only while there are such jobs."""
        return []

    def changelist_view(self, request: HttpRequest, extra_context: dict[str, Any] | None = None) -> HttpResponse:
        may_press = request.user.has_perm(REJUDGE) and self.limit(request) is None
        offer = {"has_given_up": may_press and queries.given_up().exists()}
        return super().changelist_view(request, offer | (extra_context or {}))

    @dialog_action(
        description="Judge given-up jobs again",
        permissions=[REJUDGE],
        help_text="Each submission whose last job was given up within 24 hours gets a new one. Its verdict counts at once.",
        form_submit_text="Judge them again",
        form_class=JudgeGivenUpForm,
        site_wide=True,
    )
    def judge_given_up(self, request: HttpRequest, obj: None, form: JudgeGivenUpForm) -> str:
        submissions = _submissions()
        wanted = rejudging.Wanted(
            reason=form.cleaned_data["reason"] or "Its job was given up.",
            chosen="all that were given up",
            # Their teams have waited the longest.
            priority=Priority.CONTEST,
        )
        rejudging.begin(submissions, by=actor(request), wanted=wanted)
        return f"Judging {many(len(submissions), 'submission')} again."
