"""The form's rows of tests. Each is a small form of its own, whose fields begin with its key."""

import re
import secrets
from collections.abc import Mapping
from typing import Any

from django import forms
from django.http import QueryDict

from contests.features.writing.content import (
    MAX_POINTS,
    MAX_TESTS,
    PointsRule,
    TestData,
    TestFile,
    Written,
    WrittenTest,
    as_file_content,
    as_typed,
)
from contests.features.writing.functions import checks
from contests.problems.naming_tests import safe_name

KEYS = "test"
"""The field that lists the rows' keys, in their order."""

NAMED_KEY = re.compile(r"t[0-9a-f]+_([\w-]{1,100})")
HINT_CHARACTERS = 200


def code_field(**options: Any) -> forms.CharField:
    """Return a field for text in which every character counts. A phone must not correct it."""
    attributes = {"rows": options.pop("rows"), "spellcheck": "false", "autocapitalize": "off", "autocorrect": "off", "wrap": "off"}
    return forms.CharField(required=False, strip=False, widget=forms.Textarea(attributes), **options)


class TestRow(forms.Form):
    """`input` and `output` have a typed text, or their `_file` names a file. A row has one of the two."""

    input = code_field(rows=2)
    input_file = forms.CharField(required=False)
    output = code_field(rows=2)
    output_file = forms.CharField(required=False)
    sample = forms.BooleanField(required=False)
    points = forms.IntegerField(required=False, min_value=0, max_value=MAX_POINTS)
    subtask = forms.IntegerField(required=False, min_value=1, max_value=MAX_TESTS)

    computed = ""
    """The output of the model solution, which the empty field shows in grey."""

    @property
    def name(self) -> str:
        named = NAMED_KEY.fullmatch(self.prefix or "")
        return named[1] if named else ""

    def file_of(self, side: str) -> TestFile | None:
        return TestFile.parse(self[f"{side}_file"].value() or "")

    def data_of(self, side: str) -> TestData:
        typed = self[side].value() or ""
        if self.is_call and not typed.strip():
            typed = ""  # A program can print an empty line, but that is neither a call nor a value.
        return self.file_of(side) or as_file_content(typed)

    @property
    def is_empty(self) -> bool:
        """Return True for a row in which nothing was typed, which is not a test. An empty line is something.

        The page itself ticks `sample` and fills in `subtask`, and hides `points` where they mean nothing.
        """
        has_points = self.data.get("points_rule") == PointsRule.TESTS and self["points"].value()
        return not (self.data_of("input") or self.data_of("output") or has_points)

    @property
    def sides(self) -> list[dict[str, Any]]:
        """Return what the template shows of the input and of the output."""
        given = {"name": "input", "label": "Input", "function_label": "Call"}
        expected = {"name": "output", "label": "Expected output", "function_label": "Expected value", "hint": self.computed}
        return [{**side, "field": self[side["name"]], "file": self.file_of(side["name"])} for side in (given, expected)]

    @property
    def is_call(self) -> bool:
        return self.data.get("written") == Written.FUNCTION

    def check_call(self, budget: checks.Budget) -> None:
        """Note what is wrong with a typed call and its value."""
        call, value = self.data_of("input"), self.data_of("output")
        if isinstance(call, str) and (fault := budget.call_fault(call.encode())):
            self.add_error(None, fault)
        if value and isinstance(value, str) and (fault := budget.value_fault(value.encode())):
            self.add_error(None, fault)

    def clean(self) -> None:
        for side in ("input", "output"):
            if self.cleaned_data.get(f"{side}_file") and not self.file_of(side):
                raise forms.ValidationError("Its file is unknown. Remove the test, and add the file again.")


def rows_in(data: QueryDict, known: Mapping[TestData, TestData | None]) -> list[TestRow]:
    """Return the rows of a form. `known` has the outputs that were computed, by their inputs."""
    rows = [TestRow(data, prefix=key) for key in dict.fromkeys(data.getlist(KEYS))]
    for row in rows:
        computed = known.get(row.data_of("input"))
        if isinstance(computed, TestFile):
            row.computed = f"Computed: {computed.size:,} bytes"
        elif computed:
            row.computed = _shortened(as_typed(computed))
    return rows


def _shortened(text: str) -> str:
    return f"{text[:HINT_CHARACTERS]}…" if len(text) > HINT_CHARACTERS else text


def add_row(data: QueryDict, test: WrittenTest, *, points: int | None = None) -> None:
    """Add a test's fields to a form's data."""
    # The key carries the test's name, since a request has no room for another field in each row.
    key = f"t{secrets.token_hex(5)}" + (f"_{safe_name(test.name)}" if test.name else "")
    data.appendlist(KEYS, key)
    for side, content in (("input", test.input), ("output", test.answer or "")):
        if isinstance(content, TestFile):
            data[f"{key}-{side}_file"] = str(content)
        else:
            data[f"{key}-{side}"] = as_typed(content)
    if test.is_sample:
        data[f"{key}-sample"] = "on"
    if points is not None:
        data[f"{key}-points"] = str(points)
    if test.subtask:
        data[f"{key}-subtask"] = str(test.subtask)
