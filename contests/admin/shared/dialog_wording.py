"""Put a form's labels and help texts into the words of its contest."""

from django import forms

from contests.models import Activity
from contests.site.wording import worded


def word_fields(form: forms.BaseForm, contest: Activity | None) -> None:
    """Reword the texts that the form's class declares. A text that was set later may quote a user, so it stays."""
    for name, declared in form.base_fields.items():  # type: ignore[attr-defined]
        field = form.fields.get(name)
        if field is None:
            continue
        if field.label and field.label == declared.label:
            field.label = worded(str(field.label), contest)
        if field.help_text and field.help_text == declared.help_text:
            field.help_text = worded(str(field.help_text), contest)
        # Validation has already made the bound field, which keeps its own copy of both.
        if field.label:
            form[name].label = field.label
        form[name].help_text = field.help_text
