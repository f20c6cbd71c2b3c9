"""Fields for moments and lengths of time. A field that is sent back as it was shown keeps its exact value."""

import re
from datetime import UTC, datetime, timedelta
from typing import Any

from django import forms
from django.core.exceptions import ValidationError
from unfold.widgets import UnfoldAdminTextInputWidget

MINUTE = timedelta(minutes=1)
FIRST_YEAR, LAST_YEAR = 1970, 2999
MOST_BARE_HOURS = 24
"""Without a colon, a larger number may mean minutes."""
LENGTH = re.compile(r"(?P<hours>[0-9]{1,4})(:(?P<minutes>[0-5][0-9]))?")
WITH_UNIT = {
    "days": re.compile(r"([1-9][0-9]{0,2}) ?(d|days?)", re.IGNORECASE),
    "hours": re.compile(r"([1-9][0-9]{0,3}) ?(h|hours?)", re.IGNORECASE),
    "minutes": re.compile(r"([1-9][0-9]{0,4}) ?(min|minutes?)", re.IGNORECASE),
}


class ExactField(forms.Field):
    """A field whose text says less than its value: no fractions, and not which of two hours when clocks go back."""

    shown: forms.BoundField | None = None

    def get_bound_field(self, form: forms.BaseForm, field_name: str) -> forms.BoundField:
        """Remember the form's field, which knows the initial value. Each form has its own copy of this object."""
        self.shown = super().get_bound_field(form, field_name)
        return self.shown

    def unchanged(self, text: Any) -> Any:
        """Return the initial value if this is its text, with or without zero seconds, else None."""
        initial = self.shown.initial if self.shown is not None else None
        written = self.widget.format_value(self.prepare_value(initial))
        return initial if text and text in (written, f"{written}:00") else None


class LengthField(ExactField, forms.CharField):
    """A length of time as people say it: 5:00 is five hours, and 2 days are 48:00."""

    widget = UnfoldAdminTextInputWidget

    def prepare_value(self, value: Any) -> Any:
        """Return 5:00 for five hours."""
        if not isinstance(value, timedelta):
            return value
        if value.days > 2 and not value.seconds:
            return f"{value.days} days"
        minutes = value // MINUTE
        return f"{minutes // 60}:{minutes % 60:02}"

    def clean(self, value: Any) -> Any:
        """Return a timedelta; None for nothing."""
        if kept := self.unchanged(value):
            return kept
        said = super().clean(value)
        if not said:
            return None
        for unit, pattern in WITH_UNIT.items():
            if count := pattern.fullmatch(said):
                return timedelta(**{unit: int(count[1])})
        found = LENGTH.fullmatch(said.strip())
        if found and not found["minutes"] and int(found["hours"]) > MOST_BARE_HOURS:
            hours = int(found["hours"])
            raise forms.ValidationError(f"Write {hours // 60}:{hours % 60:02} for {hours} minutes, or {hours}:00 for {hours} hours.")
        length = timedelta(hours=int(found["hours"]), minutes=int(found["minutes"] or 0)) if found else None
        if not length:
            raise forms.ValidationError("Write hours and minutes, such as 5:00.")
        return length


class Moment(UnfoldAdminTextInputWidget):
    """A date and time in one field of the browser's own, in the zone of the person who looks."""

    input_type = "datetime-local"

    def format_value(self, value: Any) -> str | None:
        """Return it as that kind of field wants it, with seconds only if there are any."""
        if isinstance(value, datetime):
            return value.strftime("%Y-%m-%dT%H:%M:%S" if value.second else "%Y-%m-%dT%H:%M")
        return str(value) if value else None

    def get_context(self, name: str, value: Any, attrs: dict[str, Any] | None) -> dict[str, Any]:
        """Let a field that holds seconds keep them."""
        has_seconds = isinstance(value, datetime) and bool(value.second)
        return super().get_context(name, value, {**(attrs or {}), "step": "1" if has_seconds else "60"})


class MomentField(ExactField, forms.DateTimeField):
    """A date and time. Only years to which a length of time can be added: Python knows those from 1 to 9999."""

    widget = Moment

    def to_python(self, value: Any) -> Any:
        """Return it in UTC: in any other zone Python adds and subtracts by the wall clock, which jumps twice a year."""
        try:
            at = self.unchanged(value) or super().to_python(value)
        except ValidationError as error:
            if error.code != "ambiguous_timezone":
                raise
            raise ValidationError("Clocks change then, so this time comes twice or not at all. Enter an earlier or later one.") from error
        if at and not FIRST_YEAR <= at.year <= LAST_YEAR:
            raise ValidationError("Is this the right year?")
        return at.astimezone(UTC) if at else None
