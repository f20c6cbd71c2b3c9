"""The operators' login form: name, password, and the second factor where it is asked for."""

from typing import Any

from django import forms
from django.conf import settings
from django.contrib.auth import authenticate
from django.db import transaction
from django.http import HttpRequest
from django_otp.forms import OTPAuthenticationFormMixin
from unfold.forms import AuthenticationForm
from unfold.widgets import BASE_INPUT_CLASSES

from config.shared.accounts.login import device_for

WRONG = "Please enter the correct name, password and code of an operator's account."


class OperatorLogin(OTPAuthenticationFormMixin, AuthenticationForm):
    """One form for both factors, so that a wrong code does not tell a guesser that the password was right."""

    cleaned_data: dict[str, Any]
    otp_token = forms.CharField(
        label="Code",
        max_length=16,
        help_text=(
            f"From your authenticator app, or a recovery code. To set them up, run “{settings.COMMAND} operator_otp NAME” on the server."
        ),
        widget=forms.TextInput({"autocomplete": "one-time-code", "class": " ".join(BASE_INPUT_CLASSES)}),
    )

    otp_error_messages = OTPAuthenticationFormMixin.otp_error_messages | {
        "invalid_token": WRONG,
        "device_required": f"This account has no second factor yet. On the server: {settings.COMMAND} operator_otp NAME",
    }
    error_messages = AuthenticationForm.error_messages | {"invalid_login": WRONG}

    def __init__(self, request: HttpRequest | None = None, *args: Any, **kwargs: Any) -> None:
        super().__init__(request, *args, **kwargs)
        if not settings.OPERATOR_2FA:
            del self.fields["otp_token"]
            self.error_messages = AuthenticationForm.error_messages

    def clean(self) -> dict[str, Any]:
        """Check the password, then the code. Wrong passwords count against the browser or address, wrong codes against the device."""
        if not settings.OPERATOR_2FA:
            return super().clean()
        if self.errors:
            # Without looking at the password: the answer must not tell whether it was right.
            return self.cleaned_data
        self.user_cache = authenticate(self.request, **self.cleaned_data)
        if self.user_cache is None:
            raise self.get_invalid_login_error()
        self.confirm_login_allowed(self.user_cache)
        # django-otp asks only the device in this field, which the page does not show.
        with transaction.atomic():
            device = device_for(self.user_cache, self.cleaned_data["otp_token"])
        self.cleaned_data["otp_device"] = device.persistent_id if device else ""
        self.clean_otp(self.user_cache)
        return self.cleaned_data
