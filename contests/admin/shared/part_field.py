"""The field that asks for a part of a contest."""

from collections.abc import Mapping
from typing import Any

from django import forms
from django.db.models import QuerySet
from unfold.widgets import UnfoldAdminSelectWidget

from contests.models import Round


class PartField(forms.ModelChoiceField):
    """Offers parts by their own names, without the contest's."""

    widget = UnfoldAdminSelectWidget

    def label_from_instance(self, obj: Any) -> str:
        return str(obj.title)


def asks_for_part(parts: QuerySet[Round], data: Mapping[str, Any]) -> bool:
    """Return True if a form must show its field `part`: there are several, or the one that was chosen has been deleted since."""
    ids = [str(part.id) for part in parts]
    return len(ids) > 1 or data.get("part", "") not in {"", *ids}
