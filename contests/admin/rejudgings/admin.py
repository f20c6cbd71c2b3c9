"""Rejudgings of many: how far each is, what it changes, and whether its results count."""

from dataclasses import replace
from functools import cached_property
from typing import Any

from django.contrib import admin
from django.db.models import Q
from django.http import HttpRequest
from django.urls import reverse
from unfold.contrib.filters.admin import ChoicesCheckboxFilter
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.forms import ReasonForm
from config.shared.admin.options import ReadOnlyAdmin
from config.shared.admin.search import SearchByIdMixin
from config.shared.confirmation import digest_of
from config.shared.limit import Limit
from config.shared.signing import actor
from contests.admin.rejudgings import views
from contests.admin.shared.with_jury_page import JuryPageMixin
from contests.submissions.outdated_rejudgings import warning_of
from contests.submissions.rejudging_effects import changed_scores
from contests.submissions.rejudgings import discard
from contests.visibility.operator_sight import rejudgings_within
from judging import rejudging
from judging.markup.pieces import verdict_name
from judging.models import Rejudging, RejudgingState
from judging.text import many


class ApplyRejudgingForm(ConfirmSummaryMixin, ReasonForm):
    """Why, and what will be another verdict."""

    @cached_property
    def found(self) -> rejudging.Comparison:
        """Return what would change, asked once."""
        found = rejudging.compare(self.obj)
        return replace(found, standings=changed_scores(self.obj, found))

    @cached_property
    def warning(self) -> str:
        return warning_of(self.obj)

    def is_routine(self) -> bool:
        return True

    def clean_reason(self) -> str:
        reason: str = self.cleaned_data["reason"] or self.obj.reason
        return reason

    def get_digest(self) -> str:
        """Cover every number that is shown, and whose verdict changes to what."""
        changes = [(each.submission.id, each.old, each.new) for each in self.found.changes]
        shown = (self.found.matrix, self.found.more, self.found.overtaken, self.found.standings, changes, self.warning)
        return digest_of(shown)

    def get_summary(self) -> Any:
        found = self.found
        rows = found.rows()
        if self.warning:
            yield self.warning
        yield from (f"{count}: {verdict_name(old)} → {verdict_name(new)}" for old, new, count, changes in rows if changes)
        yield f"Unchanged verdicts: {sum(count for _, _, count, changes in rows if not changes)}"
        if found.overtaken:
            yield f"{found.overtaken} {'was' if found.overtaken == 1 else 'were'} judged again later. The later result counts instead."
        if found.standings:
            yield f"{many(len(found.standings), 'score')} {'changes' if len(found.standings) == 1 else 'change'}."


@admin.register(Rejudging)
class RejudgingAdmin(JuryPageMixin, SearchByIdMixin, ReadOnlyAdmin):
    """Every decision to judge many again."""

    change_form_template = "operators/rejudgings/detail.html"
    list_display: Any = ["name", "now", "how", "made"]
    list_filter: Any = [("state", ChoicesCheckboxFilter)]
    when_empty = "Filter the submissions or tick some, then rejudge them: it is listed here with its progress."
    actions_detail = ["apply", "undo", "cancel"]

    name = column("Rejudging", lambda row: html.named(row.reason, below=row.chosen))
    now = column("Now", lambda row: html.badge(*views.STATES[RejudgingState(row.state)]))
    how = column("How", "rejudgings/how_cell")
    made = column("Begun", lambda row: html.moment(row.created_at))

    def get_limit_filter(self, limit: Limit) -> Q | None:
        """Leave out a rejudging that also has submissions outside the limit's contests."""
        return rejudgings_within(limit)

    def get_object_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        return {"title": f"Rejudging: {obj.reason}"[:120], **views.facts_of(request, obj, rejudging.compare(obj))}

    def get_jury_url(self, obj: Rejudging) -> str:
        slugs = obj.items.order_by().values_list("submission__lane__assignment__round__activity__slug", flat=True).distinct()[:2]
        return reverse("jury_rejudging", args=[slugs[0], obj.id]) if len(slugs) == 1 and slugs[0] else ""

    @dialog_action(
        description="Apply",
        permissions=["judging.apply_rejudging"],
        help_text="The new results count from now on, all at once. A submission without a new verdict keeps the old one. You can undo this "
        "afterwards.",
        form_submit_text="Apply the results",
        form_class=ApplyRejudgingForm,
        variant=ActionVariant.PRIMARY,
        is_available=lambda row: row.state == RejudgingState.OPEN,
    )
    def apply(self, request: HttpRequest, obj: Rejudging, form: ApplyRejudgingForm) -> str:
        applied = rejudging.apply(obj.id, by=actor(request))
        return f"The results of {many(applied, 'submission')} count now."

    @dialog_action(
        description="Undo",
        permissions=["judging.apply_rejudging"],
        help_text="The verdicts from before count again, all at once, and $teams see them. You can apply the new ones again. "
        "Any verdict that changes supersedes results that are published.",
        form_submit_text="Let the old verdicts count",
        variant=ActionVariant.WARNING,
        is_available=lambda row: row.state == RejudgingState.APPLIED,
    )
    def undo(self, request: HttpRequest, obj: Rejudging, form: ReasonForm) -> str:
        rejudging.undo(obj.id, by=actor(request))
        return "The verdicts from before count again."

    @dialog_action(
        description="Discard",
        permissions=["judging.rejudge_submission"],
        help_text="This rejudging stops. Its results that are on hold will never count. The old verdicts stand, also in the grades.",
        form_submit_text="Discard the rejudging",
        variant=ActionVariant.DANGER,
        is_available=lambda row: row.state in {RejudgingState.WORKING, RejudgingState.OPEN},
    )
    def cancel(self, request: HttpRequest, obj: Rejudging, form: ReasonForm) -> str:
        discard(obj, by=actor(request))
        return "The rejudging was discarded. No more of it is judged."
