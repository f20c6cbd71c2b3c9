"""The dialog that imports a contest package: it shows everything that is in the ZIP, and saves nothing before."""

from collections.abc import Iterator
from typing import Any
from uuid import UUID

from django import forms
from django.contrib import admin
from django.core import signing
from django.template.loader import render_to_string
from unfold.widgets import UnfoldAdminFileFieldWidget, UnfoldBooleanWidget

from contests.admin.shared.actions import Dialog
from contests.admin.shared.consequences import effects_on_parts
from contests.errors import PackageRefused
from contests.importing import contest_package, import_contest
from contests.importing.contest_package import SALT, ContestPackage
from contests.importing.contest_problems import prepare_problems
from contests.importing.teams.lines import Line
from contests.problems import packages
from judging.errors import PayloadTooLarge
from judging.files import open_file, remove_unattached
from judging.models import StoredFile

MOST_FAULTS = 20


class Importing(Dialog):
    """A ZIP. It is kept while its content is looked at; `kept` names it, signed, so that no other stored file can be named.

    It may hold passwords, so it is removed when it is refused or imported, and after a day if it is neither.
    """

    file = forms.FileField(label="ZIP file", required=False, widget=UnfoldAdminFileFieldWidget)
    kept = forms.CharField(required=False, widget=forms.HiddenInput)
    past_start = forms.BooleanField(
        label="Take the package's start although it is over",
        help_text="The problems then open at once.",
        required=False,
        widget=forms.HiddenInput,
    )
    data: Any

    def __init__(self, *given: Any, **about: Any) -> None:
        request = about["request"]
        # The problems' drop place has kept the ZIP already, and names it in the address.
        self.is_link = request.method != "POST" and "kept" in request.GET
        super().__init__(*([{"kept": request.GET["kept"]}] if self.is_link else given), **about)
        self.found: list[object] = []

    @property
    def submit(self) -> str:
        """Return what the button says: it saves only what was shown."""
        return "Import all of this" if self.data.get("kept") and not self.errors.get("file") else ""

    def effects(self) -> Iterator[object]:
        """Yield what the package holds."""
        yield from self.found

    def clean(self) -> dict[str, Any]:
        """Read the package. Refuse while it has a fault, and until its content was seen."""
        said: dict[str, Any] = super().clean() or {}
        kept, is_unseen = self._kept(said), self.is_link or said.get("file")
        if kept is None:
            return said
        try:
            with open_file(kept) as content, contest_package.opened(content) as package:
                only = admin.site.organization(self.request)  # type: ignore[attr-defined]
                lines, notes = import_contest.teams_in(package, self.row, only=only)
                faults = [f"{line.name}: {'; '.join(line.faults)}" for line in lines if line.faults]
                if is_unseen and not faults:
                    faults = self._preview(package, lines, notes)
        except PackageRefused as refusal:
            lines, faults = [], [refusal.detail]
        for fault in faults[:MOST_FAULTS]:
            self.add_error("file", fault)
        if faults:
            remove_unattached(kept.id)
        elif is_unseen:
            self.add_error("kept", "This was not shown yet.")
        self.data = self.data.copy()
        self.data["kept"] = "" if faults else signing.dumps(str(kept.id), salt=SALT)
        return said | {"kept_file": kept, "lines": lines}

    def _kept(self, said: dict[str, Any]) -> StoredFile | None:
        """Keep the file that was chosen, or return the one that was shown before."""
        try:
            if said.get("file"):
                return packages.keep(said["file"].file, name="contest.zip")
            found = StoredFile.objects.filter(id=UUID(signing.loads(said.get("kept") or "", salt=SALT))).first()
        except (PackageRefused, PayloadTooLarge) as refusal:
            self.add_error("file", refusal.detail)
            return None
        except signing.BadSignature:
            found = None
        if found is None:
            self.add_error("file", "Choose a ZIP file.")
        return found

    def _preview(self, package: ContestPackage, lines: list[Line], notes: list[str]) -> list[str]:
        """Show what the package holds, and return the faults of its problems."""
        plan, problems = import_contest.plan_times(package, self.row), prepare_problems(package)
        if package.rules.starts_at not in {None, plan.after.opens_at}:
            self.fields["past_start"].widget = UnfoldBooleanWidget()
        context = {
            "times": plan.after,
            "rules": package.rules,
            "problems": [f"{problem.package.letter} {problem.package.title}".strip() for problem in problems.ready],
            "teams": [line.name for line in lines],
            "joining": [line for line in lines if line.joins],
        }
        summary = render_to_string("operators/contest/import_preview.html", context)
        times = [*effects_on_parts(plan), *import_contest.unused_times(package, plan)]
        self.found = [summary, *times, *problems.notes, *notes, *package.notes]
        return problems.faults
