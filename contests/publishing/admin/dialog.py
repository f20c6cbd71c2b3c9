"""The dialog that publishes final results, and the line that says what was published."""

from collections.abc import Iterator
from dataclasses import asdict, replace
from functools import cached_property
from typing import Any

from django import forms
from django.utils.html import format_html
from django.utils.safestring import SafeString
from unfold.widgets import UnfoldAdminIntegerFieldWidget, UnfoldBooleanSwitchWidget

from config.shared.admin import html
from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.admin.forms import ReasonForm
from config.shared.database import database_now
from contests import publishing
from contests.admin.problems.fitting import unfitting_notices
from contests.admin.shared.export_notes import unsettled_notes
from contests.admin.shared.page import sight_of
from contests.models import Activity
from contests.models.options import is_class
from contests.notices import Notice
from contests.problems.earlier_code import unequal_code_warnings
from contests.publishing import Override, Readiness
from contests.publishing.admin.cut_offs import cut_offs
from contests.publishing.medals import proposed_medals
from contests.registry import BEFORE_PUBLISHING
from contests.site.wording import worded
from contests.situations.settled import settlement_of
from judging.models import Lane
from judging.text import many

LATER = {"required": "Tick this, or publish later."}
PROVISIONAL = "The results will be provisional: $teams read that they are not final."


def medals_field(label: str, help_text: str = "") -> forms.IntegerField:
    """Return a field for a number of medals. Empty means none."""
    return forms.IntegerField(
        label=label, help_text=help_text, required=False, min_value=0, max_value=9999, widget=UnfoldAdminIntegerFieldWidget
    )


class PublishResultsForm(ConfirmSummaryMixin, ReasonForm):
    """Why they are final, beside what they rest on; what is not finished must be overridden by name."""

    despite_open = forms.BooleanField(
        label="Publish although the $contest still takes submissions",
        help_text=f"{PROVISIONAL} Publish again when it is over: uploads can arrive for half a minute after the end.",
        widget=UnfoldBooleanSwitchWidget,
        error_messages=LATER,
    )
    despite_unjudged = forms.BooleanField(
        label="Publish although not every result is settled",
        help_text=f"{PROVISIONAL} To avoid that, settle what is listed above. "
        "Rejudge a submission that was given up, or choose Do not count.",
        widget=UnfoldBooleanSwitchWidget,
        error_messages=LATER,
    )
    despite_unanswered = forms.BooleanField(
        label="Publish although a $clarification has no answer",
        help_text=PROVISIONAL,
        widget=UnfoldBooleanSwitchWidget,
        error_messages=LATER,
    )
    gold = medals_field("Gold medals")
    silver = medals_field("Silver medals")
    bronze = medals_field("Bronze medals")
    extra_bronze = medals_field("Extra bronze medals", "Tied $teams get the same medal. With no medals at all, there are no honors either.")
    field_order = ("despite_open", "despite_unjudged", "despite_unanswered", "gold", "silver", "bronze", "extra_bronze", "reason")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for each in set(Override) - set(self.ready.unfinished):
            del self.fields[f"despite_{each}"]
        self.medals = proposed_medals(self.obj)
        self.initial.update(asdict(self.medals))
        if is_class(self.obj):
            for name in asdict(self.medals):
                self.fields[name].widget = forms.HiddenInput()

    @cached_property
    def ready(self) -> Readiness:
        """Return what they rest on, asked once."""
        return publishing.readiness(self.obj)

    @cached_property
    def unfitting(self) -> list[Notice]:
        return list(unfitting_notices(self.obj))

    def is_routine(self) -> bool:
        """Results that are not final, or that correct earlier ones, need a reason."""
        return not self.ready.unfinished and not self.obj.publications.exists()

    def clean(self) -> dict[str, Any]:
        """Return what was said, with the medals and overrides as `publish` takes them."""
        cleaned_data = super().clean()
        medals = replace(self.medals, **{name: cleaned_data.get(name) or 0 for name in asdict(self.medals) if name in self.data})
        return cleaned_data | {"medals": medals, "despite": [each for each in Override if cleaned_data.get(f"despite_{each}")]}

    def get_digest(self) -> str:
        """The sum of what would be published."""
        return self.ready.sum

    def get_summary(self) -> Iterator[object]:
        """How much was judged, what is still open or on hold, when the ledger was audited last, and where the medals end."""
        ready = self.ready
        yield f"{many(ready.judged, 'submission')} with a result, {ready.unjudged} without."
        yield f"{many(ready.open, 'job')} not over yet." if ready.open else "Every job is over."
        on_hold = list(publishing.held_rejudgings(self.obj))
        sight_of(self.request).redact_rejudgings(on_hold)
        for one in on_hold:
            yield html.part("publishing/operators/on_hold.html", contest=self.obj, rejudging=one)
        if ready.unsettled:
            settlement = settlement_of(self.obj, now=database_now())
            for note in unsettled_notes(self.obj, settlement, settlement.board.balloons):
                yield f"Not settled: {note.title}"
        yield from unequal_code_warnings(Lane.objects.filter(assignment__round__activity=self.obj))
        for question in self.unfitting:
            yield f"{question.title} {question.detail}"
            if question.button and self.request.user.has_perm(question.button.permission):
                yield html.ask(question.button.label, str(question.button.address), "link")
        for lines_of in BEFORE_PUBLISHING:
            yield from lines_of(self.request, self.obj)
        yield from _audited(ready)
        yield worded(
            "Everybody who reads the results can download the $contest's audit log. It shows the reason below, and those for "
            "interruptions and cancelled jobs. If subtasks count, it can quote compilers' messages.",
            self.obj,
        )
        if not is_class(self.obj):
            yield from cut_offs(self.obj, self.medals)


def _audited(ready: Readiness) -> Iterator[object]:
    if last := ready.last_audit:
        yield format_html("The last audit was {}: {}.", html.moment(last.at), last.get_result_display())
    if ready.proof is None:
        yield "The audit log was not checked since the last verdict. It is checked before anything is published."


def latest(activity: Activity) -> SafeString:
    """Return the publication that counts, else the newest, with whether it still is what counts."""
    row = publishing.newest(activity) or activity.publications.first()
    if row is None:
        return html.NOTHING
    return format_html("{} {} {}", html.link(row, f"number {row.number}"), html.moment(row.at), standing(publishing.superseded(row)))


def standing(words: str) -> SafeString:
    """A mark for a publication: the newest, or superseded and by what."""
    return html.badge(words or "counts", "warn" if words else "good")
