"""Put a form's labels and help texts into the words of its contest."""

from typing import Any

from django import forms

from config.shared.contests import contests


def word_fields(form: forms.BaseForm, contest: Any) -> None:
    """Reword the texts that the form's class declares. A text that was set later may quote a user, so it stays."""
    for name, declared in form.base_fields.items():  # type: ignore[attr-defined]
        field = form.fields.get(name)
        if field is None:
            continue
        if field.label and field.label == declared.label:
            field.label = contests().worded(str(field.label), contest)
        if field.help_text and field.help_text == declared.help_text:
            field.help_text = contests().worded(str(field.help_text), contest)
        # Validation has already made the bound field, which keeps its own copy of both.
        if field.label:
            form[name].label = field.label
        form[name].help_text = field.help_text
