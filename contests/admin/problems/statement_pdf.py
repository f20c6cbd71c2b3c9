"""Let a director give teams a PDF in place of a package's statement, or an own type's statement and downloads."""

import io
import zipfile
from typing import IO, Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from unfold.widgets import UnfoldAdminFileFieldWidget, UnfoldAdminTextInputWidget, UnfoldBooleanWidget

from config.shared.admin.forms import ActionForm
from contests.errors import PackageRefused
from contests.models import Assignment
from contests.models.problems import HANDOUT
from contests.problems import packages
from contests.problems.own_types import is_own_type
from contests.problems.statements.pdf import pdf_fault
from contests.problems.statements.sources import MAX_FILE_MB
from judging.files import store
from judging.transactions import one_transaction


class StatementPdfForm(ActionForm):
    """A PDF to add, the earlier ones to remove, or both."""

    pdf = forms.FileField(label="PDF file", widget=UnfoldAdminFileFieldWidget)
    language = forms.RegexField(
        r"^[A-Za-z]{2,3}(-[A-Za-z0-9]{2,8})?$",
        label="Language",
        required=False,
        strip=True,
        widget=UnfoldAdminTextInputWidget,
        help_text="A code such as de or pt-BR. Empty: a PDF replaces the package's statements in all languages.",
        error_messages={"invalid": "Enter a code such as de or pt-BR."},
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._is_own = is_own_type(self.obj.problem.problem_type)
        if self._is_own:
            self.fields["pdf"].label = "File"
            self.fields["pdf"].help_text = (
                "A PDF, a Markdown file, or a ZIP with statement/problem.md and attachments/. "
                "Markdown or a ZIP replaces the last such upload, with its downloads."
            )
        if names := ", ".join(self.obj.statement_pdfs.values_list("file__name", flat=True)):
            self.fields["remove"] = forms.BooleanField(label=f"Remove the uploaded {names}", required=False, widget=UnfoldBooleanWidget)
            self.fields["pdf"].required = self.is_bound and not self.data.get("remove")
            self.use_required_attribute = False

    def clean_pdf(self) -> UploadedFile | None:
        pdf = self.cleaned_data["pdf"]
        if pdf and self._is_own and pdf.name.lower().endswith((".md", ".zip")):
            self.cleaned_data["handout"] = pdf
            return None
        if pdf and pdf.size > MAX_FILE_MB << 20:
            raise forms.ValidationError(f"A statement may have {MAX_FILE_MB} MB.")
        if pdf and (fault := pdf_fault(pdf.file)):
            raise forms.ValidationError(fault)
        return pdf or None

    def clean(self) -> dict[str, Any]:
        cleaned_data: dict[str, Any] = super().clean() or {}
        if handout := cleaned_data.get("handout"):
            language = cleaned_data.get("language", "")
            try:
                cleaned_data["zip"] = _as_zip(handout, language)
                has_statement = packages.check_handout(cleaned_data["zip"])
            except PackageRefused as refusal:
                said = refusal.detail
                if not _is_zip(handout):
                    # The director knows the file only by its own name.
                    said = said.replace(_name_in_zip(language), handout.name)
                raise forms.ValidationError({"pdf": said}) from refusal
            has_pdf = self.obj.statement_pdfs.filter(language="").exists()
            if has_statement and has_pdf and not cleaned_data.get("remove"):
                self.add_error("remove", "The uploaded PDF would hide this statement.")
        return cleaned_data


def _is_zip(upload: Any) -> bool:
    return bool(upload.name.lower().endswith(".zip"))


def _name_in_zip(language: str) -> str:
    return f"problem.{language or 'en'}.md"


def _as_zip(upload: Any, language: str) -> IO[bytes]:
    """Raises PackageRefused."""
    if _is_zip(upload):
        if language:
            raise PackageRefused("A ZIP names its languages, as in problem.de.md. Leave Language empty.")
        return upload.file
    content = io.BytesIO()
    with zipfile.ZipFile(content, "w") as archive:
        # One byte too many is enough to be refused.
        archive.writestr(_name_in_zip(language), upload.read((MAX_FILE_MB << 20) + 1))
    return content


def save_pdf(task: Assignment, cleaned_data: dict[str, Any]) -> None:
    pdf = cleaned_data["pdf"]
    file = store(pdf.file, name=pdf.name, mime_type="application/pdf", most_bytes=MAX_FILE_MB << 20) if pdf else None
    language = cleaned_data["language"].lower()
    if handout := cleaned_data.get("handout"):
        file, language = packages.keep(cleaned_data["zip"], name=handout.name), HANDOUT
    with one_transaction():
        if cleaned_data.get("remove"):
            task.statement_pdfs.all().delete()
        if file:
            task.statement_pdfs.update_or_create(language=language, defaults={"file": file})
