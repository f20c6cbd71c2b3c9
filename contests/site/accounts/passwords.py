"""Change one's password, or reset a forgotten one by mail."""

from typing import Any

from django import forms
from django.conf import settings
from django.contrib.auth import authenticate, views
from django.contrib.auth.forms import PasswordChangeForm, PasswordResetForm, SetPasswordForm
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import redirect
from django.utils.translation import gettext_lazy as _

from contests.accounts import rate_limits, reset_mail
from contests.site.accounts.forms import PASSWORD_HELP, AccountPage, notice, refuse_published

CHANGE, FORGOTTEN = _("Change password"), _("Forgot your password?")


class NewPasswordForm(SetPasswordForm):
    """A new password, twice."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["new_password1"].help_text, self.fields["new_password2"].help_text = PASSWORD_HELP, ""
        self.fields["new_password1"].validators.append(refuse_published)

    def save(self, commit: bool = True) -> Any:  # noqa: FBT001, FBT002 - Django's signature
        """Store the password alone: an administrator may be switching the account off at this moment."""
        super().save(commit=False).save(update_fields=["password"])
        return self.user


class ChangeForm(NewPasswordForm, PasswordChangeForm):
    """The old password too, under the login's limit on guesses."""

    def __init__(self, *args: Any, request: HttpRequest, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.request = request

    def clean_old_password(self) -> str:
        password: str = self.cleaned_data["old_password"]
        if authenticate(self.request, username=self.user.get_username(), password=password) is None:
            raise forms.ValidationError(self.error_messages["password_incorrect"])
        return password


class PasswordPage(AccountPage):
    """The frame of both pages that set a password."""

    extra_context: Any = {"submit": CHANGE}
    title: Any = CHANGE
    success_url = "/"

    def changed(self) -> HttpResponse:
        text = _("Your password is changed. Other devices are logged out.")
        return notice(self.request, CHANGE, text, offers_login=not self.request.user.is_authenticated)


class Change(PasswordPage, views.PasswordChangeView):
    """For participants. Operators are led to their own page, which asks for the second factor."""

    form_class = ChangeForm

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        if request.user.is_staff:
            return redirect("admin:password_change")
        if request.user.is_authenticated and not request.user.has_usable_password():
            return notice(request, CHANGE, _("You log in through another service. Change your password there."))
        return super().dispatch(request, *args, **kwargs)

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"request": self.request}

    def form_valid(self, form: Any) -> HttpResponse:
        super().form_valid(form)
        return self.changed()


class Forgotten(AccountPage):
    """Ask for a mail. The answer is the same whether or not an account has the address."""

    form_class = PasswordResetForm
    extra_context = {"title": FORGOTTEN, "submit": _("Send me a link")}

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        if not settings.SENDS_MAIL:
            return notice(request, FORGOTTEN, _("Ask the organisers for a new password."))
        return super().dispatch(request, *args, **kwargs)

    def form_valid(self, form: Any) -> HttpResponse:
        rate_limits.RESET_REQUESTS.count(self.request)
        address = form.cleaned_data["email"]
        if not rate_limits.MAILS_TO_ONE.allows(address.lower()):
            return notice(
                self.request, FORGOTTEN, _("This address was asked for too often. Use the last link, or wait an hour."), status=429
            )
        reset_mail.send_links(address)
        return notice(
            self.request, FORGOTTEN, _("If a participant has this address, a link is on its way. If none comes, ask the organisers.")
        )


class Reset(PasswordPage, views.PasswordResetConfirmView):
    """The page behind the mail's link. It does not log the user in."""

    form_class = NewPasswordForm

    def get_user(self, uidb64: str) -> Any:
        account: Any = super().get_user(uidb64)
        return account if account and reset_mail.can_reset(account) else None

    def render_to_response(self, context: dict[str, Any], **kwargs: Any) -> HttpResponse:
        if not self.validlink:
            return notice(self.request, FORGOTTEN, _("This link was used already or is too old. Ask for a new one."), status=404)
        return super().render_to_response(context, **kwargs)

    def form_valid(self, form: Any) -> HttpResponse:
        super().form_valid(form)
        return self.changed()
