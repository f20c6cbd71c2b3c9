"""The dialog that imports a contest package: it shows everything that is in the ZIP, and saves nothing before."""

from collections.abc import Iterator
from typing import Any
from uuid import UUID

from django import forms
from django.conf import settings
from django.contrib import admin
from django.core import signing
from django.utils.html import format_html, format_html_join
from unfold.widgets import UnfoldAdminFileFieldWidget

from contests.admin.shared import html
from contests.admin.shared.actions import Dialog
from contests.errors import PackageRefused
from contests.importing import contest_package, import_contest, participant_import
from contests.importing.contest_package import ContestPackage
from judging.errors import PayloadTooLarge
from judging.files import open_file, remove_unattached, store
from judging.models import StoredFile
from judging.text import many

SALT = "contest package"
MOST_FAULTS = 20
MOST_JOINING = 50


class Importing(Dialog):
    """A ZIP. It is kept while its content is looked at; `kept` names it, signed, so that no other stored file can be named.

    It may hold passwords, so it is removed when it is refused or imported, and after a day if it is neither.
    """

    file = forms.FileField(label="ZIP file", required=False, widget=UnfoldAdminFileFieldWidget)
    kept = forms.CharField(required=False, widget=forms.HiddenInput)
    data: Any

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        self.found: list[object] = []

    @property
    def submit(self) -> str:
        """Return what the button says: it saves only what was shown."""
        return "Import all of this" if self.found and not self.errors.get("file") else ""

    def effects(self) -> Iterator[object]:
        """Yield what the package holds."""
        yield from self.found

    def clean(self) -> dict[str, Any]:
        """Read the package. Refuse while it has a fault, and until its content was seen."""
        said: dict[str, Any] = super().clean() or {}
        kept = self._kept(said)
        if kept is None:
            return said
        try:
            with open_file(kept) as content, contest_package.opened(content) as package:
                lines = participant_import.read(package.teams)
                participant_import.check(self.row.id, lines, only=admin.site.organization(self.request))  # type: ignore[attr-defined]
                self.found = [*self._contents(package, lines)]
                faults = [*import_contest.faults_of(package), *(f"{line.name}: {'; '.join(line.faults)}" for line in lines if line.faults)]
        except PackageRefused as refusal:
            lines, faults = [], [refusal.detail]
        for fault in faults[:MOST_FAULTS]:
            self.add_error("file", fault)
        if faults:
            remove_unattached(kept.id)
        elif said.get("file"):
            self.add_error("kept", "This was not shown yet.")
        self.data = self.data.copy()
        self.data["kept"] = "" if faults else signing.dumps(str(kept.id), salt=SALT)
        return said | {"kept_file": kept, "lines": lines}

    def _kept(self, said: dict[str, Any]) -> StoredFile | None:
        """Keep the file that was chosen, or return the one that was shown before."""
        try:
            if said.get("file"):
                return store(said["file"].file, name="contest.zip", most_bytes=settings.LIMITS.upload_bytes)
            found = StoredFile.objects.filter(id=UUID(signing.loads(said.get("kept") or "", salt=SALT))).first()
        except PayloadTooLarge as refusal:
            self.add_error("file", refusal.detail)
            return None
        except signing.BadSignature:
            found = None
        if found is None:
            self.add_error("file", "Choose a ZIP file.")
        return found

    def _contents(self, package: ContestPackage, lines: list[participant_import.Line]) -> Iterator[object]:
        times = import_contest.times_in(package, self.row)
        start, end, freeze = (times[name] for name in ("opens_at", "closes_at", "freeze_at"))
        until = format_html(" to {}", html.minute(end)) if end else ""
        frozen = format_html(", scoreboard freezes at {}", html.minute(freeze)) if freeze else ""
        yield format_html("<b>{}</b> {}{}{}", times["title"], html.minute(start), until, frozen)
        names = format_html_join(", ", "{} {}", ((problem.letter, problem.title) for problem in package.problems if problem.place))
        yield format_html("<b>{}</b> {}", many(sum(problem.place is not None for problem in package.problems), "problem"), names)
        if missing := [f"{problem.letter} {problem.title}" for problem in package.problems if problem.place is None]:
            yield f"Not in the ZIP: the packages of {', '.join(missing)}. Drop their ZIP files in step 2."
        yield format_html("<b>{}</b> {}", many(len(lines), "team"), ", ".join(line.name for line in lines[:200]))
        if known := [line for line in lines if line.joins]:
            yield f"{many(len(known), 'login')} known from other contests: the account joins, and its password stays."
            for line in known[:MOST_JOINING]:
                yield format_html('<span class="az-warn">{}: {}, {}</span>', line.name, line.login, line.note)
        if package.hidden:
            yield f"{many(package.hidden, 'hidden team')} left out."
