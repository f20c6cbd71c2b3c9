"""The administrator's pages of toolchains."""

from typing import Any

from django.contrib import admin
from django.db.models import QuerySet
from django.http import HttpRequest
from django.template.defaultfilters import filesizeformat
from django.urls import reverse
from unfold.enums import ActionVariant

from config.shared.admin import html
from config.shared.admin.action_views import Redirect
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.options import ReadOnlyAdmin
from contests.features.toolchains import forms, managing
from contests.features.toolchains.holders import holdings_of
from contests.tasks import why_tasks_wait
from judging.models import Toolchain
from judging.text import many

ADD = "judging.add_toolchain"
TONES = {"ready": "good", "building": "warn", "failed": "bad"}


def _state(toolchain: Toolchain) -> object:
    return html.badge(toolchain.state, TONES[toolchain.state])


def _name(toolchain: Toolchain) -> object:
    return html.named(toolchain.title, below=toolchain.key if toolchain.ready_at else toolchain.progress)


def _size(toolchain: Toolchain) -> object:
    sizes = [archive.file.size_bytes for archive in toolchain.archives.all()]
    return filesizeformat(sum(sizes)) if sizes else html.NOTHING


def _runners(toolchain: Toolchain) -> object:
    holdings = holdings_of(toolchain)
    return f"{sum(each.has_it for each in holdings)} of {len(holdings)}" if holdings else html.NOTHING


@admin.register(Toolchain)
class ToolchainAdmin(ReadOnlyAdmin):
    """The site's toolchains, the newest first."""

    change_form_template = "toolchains/toolchain.html"
    change_list_template = "operators/shared/live_list.html"
    list_before_template = "toolchains/intro.html"
    list_display: Any = ["name", "standing", "size", "runners", "added"]
    when_empty = "Each runner uses its own compilers. To give all the same ones, choose Add the usual languages."
    actions_list: Any = ["add_usual", "add_packages", "upload"]
    actions_detail: Any = ["remove"]

    name = column("Toolchain", _name)
    standing = column("State", _state)
    size = column("Size", _size)
    runners = column("Runners that have it", _runners)
    added = column("Added", lambda row: html.moment(row.created_at))

    def get_queryset(self, request: HttpRequest) -> QuerySet[Toolchain]:
        return super().get_queryset(request).prefetch_related("archives__file")

    def get_object_context(self, request: HttpRequest, obj: Toolchain) -> dict[str, Any]:
        return {
            "title": obj.title,
            "toolchain": obj,
            "state": _state(obj),
            "delay": why_tasks_wait() if obj.state == "building" else "",
            "libraries": sorted({library for listed in obj.libraries.values() for library in listed}),
            "holdings": holdings_of(obj),
            "contests": managing.contests_using(obj),
        }

    def _begun(self, request: HttpRequest, toolchains: list[Toolchain]) -> Redirect:
        for toolchain in toolchains:
            self.log_addition(request, toolchain, "Added.")
        page = html.page_of(toolchains[0]) if len(toolchains) == 1 else reverse("admin:judging_toolchain_changelist")
        return Redirect(f"The server is building {many(len(toolchains), 'toolchain')}. You can leave this page.", page)

    @dialog_action(
        description="Add the usual languages",
        permissions=[ADD],
        help_text="The server downloads these from conda-forge. New contests take them, and the others keep their versions.",
        form_submit_text="Add them",
        form_class=forms.UsualForm,
        icon="download",
    )
    def add_usual(self, request: HttpRequest, obj: None, form: forms.UsualForm) -> Redirect:
        return self._begun(request, [managing.add(language) for language in form.cleaned_data["languages"]])

    @dialog_action(
        description="Choose packages",
        permissions=[ADD],
        help_text="The server makes a toolchain of these packages from conda-forge, and of all that they need.",
        form_submit_text="Add the toolchain",
        form_class=forms.PackagesForm,
        icon="list",
    )
    def add_packages(self, request: HttpRequest, obj: None, form: forms.PackagesForm) -> Redirect:
        return self._begun(request, [managing.add(form.cleaned_data["language"], packages=form.cleaned_data["packages"])])

    @dialog_action(
        description="Upload an archive",
        permissions=[ADD],
        help_text="A .tar.gz, .tar.xz or .tar.bz2 file of at most 1 GB, with the compiler in its folder bin.",
        form_submit_text="Add the toolchain",
        form_class=forms.UploadForm,
        icon="upload",
    )
    def upload(self, request: HttpRequest, obj: None, form: forms.UploadForm) -> Redirect:
        chosen = form.cleaned_data
        return self._begun(request, [managing.add(chosen["language"], version=chosen["version"], archives=chosen["archives"])])

    @dialog_action(
        description="Delete",
        permissions=["judging.delete_toolchain"],
        help_text="The server and all runners remove its files. This cannot be undone.",
        form_submit_text="Delete the toolchain",
        form_class=forms.DeleteForm,
        icon="delete",
        variant=ActionVariant.DANGER,
        redirect_to="changelist",
    )
    def remove(self, request: HttpRequest, toolchain: Toolchain, form: forms.DeleteForm) -> str:
        managing.delete(toolchain.key)
        return f"{toolchain} is deleted."
