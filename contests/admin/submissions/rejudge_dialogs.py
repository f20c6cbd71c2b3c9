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

from config.shared.admin.forms import ReasonForm
from config.shared.signing import actor
from contests.admin.shared.page import limit_in, sight_of
from contests.models import ContestSubmission
from contests.models.options import is_class
from contests.problems.earlier_code import unequal_code_warnings
from judging import queue, rejudging
from judging.models import Lane, Rejudging, Submission
from judging.models.submissions import PRIORITIES
from judging.rejudging import Wanted
from judging.rejudging.start import MOST_REPEATS
from judging.rules.states import Priority
from judging.text import many

ORDINARY, URGENT = "ordinary", "urgent"
REJUDGE = "judging.rejudge_submission"
EACH_AGAIN = "Each is judged again, in the background. Waiting submissions get the current tests. Running attempts finish first."


class RejudgeForm(ReasonForm):
    """Why it is judged again, and how soon."""

    mode = forms.ChoiceField(
        label="How soon",
        choices=[
            (ORDINARY, "Ordinary: by its priority, by default after everything that waits for its first verdict"),
            (URGENT, "Urgent: before everything else"),
        ],
        initial=ORDINARY,
        widget=UnfoldAdminRadioSelectWidget,
    )

    priority = forms.TypedChoiceField(
        label="Priority",
        choices=[(value, name) for value, name in PRIORITIES if value != Priority.URGENT],
        coerce=lambda value: Priority(int(value)),
        initial=int(Priority.REJUDGE),
        required=False,
        widget=UnfoldAdminSelectWidget,
        help_text="The highest is at the top of the list. An urgent rejudge goes before all.",
    )
    field_order: Sequence[str] = ("mode", "priority", "reason")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not sight_of(self.request).sees_the_site:
            # A higher priority would put her pupils before every running contest.
            del self.fields["mode"], self.fields["priority"]
        elif is_class(self.own_contest):
            # Priorities mean nothing to a teacher.
            self.fields["priority"].widget = forms.HiddenInput()

    def get_summary(self) -> Iterable[object]:
        return rejudging_warnings([getattr(self.obj, "submission_id", self.obj.id)])

    def clean(self) -> dict[str, Any]:
        """The mode as the verb takes it."""
        cleaned_data: dict[str, Any] = super().clean() or {}
        return cleaned_data | {"urgent": cleaned_data.get("mode") == URGENT, "priority": cleaned_data.get("priority") or Priority.REJUDGE}

    def save(self, submission: UUID) -> None:
        options = {name: self.cleaned_data[name] for name in ("reason", "urgent", "priority")}
        queue.rejudge(submission, by=actor(self.request), **options)


class RejudgeManyForm(RejudgeForm):
    """The same for many at once. `obj` is what was chosen: submissions, their ids, or jobs. What waits already is skipped."""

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
        help_text="Judge each submission this many times in a row, to see whether its verdict varies. The last verdict counts.",
    )
    field_order = ("mode", "priority", "aside", "repeats", "reason")

    def chosen(self) -> list[UUID]:
        """The ids of the submissions that were chosen, of jobs theirs."""
        found = (getattr(each, "submission_id", getattr(each, "id", each)) for each in self.obj)
        return list(dict.fromkeys(found))

    def get_summary(self) -> Iterable[object]:
        seen = rejudging.preview(self.chosen())
        yield f"{many(seen.submissions, 'submission')} chosen."
        if seen.running:
            yield f"{seen.running} being judged now: the new attempt starts when the current one ends."
        for count, why in (
            (seen.waiting, "an attempt waits already"),
            (seen.elsewhere, "another rejudging has it"),
            (seen.withdrawn, "withdrawn"),
        ):
            if count:
                yield f"{count} skipped: {why}."
        yield from rejudging_warnings(self.chosen())

    def begin(self, chosen: str) -> Rejudging:
        """Store the decision, with a note of what was `chosen`. Raises NothingChosen, TooManyChosen."""
        options = {name: self.cleaned_data[name] for name in ("reason", "urgent", "priority", "aside", "repeats")}
        wanted = Wanted(chosen=chosen, organization=organization_for(self.request), **options)
        return Rejudging.objects.get(id=rejudging.begin(self.chosen(), by=actor(self.request), wanted=wanted))


def organization_for(request: HttpRequest) -> UUID | None:
    """Return the organization to which this operator's rejudgings belong, if the operator has one."""
    limit = limit_in(request)
    return limit.organization if limit and not limit.contests else None


def rejudging_warnings(submissions: Sequence[UUID]) -> Iterator[str]:
    """Yield why judging these again may not mend their verdicts."""
    lanes = Submission.objects.filter(id__in=submissions).values("lane")
    yield from unequal_code_warnings(Lane.objects.filter(id__in=lanes))
    yield from manual_verdicts_among(submissions)


def manual_verdicts_among(submissions: Sequence[UUID]) -> Iterator[str]:
    """Yield a warning if the jury has overruled any of these submissions."""
    if count := ContestSubmission.objects.filter(id__in=submissions, by_hand=True).count():
        yield f"This does not change {many(count, 'verdict')} that the jury set by hand."
