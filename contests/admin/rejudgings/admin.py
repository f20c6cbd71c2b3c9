"""Rejudgings of many: how far each is, what it changes, and whether its results count."""

import hashlib
from functools import cached_property
from typing import Any
from uuid import UUID

from django.contrib import admin
from django.http import HttpRequest
from django.utils.html import format_html
from django.utils.safestring import SafeString
from unfold.contrib.filters.admin import ChoicesCheckboxFilter
from unfold.decorators import display
from unfold.enums import ActionVariant

from contests.admin.shared import html
from contests.admin.shared.actions import Reason, Said, act, actor
from contests.admin.shared.actors import actors
from contests.admin.shared.base import FoundById, column
from contests.admin.shared.confirmation import Seen
from contests.models import Assignment, Participant
from judging import rejudging
from judging.models import Rejudging, RejudgingState
from judging.rules.states import Priority
from judging.text import many

TONES = {
    RejudgingState.WORKING: "busy",
    RejudgingState.OPEN: "warn",
    RejudgingState.DONE: "good",
    RejudgingState.APPLIED: "good",
    RejudgingState.CANCELLING: "busy",
    RejudgingState.CANCELLED: "off",
}
MOST_SKIPPED = 200


class Applying(Seen, Reason):
    """Why, and what will be another verdict."""

    @cached_property
    def found(self) -> rejudging.Comparison:
        """Return what would change, asked once."""
        return rejudging.compare(self.row)

    def mark(self) -> str:
        """A sum over every number that is shown, and over whose verdict changes to what."""
        changes = [(each.submission.id, each.old, each.new) for each in self.found.changes]
        shown = (self.found.matrix, self.found.more, self.found.overtaken, self.found.standings, changes)
        return hashlib.sha256(repr(shown).encode()).hexdigest()

    def effects(self) -> Any:
        found = self.found
        rows = found.rows()
        yield from (f"{count}: {old} → {new}" for old, new, count, changes in rows if changes)
        yield f"Unchanged: {sum(count for _, _, count, changes in rows if not changes)}"
        if found.overtaken:
            yield f"{found.overtaken} {'was' if found.overtaken == 1 else 'were'} judged once more since, which counts instead."
        if found.standings:
            yield f"{many(len(found.standings), 'best score')} change."


@admin.register(Rejudging)
class RejudgingPages(FoundById):
    """Every decision to judge many again."""

    change_form_template = "operators/rejudgings/admin.html"
    list_display: Any = ["name", "now", "how", "made"]
    list_filter: Any = [("state", ChoicesCheckboxFilter)]
    list_filter_submit = True
    organization_path = "organization"
    when_empty = "Filter the submissions or tick some, then rejudge them: it is listed here with its progress."
    actions_detail = ["apply", "undo", "cancel"]

    @display(description="Rejudging")
    def name(self, row: Rejudging) -> SafeString:
        """Why, and what was chosen."""
        return format_html('<strong>{}</strong><br><span class="az-faint az-cut">{}</span>', row.reason, row.chosen)

    now = column("Now", lambda row: html.badge(row.get_state_display(), TONES[RejudgingState(row.state)]))

    @display(description="How")
    def how(self, row: Rejudging) -> SafeString:
        """Return what makes it different from an ordinary one."""
        urgent = html.badge("urgent", "warn") if row.urgent else ""
        aside = html.badge("on hold", "info") if row.aside else ""
        in_class = html.badge(row.get_priority_display(), "off") if row.priority not in (None, Priority.REJUDGE) and not row.urgent else ""
        return format_html("{} {} {} {}", urgent, in_class, aside, f"{row.repeats} runs each" if row.repeats > 1 else "")

    made = column("Begun", lambda row: html.moment(row.created_at))

    def shown(self, request: HttpRequest, row: Any) -> dict[str, Any]:
        """One rejudging: progress, matrix, whose score changes, what was skipped and why."""
        found = rejudging.compare(row)
        names = actors([row.by, row.settled_by])
        progress = rejudging.progress(row)
        people = self.names([*(each.author for each in found.standings), *(each.submission.author for each in found.changes)])
        places = self.places([each.lane for each in found.standings])
        return {
            "title": f"Rejudging: {row.reason}"[:120],
            "rejudging": row,
            "tone": TONES[RejudgingState(row.state)],
            "live": bool(progress.waiting or progress.queued or progress.running) or row.state == RejudgingState.CANCELLING,
            "by": names[row.by].name,
            "settled_by": names[row.settled_by].name,
            "progress": progress,
            "found": found,
            "matrix": found.rows(),
            "changes": [(each, people.get(each.submission.author, "")) for each in found.changes],
            "standings": [
                (each, people.get(each.author, str(each.author)), places.get(each.lane, "its queue")) for each in found.standings
            ],
            "skipped": row.items.filter(state="skipped").select_related("submission").order_by("id")[:MOST_SKIPPED],
        }

    def names(self, authors: list[UUID | None]) -> dict[UUID | None, str]:
        """Return the names of authors."""
        return dict(Participant.objects.filter(id__in=[author for author in authors if author]).values_list("id", "name"))

    def places(self, lanes: list[UUID]) -> dict[UUID, str]:
        """Return what lanes are called where scores are told."""
        found = Assignment.objects.filter(lane__in=lanes).select_related("round__activity")
        return {each.lane_id: f"{each.round.activity.title}: {each.slug}" for each in found}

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
        "Undo",
        permission="judging.apply_rejudging",
        text="The verdicts from before count again, all at once, and teams see them. You can apply the new ones again.",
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
