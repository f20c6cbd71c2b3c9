"""The dialog that takes a table of teams in: first every line and every fault, then all or none."""

from collections.abc import Iterable
from typing import Any

from django import forms
from django.contrib import admin
from django.utils.html import format_html, format_html_join
from unfold.widgets import UnfoldAdminFileFieldWidget, UnfoldAdminTextareaWidget

from contests.access import has_started
from contests.admin.shared import html
from contests.admin.shared.actions import Reason
from contests.importing import participant_import
from contests.importing.participant_import import MOST_LINES, Line
from judging.files.source_text import decode
from judging.text import many
from runners.database import database_now

MOST_BYTES = 1024 * 1024
SEEN = "seen"
MOST_SHOWN = 300


class Roster(Reason):
    """A table, pasted or from a file; then what it would do. Sent again as it was shown, it is saved."""

    table = forms.CharField(
        label="Table",
        required=False,
        strip=False,
        widget=UnfoldAdminTextareaWidget(
            {
                "rows": 6,
                "class": "az-json",
                "spellcheck": "false",
                "placeholder": "Number, Team, Affiliation, Login\n17, Null Pointers, Oslo University, oslo-1",
            }
        ),
    )
    file = forms.FileField(label="Or a CSV file", required=False, widget=UnfoldAdminFileFieldWidget)
    sure = forms.BooleanField(required=False, widget=forms.HiddenInput)
    seen = forms.CharField(required=False, widget=forms.HiddenInput)
    data: Any
    field_order = ("table", "file", "reason")

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        self.lines: list[Line] = []
        if not has_started(self.row, at=database_now()):
            del self.fields["reason"]

    @property
    def submit(self) -> str:
        """Return what the button says: it saves only what was shown."""
        return f"Save {many(len(self.lines), 'team')}" if self.data.get("sure") and self.lines else ""

    def effects(self) -> Iterable[object]:
        if not self.lines:
            return
        if self.submit:
            yield "Nothing is saved yet. Look at the lines, then save them."
        if joining := sum(line.joins for line in self.lines):
            yield f"{many(joining, 'team')} will use an account that exists already. Look at the lines marked below."
        ordered = sorted(self.lines, key=lambda line: (not line.faults, not line.joins))
        rows = ((line.number_of_team or "", line.name, line.affiliation, line.login, _judgement(line)) for line in ordered[:MOST_SHOWN])
        table = format_html_join("", "<tr><td>{}</td><td>{}</td><td>{}</td><td>{}</td><td>{}</td></tr>", rows)
        heading = format_html_join("", "<th>{}</th>", ((word,) for word in ("No.", "Team", "Affiliation", "Login", "")))
        yield format_html('<div class="az-scroll"><table class="az-table az-rows"><tr>{}</tr>{}</table></div>', heading, table)
        if len(ordered) > MOST_SHOWN:
            yield f"… and {len(ordered) - MOST_SHOWN} more lines without a fault."

    def clean(self) -> dict[str, Any]:
        """The lines. Refuses while one has a fault, and until they were seen."""
        said: dict[str, Any] = super().clean() or {}
        self.lines = participant_import.read(self._text(said))
        participant_import.check(self.row.id, self.lines, only=admin.site.organization(self.request))  # type: ignore[attr-defined]
        faulty = sum(bool(line.faults) for line in self.lines)
        if not self.lines:
            self.add_error("table", "There is no line in it.")
        elif len(self.lines) > MOST_LINES:
            self.add_error("table", f"At most {MOST_LINES} lines at once.")
        elif faulty:
            self.add_error("table", f"{faulty} of {len(self.lines)} lines cannot be taken in. Nothing was kept.")
        elif not said.get("sure") or self._was_another(said):
            self.add_error("sure", "These lines were not shown yet.")
        self.data = self.data.copy()
        self.data[SEEN] = participant_import.mark_of(self.lines)
        self.data["sure"] = "" if faulty or not self.lines else "on"
        return said | {"lines": self.lines}

    def _was_another(self, said: dict[str, Any]) -> bool:
        """Return whether the lines that were shown were others. A program that posts no mark was shown none."""
        return SEEN in self.data and said.get(SEEN) != participant_import.mark_of(self.lines)

    def _text(self, said: dict[str, Any]) -> str:
        """Return what was written, or the file, whose text is put into the table to be seen and sent again."""
        file = said.get("file")
        if file is None:
            return str(said.get("table") or "")
        if file.size > MOST_BYTES:
            self.add_error("file", "At most a mebibyte.")
            return ""
        text, _, _ = decode(file.read())
        self.data = self.data.copy()
        self.data["table"] = text
        return text


def _judgement(line: Line) -> object:
    if line.joins and not line.faults:
        return format_html('<span class="az-warn">{}</span>', line.note)
    if not line.faults:
        return format_html('<span class="az-faint">{}</span>', line.note)
    return format_html('{} <span class="az-bad">{}</span>', html.badge(f"line {line.number}", "bad"), "; ".join(line.faults))
