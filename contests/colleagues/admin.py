"""The dialogs in a class's settings that add and remove its teachers."""

from typing import Any

from django import forms
from django.conf import settings
from django.db.models import QuerySet
from django.http import HttpRequest
from django.urls import reverse
from unfold.enums import ActionVariant
from unfold.widgets import UnfoldAdminTextInputWidget

from config.shared.admin.actions import Dialog, Said, Secret, act
from config.shared.admin.extending import extend
from contests.admin.contest.admin import ActivityPages
from contests.colleagues import invitations
from contests.colleagues.invitations import INVITE, LIFETIME
from contests.models import Activity
from contests.models.options import is_class
from contests.site.accounts.forms import NameField


class Inviting(Dialog):
    """Ask for the colleague's name."""

    name = NameField()

    def __init__(self, *given: Any, **about: Any) -> None:
        super().__init__(*given, **about)
        self.fields["name"].widget = UnfoldAdminTextInputWidget()
        self.fields["name"].help_text = "For your list of teachers. Your colleague chooses a login and a password."

    def refusal(self) -> str:
        if not is_class(self.row):
            return "Only a class has teachers."
        if self.row.practice_for_id:
            return "The teachers of the class also have its practice session. Add her there."
        sender: Any = self.request.user
        if not invitations.may_invite(sender):
            return "A teacher gets all rights in the class, and your account lacks some. Ask an administrator."
        return ""

    def clean(self) -> dict[str, Any] | None:
        if refusal := self.refusal():
            raise forms.ValidationError(refusal)
        return super().clean()


class AboutOne(Dialog):
    """Confirm an act on the one of the class's `rows` that the address names as `which`."""

    def rows(self) -> QuerySet[Any]:
        raise NotImplementedError

    @property
    def named(self) -> Any:
        """Return the row; None if it is gone."""
        try:
            return forms.ModelChoiceField(self.rows()).clean(self.request.GET.get("which"))
        except forms.ValidationError:
            return None

    def refusal(self) -> str:
        return "" if self.named else "This is no longer in the list of teachers. Load the page again."

    def clean(self) -> dict[str, Any]:
        chosen = self.named
        if chosen is None:
            raise forms.ValidationError(self.refusal())
        return {"chosen": chosen}


class Removing(AboutOne):
    def rows(self) -> QuerySet[Any]:
        return self.row.colleagues.all()


class Withdrawing(AboutOne):
    def rows(self) -> QuerySet[Any]:
        return self.row.invitations.all()


@extend(Activity)
class WithColleagues(ActivityPages):
    """Adds the acts on a class's teachers."""

    actions_detail = ["add_teacher", "withdraw_invitation", "remove_teacher"]

    @act(
        "Add a teacher",
        permission=INVITE,
        text=f"You get a link to send. Whoever opens it within {LIFETIME.days} days can do everything in this class, and sees no other. "
        "It works once.",
        submit="Make the link",
        form=Inviting,
        icon="person_add",
        fits=is_class,
    )
    def add_teacher(self, request: HttpRequest, row: Activity, said: Said) -> Secret:
        sender: Any = request.user
        token = invitations.invite(row, name=said["name"], by=sender)
        link = request.build_absolute_uri(settings.PUBLIC_URL + reverse("invitation", args=[token]))
        return Secret(f"Send this link to {said['name']}.", link)

    @act(
        "Withdraw the link",
        permission=INVITE,
        text="The link no longer works.",
        submit="Withdraw it",
        form=Withdrawing,
        icon="link_off",
    )
    def withdraw_invitation(self, request: HttpRequest, row: Activity, said: Said) -> str:
        withdrawn, _ = row.invitations.filter(id=said["chosen"].id).delete()
        if not withdrawn:
            raise invitations.InvitationGone("Somebody has just used this link. Load the page again.")
        return f"The link for {said['chosen'].name} no longer works."

    @act(
        "Remove a teacher",
        permission=INVITE,
        text="This teacher can no longer open the class. Their problems, grades and comments stay.",
        submit="Remove the teacher",
        form=Removing,
        icon="person_remove",
        variant=ActionVariant.DANGER,
    )
    def remove_teacher(self, request: HttpRequest, row: Activity, said: Said) -> str:
        invitations.remove(said["chosen"])
        return f"{said['chosen'].name} no longer teaches {row.title}."
