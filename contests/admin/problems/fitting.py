"""Ask the jury how a problem counts whose judge's numbers do not fit together."""

from collections.abc import Iterable, Iterator
from typing import Any

from django import forms
from django.urls import reverse
from unfold.widgets import UnfoldAdminDecimalFieldWidget, UnfoldAdminRadioSelectWidget

from config.shared.admin.confirmation import ConfirmSummaryMixin
from config.shared.admin.forms import ReasonForm
from config.shared.confirmation import digest_of
from contests.models import Activity, Assignment
from contests.models.problems import EarlierWorth
from contests.notices import WARNING, Button, Notice
from contests.problems.contest_settings import set_scaling
from contests.scoreboard.unfitting import leave_alone, unfitting_in
from contests.standings.points import format_points

SET, SCALE, LEAVE = "set", "scale", "leave"


def unfitting_notices(contest: Activity) -> Iterator[Notice]:
    """Yield the questions, each with the button that answers it."""
    for one in unfitting_in(contest):
        button = Button.dialog(
            f"Decide how {one.assignment.slug} counts",
            reverse("admin:contests_assignment_fit_points", args=[one.assignment.id]),
            "contests.change_assignment",
        )
        yield Notice(WARNING, one.heading, one.sentence, button, icon="balance")


class FitPointsForm(ConfirmSummaryMixin, ReasonForm):
    """One of the three answers, and the points for two of them."""

    answer = forms.ChoiceField(label="What should count?", widget=UnfoldAdminRadioSelectWidget)
    points = forms.FloatField(label="Points", min_value=0, required=False, widget=UnfoldAdminDecimalFieldWidget)
    field_order = ("answer", "points", "reason")

    def __init__(self, *args: Any, obj: Assignment, **kwargs: Any) -> None:
        self.found = next((one for one in unfitting_in(obj.round.activity) if one.assignment.id == obj.id), None)
        super().__init__(*args, obj=obj, **kwargs)
        self.initial["points"] = format_points(obj.points)
        answer: Any = self.fields["answer"]
        answer.choices = [
            (SET, "Set the points: they are the maximum if the judge never names one, and scores count as it gives them"),
            (SCALE, "Scale: each score with a maximum gives its share of the points"),
            (LEAVE, "Leave it for these numbers"),
        ]

    def is_routine(self) -> bool:
        return True

    def get_digest(self) -> str:
        return digest_of(sorted(map(str, self.found.numbers)) if self.found else [])

    def get_refusal(self) -> str:
        return "" if self.found else f"There is nothing to decide about the points of problem {self.obj.slug}."

    def get_summary(self) -> Iterable[object]:
        return [self.found.sentence] if self.found else []

    def clean(self) -> dict[str, Any]:
        cleaned_data = super().clean()
        if self.found is None:
            raise forms.ValidationError(self.get_refusal())
        answer, points = cleaned_data.get("answer"), cleaned_data.get("points")
        if answer in (SET, SCALE) and points is None and "points" not in self.errors:
            self.add_error("points", "Say how many points a full solution gives.")
        if answer == LEAVE and points is not None and format_points(points) != format_points(self.obj.points):
            self.add_error("points", "To use a different number of points, choose the option that sets or scales the points.")
        return cleaned_data

    def save(self) -> str:
        """Store the answer in the caller's transaction, and return it in words."""
        assert self.found is not None
        problem, answer, points = self.obj, self.cleaned_data["answer"], self.cleaned_data["points"]
        if answer == LEAVE:
            leave_alone(self.found)
            return f"The points of {problem.slug} stay as they are."
        Assignment.objects.filter(id=problem.id).update(points=points)
        # The trigger does this only if the number is another one.
        EarlierWorth.objects.filter(lane=problem.lane_id).update(is_for_accepted=False)
        set_scaling(problem, is_scaled=answer == SCALE)
        if answer == SCALE:
            return f"The scores of {problem.slug} are scaled to {format_points(points)}."
        return f"An accepted solution to problem {problem.slug} now scores {format_points(points)}."
