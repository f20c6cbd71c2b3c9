"""JSON documents on the operators' pages: shown indented and bounded, and edited as text."""

import json
from dataclasses import dataclass, replace
from typing import Any

from django import forms
from django.conf import settings
from unfold.widgets import UnfoldAdminTextareaWidget

from judging.errors import Refusal
from judging.files.source_text import Legible, legible
from judging.json_documents import compact

MOST_SHOWN = 64 * 1024


class JsonField(forms.CharField):
    """A JSON object as text. It is kept compact, and an empty one as nothing."""

    def __init__(self, *, label: str, help_text: str, rows: int = 3, **kwargs: Any) -> None:
        widget = UnfoldAdminTextareaWidget({"rows": rows, "class": "az-json", "spellcheck": "false"})
        super().__init__(label=label, help_text=help_text, required=False, widget=widget, **kwargs)

    def clean(self, value: Any) -> str:
        """Validators get only what is a JSON object."""
        text = self.to_python(value)
        try:
            stored = compact(text or None, most_bytes=settings.LIMITS.opaque_bytes)
        except Refusal as refusal:
            raise forms.ValidationError(refusal.detail) from refusal
        self.run_validators(stored)
        return stored


@dataclass(frozen=True, slots=True)
class Document:
    """A document as text; `cut` when there is more than a page should hold."""

    text: Legible
    size: int
    cut: bool


def document(stored: str) -> Document | None:
    """A stored document, indented where it is JSON that Python reads; None when there is none."""
    if not stored:
        return None
    try:
        text = json.dumps(json.loads(stored), indent=2, ensure_ascii=False)
    except ValueError, RecursionError:
        text = stored
    return replace(as_written(text), size=len(stored))


def as_written(text: str) -> Document:
    """Return the beginning of a text that need not be JSON."""
    raw = text.encode("utf-8", "replace")
    shown = legible(raw[:MOST_SHOWN], whole=len(raw) <= MOST_SHOWN)
    return Document(shown, len(text), len(raw) > MOST_SHOWN or shown.is_cut)
