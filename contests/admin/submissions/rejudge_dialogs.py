"""The dialogs of a rejudge, for one submission or many."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Any
from uuid import UUID

from django import forms
from django.http import HttpRequest
from unfold.widgets import (
    UnfoldAdminIntegerFieldWidget,
    UnfoldAdminRadioSelectWidget,
    UnfoldAdminSelectWidget,
    UnfoldBooleanSwitchWidget,
)

from config.shared.admin.actions import Reason, actor
from contests.admin.shared.page import limit_in, sight_of
from contests.models import ContestSubmission
from contests.models.options import is_class
from judging import rejudging
from judging.models import Rejudging
from judging.models.submissions import PRIORITIES
from judging.rejudging import Wanted
from judging.rejudging.start import MOST_REPEATS
from judging.rules.states import Priority
from judging.text import many

ORDINARY, URGENT = "ordinary", "urgent"
REJUDGE = "judging.rejudge_submission"
EACH_AGAIN = (
    "Each is judged again, in the background. What still waits for its first verdict is left out; what is being judged is finished first."
)


class Rejudge(Reason):
    """Why it is judged again, and how soon."""

    mode = forms.ChoiceField(
        label="How soon",
        choices=[
            (ORDINARY, "Ordinary: in its class, by default after everything that waits for its first verdict"),
            (URGENT, "Urgent: before everything else"),
        ],
        initial=ORDINARY,
        widget=UnfoldAdminRadioSelectWidget,
    )

    priority = forms.TypedChoiceField(
        label="Class of an ordinary one, the first goes first",
        choices=[(value, name) for value, name in PRIORITIES if value != Priority.URGENT],
        coerce=lambda value: Priority(int(value)),
        initial=int(Priority.REJUDGE),
        required=False,
        widget=UnfoldAdminSelectWidget,
        help_text="Whatever is in an earlier class goes before it. An urgent one goes before all classes.",
    )
    field_order: Sequence[str] = ("mode", "priority", "reason")

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        if not sight_of(self.request).sees_the_site:
            # An earlier class of the queue would put her pupils before every running contest.
            del self.fields["mode"], self.fields["priority"]
        elif is_class(self.own_contest):
            # The classes of the queue mean nothing to a teacher.
            self.fields["priority"].widget = forms.HiddenInput()

    def effects(self) -> Iterable[object]:
        return manual_verdicts_among([getattr(self.row, "submission_id", self.row.id)])

    def clean(self) -> dict[str, Any]:
        """The mode as the verb takes it."""
        said: dict[str, Any] = super().clean() or {}
        return said | {"urgent": said.get("mode") == URGENT, "priority": said.get("priority") or Priority.REJUDGE}


class RejudgeMany(Rejudge):
    """As Rejudge, of many at once: `row` is what was chosen: submissions, their ids, or jobs. What waits already is skipped."""

    aside = forms.BooleanField(
        label="Keep the results on hold until they are applied",
        required=False,
        initial=True,
        widget=UnfoldBooleanSwitchWidget,
        help_text="Until then nobody's verdict changes, and cancelling leaves no trace.",
    )
    repeats = forms.IntegerField(
        label="How often each",
        min_value=1,
        max_value=MOST_REPEATS,
        initial=1,
        widget=UnfoldAdminIntegerFieldWidget,
        help_text="One after the other, to see whether the verdict is steady. The last one counts.",
    )
    field_order = ("mode", "priority", "aside", "repeats", "reason")

    def chosen(self) -> list[UUID]:
        """The ids of the submissions that were chosen, of jobs theirs."""
        found = (getattr(each, "submission_id", getattr(each, "id", each)) for each in self.row)
        return list(dict.fromkeys(found))

    def effects(self) -> Iterable[object]:
        seen = rejudging.preview(self.chosen())
        yield f"{many(seen.submissions, 'submission')} chosen."
        if seen.running:
            yield f"{seen.running} being judged now: the new attempt follows the one that is held."
        for count, why in (
            (seen.waiting, "an attempt waits already"),
            (seen.elsewhere, "another rejudging has it"),
            (seen.withdrawn, "withdrawn"),
        ):
            if count:
                yield f"{count} skipped: {why}."
        yield from manual_verdicts_among(self.chosen())


def begin(request: HttpRequest, submissions: Sequence[UUID], said: Any, *, chosen: str) -> Rejudging:
    """Store the decision that the form asked for. Raises NothingChosen, TooManyChosen."""
    wanted = wanted_by(said, chosen=chosen, organization=organization_for(request))
    return Rejudging.objects.get(id=rejudging.begin(submissions, by=actor(request), wanted=wanted))


def organization_for(request: HttpRequest) -> UUID | None:
    """Return the organization to which this operator's rejudgings belong, if the operator has one."""
    limit = limit_in(request)
    return limit.organization if limit and not limit.contests else None


def wanted_by(said: Any, *, chosen: str, organization: UUID | None) -> Wanted:
    return Wanted(
        reason=said["reason"],
        chosen=chosen,
        urgent=said["urgent"],
        priority=said["priority"],
        aside=said["aside"],
        repeats=said["repeats"],
        organization=organization,
    )


def manual_verdicts_among(submissions: Sequence[UUID]) -> Iterator[str]:
    """Yield a warning if the jury has overruled any of these submissions."""
    if count := ContestSubmission.objects.filter(id__in=submissions, by_hand=True).count():
        yield f"This does not change {many(count, 'verdict')} that the jury set by hand."
