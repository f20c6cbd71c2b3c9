"""The form's fields for the hidden code before and after a team's: a pair for each family of languages."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from django import forms
from django.http import QueryDict

from contests.features.writing.admin.rows import code_field
from contests.features.writing.content import as_file_content
from runners.agent.packages.icpc.hidden_code import MAX_BYTES
from runners.agent.rules.hidden_code import HiddenCode
from runners.agent.rules.language_table import languages
from runners.agent.rules.languages import Language

SIDES = {"before": "Hidden code before", "after": "Hidden code after"}


class FieldPair(NamedTuple):
    title: str
    before: forms.BoundField
    after: forms.BoundField


class HiddenCodeForm(forms.Form):
    """Offers the families that teams can use, and any other that has code."""

    def __init__(self, data: QueryDict, *, usable: Sequence[Language], earlier: Mapping[str, HiddenCode]) -> None:
        super().__init__(data)
        wanted = {language.family for language in usable} | set(earlier)
        self._families: dict[str, Language] = {}
        for language in languages():
            if language.family in wanted or any(data.get(f"{side}-{language.family}") for side in SIDES):
                self._families.setdefault(language.family, language)
        for family, language in self._families.items():
            for side, label in SIDES.items():
                field = code_field(label=label, rows=6)
                field.widget.attrs["data-editor"] = language.id
                self.fields[f"{side}-{family}"] = field

    @property
    def pairs(self) -> list[FieldPair]:
        return [FieldPair(language.title, self[f"before-{name}"], self[f"after-{name}"]) for name, language in self._families.items()]

    def clean(self) -> None:
        for name in self.fields:
            if len(self._code(name).encode()) > MAX_BYTES:
                self.add_error(name, f"It has more than the limit of {MAX_BYTES >> 10} KB.")

    def by_family(self) -> dict[str, HiddenCode]:
        """Return the code of a valid form, for the families that have any."""
        typed = {family: HiddenCode(self._code(f"before-{family}"), self._code(f"after-{family}")) for family in self._families}
        return {family: code for family, code in typed.items() if code.before or code.after}

    def _code(self, name: str) -> str:
        code = as_file_content(self.cleaned_data.get(name, ""))
        return code if code.strip() else ""


def add_hidden_code(data: QueryDict, hidden_code: Mapping[str, HiddenCode]) -> None:
    """Add the fields that show this code to a form's data."""
    for family, code in hidden_code.items():
        data[f"before-{family}"] = code.before
        data[f"after-{family}"] = code.after
