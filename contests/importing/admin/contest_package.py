"""The dialog that imports a contest package: a task reads the ZIP, the dialog shows everything in it, and nothing is saved before."""

from collections.abc import Iterator
from contextlib import suppress
from typing import Any
from uuid import UUID

from django import forms
from django.core import signing
from django.template.loader import render_to_string
from unfold.widgets import UnfoldAdminFileFieldWidget, UnfoldBooleanWidget

from config.shared.admin.confirmation import agrees_to_all
from config.shared.admin.forms import ActionForm
from contests.admin.shared.consequences import effects_on_parts
from contests.admin.shared.page import limit_in
from contests.errors import PackageRefused
from contests.importing import import_contest
from contests.importing.admin.drop_reports import import_address, progress_of
from contests.importing.contest_package import SALT
from contests.importing.contest_problems.applying import typed_work_in_danger
from contests.importing.drops import receiving, states
from contests.importing.drops.contest_reading import ContestReading, faults_of, reading_of, refuse_faults
from contests.importing.drops.running import import_now
from contests.importing.teams.lines import Line
from contests.models import CandidateState, Drop, DropPurpose, DropState
from contests.models.drops import IN_PROGRESS
from contests.tasks import why_tasks_wait
from judging.models import StoredFile

CHOOSE = "Choose a ZIP file."


class ImportPackageForm(ActionForm):
    """A ZIP, which becomes a drop. `kept` names what was read from it, signed, so that no other stored file can be named.

    That may hold passwords, so it is removed when it is refused or imported, and after a day if it is neither.
    The page sends `background`, and then asks for the drop's progress. Without it, the request waits until the ZIP is read.
    """

    file = forms.FileField(label="ZIP file", required=False, widget=UnfoldAdminFileFieldWidget)
    kept = forms.CharField(required=False, widget=forms.HiddenInput)
    background = forms.BooleanField(required=False, initial=True, widget=forms.HiddenInput)
    past_start = forms.BooleanField(
        label="Take the package's start although it is over",
        help_text="The problems then open at once.",
        required=False,
        widget=forms.HiddenInput,
    )
    data: Any

    def __init__(self, *given: Any, **about: Any) -> None:
        request = about["request"]
        # The list of problems names a kept ZIP or a drop in the address.
        self.is_link = request.method != "POST" and ("kept" in request.GET or "drop" in request.GET)
        if self.is_link:
            given = ({"kept": request.GET.get("kept", ""), "background": "HX-Request" in request.headers},)
        super().__init__(*given, **about)
        self.found: list[object] = []
        self.progress = ""

    @property
    def submit(self) -> str:
        """Return what the button says: it saves only what was shown."""
        return "Import all of this" if self.data.get("kept") and not self.errors.get("file") else ""

    def get_summary(self) -> Iterator[object]:
        """Yield what the package holds."""
        yield from self.found

    def is_preview(self) -> bool:
        """Return True for a ZIP that came with this request, and is shown or still being read."""
        return "file" in self.request.FILES and self.lacks_only("kept")

    def get_refusal(self) -> str:
        """Return the progress, while the ZIP is read."""
        # `clean` finds the progress. For a link, the view does not validate the form.
        return "" if self.is_valid() else self.progress

    def clean(self) -> dict[str, Any]:
        """Have the package read. Refuse while it is being read or has a fault, and until its content was seen."""
        cleaned_data: dict[str, Any] = super().clean() or {}
        self.data = self.data.copy()
        self.data["kept"] = ""
        if "file" in self.errors:
            return cleaned_data
        try:
            return cleaned_data | self._checked(cleaned_data)
        except PackageRefused as refusal:
            for fault in refusal.detail.splitlines():
                self.add_error("file", fault)
        return cleaned_data

    def _checked(self, cleaned_data: dict[str, Any]) -> dict[str, Any]:
        """Return the drop, its reading and its teams. Raises PackageRefused."""
        kept = self._kept_file(cleaned_data.get("kept") or "")
        drop = self._drop(cleaned_data, kept)
        if drop.state in IN_PROGRESS:
            self._show_progress(drop)
            return {}
        self._refuse_ended(drop)
        try:
            reading = reading_of(drop)
            only = limit_in(self.request)
            lines, notes = import_contest.teams_in(reading.package, self.obj, only=only)
            refuse_faults(faults_of(lines))
            if self._is_unseen(cleaned_data, reading, was_shown=kept is not None and kept.id == drop.kept_id):
                self._preview(reading, lines, notes)
                self.add_error("kept", "Check the preview before you import the package.")
        except PackageRefused:
            states.cancel_all([drop])
            raise
        self.data["kept"] = signing.dumps(str(drop.kept_id), salt=SALT)
        if cleaned_data.get("past_start") and not agrees_to_all(self.data):
            self._refuse_opening_parts(reading)
        return {"drop": drop, "reading": reading, "lines": lines}

    def _refuse_opening_parts(self, reading: ContestReading) -> None:
        """The preview was of the contest's own start, so it has not said that later parts open."""
        if import_contest.plan_times(reading.package, self.obj, past_start=True).has_side_effects:
            self.fields["past_start"].widget = UnfoldBooleanWidget()
            self.add_error("past_start", "This start would open later parts. Set the times with Change times first.")

    def _is_unseen(self, cleaned_data: dict[str, Any], reading: ContestReading, *, was_shown: bool) -> bool:
        if self.is_link or cleaned_data.get("file"):
            return True
        if was_shown:
            return False
        # A yes to whatever follows takes the place of the preview, but it confirms no guess.
        return not agrees_to_all(self.data) or any(problem.doubt for problem in reading.problems.ready)

    def _kept_file(self, token: str) -> StoredFile | None:
        with suppress(signing.BadSignature):
            return StoredFile.objects.filter(id=UUID(signing.loads(token, salt=SALT))).first()
        return None

    def _drop(self, cleaned_data: dict[str, Any], kept: StoredFile | None) -> Drop:
        """Return the drop that the request names, or a new one of its ZIP. Raises PackageRefused."""
        drops = self.obj.drops.filter(purpose=DropPurpose.CONTEST)
        in_background = bool(cleaned_data.get("background"))
        new = Drop(contest=self.obj, user=self.request.user, purpose=DropPurpose.CONTEST)  # type: ignore[misc]
        drop: Drop | None
        if file := cleaned_data.get("file"):
            new.name = file.name
            drop = receiving.receive(new, [receiving.Upload("contest.zip", file.file)], in_background=in_background)
        elif kept is None:
            return self._drop_in_address()
        elif not (drop := drops.filter(kept_id=kept.id).first() or drops.filter(upload=kept).first()):
            new.name = kept.name
            drop = receiving.begin(new, kept, in_background=in_background)
        if not in_background:
            import_now(drop)
        return drop

    def _drop_in_address(self) -> Drop:
        if self.is_link:
            with suppress(ValueError, Drop.DoesNotExist):
                return Drop.objects.get(contest=self.obj, purpose=DropPurpose.CONTEST, id=UUID(self.request.GET.get("drop", "")))
        raise PackageRefused(CHOOSE)

    def _refuse_ended(self, drop: Drop) -> None:
        """Raise PackageRefused unless the drop waits for the director. The dialog shows its faults, so the list need not."""
        if drop.state == DropState.ASKING:
            return
        refused = drop.candidates.filter(state=CandidateState.REFUSED)
        faults = "\n".join(refused.values_list("reason", flat=True))
        refused.update(state=CandidateState.DISMISSED)
        raise PackageRefused(faults or CHOOSE)

    def _show_progress(self, drop: Drop) -> None:
        context = {
            "drop": drop,
            "progress": progress_of(drop),
            "why_waiting": why_tasks_wait(),
            "address": import_address(self.obj, drop=str(drop.id)),
        }
        self.progress = render_to_string("importing/package_progress.html", context)
        self.add_error("kept", "Assize has not finished reading the package.")

    def _preview(self, reading: ContestReading, lines: list[Line], notes: list[str]) -> None:
        """Show what the package holds. Raises PackageRefused."""
        package, problems = reading.package, reading.problems
        plan = import_contest.plan_times(package, self.obj)
        if package.rules.starts_at not in {None, plan.after.opens_at}:
            self.fields["past_start"].widget = UnfoldBooleanWidget()
        context = {
            "times": plan.after,
            "rules": package.rules,
            "problems": [f"{problem.package.letter} {problem.package.title}".strip() for problem in problems.ready],
            "guesses": [problem for problem in problems.ready if problem.doubt or problem.passed_over],
            "teams": [line.name for line in lines],
            "joining": [line for line in lines if line.joins],
        }
        summary = render_to_string("importing/package_preview.html", context)
        times = [*effects_on_parts(plan), *import_contest.unused_times(package, plan)]
        self.found = [summary, *typed_work_in_danger(self.obj, problems.ready), *times, *problems.notes, *notes, *package.notes]
