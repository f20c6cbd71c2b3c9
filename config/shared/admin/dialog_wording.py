"""Put a form's labels and help texts into the words of its contest."""

from typing import Any

from django import forms

from config.shared.contests import contests


def word_fields(form: forms.BaseForm, contest: Any) -> None:
    """Fill in the placeholders. Call it before any text that quotes a user is set."""
    for field in form.fields.values():
        if field.label:
            field.label = contests().worded(str(field.label), contest)
        if field.help_text:
            field.help_text = contests().worded(str(field.help_text), contest)
