"""Accounts, roles and second factors, in the site's own look and with no secret on any page."""

from importlib import import_module
from typing import Any

from django import forms
from django.conf import settings
from django.contrib import admin
from django.contrib.admin import RelatedFieldListFilter
from django.contrib.auth import admin as auth_admin
from django.contrib.auth.models import Group, User
from django.db.models import QuerySet
from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.html import format_html
from django_otp.plugins.otp_static.models import StaticDevice
from django_otp.plugins.otp_totp.models import TOTPDevice
from unfold.enums import ActionVariant
from unfold.forms import AdminPasswordChangeForm, UserChangeForm, UserCreationForm
from unfold.widgets import UnfoldAdminCheckboxSelectMultipleWidget, UnfoldBooleanSwitchWidget

from config.shared.admin import html
from config.shared.admin.decorators import column, dialog_action
from config.shared.admin.forms import ReasonForm
from config.shared.admin.merging import MergingModelForm
from config.shared.admin.options import BaseAdmin, ReadOnlyAdmin
from config.shared.pages.not_done import with_form_status
from contests.accounts import logins, ownership, registration
from contests.admin.users.organizations import OwnerForm
from contests.admin.users.registration import DecisionForm, RegistrationFilter, RegistrationModeForm
from contests.models import Registration
from judging.text import many
from judging.transactions import one_transaction

ROLES = {
    "balloons": "brings balloons and printouts",
    "clarifications": "answers questions and announces to all teams",
    "observer": "sees contests and judging, changes nothing",
    "judge": "also reads programs, rejudges and answers questions",
    "contest operator": "also prepares and directs contests",
    "administrator": "everything, also users and maintenance",
}
"""The usual roles with their tasks. An administrator can make others."""
LOCKED_OUT = (
    "This person logs in through the provider, which operators cannot do. A role would lock them out, also of their own classes. "
    "Add a second account for the role, or switch on “End its login through the provider”."
)

# If a command imports this before the admin finds them, they would be registered afterwards.
import_module("django_otp.plugins.otp_static.admin")
import_module("django_otp.plugins.otp_totp.admin")
# Stock pages of third parties: in another look, with secrets on them, or with deletes that ask for no reason.
for model in (User, Group, TOTPDevice, StaticDevice):
    if admin.site.is_registered(model):
        admin.site.unregister(model)


class UniqueLoginMixin(MergingModelForm):
    """Refuses a new login that another account has in any spelling."""

    def clean_username(self) -> str:
        login: str = self.cleaned_data["username"]
        # An account of an earlier release may share its login, and must stay editable.
        if login != self.instance.username:
            logins.lock()  # the admin validates and saves in one transaction
            logins.refuse_taken(login, besides=self.instance)
        return login


class NewAccountForm(UniqueLoginMixin, UserCreationForm):
    """A new account."""


class AccountForm(UniqueLoginMixin, UserChangeForm):
    """An account, with its rights in the words of this site."""

    ends_openid = forms.BooleanField(
        label="End its login through the provider",
        required=False,
        widget=UnfoldBooleanSwitchWidget,
        help_text="Needed to give this account a role. Afterwards, set a password for it.",
    )

    class Meta(UserChangeForm.Meta):
        labels = {
            "is_active": "May log in",
            "is_staff": "May open this site",
            "is_superuser": "All rights",
            "user_permissions": "Further rights",
        }
        help_texts = {
            "is_active": "Switch it off instead of deleting an account.",
            "is_staff": "An account that has a role can always open this site.",
            "is_superuser": "Also rights that no role gives.",
            "user_permissions": "In addition to those of the roles.",
        }

    def clean(self) -> dict[str, Any]:
        cleaned_data: dict[str, Any] = super().clean() or {}
        becomes_operator = any(cleaned_data.get(name) for name in ("groups", "is_staff", "is_superuser"))
        if becomes_operator and _uses_openid(self.instance) and not cleaned_data.get("ends_openid"):
            self.add_error("groups", LOCKED_OUT)
        return cleaned_data


def _uses_openid(account: User) -> bool:
    if account.is_staff or account.is_superuser:
        return False
    return Registration.objects.filter(user=account.pk, subject__gt="").exists()


class RoleFilter(RelatedFieldListFilter):
    """By role, under the name that the pages use."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.title = "role"


def _origin(user: User) -> str:
    made = getattr(user, "registration", None)
    if made is None:
        return ""
    return html.badge("waits for approval", "info") if made.awaits_approval else "by OpenID" if made.subject else "registered"


def _roles_of(user: Any) -> str:
    roles = [role.name for role in user.groups.all()]
    if roles:
        return ", ".join(roles)
    if user.is_superuser:
        return "all rights"
    return ", ".join(f"teacher of {colleague.activity.title}" for colleague in user.teaches.all())


@admin.register(User)
class UserAdmin(auth_admin.UserAdmin, BaseAdmin):
    """Everybody who can log in: operators, and participants."""

    form = AccountForm
    add_form = NewAccountForm
    change_password_form = AdminPasswordChangeForm
    list_display = ("username", "full_name", "roles", "is_active", "origin", "organizer")
    list_filter = (("groups", RoleFilter), "is_active", RegistrationFilter)
    add_fieldsets = [(None, {"fields": ["username", "password1", "password2", "groups"]})]
    fieldsets = [
        (None, {"fields": ["username", "new_password", "groups", "is_active"]}),
        ("Person", {"fields": ["first_name", "last_name", "email", "last_login"]}),
        ("Advanced", {"classes": ["collapse"], "fields": ["is_staff", "is_superuser", "user_permissions"]}),
    ]
    readonly_fields = ["new_password", "last_login"]
    filter_horizontal = ["user_permissions"]
    actions = ["decide", "set_owner"]
    list_filter_submit = False
    actions_list = ["set_registration"]
    when_empty = "Nobody has an account yet."

    new_password = column("Password", lambda user: format_html('<a class="az-link" href="{}">Set a new one</a>', _password_page(user)))
    origin = column("Registration", _origin)
    organizer = column("Organizer", lambda user: user.owner.organization.name if hasattr(user, "owner") else "")
    full_name = column("Name", lambda user: user.get_full_name())
    roles = column("Roles", _roles_of)

    def get_fieldsets(self, request: HttpRequest, obj: Any = None) -> Any:
        fieldsets = list(super().get_fieldsets(request, obj))
        if obj and _uses_openid(obj):
            fieldsets.insert(1, ("OpenID", {"fields": ["ends_openid"]}))
        return fieldsets

    def user_change_password(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        return with_form_status(request, super().user_change_password(request, *args, **kwargs))

    def get_queryset(self, request: HttpRequest) -> QuerySet[User]:
        found = super().get_queryset(request).select_related("registration", "owner__organization")
        return found.prefetch_related("groups", "teaches__activity")

    def formfield_for_manytomany(self, db_field: Any, request: HttpRequest, **more: Any) -> Any:
        """Show the roles as boxes to tick."""
        if db_field.name == "groups":
            more |= {"widget": UnfoldAdminCheckboxSelectMultipleWidget, "label": "Roles", "help_text": "Teams have no role."}
            field = db_field.formfield(**more)
            field.label_from_instance = lambda role: f"{role.name}: {ROLES[role.name]}" if role.name in ROLES else role.name
            return field
        return _in_words(super().formfield_for_manytomany(db_field, request, **more))

    def save_related(self, request: HttpRequest, form: Any, formsets: Any, change: Any) -> None:
        """Let an account with a role into the operators' site."""
        super().save_related(request, form, formsets, change)
        if "groups" in form.changed_data:
            account = form.instance
            User.objects.filter(pk=account.pk).update(is_staff=account.is_superuser or account.groups.exists() or account.teaches.exists())
        if form.instance.is_active:
            Registration.objects.filter(user=form.instance).update(awaits_approval=False)

    @dialog_action(
        description="Registration",
        permissions=["auth.add_user"],
        help_text="People make their own accounts on the login page. These have no role and take part in no contest yet.",
        form_class=RegistrationModeForm,
        icon="how_to_reg",
    )
    def set_registration(self, request: HttpRequest, obj: None, form: RegistrationModeForm) -> str:
        policy = registration.set_mode(form.cleaned_data["mode"])
        self.log_change(request, policy, "Changed who may register.")
        return f"Who may register: {policy.get_mode_display()} {policy.code}".strip() + "."

    @dialog_action(
        description="Approve or decline",
        permissions=["auth.change_user"],
        help_text="Only accounts that wait for approval are changed.",
        form_class=DecisionForm,
        all_at_once=True,
    )
    def decide(self, request: HttpRequest, users: list[User], form: DecisionForm) -> str:
        decided = registration.decide(users, approved=form.cleaned_data["decision"] == "approve")
        for account in decided:
            self.log_change(request, account, f"Registration {form.cleaned_data['decision']}d.")
        return f"{many(len(decided), 'account')} {form.cleaned_data['decision']}d."

    @dialog_action(
        description="Hand to an organizer",
        permissions=["auth.change_user"],
        help_text="The limited operators of this organizer can then give these accounts new passwords, and so log in as them.",
        form_class=OwnerForm,
        all_at_once=True,
    )
    def set_owner(self, request: HttpRequest, users: list[User], form: OwnerForm) -> str:
        organization = form.cleaned_data["organization"]
        operators = [account for account in users if account.is_staff or account.is_superuser]
        handed = [account for account in users if account not in operators]
        with one_transaction():
            ownership.set_owner(handed, organization.id if organization else None)
        words = f"handed to {organization or 'no organizer'}."
        for account in handed:
            self.log_change(request, account, f"Account {words} {form.cleaned_data['reason']}")
        if operators:
            words += f" Left out: {many(len(operators), 'operator')}."
        return f"{many(len(handed), 'account')} {words}"


def _in_words(field: Any) -> Any:
    """Let a field of permissions say what each allows: Django would begin with the names of its app and its model."""
    field.label_from_instance = lambda permission: permission.name.removeprefix("Can ").capitalize()
    return field


def _password_page(user: User) -> str:
    return reverse("admin:auth_user_password_change", args=[user.pk])


@admin.register(Group)
class GroupAdmin(auth_admin.GroupAdmin, BaseAdmin):  # type: ignore[misc]
    """Say what an account may do, by role."""

    actions: Any = None
    when_empty = "There is no role. Only accounts with all rights can open this site."
    can_delete = True

    def formfield_for_manytomany(self, db_field: Any, request: HttpRequest | None = None, **more: Any) -> Any:
        """Show the rights by what they allow."""
        return _in_words(super().formfield_for_manytomany(db_field, request, **more))

    def get_deleted_objects(self, objs: Any, request: HttpRequest) -> tuple[list[str], dict[str, int], set[str], list[str]]:
        """Name the role alone: Django's own list has a line for each of its rights."""
        return [str(role) for role in objs], {"roles": len(objs)}, set(), []


@admin.register(TOTPDevice)
class TOTPDeviceAdmin(ReadOnlyAdmin):
    """List the operators with a second factor. No page shows the secrets."""

    change_form_template = "operators/users/factor.html"
    list_display: Any = ["user", "name", "since", "used"]
    list_select_related = ["user"]
    search_fields = ("user__username",)
    when_empty = f"Nobody has a second factor. On the server: {settings.COMMAND} operator_otp NAME"
    actions_detail = ["remove"]

    since = column("Since", lambda device: html.moment(device.created_at))
    used = column("Last used", lambda device: html.moment(device.last_used_at))

    def get_object_context(self, request: HttpRequest, obj: Any) -> dict[str, Any]:
        return {"title": f"Login code of {obj.user}", "device": obj}

    @dialog_action(
        description="Remove",
        permissions=["otp_totp.delete_totpdevice"],
        help_text="Use this if a phone was lost. The operator cannot log in until a new second factor is set up on the server.",
        form_submit_text="Remove it",
        icon="delete",
        variant=ActionVariant.DANGER,
        redirect_to="changelist",
    )
    def remove(self, request: HttpRequest, device: TOTPDevice, form: ReasonForm) -> str:
        TOTPDevice.objects.filter(id=device.id).delete()
        return f"The second factor of {device.user} was removed."
