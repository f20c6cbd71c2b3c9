"""The dialog that takes a table of teams in: first every line and every fault, then all or none."""

import hashlib
from collections.abc import Iterable, Mapping
from dataclasses import replace
from typing import Any

from django import forms
from django.conf import settings
from django.http import HttpRequest
from django.template.loader import render_to_string
from django.urls import reverse
from unfold.widgets import UnfoldAdminFileFieldWidget, UnfoldAdminSelectWidget, UnfoldAdminTextareaWidget, UnfoldBooleanSwitchWidget

from config.shared.admin.action_views import ActionResult
from config.shared.admin.forms import ReasonForm
from config.shared.database import database_now
from contests.admin.shared.page import limit_in
from contests.admin.teams.team_sheet import listed_logins, sheet, teams_of
from contests.errors import PackageRefused
from contests.importing import participant_import
from contests.importing.participant_import import FOUND_LATE, found_late
from contests.importing.teams.columns import NAMING, TITLES
from contests.importing.teams.files import read_files
from contests.importing.teams.lines import Line, lines_of
from contests.importing.teams.school_columns import is_a_pupil, school_columns
from contests.importing.teams.table import Row, Table, parse
from contests.models import Activity, Participant
from contests.models.options import is_class
from contests.site.wording import worded
from contests.visibility.access import has_started
from judging.text import many

MAX_FILES_MB = 8
MAX_TABLE_MB = 1
SEEN = "seen"
MOST_SHOWN = 300


class ImportTeamsForm(ReasonForm):
    """A table, pasted or from files; then what it would do. Sent again as it was shown, it is saved."""

    table = forms.CharField(
        label="Table",
        required=False,
        strip=False,
        help_text="Its first line names the columns: number, $team, affiliation, login, password, seat, group.",
        widget=UnfoldAdminTextareaWidget(
            {
                "rows": 6,
                "class": "az-json",
                "spellcheck": "false",
                "placeholder": "Number, Team, Affiliation, Login\n17, Null Pointers, Oslo University, oslo-1",
            }
        ),
    )
    file = forms.FileField(
        label="Or a file",
        required=False,
        widget=UnfoldAdminFileFieldWidget,
        help_text="Excel, CSV, or the ICPC's TSV, JSON or YAML. For the ICPC's formats, select the files of $teams, accounts, "
        "groups and organizations together.",
    )
    with_codes = forms.BooleanField(
        required=False,
        widget=UnfoldBooleanSwitchWidget,
        help_text="Each login slip then shows a personal code instead of a password. "
        "The slip's owner logs in with that service, and enters the code once.",
    )
    sure = forms.BooleanField(required=False, widget=forms.HiddenInput)
    seen = forms.CharField(required=False, widget=forms.HiddenInput)
    data: Any
    files: Any
    field_order = ("table", "file", "with_codes", "reason")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.lines: list[Line] = []
        self.notes: list[str] = []
        self.data = self.data.copy()
        self.fields["file"].widget.attrs["multiple"] = True
        if is_class(self.obj):
            self.fields["table"].widget.attrs["placeholder"] = "First name, Last name, Student ID, Email\nAda, Sample, 007, ada@example.org"
            self.fields["table"].help_text = (
                "To add one pupil, type one line: first name, last name, student ID, email. "
                "Headings can name other columns, such as login and password."
            )
            self.fields["file"].help_text = "Excel or CSV."
        if settings.OPENID:
            self.fields["with_codes"].label = f"They log in with {settings.OPENID['name']}"
        else:
            del self.fields["with_codes"]
        # Only teams that compete already could dispute that others join.
        if not has_started(self.obj, at=database_now()) or not Participant.objects.filter(activity=self.obj).exists():
            del self.fields["reason"]

    @property
    def submit(self) -> str:
        """Return what the button says: it saves only what was shown."""
        return f"Save {many(len(self.lines), worded('$team', self.obj))}" if self.data.get("sure") and self.lines else ""

    def is_preview(self) -> bool:
        """Return True for a table without faults that was sent to be shown."""
        return not self.request.POST.get("sure") and self.lacks_only("sure")

    def get_summary(self) -> Iterable[object]:
        if self.submit:
            yield "Nothing is saved yet. Look at the lines, then save them."
        yield from self.notes
        if joining := sum(line.joins for line in self.lines):
            yield f"{many(joining, worded('$team', self.obj))} will use an account that exists already. Look at the lines marked below."
        if doubled := sum(line.gets_second_account for line in self.lines):
            yield f"{many(doubled, worded('$team', self.obj))} will get a second account. To avoid that, put the login in a Login column."
        if ordered := sorted(self.lines, key=lambda line: (not line.faults, not line.joins, not line.gets_second_account)):
            has_affiliations = not is_class(self.obj) or any(line.affiliation for line in ordered)
            facts = {"lines": ordered[:MOST_SHOWN], "contest": self.obj, "has_affiliations": has_affiliations}
            yield render_to_string("importing/teams_preview.html", facts)
        if len(ordered) > MOST_SHOWN:
            yield f"… and {len(ordered) - MOST_SHOWN} more lines."

    def clean(self) -> dict[str, Any]:
        """The lines. Refuses while one has a fault, and until they were seen."""
        cleaned_data: dict[str, Any] = super().clean() or {}
        try:
            self.lines = lines_of(self._with_choices(parse(self._text(cleaned_data), is_class=is_class(self.obj))))
        except PackageRefused as refusal:
            self.data["sure"] = ""
            raise forms.ValidationError(refusal.detail) from refusal
        participant_import.check(self.obj.id, self.lines, only=limit_in(self.request), with_codes=cleaned_data.get("with_codes", False))
        faulty = sum(bool(line.faults) for line in self.lines)
        if not self.lines:
            self.add_error("table", "There is no line in it.")
        elif faulty:
            self.add_error("table", f"{faulty} of {len(self.lines)} lines cannot be imported. Nothing was saved.")
        elif not cleaned_data.get("sure") or self._was_another(cleaned_data):
            self.add_error("sure", "Check the preview of these lines before you save them.")
        self.data[SEEN] = participant_import.mark_of(self.lines)
        self.data["sure"] = "" if faulty or not self.lines else "on"
        return cleaned_data | {"lines": self.lines}

    def _was_another(self, cleaned_data: dict[str, Any]) -> bool:
        """Return whether the lines that were shown were others. A program that posts no mark was shown none."""
        return SEEN in self.data and cleaned_data.get(SEEN) != participant_import.mark_of(self.lines)

    def _text(self, cleaned_data: dict[str, Any]) -> str:
        """Return what was written, or the files, as a table. It is put into the form to be seen and sent again."""
        files = self.files.getlist("file")
        if sum(file.size for file in files) > MAX_FILES_MB << 20:
            raise PackageRefused(f"At most {MAX_FILES_MB} MB of files at once.")
        found = read_files([(file.name, file.read()) for file in files] or [("The text", cleaned_data.get("table", "").encode())])
        if len(found.text.encode()) > MAX_TABLE_MB << 20:
            raise PackageRefused(f"At most {MAX_TABLE_MB} MB of text at once: divide the list.")
        self.notes += found.notes
        self.data["table"] = found.text
        return found.text

    def _with_choices(self, table: Table) -> Table:
        """Ask which column is which, unless the headings say it."""
        known = dict(enumerate(table.columns))
        is_clear = table.has_headings and all(map(known.get, table.used)) and NAMING & set(table.columns)
        if table.used and not is_clear:
            self._ask_about(table)
        self.notes += [f"Line {row.number} is above the headings and left out: {row.filled[0][:100]}" for row in table.titles]
        self.notes += [f"Line {row.number} is not a person, and is left out: {row.filled[0][:100]}" for row in table.left_out]
        return table

    def _ask_about(self, table: Table) -> None:
        """Add the questions about the first line and the columns, and apply their answers so far. Raises PackageRefused."""
        # A program that saves at once means the documented order: login, name, password.
        saves_at_once = self.data.get("sure") and SEEN not in self.data
        doubtful = None if saves_at_once else table.doubtful_row()
        guessed = [] if doubtful else table.columns
        if is_class(self.obj) and not table.has_headings and not saves_at_once:
            guessed = school_columns(table) or guessed
            if doubtful is table.rows[0] and is_a_pupil(table.rows[0]):
                doubtful = None
        first = doubtful or table.rows[0]
        # Answers about one table must not be applied to the next.
        mark = hashlib.sha256(repr(dict(enumerate(first.cells))).encode()).hexdigest()[:8]

        label = "The first line" if first is table.rows[0] else f"Line {first.number}"
        kinds = {"headings": "Headings", "team": worded("A $team", self.obj)}
        if doubtful:
            answer = self._ask(f"first_{mark}", label, {"": "Choose…", **kinds}, "")
        else:
            answer = self._ask(f"first_{mark}", label, kinds, "headings" if table.has_headings else "team")
        if table.columns != ["name"] or len(table.used) > 1:
            self._ask_columns(table, first, mark, guessed=guessed, has_headings=answer == "headings")

        if not answer:
            raise PackageRefused(f"Line {first.number} may be headings: {', '.join(first.filled)[:100]}. Choose below what it is.")
        table.has_headings = False
        if answer == "headings":
            table.take_as_headings(first)

    def _ask_columns(self, table: Table, first: Row, mark: str, *, guessed: list[str], has_headings: bool) -> None:
        cells, guesses, used = dict(enumerate(first.cells)), dict(enumerate(guessed)), table.used
        choices = {"": "Choose…", **TITLES, "name": worded("$Team", self.obj), "-": "Leave it out"}
        table.columns = [""] * (used[-1] + 1)
        left_out = []
        for place in used:
            label = f"Column {place + 1}: {cells.get(place, '')[:40]}".removesuffix(": ")
            has_heading = has_headings and cells.get(place)
            default = guesses.get(place) or ("-" if has_heading else "")
            chosen = table.columns[place] = self._ask(f"column_{place}_{mark}", label, choices, default)
            if chosen == "-" or (has_heading and not chosen):
                left_out.append(label)
        self.notes.append("Check below which column is which." + (f" Left out: {'; '.join(left_out)}." if left_out else ""))

    def _ask(self, name: str, label: str, choices: dict[str, str], default: str) -> str:
        """Add a question to the dialog, and return its answer so far."""
        self.fields[name] = forms.ChoiceField(label=label, choices=list(choices.items()), required=False, widget=UnfoldAdminSelectWidget)
        self.order_fields([one for one in self.fields if one not in self.base_fields])
        if self.data.get(name) not in choices:
            self.data[name] = default
        return str(self.data[name])


def after_import(request: HttpRequest, contest: Activity, words: str, *, lines: list[Line], generated: Mapping[str, str]) -> ActionResult:
    """Return what an import of teams did, with the sheet of its generated passwords and personal codes if there are any."""
    if strangers := found_late(lines):
        words += f" {listed_logins(strangers)}: {FOUND_LATE}. If it is not your team's, delete the team and add it with another login."
    if not generated:
        return words
    passwords = {team: generated[team.user.username] for team in teams_of(contest, logins=generated)}
    renewal = reverse("admin:contests_activity_print_passwords", args=[contest.id])
    return replace(sheet(request, contest, words, passwords), renewal=renewal)
