"""Say what points by hand count out of. Without facts, a new result can change that while the form is open."""

import math
import re
from typing import Any

from django import forms
from unfold.widgets import UnfoldAdminTextInputWidget

from contests.standings.points import Judged, Measure, Problem, format_points
from contests.standings.without_facts import Maximum, ProblemWithoutFacts

FIELD = "seen"
"""A `MergingForm` never puts a newer value into a field of this name."""
OUT_OF = "out_of"
NUMBER = re.compile(r"[0-9]{1,12}([.,][0-9]{1,2})?")


class OutOfField(forms.CharField):
    """Asks for the maximum. Its value is a `Maximum`, or None if it is empty."""

    def __init__(self, problem: ProblemWithoutFacts, if_empty: Maximum) -> None:
        self.of_points = Maximum(problem.points, Measure.POINTS)
        self.named = {format_points(one.points): one for one in sorted(problem.maxima)}
        lowest, highest = (format_points(one.points) for one in (min(problem.maxima, default=problem.shown), problem.shown))
        help_text = f"Empty: the problem's {format_points(if_empty.points)} points."
        if lowest != highest:
            help_text = f"The judge's maxima range from {lowest} to {highest}. {help_text}"
        super().__init__(
            label="Out of how many?",
            required=False,
            widget=UnfoldAdminTextInputWidget({"inputmode": "decimal"}),
            help_text=help_text,
        )

    def clean(self, value: Any) -> Maximum | None:
        text = super().clean(value)
        if not text:
            return None
        number = float(text.replace(",", ".")) if NUMBER.fullmatch(text) else math.nan
        known = {format_points(self.of_points.points): self.of_points, **self.named}
        if maximum := known.get(format_points(number)):
            return maximum
        if not number > 0:
            raise forms.ValidationError("Give a number above 0, with at most two decimals.")
        return Maximum(number, Measure.OWN)


def keep_maximum(form: forms.BaseForm, problem: Problem, *, reported: Judged | None = None, given: Judged | None = None) -> Maximum | None:
    """Let a form post the maximum that it shows, and return that. None if the problem has facts, or shows none.

    `reported` is the judge's result for the form's submission, and `given` what the jury has given so far.
    If only the jury can tell the maximum, the form gets the field `OUT_OF`, whose answer goes first.
    """
    if not isinstance(problem, ProblemWithoutFacts):
        return None
    own = problem.maximum_of(reported) if reported else None
    if own is None and problem.worth is None:
        return None
    of_points = Maximum(problem.points, Measure.POINTS)
    is_unclear = own is None and len({format_points(one.points) for one in problem.maxima}) > 1
    # Scaling would change what is typed out of any other maximum.
    present = of_points if is_unclear or problem.is_scaled else own or problem.shown
    maximum = _posted(form.data.get(FIELD, "")) or present
    form.fields[FIELD] = forms.CharField(required=False, widget=forms.HiddenInput, initial=f"{maximum.measure} {maximum.points!r}")
    earlier = (problem.maximum_of(given) if given else None) or maximum
    # The judge can name its maximum after points were given out of another.
    has_changed = own is None and format_points(earlier.points) != format_points(maximum.points)
    is_asked = has_changed or (is_unclear and maximum == of_points)
    if OUT_OF in form.data or (is_asked and not problem.is_scaled):
        form.fields[OUT_OF] = OutOfField(problem, maximum)
        form.initial[OUT_OF] = format_points(earlier.points)
    return maximum


def _posted(text: str) -> Maximum | None:
    """A program posts none, and gets the present one."""
    measure, _, number = text.partition(" ")
    try:
        maximum = Maximum(float(number), Measure(measure))
    except ValueError:
        return None
    return maximum if 0 <= maximum.points < math.inf and maximum.measure is not Measure.EARLIER else None


def out_of(form: forms.BaseForm, maximum: Maximum) -> str:
    return "Out of the number below." if OUT_OF in form.fields else f"Out of {format_points(maximum.points)}."
