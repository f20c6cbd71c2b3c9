"""The page of an invitation: make an account, or use the one that is logged in."""

from typing import Any

from django import forms
from django.conf import settings
from django.contrib.admin.models import CHANGE, LogEntry
from django.contrib.auth.models import User
from django.db import IntegrityError
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import redirect

from config.shared.errors import Refusal
from contests.accounts import logins
from contests.features.colleagues import invitations
from contests.site.accounts.forms import AccountPage, log_in, notice
from contests.site.accounts.registration import RegistrationForm
from judging.transactions import one_transaction, other_cause


class Accept(AccountPage):
    """Opening the link changes nothing, so a mail program's preview does not use it up."""

    template_name = "colleagues/invitation.html"

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        try:
            self.invitation = invitations.find(kwargs["token"])
        except invitations.InvitationGone as refusal:
            return notice(request, "Invitation", refusal.detail, status=404)
        return super().dispatch(request, *args, **kwargs)

    def get_form(self, form_class: Any = None) -> forms.BaseForm:
        if self.request.user.is_authenticated:
            return forms.Form(**self.get_form_kwargs())
        form = RegistrationForm(needs_code=False, **self.get_form_kwargs())
        # The invitation has the name, and an operator gets no mail about a forgotten password.
        del form.fields["name"]
        form.fields.pop("email", None)
        return form

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        user: Any = self.request.user
        unfit = invitations.why_unfit(user, self.invitation.activity) if user.is_authenticated else ""
        title = f"Teach {self.invitation.activity.title}"
        return super().get_context_data(title=title, submit="Accept the invitation", invitation=self.invitation, unfit=unfit, **kwargs)

    def form_valid(self, form: Any) -> HttpResponse:
        try:
            account = self._accept(form)
        except IntegrityError as error:
            form.add_error(None, other_cause(error) or User().unique_error_message(User, ["username"]))
            return self.form_invalid(form)
        except Refusal as refusal:
            form.add_error(None, refusal.detail)
            return self.form_invalid(form)
        log_in(self.request, account)
        if settings.OPERATOR_2FA:
            return notice(self.request, "Invitation", "Accepted. Teachers need a second factor here: ask the administrator for yours.")
        return redirect("jury_overview", self.invitation.activity.slug)

    def _accept(self, form: Any) -> User:
        is_new = not self.request.user.is_authenticated
        # Hashing the password takes long, so it comes before the transaction.
        account: Any = form.save(commit=False) if is_new else User.objects.get(username=self.request.user.get_username())
        with one_transaction():
            if is_new:
                account.first_name = self.invitation.name
                account.save()
            invitations.accept(self.invitation, account)
            words = f"Accepted the invitation for {self.invitation.name}."
            LogEntry.objects.log_actions(account.pk, [self.invitation.activity], CHANGE, words)
            if is_new:
                logins.claim([account])
        return account
