"""The dialogs that add and delete toolchains."""

from contextlib import AbstractContextManager
from typing import Any

from django import forms
from django.template.defaultfilters import filesizeformat
from unfold.widgets import (
    UnfoldAdminCheckboxSelectMultipleWidget,
    UnfoldAdminFileFieldWidget,
    UnfoldAdminSelectWidget,
    UnfoldAdminTextareaWidget,
    UnfoldAdminTextInputWidget,
)

from config.shared.admin.forms import ActionForm, NoteForm
from contests.features.toolchains import managing
from contests.features.toolchains.contents import leading_languages
from contests.features.toolchains.errors import ToolchainUnusable
from contests.features.toolchains.usual import USUAL, Offer, offers
from judging.transactions import slow_transaction
from runners.agent.rules.language_table import known_language
from runners.models import Architecture


class AddingForm(ActionForm):
    @classmethod
    def lock(cls) -> AbstractContextManager[object]:
        return slow_transaction()


class UsualForm(AddingForm):
    """Show what conda-forge has today. `?languages=python3` offers only that one."""

    languages = forms.MultipleChoiceField(
        choices=lambda: [(language, known_language(language).title) for language in USUAL],
        widget=UnfoldAdminCheckboxSelectMultipleWidget,
        error_messages={"required": "Tick at least one."},
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._refusal = ""
        if self.is_bound and self.data.get("languages"):
            return
        asked = [language for language in self.request.GET.getlist("languages") if language in USUAL]
        try:
            offered = offers(asked or USUAL)
        except ToolchainUnusable as refusal:
            self._refusal = refusal.detail
            return
        field: Any = self.fields["languages"]
        field.choices = [(offer.language, _label(offer)) for offer in offered]
        field.initial = [offer.language for offer in offered if offer.is_advised]

    def get_refusal(self) -> str:
        return self._refusal


def _label(offer: Offer) -> str:
    sentences = [f"{offer.title}, {filesizeformat(offer.size_bytes)}."]
    if offer.is_present:
        sentences.append("The site has it already.")
    if offer.newer:
        sentences.append(f"It is older than {offer.newer}, which your runners have.")
    if offer.lost:
        sentences.append(f"Teams would lose {', '.join(offer.lost)}.")
    return " ".join(sentences)


class LanguageForm(AddingForm):
    language = forms.ChoiceField(
        choices=lambda: [(language.id, language.title) for language in leading_languages()],
        initial="python3",
        widget=UnfoldAdminSelectWidget,
    )


class PackagesForm(LanguageForm):
    packages = forms.CharField(
        max_length=5000,
        help_text="One on each line, the compiler first. A version may follow the name.",
        widget=UnfoldAdminTextareaWidget({"rows": 4, "placeholder": "python 3.15.*\nnumpy\nsympy"}),
    )

    def clean_packages(self) -> list[str]:
        return [line.strip() for line in self.cleaned_data["packages"].splitlines() if line.strip()]


class UploadForm(LanguageForm):
    version = forms.CharField(
        max_length=40,
        help_text="The first number that the compiler prints for its version.",
        widget=UnfoldAdminTextInputWidget({"placeholder": "3.15.1"}),
    )
    x86_64 = forms.FileField(label="Archive for x86-64", required=False, widget=UnfoldAdminFileFieldWidget)
    aarch64 = forms.FileField(label="Archive for Arm", required=False, widget=UnfoldAdminFileFieldWidget)

    def clean(self) -> dict[str, Any]:
        super().clean()
        chosen = filter(self.cleaned_data.get, Architecture.values)
        archives = {name: self.cleaned_data[name] for name in chosen}
        if not archives and not self.errors:
            raise forms.ValidationError("Choose an archive.")
        return self.cleaned_data | {"archives": archives}


class DeleteForm(NoteForm):
    def get_refusal(self) -> str:
        return managing.why_kept(self.obj)
