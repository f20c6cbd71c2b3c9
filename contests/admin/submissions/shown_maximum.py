"""Keep the maximum that a form for points by hand showed. Without facts, any new result can change it while the form is open."""

import math

from django import forms

from contests.standings.points import Measure, Problem, format_points
from contests.standings.without_facts import Maximum, ProblemWithoutFacts

FIELD = "seen"
"""A `MergingForm` never puts a newer value into a field of this name."""


def keep_maximum(form: forms.BaseForm, problem: Problem) -> Maximum | None:
    """Let a form post the maximum that it shows, and return that. None if the problem has facts, or shows none."""
    if not isinstance(problem, ProblemWithoutFacts) or problem.worth is None:
        return None
    # Scaling would shrink what is typed out of another team's bonus, or of its score without a maximum.
    present = Maximum(problem.points, Measure.POINTS) if problem.is_scaled else problem.shown
    maximum = _posted(form.data.get(FIELD, "")) or present
    form.fields[FIELD] = forms.CharField(required=False, widget=forms.HiddenInput, initial=f"{maximum.measure} {maximum.points!r}")
    return maximum


def _posted(text: str) -> Maximum | None:
    """A program posts none, and gets the present one."""
    measure, _, number = text.partition(" ")
    try:
        maximum = Maximum(float(number), Measure(measure))
    except ValueError:
        return None
    return maximum if 0 <= maximum.points < math.inf and maximum.measure is not Measure.EARLIER else None


def out_of(maximum: Maximum) -> str:
    return f"Out of {format_points(maximum.points)}."
