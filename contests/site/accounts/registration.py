"""Make one's own account: as the installation allows it, or with a contest's joining code."""

from typing import Any

from django import forms
from django.conf import settings
from django.contrib.auth import authenticate
from django.contrib.auth.forms import UserCreationForm
from django.contrib.auth.models import User
from django.contrib.auth.views import RedirectURLMixin
from django.db import IntegrityError
from django.http import Http404, HttpRequest, HttpResponse, HttpResponseBase, HttpResponseRedirect
from django.utils.crypto import constant_time_compare
from django.utils.translation import gettext_lazy as _

from contests.accounts import joining, logins, ownership, personal_codes, rate_limits, registration
from contests.accounts.codes import normalized
from contests.errors import EnrolmentClosed
from contests.models import Activity, RegistrationMode
from contests.site.accounts.forms import (
    PASSWORD_HELP,
    AccountPage,
    NameField,
    code_field,
    log_in,
    redirect_after_joining,
    refuse_published,
    waiting_notice,
)
from judging.transactions import joint_transaction, other_cause

WRONG_CODE = _("This code is wrong or no longer valid.")
LOG_IN_FIRST = _("With a personal code, log in first and enter the code afterwards.")


class RegistrationForm(UserCreationForm):
    """A new account. `contest` is the one whose joining code was given."""

    code = code_field()
    name = NameField()
    field_order = ("code", "name", "username")
    contest: Activity | None = None

    class Meta(UserCreationForm.Meta):
        fields = ("username", "email")

    def __init__(self, *args: Any, needs_code: bool, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if not needs_code:
            del self.fields["code"]
        del self.fields["username"].widget.attrs["autofocus"]
        self.fields["username"].help_text = _("For logging in. Without spaces.")
        self.fields["email"].help_text = _("Optional. In case you forget your password.")
        self.fields["password1"].help_text, self.fields["password2"].help_text = PASSWORD_HELP, ""
        self.fields["password1"].validators.append(refuse_published)
        if not settings.SENDS_MAIL:
            del self.fields["email"]

    def clean_username(self) -> str:
        login: str = self.cleaned_data["username"]
        logins.refuse_taken(login)
        return login

    def clean_code(self) -> str:
        code = normalized(self.cleaned_data["code"])
        self.contest = joining.contest_with_code(code)
        if self.contest is None and not constant_time_compare(code, registration.policy().code):
            raise forms.ValidationError(LOG_IN_FIRST if personal_codes.place_with_code(code) else WRONG_CODE)
        return code

    def full_clean(self) -> None:
        """Do not tell somebody without the code which user names exist."""
        super().full_clean()
        if "code" in self.errors:
            self.errors.pop("username", None)


class Register(RedirectURLMixin, AccountPage):
    """The page that makes an account. With `by_code` it is there even while registration is off."""

    form_class = RegistrationForm
    template_name = "site/accounts/register.html"
    next_page = "contests"
    by_code = False
    joined: Activity | None = None

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        self.mode = RegistrationMode.CODE if self.by_code else registration.policy().mode
        if self.mode == RegistrationMode.OFF:
            raise Http404
        if request.user.is_authenticated:
            return HttpResponseRedirect(self.get_success_url())
        self.extra_context = {"title": _("Join with a code") if self.by_code else _("Create an account"), "submit": _("Create an account")}
        if self.by_code and settings.OPENID and personal_codes.is_any_awaited():
            self.extra_context["provider"] = settings.OPENID["name"]
        return super().dispatch(request, *args, **kwargs)

    def get_form_kwargs(self) -> dict[str, Any]:
        initial = {"code": self.request.GET.get("code")}
        return super().get_form_kwargs() | {"needs_code": self.mode == RegistrationMode.CODE, "initial": initial}

    def form_valid(self, form: RegistrationForm) -> HttpResponse:
        rate_limits.NEW_ACCOUNTS.count(self.request)
        try:
            account = self._create(form)
        except IntegrityError as error:
            form.add_error("username", other_cause(error) or User().unique_error_message(User, ["username"]))
            return self.form_invalid(form)
        except EnrolmentClosed as refusal:
            form.add_error("name", refusal.detail)
            return self.form_invalid(form)
        if not account.is_active:
            return waiting_notice(self.request)
        return self._enter(form, account)

    def form_invalid(self, form: RegistrationForm) -> HttpResponse:
        """Log in somebody who sends the form again, because the answer to the first was lost."""
        if set(form.errors) != {"username"}:
            return super().form_invalid(form)
        try:
            # Wrong passwords count as at the login page.
            account = authenticate(self.request, username=form["username"].value(), password=form.cleaned_data["password1"])
        except forms.ValidationError as refusal:
            return waiting_notice(self.request) if refusal.code == "inactive" else super().form_invalid(form)
        if not isinstance(account, User) or account.is_staff:
            return super().form_invalid(form)
        # Where a class shares a password, another pupil can choose the same user name.
        if account.first_name and account.first_name.casefold() != form.cleaned_data["name"].casefold():
            return super().form_invalid(form)
        if form.contest:
            try:
                with joint_transaction():
                    self.joined = joining.admit(form.contest, account, name=form.cleaned_data["name"])
            except EnrolmentClosed as refusal:
                del form.errors["username"]
                form.add_error("name", refusal.detail)
                return super().form_invalid(form)
        return self._enter(form, account)

    def _enter(self, form: RegistrationForm, account: User) -> HttpResponse:
        log_in(self.request, account)
        return redirect_after_joining(account, self.joined) if self.joined else super().form_valid(form)

    def _create(self, form: RegistrationForm) -> User:
        account: User = form.save(commit=False)
        account.first_name = form.cleaned_data["name"]
        with joint_transaction():
            registration.register(account, needs_approval=self.mode == RegistrationMode.APPROVAL)
            if form.contest:
                ownership.set_owner([account], form.contest.organization_id)
                self.joined = joining.admit(form.contest, account, name=account.first_name)
            logins.claim([account])
        return account
