"""Rejudgings of many: how far each is, what it changes, and whether its results count."""

import hashlib
from dataclasses import replace
from functools import cached_property
from typing import Any

from django.contrib import admin
from django.db.models import Exists, OuterRef, Q
from django.http import HttpRequest
from django.urls import reverse
from django.utils.html import format_html
from django.utils.safestring import SafeString
from unfold.contrib.filters.admin import ChoicesCheckboxFilter
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.actions import Dialog, Reason, Said, act, actor
from config.shared.admin.base import FoundById, column
from config.shared.admin.confirmation import Seen
from config.shared.limit import Limit
from contests.admin.rejudgings import views
from contests.admin.rejudgings.effects import changed_scores
from contests.admin.rejudgings.outdated import count_outdated, warning_of
from contests.admin.shared.with_jury_page import WithJuryPage
from judging import rejudging
from judging.models import Rejudging, RejudgingItem, RejudgingState
from judging.text import many


class Applying(Seen, Reason):
    """Why, and what will be another verdict."""

    @cached_property
    def found(self) -> rejudging.Comparison:
        """Return what would change, asked once."""
        found = rejudging.compare(self.row)
        return replace(found, standings=changed_scores(self.row, found))

    @cached_property
    def warning(self) -> str:
        return warning_of(self.row)

    def mark(self) -> str:
        """A sum over every number that is shown, and over whose verdict changes to what."""
        changes = [(each.submission.id, each.old, each.new) for each in self.found.changes]
        shown = (self.found.matrix, self.found.more, self.found.overtaken, self.found.standings, changes, self.warning)
        return hashlib.sha256(repr(shown).encode()).hexdigest()

    def effects(self) -> Any:
        found = self.found
        rows = found.rows()
        if self.warning:
            yield self.warning
        yield from (f"{count}: {old} → {new}" for old, new, count, changes in rows if changes)
        yield f"Unchanged verdicts: {sum(count for _, _, count, changes in rows if not changes)}"
        if found.overtaken:
            yield f"{found.overtaken} {'was' if found.overtaken == 1 else 'were'} judged once more since, which counts instead."
        if found.standings:
            yield f"{many(len(found.standings), 'score')} {'changes' if len(found.standings) == 1 else 'change'}."


@admin.register(Rejudging)
class RejudgingPages(WithJuryPage, FoundById):
    """Every decision to judge many again."""

    change_form_template = "operators/rejudgings/detail.html"
    list_display: Any = ["name", "now", "how", "made"]
    list_filter: Any = [("state", ChoicesCheckboxFilter)]
    list_filter_submit = True
    organization_path = "organization"
    when_empty = "Filter the submissions or tick some, then rejudge them: it is listed here with its progress."
    actions_detail = ["begin_again", "apply", "undo", "cancel"]

    name = column("Rejudging", lambda row: html.named(row.reason, below=row.chosen))
    now = column("Now", lambda row: html.badge(*views.STATES[RejudgingState(row.state)]))
    how = column("How", "rejudgings/how_cell")
    made = column("Begun", lambda row: html.moment(row.created_at))

    def within(self, limit: Limit) -> Q | None:
        """Leave out a rejudging that also has submissions outside the limit's contests."""
        if not limit.contests:
            return super().within(limit)
        items = RejudgingItem.objects.filter(rejudging=OuterRef("pk"))
        inside = limit.on_contest("submission__lane__assignment__round__activity")
        return Q(Exists(items.filter(inside)), ~Exists(items.exclude(inside)))

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        return {"title": f"Rejudging: {row.reason}"[:120], **views.facts_of(request, row, rejudging.compare(row))}

    def jury_page(self, row: Rejudging) -> str:
        slugs = row.items.order_by().values_list("submission__lane__assignment__round__activity__slug", flat=True).distinct()[:2]
        return reverse("jury_rejudging", args=[slugs[0], row.id]) if len(slugs) == 1 and slugs[0] else ""

    @act(
        "Apply",
        permission="judging.apply_rejudging",
        text="The new results count from now on, all at once. A submission without a new verdict keeps the old one. You can undo this "
        "afterwards.",
        submit="Apply the results",
        form=Applying,
        icon="done_all",
        variant=ActionVariant.PRIMARY,
        fits=lambda row: row.state == RejudgingState.OPEN,
    )
    def apply(self, request: HttpRequest, row: Rejudging, said: Said) -> str:
        applied = rejudging.apply(row.id, by=actor(request))
        return f"The results of {many(applied, 'submission')} count now."

    @act(
        "Begin again",
        permission="judging.rejudge_submission",
        text="Its results are discarded. A new rejudging judges the same submissions with the present tests, and is on hold too.",
        submit="Begin again",
        form=Dialog,
        icon="replay",
        fits=lambda row: count_outdated(row) > 0,
    )
    def begin_again(self, request: HttpRequest, row: Rejudging, said: Said) -> SafeString:
        submissions = list(dict.fromkeys(row.items.order_by("id").values_list("submission", flat=True)))
        wanted = rejudging.Wanted(row.reason, row.chosen, aside=True, repeats=row.repeats, organization=row.organization)
        rejudging.cancel(row.id, by=actor(request))
        new = Rejudging.objects.get(id=rejudging.begin(submissions, by=actor(request), wanted=wanted))
        return format_html("This rejudging was discarded. {}", html.link(new, "Open the new one"))

    @act(
        "Undo",
        permission="judging.apply_rejudging",
        text="The verdicts from before count again, all at once, and $teams see them. You can apply the new ones again.",
        submit="Let the old verdicts count",
        form=Reason,
        icon="undo",
        variant=ActionVariant.WARNING,
        fits=lambda row: row.state == RejudgingState.APPLIED,
    )
    def undo(self, request: HttpRequest, row: Rejudging, said: Said) -> str:
        rejudging.undo(row.id, by=actor(request))
        return "The verdicts from before count again."

    @act(
        "Discard",
        permission="judging.rejudge_submission",
        text="Nothing more of it is judged. Results that are on hold never count.",
        submit="Discard the rejudging",
        form=Reason,
        icon="block",
        variant=ActionVariant.DANGER,
        fits=lambda row: row.state in {RejudgingState.WORKING, RejudgingState.OPEN},
    )
    def cancel(self, request: HttpRequest, row: Rejudging, said: Said) -> str:
        rejudging.cancel(row.id, by=actor(request))
        return "The rejudging was discarded. No more of it is judged."
