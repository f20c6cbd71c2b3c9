"""The page on which an administrator downloads a backup, and the warning that there is none."""

import tempfile
from collections.abc import Mapping
from datetime import UTC, datetime
from pathlib import Path
from typing import Any

from django import forms
from django.conf import settings
from django.contrib import admin, messages
from django.contrib.auth import authenticate
from django.core.exceptions import PermissionDenied
from django.core.management import CommandError
from django.http import FileResponse, HttpRequest, HttpResponseBase
from django.template import Context
from django.template.defaultfilters import filesizeformat
from django.template.response import TemplateResponse
from django.utils import timezone
from unfold.widgets import BASE_INPUT_CLASSES, UnfoldAdminRadioSelectWidget

from config.backup import daily, stored
from config.backup.failures import explained, lost_files
from config.backup.write import write_backup

NEW = "new"


class DownloadForm(forms.Form):
    backup = forms.ChoiceField(
        label="Which backup",
        initial=NEW,
        widget=UnfoldAdminRadioSelectWidget,
        error_messages={"invalid_choice": "That backup has made room for a newer one. Choose another."},
    )
    password = forms.CharField(
        label="Your password",
        strip=False,
        help_text="A backup holds every test and all accounts, so Assize asks again.",
        widget=forms.PasswordInput({"autocomplete": "current-password", "class": " ".join(BASE_INPUT_CLASSES)}),
    )

    def __init__(self, request: HttpRequest) -> None:
        super().__init__(request.POST if request.method == "POST" else None)
        self._request = request
        self.daily = {backup.path.name: backup for backup in daily.kept()}
        choice: Any = self.fields["backup"]
        choice.choices = [(NEW, "A new one, as of now")]
        choice.choices += [(name, _label(backup)) for name, backup in self.daily.items()]
        if not self.daily:
            choice.widget = forms.HiddenInput()

    def clean_password(self) -> str:
        """Check it as a login does, so that guesses count against the same limit."""
        user = self._request.user
        password: str = self.cleaned_data["password"]
        if not user.has_usable_password():  # type: ignore[union-attr]
            raise forms.ValidationError(f"Your account has no password. Run `{settings.COMMAND} backup` on the server.")
        if authenticate(self._request, username=user.get_username(), password=password) != user:
            raise forms.ValidationError("This is not your password.")
        return password


def may_download(request: HttpRequest) -> bool:
    """A backup opens every account, so no role is enough."""
    return bool(getattr(request.user, "is_superuser", False))


def page(request: HttpRequest) -> HttpResponseBase:
    if not may_download(request):
        raise PermissionDenied
    if request.headers.get("HX-Target") == "last-backup":
        # The whole page would use up the message about an incomplete backup.
        return TemplateResponse(request, "backup/last.html", {"last": stored.last_backup_at()})

    form = DownloadForm(request)
    if form.is_valid():
        try:
            with explained("No backup was written"):
                return _download(request, form)
        except CommandError as failure:
            form.add_error(None, str(failure))

    facts = {"title": "Backups", "form": form, "last": stored.last_backup_at(), "kept": daily.KEPT}
    return TemplateResponse(request, "backup/download.html", admin.site.each_context(request) | facts)


def warning_facts(page: Context) -> Mapping[str, Any]:
    """Return what Health says of backups."""
    last = stored.last_backup_at()
    return {
        "last_backup": last,
        "is_backup_late": stored.is_late(last),
        "may_download": may_download(page["request"]),
    }


def _download(request: HttpRequest, form: DownloadForm) -> FileResponse:
    if chosen := form.daily.get(form.cleaned_data["backup"]):
        return FileResponse(chosen.path.open("rb"), as_attachment=True)

    name = datetime.now(UTC).strftime(daily.NAME_FORMAT)
    with tempfile.TemporaryDirectory(dir=settings.FILE_UPLOAD_TEMP_DIR) as folder:
        file = Path(folder, name)
        manifest, lost = write_backup(file)
        if lost:
            # The answer is a file, so its name must tell. The next page has the details.
            name = f"INCOMPLETE-{name}"
            messages.error(request, str(lost_files(lost, "The backup holds everything else. Keep your earlier backups.")))
        else:
            stored.note_backup(manifest.made_at)
        # An open file outlives its folder.
        return FileResponse(file.open("rb"), as_attachment=True, filename=name)


def _label(backup: daily.DailyBackup) -> str:
    return f"The daily one of {timezone.localtime(backup.made_at):%a %d %b, %H:%M %Z} ({filesizeformat(backup.size)})"
