"""Let a director change a problem: its letter, balloon, limits and package."""

from collections.abc import Iterable
from decimal import Decimal
from typing import Any
from uuid import UUID

from django import forms
from unfold.widgets import (
    UnfoldAdminDecimalFieldWidget,
    UnfoldAdminIntegerFieldWidget,
    UnfoldAdminTextInputWidget,
    UnfoldBooleanWidget,
)

from config.shared.admin.forms import ActionForm, ReasonForm
from config.shared.database import database_now
from contests.admin.problems.rows import rows_of
from contests.models import HEX, Assignment, Round
from contests.models.options import has_balloons
from contests.problems.contest_settings import time_limit
from contests.problems.letters import with_letter
from contests.problems.limits import limits_of
from contests.problems.own_types import is_own_type
from contests.problems.statements import statement_of
from contests.problems.trials import USUAL_SECONDS
from contests.scoreboard.board import COLORS, POINTS, assignments_of
from contests.scoreboard.facts import version_points
from contests.scoreboard.worth import problems_of
from contests.standings.points import format_points
from contests.standings.without_facts import ProblemWithoutFacts
from contests.visibility.access import has_started
from judging.models import ProblemVersion, present_version
from runners.agent.rules.harmless_settings import MAX_SECONDS


def already(letter: str, part: Round, *, but: UUID) -> str:
    """Return in words which problem of the contest has this letter, in this part or another one; empty if none. `but` is left out."""
    other = with_letter(part.activity, letter, but=but)
    return f"{other.problem.title} is problem {other.slug} already." if other else ""


def _has_own_points(version: ProblemVersion | None) -> bool:
    if version is None:
        return False
    if facts := version_points([version.id]).get(str(version.id)):
        return not facts.is_pass_fail
    # Its facts may be yet to come.
    return statement_of(version).has_own_points


def _points_help(problem: ProblemWithoutFacts) -> str:
    words = "For Accepted without a score, and for a score out of 1. Other scores count as the judge gives them, unless you scale."
    if problem.worth_from_upgrade in (None, problem.points):
        return words
    return f"{words} Until you change this, Accepted gives {format_points(problem.worth_from_upgrade or 0)}, as before the upgrade."


def _seconds_field(**options: Any) -> forms.DecimalField:
    return forms.DecimalField(
        label="Time limit in seconds",
        min_value=Decimal("0.1"),
        max_value=MAX_SECONDS,
        max_digits=6,
        decimal_places=3,
        widget=UnfoldAdminDecimalFieldWidget,
        **options,
    )


class FirstLimitForm(ActionForm):
    """The time limit of a problem that has none. It asks for no reason, since nothing could be judged until now."""

    seconds = _seconds_field()

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        [listed] = [row for row in rows_of(self.obj.round.activity) if row.task.id == self.obj.id]
        self.needs_limit = listed.needs_limit
        self.initial["seconds"] = f"{listed.chart.proposal.seconds or USUAL_SECONDS:g}"
        self.fields["seconds"].help_text = listed.chart.proposal.reason
        self.fields["seconds"].widget.attrs["autofocus"] = True

    def get_refusal(self) -> str:
        return "" if self.needs_limit else f"Problem {self.obj.slug} has a time limit. To change it, choose Change on its page."

    def clean(self) -> None:
        if not self.needs_limit:
            raise forms.ValidationError(self.get_refusal())


class AdjustProblemForm(ReasonForm):
    """One problem of a contest. Before the start no reason is asked."""

    letter = forms.SlugField(label="Letter", max_length=8, widget=UnfoldAdminTextInputWidget)
    color = forms.RegexField(HEX, label="Colour of the balloon", widget=forms.TextInput({"type": "color", "class": "az-color"}))
    seconds = _seconds_field(required=False, help_text="Empty: as the package says.")
    tries = forms.IntegerField(
        label="Tries of a $team, at most", required=False, min_value=1, widget=UnfoldAdminIntegerFieldWidget, help_text="Empty: no limit."
    )
    points = forms.FloatField(
        label="Points", min_value=0, widget=UnfoldAdminDecimalFieldWidget, help_text="For solving it, where points decide the places."
    )
    is_scaled = forms.BooleanField(
        label="Scale the judge's scores to these points",
        required=False,
        widget=UnfoldBooleanWidget,
        help_text="Otherwise the judge's own numbers count. A score without a maximum is never scaled.",
    )
    field_order = ("letter", "color", "seconds", "tries", "points", "is_scaled", "reason")
    shows_stored_values = True

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        row: Assignment = self.obj
        contest = row.round.activity
        if not has_balloons(contest):
            self.fields["color"].label = "Colour"
        place = [task.id for task in assignments_of(contest)].index(row.id)
        color = row.color or COLORS[place % len(COLORS)]
        limits = {"seconds": time_limit(row), "tries": row.submission_limit, "points": row.points}
        self.initial.update({"letter": row.slug, "color": color, **limits})
        version = present_version(row)
        if own := limits_of(version).seconds:
            self.fields["seconds"].help_text = f"Empty: {own} s, as the package says."
        self.has_own_points = contest.scoring in POINTS and _has_own_points(version)
        if self.has_own_points:
            self.fields["points"].widget = forms.HiddenInput()
        if not has_started(contest, at=database_now()):
            del self.fields["reason"]

        problem = problems_of([row])[row.lane_id]
        if isinstance(problem, ProblemWithoutFacts) and contest.scoring in POINTS:
            self.initial["is_scaled"] = problem.is_scaled
            self.fields["points"].help_text = _points_help(problem)
        else:
            del self.fields["is_scaled"]
        if is_own_type(row.lane.problem_type):
            self.fields["seconds"].help_text = "The judge gets it as limits.timeMs, and must apply it."
            if not self.initial["seconds"]:
                self.fields["seconds"].widget = forms.HiddenInput()

    def get_summary(self) -> Iterable[object]:
        """Return why the points cannot be set here, if they cannot."""
        return ["Its package says how many points it gives."] if self.has_own_points else []

    def clean_color(self) -> str:
        """A problem without a colour of its own gets none by being saved."""
        color: str = self.cleaned_data["color"]
        is_untouched = color.upper() == self.initial["color"].upper()
        return self.obj.color if is_untouched else color

    def clean_letter(self) -> str:
        """Refuse a letter that another problem of the contest has."""
        letter: str = self.cleaned_data["letter"]
        if taken := already(letter, self.obj.round, but=self.obj.id):
            raise forms.ValidationError(taken)
        return letter
