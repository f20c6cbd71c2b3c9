"""The page on which an empty site takes a backup. It opens with the link that creates the first administrator."""

from http import HTTPStatus
from typing import Any

from django import forms
from django.conf import settings
from django.contrib import admin
from django.core.files.uploadedfile import UploadedFile
from django.core.management import CommandError
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.template.response import TemplateResponse
from django.views.decorators.cache import never_cache
from unfold.widgets import UnfoldAdminFileFieldWidget

from config.admin_site import first_administrator
from config.operations.backup import handover, room
from config.operations.backup.archive import verified
from config.shared.pages.not_done import form_status

COPIES = 3
"""A backup is on the disk this many times before it is restored: received, parsed and handed over."""


class RestoreForm(forms.Form):
    file = forms.FileField(
        label="ZIP file",
        help_text="Choose only a backup that you made yourself: Assize runs what is in it.",
        widget=UnfoldAdminFileFieldWidget({"accept": ".zip"}),
    )

    def clean_file(self) -> UploadedFile:
        """Refuse a wrong file now, while the site still answers."""
        upload: UploadedFile = self.cleaned_data["file"]
        try:
            with verified(upload):
                return upload
        except CommandError as refusal:
            raise forms.ValidationError(str(refusal)) from refusal


def sender(request: HttpRequest) -> tuple[str, int] | None:
    """Return the upload limit for a request with the setup link: as much as the disk can take."""
    if not first_administrator.is_valid(request.GET.get("token", "")):
        return None
    return "restore", room.spare_bytes(settings.DATA_DIR) // COPIES


@never_cache
def page(request: HttpRequest) -> HttpResponse:
    token = request.GET.get("token", "")
    if not first_administrator.is_newest(token):
        return _page(request, status=HTTPStatus.NOT_FOUND)
    if handover.is_under_way():
        return _page(request, is_under_way=True)

    outcome = handover.outcome()
    if not handover.is_site_empty():
        return _page(request, outcome=outcome, status=HTTPStatus.OK if outcome else HTTPStatus.NOT_FOUND)

    form = RestoreForm(request.POST, request.FILES) if request.method == "POST" else RestoreForm()
    try:
        if form.is_valid():
            handover.hand_over(form.cleaned_data["file"].chunks())
            return redirect(request.get_full_path())
    except OSError as error:
        form.add_error(None, f"The backup could not be stored in {settings.DATA_DIR}: {error.strerror or error}")
    return _page(request, status=form_status(request), form=form, outcome=None if form.is_bound else outcome)


def _page(request: HttpRequest, *, status: HTTPStatus = HTTPStatus.OK, **facts: Any) -> HttpResponse:
    context = admin.site.each_context(request) | facts | {"title": "Restore a backup"}
    return TemplateResponse(request, "backup/restore.html", context, status=status)
