"""The forms that grade one cell of Progress, and that take its grade back."""

from collections.abc import Iterator
from dataclasses import dataclass
from functools import cached_property
from typing import Any

from django import forms
from django.urls import reverse
from django.utils.html import format_html
from unfold.widgets import UnfoldAdminTextareaWidget, UnfoldAdminTextInputWidget, UnfoldBooleanSwitchWidget

from config.shared.admin import html
from config.shared.admin.forms import ActionForm
from config.shared.database import database_now
from contests.admin.submissions.shown_maximum import NUMBER, OUT_OF, keep_maximum, out_of
from contests.models import Activity, Assignment, ManualGrade, Participant
from contests.models.options import is_class
from contests.schedule.prepare import ONLY_PART
from contests.scoreboard.board import assignments_of
from contests.standings.points import DIGITS, Judged, Problem, format_points
from contests.standings.without_facts import Maximum
from contests.visibility.access import is_frozen
from judging.text import many

MOST_CHARACTERS = 1000
LEAVES_FROZEN_SCOREBOARD = (
    "The frozen scoreboard shows this grade. If you change it or take it back, "
    "that cell shows the submissions from before the freeze instead."
)


@dataclass(frozen=True, slots=True)
class GradedCell:
    """One team's work on one problem."""

    contest: Activity
    team: Participant
    assignment: Assignment
    problem: Problem
    has_points: bool

    def address(self, route: str) -> str:
        return reverse(route, args=[self.contest.slug, self.team.id, self.assignment.lane_id])

    def others_without_grade(self) -> list[Assignment]:
        """Return the other problems of its part for which the team has no grade by hand."""
        others = assignments_of(self.contest).filter(round=self.assignment.round_id).exclude(id=self.assignment.id)
        return list(others.exclude(grades__team=self.team))


class CellForm(ActionForm):
    """A dialog whose `obj` is a GradedCell."""

    row: GradedCell

    @cached_property
    def own_contest(self) -> Activity:
        return self.obj.contest

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        # Read with each form: that of a change must see what another teacher has just saved.
        self.grade = ManualGrade.objects.filter(team=self.obj.team, assignment=self.obj.assignment).first()
        self.object_name = f"{self.obj.team.name}, {self.obj.assignment.problem.title}"

    def get_summary(self) -> Iterator[object]:
        """Warn if this would move a frozen scoreboard: only a grade's latest points are kept."""
        contest = self.obj.contest
        if self.grade is None or contest.freeze_at is None:
            return
        if self.grade.at < contest.freeze_at and is_frozen(contest, at=database_now()):
            yield LEAVES_FROZEN_SCOREBOARD


class GradeForm(CellForm):
    """Points or an excuse, and a note."""

    points = forms.CharField(required=False, max_length=20, widget=UnfoldAdminTextInputWidget({"inputmode": "decimal"}))
    excused = forms.BooleanField(
        required=False, widget=UnfoldBooleanSwitchWidget, help_text="The problem is left out of this $team's points and possible points."
    )
    whole_part = forms.BooleanField(
        label="Excuse the whole week",
        required=False,
        widget=UnfoldBooleanSwitchWidget,
        help_text="This covers the problems that the week has now. Other grades that were given by hand are kept.",
    )
    note = forms.CharField(
        label="Note (optional)",
        required=False,
        max_length=MOST_CHARACTERS,
        widget=UnfoldAdminTextareaWidget({"rows": 2}),
        help_text="The $team reads this. Other $teams do not.",
    )
    shows_stored_values = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        has_weeks = is_class(self.obj.contest) and self.obj.assignment.round.title != ONLY_PART
        if not (has_weeks and self.obj.others_without_grade()):
            del self.fields["whole_part"]
        problem, grade = self.obj.problem, self.grade
        given = Judged.of_grade(grade.points, grade.max_score, grade.measure) if grade and grade.points is not None else None
        self.maximum = keep_maximum(self, problem, given=given)
        self.order_fields(["points", OUT_OF])
        if self.maximum:
            self.fields["points"].help_text = f"{out_of(self, self.maximum)} Nothing is deducted from them for late work."
        elif problem.worth is not None:
            self.fields["points"].help_text = f"0 to {format_points(problem.worth)}. Nothing is deducted from them for late work."
        if grade is None:
            return
        self.initial.update(excused=grade.points is None, note=grade.note)
        if given:
            self.initial["points"] = format_points(problem.points_of(given) or 0)

    def get_refusal(self) -> str:
        if self.obj.has_points:
            return ""
        return "A grade by hand counts only where points alone decide the places. You can change that under Settings."

    def get_summary(self) -> Iterator[object]:
        """Yield the ways to the latest program, and to taking the grade back."""
        yield from super().get_summary()
        cell = self.obj
        sent = cell.contest.submissions.existing().filter(team=cell.team, lane=cell.assignment.lane_id)
        programs = list(sent.order_by("created_at", "id").only("contest", "created_at", "verdict"))
        if programs:
            address = reverse("jury_submission", args=[cell.contest.slug, programs[-1].id])
            link = format_html('<a class="az-link" href="{}">Open the latest program</a>', address)
            yield format_html("{} so far. {}", many(len(programs), "submission"), link)
            if self.grade and programs[-1].created_at > self.grade.at:
                yield f"The latest submission arrived after the grade was given: {programs[-1].verdict or 'no verdict yet'}."
        else:
            yield "Nothing was sent yet."
        if self.grade:
            taking_back = html.ask("Take the grade back", cell.address("jury_grade_back"), "link")
            yield format_html("Graded by hand at {}. {}", html.minute(self.grade.at), taking_back)

    def clean_points(self) -> float | None:
        text, worth = self.cleaned_data["points"], self.obj.problem.worth
        if not text:
            return None
        if not NUMBER.fullmatch(text):
            raise forms.ValidationError("Give a number such as 80 or 7.5, with at most two decimals.")
        points = float(text.replace(",", "."))
        if self.maximum is None and worth is not None and points > round(worth, DIGITS):
            raise forms.ValidationError(f"This problem gives at most {format_points(worth)} points.")
        return points

    def clean(self) -> dict[str, Any]:
        cleaned_data = super().clean() or {}
        if self.get_refusal():
            raise forms.ValidationError(self.get_refusal())
        if "points" not in cleaned_data:
            return cleaned_data
        cleaned_data["excused"] |= cleaned_data.get("whole_part", False)
        if cleaned_data["excused"] and cleaned_data["points"] is not None:
            self.add_error("points", "Empty this field, or switch off Excused.")
        elif not cleaned_data["excused"] and cleaned_data["points"] is None:
            self.add_error("points", "Give points, or switch on Excused.")
        return cleaned_data | {"grade": self._to_store(cleaned_data.get("points"), cleaned_data.get(OUT_OF))}

    def _to_store(self, points: float | None, answer: Maximum | None) -> dict[str, Any]:
        """Return points and highest score. Untouched points stay as stored, also if the problem's worth has changed since."""
        typed = None if points is None else format_points(points)
        if OUT_OF in self.data:
            # An emptied field is an answer too.
            answer = answer or self.maximum
        has_same_maximum = answer is None or format_points(answer.points) == self.initial.get(OUT_OF)
        if self.grade and typed == self.initial.get("points") and has_same_maximum:
            return {"points": self.grade.points, "max_score": self.grade.max_score, "measure": self.grade.measure}
        max_score, measure = answer or self.maximum or (self.obj.problem.worth, "")
        return {"points": points, "max_score": max_score, "measure": measure}


class TakeBackForm(CellForm):
    """It asks for nothing."""

    def get_refusal(self) -> str:
        return "" if self.grade else "This cell has no grade by hand."
