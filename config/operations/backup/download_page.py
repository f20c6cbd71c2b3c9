"""The page on which an administrator downloads a backup, and the warning that there is none."""

import tempfile
from collections.abc import Mapping
from contextlib import ExitStack
from datetime import UTC, datetime
from typing import IO, Any

from django import forms
from django.conf import settings
from django.contrib import admin, messages
from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.auth import authenticate
from django.contrib.auth.models import User
from django.contrib.contenttypes.models import ContentType
from django.core.exceptions import PermissionDenied
from django.core.management import CommandError
from django.http import FileResponse, HttpRequest, HttpResponseBase
from django.template import Context
from django.template.defaultfilters import filesizeformat
from django.template.response import TemplateResponse
from django.utils import timezone
from unfold.widgets import BASE_INPUT_CLASSES, UnfoldAdminRadioSelectWidget

from config.operations.backup import daily, stored
from config.operations.backup.failures import explained, lost_files
from config.operations.backup.history import last_backup_at
from config.operations.backup.write import write_backup
from config.shared.pages.not_done import FormResponse
from judging.models import Toolchain

NEW = "new"
DOWNLOADED = "Downloaded the backup"
DOWNLOADS_SHOWN = 5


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
            raise forms.ValidationError(f'Your account has no password. Run "{settings.COMMAND} backup" on the server.')
        if authenticate(self._request, username=user.get_username(), password=password) != user:
            raise forms.ValidationError("This is not your password.")
        return password


def may_download(request: HttpRequest) -> bool:
    """Return True for an operator who can change every account, and so could take all rights."""
    user: Any = request.user
    site: Any = admin.site
    return user.has_perm("auth.change_user") and site.limit(request) is None


def page(request: HttpRequest) -> HttpResponseBase:
    if not may_download(request):
        raise PermissionDenied
    if request.headers.get("HX-Target") == "div#last-backup":
        # The whole page would use up the message about an incomplete backup.
        return TemplateResponse(request, "backup/last.html", _history())

    form = DownloadForm(request)
    if form.is_valid():
        try:
            with explained("No backup was written"):
                return _download(request, form)
        except CommandError as failure:
            form.add_error(None, str(failure))

    facts = {"title": "Backups", "form": form, "kept": daily.KEPT, **_history()}
    return FormResponse(request, "backup/download.html", admin.site.each_context(request) | facts)


def warning_facts(page: Context) -> Mapping[str, Any]:
    """Return what Health says of backups."""
    return {
        "has_backup": settings.OTHER_BACKUPS or last_backup_at() is not None,
        "may_download": may_download(page["request"]),
    }


def _history() -> dict[str, Any]:
    """Return the time of the last backup, and the newest downloads."""
    of_accounts = LogEntry.objects.filter(content_type=ContentType.objects.get_for_model(User))
    downloads = of_accounts.filter(change_message__startswith=DOWNLOADED).select_related("user")
    return {"last": last_backup_at(), "downloads": downloads[:DOWNLOADS_SHOWN]}


def _download(request: HttpRequest, form: DownloadForm) -> FileResponse:
    file: IO[bytes]
    with ExitStack() as on_failure:
        if chosen := form.daily.get(form.cleaned_data["backup"]):
            file = on_failure.enter_context(chosen.path.open("rb"))
            name = chosen.path.name
        else:
            # This file has no name, so it is gone after the answer, and after a kill.
            file = on_failure.enter_context(tempfile.TemporaryFile(dir=settings.DATA_DIR))
            name = _write_new(request, file)
        account = User.objects.get(username=request.user.get_username())
        LogEntry.objects.log_actions(account.pk, [account], CHANGE, f"{DOWNLOADED} {name}.")
        # The response closes it.
        on_failure.pop_all()
    return FileResponse(file, as_attachment=True, filename=name)


def _write_new(request: HttpRequest, file: IO[bytes]) -> str:
    """Write a backup into the file, and return the name for its download."""
    name = datetime.now(UTC).strftime(daily.NAME_FORMAT)
    manifest, lost = write_backup(file, folder=settings.DATA_DIR)
    file.seek(0)
    if lost:
        # The answer is a file, so its name must tell. The next page has the details.
        remedy = "The backup holds everything else. Keep your earlier backups."
        messages.error(request, str(lost_files(lost, remedy)))
        return f"INCOMPLETE-{name}"
    stored.note_backup(manifest.made_at)
    return name


def _label(backup: daily.DailyBackup) -> str:
    without = ", without toolchains" if Toolchain.objects.exists() else ""
    return f"The daily one of {timezone.localtime(backup.made_at):%a %d %b, %H:%M %Z} ({filesizeformat(backup.size)}{without})"
