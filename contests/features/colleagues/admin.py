"""The dialogs in a class's settings that add and remove its teachers."""

from typing import Any

from django import forms
from django.db.models import QuerySet
from django.http import HttpRequest
from django.urls import reverse
from unfold.enums import ActionVariant
from unfold.widgets import UnfoldAdminTextInputWidget

from config.shared.accounts.own_https import operators_url
from config.shared.admin.action_views import Secret
from config.shared.admin.decorators import dialog_action
from config.shared.admin.extensions import AdminExtension, register_extension
from config.shared.admin.forms import ActionForm
from contests.features.colleagues import invitations
from contests.features.colleagues.invitations import INVITE, LIFETIME
from contests.models import Activity
from contests.models.options import is_class
from contests.site.accounts.forms import NameField


class InviteTeacherForm(ActionForm):
    """Ask for the colleague's name."""

    name = NameField()

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["name"].widget = UnfoldAdminTextInputWidget()
        self.fields["name"].help_text = "For your list of teachers. Your colleague chooses a login and a password."

    def get_refusal(self) -> str:
        if not is_class(self.obj):
            return "Only a class has teachers."
        if self.obj.practice_for_id:
            return "The teachers of the class also have its practice session. Add her there."
        sender: Any = self.request.user
        if not invitations.may_invite(sender):
            return "A teacher gets all rights in the class, and your account lacks some. Ask an administrator."
        return ""

    def clean(self) -> dict[str, Any] | None:
        if refusal := self.get_refusal():
            raise forms.ValidationError(refusal)
        return super().clean()


class ChosenRowForm(ActionForm):
    """Confirm an action on the one of the class's `rows` that the address names as `which`."""

    def rows(self) -> QuerySet[Any]:
        raise NotImplementedError

    @property
    def object_name(self) -> Any:
        """Return the row; None if it is gone."""
        try:
            return forms.ModelChoiceField(self.rows()).clean(self.request.GET.get("which"))
        except forms.ValidationError:
            return None

    def get_refusal(self) -> str:
        return "" if self.object_name else "This is no longer in the list of teachers. Load the page again."

    def clean(self) -> dict[str, Any]:
        chosen = self.object_name
        if chosen is None:
            raise forms.ValidationError(self.get_refusal())
        return {"chosen": chosen}


class RemoveTeacherForm(ChosenRowForm):
    def rows(self) -> QuerySet[Any]:
        return self.obj.colleagues.all()


class WithdrawInvitationForm(ChosenRowForm):
    def rows(self) -> QuerySet[Any]:
        return self.obj.invitations.all()


@register_extension(Activity)
class ColleaguesExtension(AdminExtension):
    """Adds the actions on a class's teachers."""

    actions_detail = ["add_teacher", "withdraw_invitation", "remove_teacher"]

    @dialog_action(
        description="Add a teacher",
        permissions=[INVITE],
        help_text=f"You get a link to send. Whoever opens it within {LIFETIME.days} days can do everything in this class, and sees no "
        "other. It works once.",
        form_submit_text="Make the link",
        form_class=InviteTeacherForm,
        is_available=is_class,
    )
    def add_teacher(self, request: HttpRequest, contest: Activity, form: InviteTeacherForm) -> Secret:
        sender: Any = request.user
        token = invitations.invite(contest, name=form.cleaned_data["name"], by=sender)
        link = operators_url(request) + reverse("invitation", args=[token])
        return Secret(f"Send this link to {form.cleaned_data['name']}.", link)

    @dialog_action(
        description="Withdraw the link",
        permissions=[INVITE],
        help_text="The link no longer works.",
        form_submit_text="Withdraw it",
        form_class=WithdrawInvitationForm,
    )
    def withdraw_invitation(self, request: HttpRequest, contest: Activity, form: WithdrawInvitationForm) -> str:
        withdrawn, _ = contest.invitations.filter(id=form.cleaned_data["chosen"].id).delete()
        if not withdrawn:
            raise invitations.InvitationGone("Somebody has just used this link. Load the page again.")
        return f"The link for {form.cleaned_data['chosen'].name} no longer works."

    @dialog_action(
        description="Remove a teacher",
        permissions=[INVITE],
        help_text="This teacher can no longer open the class. Their problems, grades and comments stay.",
        form_submit_text="Remove the teacher",
        form_class=RemoveTeacherForm,
        variant=ActionVariant.DANGER,
    )
    def remove_teacher(self, request: HttpRequest, contest: Activity, form: RemoveTeacherForm) -> str:
        invitations.remove(form.cleaned_data["chosen"])
        return f"{form.cleaned_data['chosen'].name} no longer teaches {contest.title}."
