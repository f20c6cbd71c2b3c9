"""Let an open form save only the fields that its user changed, and report a clash with another operator."""

from contextlib import suppress
from typing import Any

from django import forms
from django.core import signing
from django.core.exceptions import ValidationError
from django.http import HttpRequest
from django.utils.text import Truncator

from config.shared.errors import Refusal

Posted = list[str]
"""The values that a browser sends for one field."""

FORM_TOKEN = "form_token"
"""Every form of ours posts this. It decides what a missing field means, and never what is asked."""
CHANGED_MEANWHILE = "Somebody else has changed this to “{}” since you opened the form. Save again to replace that with yours."
GONE_MEANWHILE = "Nothing was saved: “{}” can no longer be changed. Save again to keep the rest."
UNREADABLE = "Nothing was saved: this form is too old. Check each field, and save again."
MOST_SHOWN = 200
NOT_STORED = frozenset({"opened", "seen", "reason"})
"""Fields that say what was shown and confirmed, and why."""
_NOT_SHOWN_BACK = (forms.FileInput, forms.PasswordInput, forms.MultiWidget)


def refusal_of(request: HttpRequest) -> Refusal | None:
    """Return why this request's form must be shown again, and must save nothing."""
    return getattr(request, "refusal", None)


class MergingForm(forms.BaseForm):
    """Its `token` holds the stored values that it showed. A field that comes back with that value gets the one that is stored now."""

    request: HttpRequest
    data: Any
    shows_stored_values = False
    """True if the initial values are the stored ones, and not suggestions."""

    @property
    def token(self) -> str:
        shown = {name: [str(self[name].label), _as_posted(self[name])] for name in self._stored_fields()}
        return _signer().sign_object(shown, compress=True)

    def _stored_fields(self) -> list[str]:
        if not self.shows_stored_values:
            return []
        shown = {name for name, field in self.fields.items() if not field.disabled and not isinstance(field.widget, _NOT_SHOWN_BACK)}
        return [name for name in self.fields if name in shown and name not in NOT_STORED]

    def full_clean(self) -> None:
        """Merge before anything is validated, so that all other code sees the form as if it had just been opened."""
        clashes = self._merge() if self.is_bound and FORM_TOKEN in self.data else []
        super().full_clean()
        for name, text in clashes:
            self.add_error(name, text)
        if self.is_bound and (refusal := refusal_of(self.request)):
            self.add_error(None, refusal.detail)

    def _merge(self) -> list[tuple[str | None, str]]:
        """Put the stored values into the fields that the user left alone. Return the errors, each with its field."""
        try:
            opened = _signer().unsign_object(self.data[FORM_TOKEN])
        except signing.BadSignature:
            return [(None, UNREADABLE)]
        self.data = self.data.copy()
        clashes: list[tuple[str | None, str]] = []
        for name in self._stored_fields():
            field = self[name]
            stored, typed = _as_posted(field), self.data.getlist(field.html_name)
            # A field that has appeared since was not seen, unless a newer page has sent it.
            _, shown = opened.get(name, ("", stored if typed else typed))
            if _is_same(field.field, typed, shown):
                self._put(field.html_name, stored)
            elif not _is_same(field.field, stored, shown) and not _is_same(field.field, stored, typed):
                clashes.append((None if field.is_hidden else name, CHANGED_MEANWHILE.format(_in_words(field.field, stored))))
        for name, (label, shown) in opened.items():
            if name not in self.fields and _texts(self.data.getlist(self.add_prefix(name))) != _texts(shown):
                clashes.append((None, GONE_MEANWHILE.format(label)))
        return clashes

    def _put(self, name: str, values: Posted) -> None:
        if values:
            self.data.setlist(name, values)
        else:
            self.data.pop(name, None)


class MergingModelForm(MergingForm, forms.ModelForm):
    """The base of each admin's own `form`."""


class InlineForm(forms.ModelForm):
    """The same for a row in a list of Django's, whose fields post what they showed by themselves."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        for field in self.fields.values():
            field.show_hidden_initial = True

    def clean(self) -> dict[str, Any] | None:
        for name in self.changed_data if self.initial else ():
            field = self[name]
            shown, stored = self.data.get(field.html_initial_name), _as_posted(field)
            is_clash = shown is not None and not any(_is_same(field.field, stored, [one]) for one in (shown, field.data or ""))
            if is_clash:
                self.add_error(name, CHANGED_MEANWHILE.format(_in_words(field.field, stored)))
                self.data: Any = self.data.copy()
                self.data[field.html_initial_name] = "".join(stored)
        return super().clean()


def _signer() -> signing.Signer:
    return signing.Signer(salt=FORM_TOKEN)


def _as_posted(field: forms.BoundField) -> Posted:
    """Return what a browser would send for a field that shows its initial value."""
    value = field.field.prepare_value(field.initial)
    # The admin wraps the widgets of related rows.
    widget: Any = getattr(field.field.widget, "widget", field.field.widget)
    if isinstance(widget, forms.CheckboxInput):
        return ["on"] if widget.check_test(value) else []
    written: Any = widget.format_value(value)
    if isinstance(written, list):
        return [str(one) for one in written]
    return ["" if written is None else str(written)]


def _texts(values: Posted) -> list[str]:
    """Browsers send other line ends, and a list's choices in the page's order."""
    return sorted(filter(None, (value.replace("\r\n", "\n").strip() for value in values)))


def _is_same(field: forms.Field, one: Posted, other: Posted) -> bool:
    first, second = _texts(one), _texts(other)
    if getattr(field.widget, "input_type", "") == "color":
        return [text.lower() for text in first] == [text.lower() for text in second]
    if isinstance(field, forms.BooleanField):
        return field.to_python("".join(first)) == field.to_python("".join(second))
    if first != second and len(first) == len(second) == 1 and not hasattr(field, "choices"):
        # Such as 100 and 100.0.
        with suppress(ValidationError, ArithmeticError):
            return bool(field.to_python(first[0]) == field.to_python(second[0]))
    return first == second


def _in_words(field: forms.Field, values: Posted) -> str:
    if isinstance(field, forms.BooleanField):
        return "on" if field.to_python("".join(values)) else "off"
    labels = {}
    if isinstance(field, forms.ModelChoiceField):
        labels = {str(row.pk): str(row) for row in field.queryset.filter(pk__in=_texts(values))} if field.queryset is not None else {}
    elif isinstance(field, forms.ChoiceField):
        labels = {str(value): str(label) for value, label in field.choices}  # type: ignore[union-attr,misc]
    words = ", ".join(labels.get(value, value) for value in _texts(values))
    return Truncator(words).chars(MOST_SHOWN) or "nothing"
