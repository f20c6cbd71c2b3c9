"""The dialog that adds a problem of a type that is not built in."""

from typing import Any

from django import forms
from unfold.widgets import UnfoldAdminFileFieldWidget, UnfoldAdminTextInputWidget

from config.shared.admin.forms import ActionForm
from contests.admin.shared.part_field import PartField, asks_for_part
from contests.errors import PackageRefused
from contests.importing.drops.receiving import Upload, receive
from contests.models import Drop, DropPurpose
from contests.problems.own_types import TYPE_LENGTH, validate_config, validate_new_type
from contests.problems.packages import TITLE_LENGTH
from contests.site.wording import worded
from judging.markup.json_preview import JsonField


class OwnTypeForm(ActionForm):
    problem_type = forms.CharField(
        max_length=TYPE_LENGTH,
        validators=[validate_new_type],
        widget=UnfoldAdminTextInputWidget,
        help_text="The name that your runners use for this type, such as riddle@1.",
    )
    # The file stays chosen when the dialog comes back with a fault.
    package = forms.FileField(
        label="File",
        widget=UnfoldAdminFileFieldWidget({"hx-preserve": True}),
    )
    title = forms.CharField(
        required=False,
        max_length=TITLE_LENGTH,
        widget=UnfoldAdminTextInputWidget,
        help_text="Empty: the file's name. A problem with the same type and title is replaced.",
    )
    config = JsonField(
        label="Configuration",
        validators=[validate_config],
        help_text='Optional. A JSON object for the judge, such as {"languages": ["sql"]}. It becomes public with the results.',
    )

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if asks_for_part(self.obj.rounds.all(), self.data):
            self.fields["part"] = PartField(self.obj.rounds.all(), label=worded("$Part", self.obj))

    def save(self) -> Drop:
        """Store the file as a drop. Raises PackageRefused if it cannot be stored."""
        file = self.cleaned_data["package"]
        part = self.cleaned_data.get("part")
        drop = Drop(
            contest=self.obj,
            user_id=self.request.user.pk,
            purpose=DropPurpose.PROBLEMS,
            part_id=part.id if part else None,
            name=file.name,
            problem_type=self.cleaned_data["problem_type"],
            title=self.cleaned_data["title"],
            config=self.cleaned_data["config"],
        )
        receive(drop, [Upload(file.name, file.file)], in_background=True)
        if drop.upload is None:
            raise PackageRefused(drop.candidates.get().reason)
        return drop
