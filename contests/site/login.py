"""Log teams and other participants in and out. Operators have a login of their own."""

from typing import Any

from django import forms
from django.conf import settings
from django.contrib.auth import views
from django.contrib.auth.forms import AuthenticationForm
from django.http import HttpRequest, HttpResponse
from django.urls import reverse
from django.utils.translation import gettext_lazy as _

from config.shared.database import database_now
from config.shared.pages.not_done import FormResponse
from contests.accounts import joining, registration
from contests.accounts.login_addresses import accepted_places
from contests.models import Activity, RegistrationMode, options_of
from contests.models.options import is_in_networks
from contests.site.accounts.openid import remember_logout
from contests.site.contests import by_phase

AS_TYPED = {"autocapitalize": "none", "autocorrect": "off", "spellcheck": "false"}


class TeamLogin(AuthenticationForm):
    """A team's name and the password on its sheet."""

    username = forms.CharField(
        label=_("Login name"),
        widget=forms.TextInput({"autocomplete": "username", "autofocus": True, **AS_TYPED}),
    )
    error_messages = {**AuthenticationForm.error_messages, "invalid_login": _("Login name or password is wrong.")}

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        if self.is_bound:  # most often only the password was wrong
            del self.fields["username"].widget.attrs["autofocus"]
            self.fields["password"].widget.attrs["autofocus"] = True


class Login(views.LoginView):
    """The login page. A team is led to its contest."""

    authentication_form = TeamLogin
    template_name = "site/login.html"
    response_class = FormResponse
    redirect_authenticated_user = True

    def get_context_data(self, **kwargs: Any) -> dict[str, Any]:
        """Add the other ways in that are open."""
        return super().get_context_data(
            can_register=registration.policy().mode != RegistrationMode.OFF,
            provider=settings.OPENID.get("name"),
            has_codes=joining.has_codes(),
            **kwargs,
        )

    def get_success_url(self) -> str:
        """Ignore a target that is this page: Django answers it with an error."""
        target = super().get_success_url()
        return self.get_default_redirect_url() if target == self.request.path else target

    def get_default_redirect_url(self) -> str:
        """Return the team's contest that runs, else the next one, else the last; operators go to their own site."""
        user: Any = self.request.user
        if user.is_staff:
            return reverse("admin:index")
        own = Activity.objects.filter(participants__in=accepted_places(user), practice_for=None)
        running, coming, past = by_phase(own.select_related("options"), at=database_now())
        first = next(iter([*running, *coming, *past]), None)
        address = self.request.META.get("REMOTE_ADDR") or "0.0.0.0"
        if first is None or not is_in_networks(address, options_of(first).networks):
            return "/"
        return reverse("contest", args=[first.slug])


class Logout(views.LogoutView):
    """Logging out, by POST alone."""

    next_page = "/"

    def post(self, request: HttpRequest, *args: Any, **kwargs: Any) -> HttpResponse:
        """Log out. Over HTTPS, the browser also forgets the pictures that it was allowed to keep (config/shared/pages/caching.py)."""
        response = super().post(request, *args, **kwargs)
        response["Clear-Site-Data"] = '"cache"'
        remember_logout(response)
        return response
