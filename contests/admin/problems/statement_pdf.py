"""Let a director give teams a PDF in place of a package's statement."""

from typing import Any

from django import forms
from django.core.files.uploadedfile import UploadedFile
from unfold.widgets import UnfoldAdminFileFieldWidget, UnfoldAdminTextInputWidget, UnfoldBooleanWidget

from config.shared.admin.forms import ActionForm
from contests.models import Assignment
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
        help_text="A code such as de or pt-BR. Empty: the PDF replaces the package's statements in all languages.",
        error_messages={"invalid": "Enter a code such as de or pt-BR."},
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if names := ", ".join(self.obj.statement_pdfs.values_list("file__name", flat=True)):
            self.fields["remove"] = forms.BooleanField(label=f"Remove the uploaded {names}", required=False, widget=UnfoldBooleanWidget)
            self.fields["pdf"].required = self.is_bound and not self.data.get("remove")
            self.use_required_attribute = False

    def clean_pdf(self) -> UploadedFile | None:
        pdf = self.cleaned_data["pdf"]
        if pdf and pdf.size > MAX_FILE_MB << 20:
            raise forms.ValidationError(f"A statement may have {MAX_FILE_MB} MB.")
        if pdf and (fault := pdf_fault(pdf.file)):
            raise forms.ValidationError(fault)
        return pdf or None


def save_pdf(task: Assignment, cleaned_data: dict[str, Any]) -> None:
    pdf = cleaned_data["pdf"]
    file = store(pdf.file, name=pdf.name, mime_type="application/pdf", most_bytes=MAX_FILE_MB << 20) if pdf else None
    with one_transaction():
        if cleaned_data.get("remove"):
            task.statement_pdfs.all().delete()
        if file:
            task.statement_pdfs.update_or_create(language=cleaned_data["language"].lower(), defaults={"file": file})
