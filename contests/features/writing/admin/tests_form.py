"""The part of the form about judging: the rows of tests, their points, the comparison, the model solution and the time limit."""

import re
from collections.abc import Sequence
from dataclasses import replace
from decimal import Decimal
from typing import Any

from django import forms
from django.http import QueryDict

from contests.features.writing.admin.hidden_code_form import HiddenCodeForm, add_hidden_code
from contests.features.writing.admin.rows import TestRow, add_row, code_field, rows_in
from contests.features.writing.content import (
    FUNCTION_LANGUAGE,
    MAX_POINTS,
    MAX_TESTS,
    USUAL_POINTS,
    Comparison,
    ModelSolution,
    PointsRule,
    Written,
    WrittenTest,
    WrittenTests,
    as_file_content,
)
from contests.features.writing.functions import checks
from contests.importing.formats.problem import whole_shares
from contests.problems.statements.statement import MAX_SOLUTION_BYTES
from runners.agent.rules.harmless_settings import MAX_SECONDS
from runners.agent.rules.hidden_code import HiddenCode
from runners.agent.rules.language_table import languages
from runners.agent.rules.languages import Language

USUAL_TOLERANCE = "0.000001"
TOLERANCE_HELP = "Absolute or relative. For a function, it is only relative below 0.001, and a whole number must be exact."
WRITTEN = [
    (Written.PROGRAM, "A whole program"),
    (Written.FUNCTION, "A function in Python"),
    (Written.PART, "A part of a program, within hidden code"),
]
POINTS_RULES = [
    (PointsRule.WHOLE, "All or nothing"),
    (PointsRule.TESTS, "Points for each passed test"),
    (PointsRule.SUBTASKS, "Points for each subtask"),
]
COMPARISONS = [
    (Comparison.WORDS, "Word by word, ignoring spaces"),
    (Comparison.ANY_CASE, "Also ignoring upper and lower case"),
    (Comparison.NUMBERS, "Numbers may differ a little"),
    (Comparison.EXACT, "Exactly, with every space and line end"),
]
NO_OUTPUT = "Type the expected output, or give a model solution. If a program must print nothing, press Enter in that field."
NO_VALUE = "Type the expected value, or give a model solution."


class TestsForm(forms.Form):
    """`cleaned_data["tests"]` is the result. `earlier` are the tests of the edited version."""

    written = forms.ChoiceField(label="What is written", choices=WRITTEN, required=False)
    points_rule = forms.ChoiceField(label="Points", choices=POINTS_RULES)
    subtask_points = forms.CharField(
        label="Points of the subtasks",
        required=False,
        max_length=12 * MAX_TESTS,
        widget=forms.TextInput({"placeholder": "30, 70"}),
        help_text="In their order. A subtask gives its points if all its tests pass.",
    )
    comparison = forms.ChoiceField(label="Compare the output", choices=COMPARISONS)
    tolerance = forms.CharField(
        label="Allowed error", required=False, widget=forms.TextInput({"inputmode": "decimal"}), help_text=TOLERANCE_HELP
    )
    time_limit = forms.DecimalField(
        label="Time limit in seconds",
        min_value=Decimal("0.001"),
        max_value=MAX_SECONDS,
        decimal_places=3,
        widget=forms.NumberInput({"step": "any"}),
        help_text="For each test.",
    )
    solution_language = forms.ChoiceField(label="Language", required=False)
    solution = code_field(label="Model solution", rows=10)

    def __init__(self, data: QueryDict, *, usable: Sequence[Language], earlier: WrittenTests) -> None:
        super().__init__(data)
        # A language stays a choice if a runner or the contest has dropped it since.
        chosen = [language for language in languages() if language in usable or language.id == data.get("solution_language")]
        language_field: Any = self.fields["solution_language"]
        language_field.choices = [(language.id, language.title) for language in chosen]
        self._earlier = earlier
        self.rows = rows_in(data, {row.input: row.computed for row in earlier.rows})
        self.hidden_code = HiddenCodeForm(data, usable=usable, earlier=earlier.hidden_code)
        self._families = {language.id: language.family for language in chosen}
        self._offers_functions = earlier.written is Written.FUNCTION or any(language.id == FUNCTION_LANGUAGE for language in usable)

    def allow_no_limit(self) -> None:
        """Let a dropped problem stay without a limit. A default would take the place of measuring its solutions."""
        field = self.fields["time_limit"]
        field.required = False
        field.help_text = "For each test. The problem has no limit yet, and submissions wait for one."

    def clean_solution(self) -> str:
        code = as_file_content(self.cleaned_data["solution"])
        if len(code.encode()) > MAX_SOLUTION_BYTES:
            raise forms.ValidationError(f"It has more than the limit of {MAX_SOLUTION_BYTES >> 10} KB.")
        return code if code.strip() else ""

    def clean(self) -> dict[str, Any]:
        said = self.cleaned_data
        what = Written(said.get("written") or Written.PROGRAM)
        if what is Written.FUNCTION:
            said.update(self._for_functions())
        if said.get("solution") and not said.get("solution_language"):
            self.add_error("solution_language", "Choose the language of the model solution.")
        hidden_code = self._hidden_code() if what is Written.PART else {}
        rows = self._filled_rows()
        if self.errors:
            return said

        solution = ModelSolution(said["solution_language"], said["solution"]) if said["solution"] else None
        tests = WrittenTests(points_rule=PointsRule(said["points_rule"]), comparison=Comparison(said["comparison"]), solution=solution)
        tests = replace(tests, written=what, hidden_code=hidden_code)
        if tests.comparison is Comparison.NUMBERS:
            tests = replace(tests, tolerance=self._tolerance())
        tests = self._with_rows(tests, rows)
        # An edit of the text alone must not change how a problem is judged, so it renews no driver.
        is_unchanged = replace(tests, has_old_driver=True) == self._earlier
        return {**said, "tests": self._earlier if is_unchanged else tests}

    def _for_functions(self) -> dict[str, str]:
        """Return the values of the fields that the page hides for functions."""
        if not self._offers_functions:
            self.add_error("written", "Python 3 is not allowed here, or no runner has it. Look at the languages under Settings.")
        self.errors.pop("solution_language", None)
        return {"solution_language": FUNCTION_LANGUAGE, "comparison": Comparison.NUMBERS}

    def _hidden_code(self) -> dict[str, HiddenCode]:
        if not self.hidden_code.is_valid():
            self.add_error(None, "Correct the hidden code.")
            return {}
        code = self.hidden_code.by_family()
        family = self._families.get(self.cleaned_data.get("solution_language", ""))
        if not code:
            self.add_error("written", "Type the hidden code for at least one language.")
        elif self.cleaned_data.get("solution") and family and family not in code:
            self._take_language_of(code)
        return code

    def _take_language_of(self, code: dict[str, HiddenCode]) -> None:
        """Give the model solution the language of the hidden code, or ask if there are several."""
        fitting = [language for language, family in self._families.items() if family in code]
        if len(code) == 1 and fitting:
            self.cleaned_data["solution_language"] = fitting[0]
        else:
            self.add_error("solution_language", "Choose a language that has hidden code.")

    def _with_rows(self, tests: WrittenTests, rows: list[TestRow]) -> WrittenTests:
        """Add the rows in judging order, with their points."""
        secret = [row for row in rows if not row.cleaned_data["sample"]]
        if tests.points_rule is not PointsRule.WHOLE and not secret:
            raise forms.ValidationError("Samples give no points. Add a test that is not a sample.")

        written = {row: _written(row) for row in rows}
        if tests.points_rule is PointsRule.TESTS:
            for row, points in zip(secret, _points_of_tests(secret), strict=True):
                written[row] = replace(written[row], points=points)
        if tests.points_rule is PointsRule.SUBTASKS:
            tests = replace(tests, subtask_points=self._subtask_points(secret))
            for row in secret:
                written[row] = replace(written[row], subtask=row.cleaned_data["subtask"] or 0)
        in_judging_order = sorted(written.values(), key=lambda test: (not test.is_sample, test.subtask))
        return replace(tests, rows=tuple(in_judging_order))

    def _filled_rows(self) -> list[TestRow]:
        """Return the rows that are tests, and note what is wrong with them."""
        rows = [row for row in self.rows if not row.is_empty]
        if not rows:
            self.add_error(None, "Add at least one test.")
        if len(rows) > MAX_TESTS:
            self.add_error(None, f"The form takes {MAX_TESTS} tests. Drop a larger problem as a ZIP.")
        has_solution = bool(self["solution"].value() and self["solution"].value().strip())
        budget = checks.Budget()
        for row in rows:
            if row.is_valid() and not row.data_of("output") and not has_solution:
                row.add_error(None, NO_VALUE if row.is_call else NO_OUTPUT)
            if row.is_call:
                row.check_call(budget)
        if any(row.errors for row in rows):
            self.add_error(None, "Correct the marked tests.")
        return rows

    def _tolerance(self) -> float | None:
        try:
            return float(forms.FloatField(min_value=0).clean(self.cleaned_data["tolerance"].replace(",", ".")))
        except forms.ValidationError:
            self.add_error("tolerance", f"Type a number such as {USUAL_TOLERANCE}.")
            return None

    def _subtask_points(self, secret: list[TestRow]) -> tuple[int, ...]:
        words = re.findall(r"[^\s,;+]+", self.cleaned_data["subtask_points"])
        are_numbers = all(re.fullmatch(r"[0-9]{1,10}", word) for word in words)
        points = tuple(map(int, words)) if are_numbers else ()
        if not 0 < max(points, default=0) <= MAX_POINTS:
            self.add_error("subtask_points", "Type a whole number for each subtask, such as 30, 70.")
            return ()
        numbers = range(1, len(points) + 1)
        for row in secret:
            if row.cleaned_data["subtask"] not in numbers:
                row.add_error(None, f"Give this test a subtask from 1 to {len(points)}.")
        if any(row.errors for row in secret):
            self.add_error(None, "Correct the marked tests.")
        elif unused := set(numbers) - {row.cleaned_data["subtask"] for row in secret}:
            self.add_error("subtask_points", f"Subtask {min(unused)} has no test.")
        return points


def _written(row: TestRow) -> WrittenTest:
    answer, is_sample = row.data_of("output") or None, row.cleaned_data["sample"]
    return WrittenTest(row.data_of("input"), answer, is_sample=is_sample, name=row.name)


def _points_of_tests(secret: list[TestRow]) -> list[int]:
    """Tests without points share what the others leave of the usual total."""
    typed: list[int | None] = [row.cleaned_data["points"] for row in secret]
    left = USUAL_POINTS - sum(points or 0 for points in typed)
    if None in typed and left < typed.count(None):
        raise forms.ValidationError(f"Too few of {USUAL_POINTS} points are left for the tests without points. Give each test its points.")
    shares = iter(whole_shares(left, typed.count(None)))
    all_points = [int(next(shares)) if points is None else points for points in typed]
    if not any(all_points):
        raise forms.ValidationError("All tests have 0 points. Give at least one of them points.")
    return all_points


def add_tests(data: QueryDict, tests: WrittenTests) -> None:
    """Add the fields that show these tests to a form's data."""
    data["written"] = tests.written
    add_hidden_code(data, tests.hidden_code)
    data["points_rule"] = tests.points_rule
    data["subtask_points"] = ", ".join(map(str, tests.subtask_points))
    data["comparison"] = tests.comparison
    data["tolerance"] = USUAL_TOLERANCE if tests.tolerance is None else f"{Decimal(repr(tests.tolerance)):f}"
    if tests.solution:
        data["solution_language"] = tests.solution.language
        data["solution"] = tests.solution.code
    points = [row.points for row in tests.rows if not row.is_sample]
    # Equal shares stay empty, so that a new test gets its share too.
    has_own_points = tests.points_rule is PointsRule.TESTS and points != whole_shares(USUAL_POINTS, len(points))
    for row in tests.rows:
        add_row(data, row, points=row.points if has_own_points and not row.is_sample else None)
