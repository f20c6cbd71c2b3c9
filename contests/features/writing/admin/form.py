"""The form in which a problem is written. It is always bound: to what was posted, to a draft, or to a version's content."""

from typing import Any

from django import forms
from django.http import QueryDict

from contests.admin.shared.part_field import asks_for_part
from contests.features.writing.admin.rows import add_row, code_field
from contests.features.writing.admin.tests_form import TestsForm, add_tests
from contests.features.writing.content import NO_LIMIT, WrittenProblem, WrittenTest, as_file_content
from contests.models import Activity, Round, options_of
from contests.problems.offered import offered
from contests.problems.packages import TITLE_LENGTH
from contests.problems.starter_code import MAX_BYTES
from contests.problems.statements.sources import MAX_TEXT_KB
from contests.problems.trials import USUAL_SECONDS
from contests.site.wording import worded
from runners.agent.rules.language_table import languages
from runners.agent.rules.languages import Language

STARTER = "starter-"
NEW_ROWS = (WrittenTest("", "", is_sample=True), WrittenTest("", ""), WrittenTest("", ""))
USUAL_LANGUAGE = "python3"
TEXT_HINT = "Say what a program must do, what its input looks like, and what it must print."


class ProblemForm(forms.Form):
    """`shown` is what the form showed at first. A part that is None there has no fields."""

    title = forms.CharField(label="Title", max_length=TITLE_LENGTH, widget=forms.TextInput({"autocomplete": "off"}))
    text = forms.CharField(label="Text", required=False, strip=False, widget=forms.Textarea({"rows": 14, "placeholder": TEXT_HINT}))
    part: forms.ModelChoiceField[Round] = forms.ModelChoiceField(queryset=None)

    def __init__(self, data: QueryDict, *, contest: Activity, shown: WrittenProblem, is_new: bool) -> None:
        super().__init__(data)
        self.shown = shown
        part_field: Any = self.fields["part"]
        part_field.label = worded("$Part", contest)
        part_field.empty_label = worded("Choose a $part", contest)
        part_field.queryset = contest.rounds.order_by("position")
        part_field.label_from_instance = lambda part: part.title
        if not is_new or not asks_for_part(part_field.queryset, data):
            del self.fields["part"]
        if shown.text is None:
            del self.fields["text"]

        usable = offered(contest)
        self._starters = _starter_languages(usable, data, shown)
        for name, language in self._starters.items():
            field = code_field(label=language.title, rows=8)
            field.widget.attrs["data-editor"] = language.id
            self.fields[f"{STARTER}{name}"] = field
        self.tests = None
        if shown.tests is not None:
            self.tests = TestsForm(data, usable=usable, earlier=shown.tests)
            if shown.time_limit == NO_LIMIT:
                self.tests.allow_no_limit()

    @property
    def starter_fields(self) -> list[forms.BoundField]:
        return [self[f"{STARTER}{name}"] for name in self._starters]

    @property
    def has_starter_code(self) -> bool:
        return any(field.value() for field in self.starter_fields)

    def hide_errors(self) -> None:
        """Clear the errors of a form that was only opened. Django would mark its empty fields as invalid."""
        for form in filter(None, (self, self.tests)):
            form.errors.clear()

    def clean_title(self) -> str:
        title: str = self.cleaned_data["title"]
        # A title that came with a package keeps its own spacing until a word changes.
        return self.shown.title if title.split() == self.shown.title.split() else " ".join(title.split())

    def clean_text(self) -> str:
        text = as_file_content(self.cleaned_data["text"])
        if len(text.encode()) > MAX_TEXT_KB << 10 and text != self.shown.text:
            raise forms.ValidationError(f"It has more than the limit of {MAX_TEXT_KB} KB.")
        return text if text.strip() or text == self.shown.text else ""

    def clean(self) -> None:
        for field in self.starter_fields:
            code = as_file_content(self.cleaned_data.get(field.name, ""))
            if len(code.encode()) > MAX_BYTES:
                self.add_error(field.name, f"It has more than the limit of {MAX_BYTES >> 10} KB.")

    def content(self) -> WrittenProblem | None:
        """Return what the form says; None if it has errors."""
        are_tests_valid = self.tests is None or self.tests.is_valid()
        if not self.is_valid() or not are_tests_valid:
            return None
        said = self.cleaned_data
        typed = {name: as_file_content(said[f"{STARTER}{name}"]) for name in self._starters}
        return WrittenProblem(
            title=said["title"],
            text=said.get("text"),
            tests=self.tests.cleaned_data["tests"] if self.tests else None,
            time_limit=float(self.tests.cleaned_data["time_limit"] or NO_LIMIT) if self.tests else None,
            starter_code={name: code for name, code in typed.items() if code.strip()},
        )


def _starter_languages(usable: list[Language], data: QueryDict, shown: WrittenProblem) -> dict[str, Language]:
    """Return the families that teams can use, and the other languages that have starter code, each with its first language."""
    wanted = {language.family for language in usable} | set(shown.starter_code)
    found: dict[str, Language] = {}
    for language in languages():
        for name in (language.family, language.id):
            if name in wanted or data.get(f"{STARTER}{name}"):
                found.setdefault(name, language)
    return found


def data_of(content: WrittenProblem, contest: Activity) -> QueryDict:
    """Return the fields that show this content."""
    data = QueryDict(mutable=True)
    data["title"] = content.title
    data["text"] = content.text or ""
    for name, code in content.starter_code.items():
        data[f"{STARTER}{name}"] = code
    if content.tests is None:
        return data

    ticked = options_of(contest).languages
    data["solution_language"] = USUAL_LANGUAGE if not ticked or USUAL_LANGUAGE in ticked else ticked[0]
    if content.time_limit != NO_LIMIT:
        data["time_limit"] = f"{content.time_limit or USUAL_SECONDS:g}"
    add_tests(data, content.tests)
    if not content.tests.rows:
        for row in NEW_ROWS:
            add_row(data, row)
    return data
