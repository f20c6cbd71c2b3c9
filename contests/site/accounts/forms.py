"""What the accounts' pages share: their fields, their frame and their limit."""

import unicodedata
from typing import Any

from django import forms
from django.contrib.auth import login
from django.contrib.auth.models import User
from django.http import HttpRequest, HttpResponse, HttpResponseBase
from django.shortcuts import redirect, render
from django.utils.decorators import method_decorator
from django.utils.translation import gettext_lazy as _
from django.views.decorators.cache import never_cache
from django.views.generic import FormView

from config.shared.accounts import demo_passwords
from config.shared.pages.not_done import FormResponse
from contests.accounts import rate_limits
from contests.accounts.joining import is_waiting
from contests.models import Activity

PASSWORD_HELP = _("At least 8 characters, and hard to guess.")


class NameField(forms.CharField):
    """The name that stands on scoreboards."""

    def __init__(self) -> None:
        super().__init__(label=_("Name"), max_length=150, help_text=_("As the results will show it."))

    def to_python(self, value: Any) -> str:
        """Fold blanks. Raises ValidationError for characters that have no shape or turn the text around."""
        name = unicodedata.normalize("NFC", " ".join((super().to_python(value) or "").split()))
        # Persian, Indian scripts and emoji need the two joiners.
        visible = name.replace("\u200c", "").replace("\u200d", "").strip()
        if not visible.isprintable():
            raise forms.ValidationError(_("This name has an invisible character. Type it anew."))
        return name if visible else ""


def refuse_published(password: str) -> None:
    """Raise ValidationError for a password of the demo: it works on the server's own machine only."""
    if password in demo_passwords.PUBLISHED.values():
        raise forms.ValidationError(_("This password is too common."))


def code_field() -> forms.CharField:
    """Return the field for a joining or registration code."""
    return forms.CharField(label=_("Access code"), max_length=64, widget=forms.TextInput({"autocomplete": "off", "spellcheck": "false"}))


class AccountPage(FormView):
    """A page with one form. Every POST counts against the sender's address."""

    template_name = "site/accounts/form.html"
    response_class = FormResponse

    @method_decorator(never_cache)
    def dispatch(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponseBase:
        return super().dispatch(request, *args, **kwargs)

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        rate_limits.TRIES.count(request)
        return super().post(request, *args, **kwargs)


def notice(request: HttpRequest, title: object, text: object, *, status: int = 200, offers_login: bool = False) -> HttpResponse:
    """Return a page that says how a step ended."""
    context = {"title": title, "text": text, "offers_login": offers_login}
    return render(request, "site/accounts/notice.html", context, status=status)


def waiting_notice(request: HttpRequest) -> HttpResponse:
    """Return the page for an account that needs approval."""
    return notice(request, _("Account"), _("Your account waits for approval by the organisers. Log in later."))


def redirect_after_joining(account: User, contest: Activity) -> HttpResponse:
    """Lead to the contest, or to the page that says that the account must wait."""
    return redirect("join_contest" if is_waiting(account, contest.slug) else "contest", contest.slug)


def log_in(request: HttpRequest, account: User) -> None:
    """Log a participant in, under the same policy as with a password."""
    login(request, account)
    request.opened = account  # type: ignore[attr-defined] # for LoginPolicy
