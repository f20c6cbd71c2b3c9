"""Widgets for the form that stands on every page of a team. Django's own render a template for each field and for each option."""

from functools import lru_cache
from typing import Any

from django import forms
from django.forms.utils import flatatt
from django.utils.html import format_html
from django.utils.safestring import SafeString

Pairs = tuple[tuple[str, Any], ...]


class HiddenInput(forms.HiddenInput):
    """A hidden field, written without a template."""

    def render(self, name: str, value: Any, attrs: dict[str, Any] | None = None, renderer: Any = None) -> SafeString:
        text = self.format_value(value)
        shown = "" if text is None else flatatt({"value": text})
        return format_html('<input type="hidden" name="{}"{}{}>', name, shown, flatatt(self.build_attrs(self.attrs, attrs)))


class Select(forms.Select):
    """A list of plain texts, rendered once for the same choices, value and attributes."""

    def render(self, name: str, value: Any, attrs: dict[str, Any] | None = None, renderer: Any = None) -> SafeString:
        choices = tuple((str(key), str(label)) for key, label in self.choices)
        # Any other value selects nothing, and must not be kept: it is as long as its sender likes.
        chosen = next((key for key, _label in choices if key == (value or "")), None)
        return _select(name, chosen, choices, tuple(self.build_attrs(self.attrs, attrs).items()))


@lru_cache(maxsize=1000)
def _select(name: str, chosen: str | None, choices: Pairs, attrs: Pairs) -> SafeString:
    return forms.Select(choices=choices).render(name, chosen, dict(attrs))
