"""The page on which an account makes and revokes its API tokens. Like the API, it is in English."""

from typing import Any

from django import forms
from django.conf import settings
from django.contrib.auth import authenticate
from django.contrib.auth.views import redirect_to_login
from django.core.exceptions import ValidationError
from django.db import transaction
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import redirect
from django.urls import reverse
from django_otp import user_has_device

from config.shared.accounts.login import device_for
from contests.models import Activity
from contests.site.accounts.forms import AccountPage
from contests.visibility.lookups import known_to
from judging.api import tokens
from judging.errors import Refusal
from judging.models.tokens import NAME_LENGTH, revoke_tokens
from judging.text import identifier


class TokenForm(forms.Form):
    """A new token. A session that was left open must not be enough to make one."""

    name = forms.CharField(max_length=NAME_LENGTH, help_text="The program that will use it.")
    days = forms.IntegerField(
        label="Days until it expires",
        min_value=1,
        max_value=tokens.MOST_DAYS,
        initial=tokens.USUAL_DAYS,
        widget=forms.TextInput({"inputmode": "numeric"}),
    )
    rights = forms.ChoiceField(choices=[("read", "Read only"), ("write", "Read and change")])
    contest = forms.ModelChoiceField(
        Activity.objects.none(),
        label="Limited to",
        required=False,
        empty_label="Not limited",
    )
    password = forms.CharField(
        label="Your password",
        strip=False,
        max_length=4096,
        widget=forms.PasswordInput({"autocomplete": "current-password"}),
    )
    code = forms.CharField(
        max_length=16,
        help_text="From your authenticator app, or a recovery code.",
        widget=forms.TextInput({"autocomplete": "one-time-code"}),
    )

    def __init__(self, *args: Any, request: HttpRequest, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.request = request
        self.account: Any = request.user
        choice: Any = self.fields["contest"]
        choice.queryset = Activity.objects.filter(known_to(self.account)).order_by("-created_at")
        choice.label_from_instance = lambda contest: f"{contest.title} ({contest.slug})"
        if not user_has_device(self.account):
            del self.fields["code"]

    def clean(self) -> dict[str, Any]:
        """Check both factors as the login does. A code works once, so it is checked last."""
        said = self.cleaned_data
        if self.errors:
            return said
        code = said.get("code", "")
        login = self.account.get_username()
        account = authenticate(self.request, username=login, password=said["password"], otp_token=code)
        is_right = account is not None and account.pk == self.account.pk
        if not is_right or (code and not self._accepts(code)):
            raise ValidationError("The password or the code is wrong." if code else "This is not your password.")
        # Checking a password can hash it anew.
        self.account = account
        return said

    def _accepts(self, code: str) -> bool:
        with transaction.atomic():
            device = device_for(self.account, code)
            return device is not None and bool(device.verify_token(code))


class Tokens(AccountPage):
    """A new token is shown once, in the answer to its POST."""

    template_name = "site/accounts/tokens.html"
    form_class = TokenForm

    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        account: Any = request.user
        if not account.is_authenticated:
            return redirect_to_login(request.path)
        if account.is_staff and settings.OPERATOR_2FA and not account.is_verified():
            return redirect_to_login(request.path, reverse("admin:login"))
        return super().dispatch(request, *args, **kwargs)

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        if "revoke" not in request.POST:
            return super().post(request, *args, **kwargs)
        revoke_tokens(user=request.user.pk, id=identifier(request.POST["revoke"]))
        return redirect("tokens")

    def get_form_kwargs(self) -> dict[str, Any]:
        return super().get_form_kwargs() | {"request": self.request}

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        account: Any = self.request.user
        listed = tokens.listed_tokens_of(account)
        known = Activity.objects.filter(known_to(account), id__in=[token.contest for token, _ in listed if token.contest])
        titles = dict(known.values_list("id", "title"))
        rows = [(token, ended, token.contest and titles.get(token.contest)) for token, ended in listed]
        return super().get_context_data(rows=rows, **kwargs)

    def form_valid(self, form: TokenForm) -> HttpResponse:
        said = form.cleaned_data
        try:
            _, secret = tokens.add_token(
                form.account,
                name=said["name"],
                days=said["days"],
                is_read_only=said["rights"] == "read",
                contest=said["contest"].id if said["contest"] else None,
                has_second_factor="code" in said,
            )
        except Refusal as refusal:
            form.add_error(None, refusal.detail)
            return self.form_invalid(form)
        self.request.user = form.account
        facts = self.get_context_data(form=None, secret=secret)
        return self.render_to_response(facts, is_done=True)
